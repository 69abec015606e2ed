package rest_test

import (
	"fmt"
	"strings"
	"testing"

	"kuberow/api/apitest"
	"kuberow/api/simulate"
)

const appsInDefault = " /apis/apps/v1/namespaces/default/"

func TestWriteOptions(t *testing.T) {
	const (
		apply    = "APPLY configmaps/a?fieldManager=m"
		typed    = "apiVersion: v1, kind: ConfigMap, metadata: {name: a}, "
		twice    = `{"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "a"}, "data": {}, "data": {}}`
		scripted = "annotations: {" + simulate.ExitCode + ": '1'}"
		owner    = "{apiVersion: v1, kind: Pod, name: p, uid: u}"
		pod      = "apiVersion: v1, kind: Pod, metadata: {name: p}, "
	)
	startFrozen(t, nil).play(t, []exchange{
		{"POST configmaps", "metadata: {name: a, generateName: g, resourceVersion: '0'}, data: {k: v}", 201, "name:a,"},
		{"POST configmaps", "metadata: {name: a, generateName: g}", 409, "already exists"},
		{"POST configmaps?dryRun=All", "metadata: {name: a}", 409, "already exists"},
		{"POST configmaps", "metadata: {name: b, ownerReferences: [" + owner + ", " + owner + "]}", 201, "duplicate"},
		{"POST configmaps", "metadata: {name: c, " + scripted + "}", 201, "has no effect on this object"},
		{"POST pods", "metadata: {name: c, " + scripted + "}, " + podSpec, 201, "!has no effect"},
		{"PATCH pods/c/status?dryRun=All", "{}", 415, "!accepted media types"},
		{"MERGE pods/c/status?dryRun=All&fieldValidation=Strict", "kind: Pod", 200, ""},
		{"STRATEGIC pods/c", "spec: {containers: [{image: j}]}", 500, "does not contain declared merge key"},
		{"JSONPATCH pods/c?fieldValidation=Strict", "[]", 200, ""},
		{"POST /api/v1/nodes", "metadata: {name: a, namespace: default}", 201, "!namespace"},
		{"MERGE /api/v1/nodes/a", "metadata: {annotations: {" + simulate.NodeFailure + ": " + simulate.Silent + "}}",
			200, "!has no effect"},
		{"POST configmaps", "metadata: {name: d, resourceVersion: '99999999999999999999'}", 201, ""},
		{"PUT configmaps/d?dryRun=All", "metadata: {name: d, selfLink: x}", 200, "selfLink:x"},
		{"POST configmaps", "metadata: {name: e, labels: {z_: a}, finalizers: [a_]}",
			422, "invalid: [metadata.labels"},
		{"POST configmaps", "metadata: {name: e, labels: {f_: a, e_: a, d_: a, c_: a, b_: a, a_: a, g_: a, h_: a}}",
			422, "invalid: [metadata.labels: Invalid value: a_"},
		{"MERGE pods/c/status", "metadata: {generateName: Bad_}", 200, ""},
		{"POST /api/v1/componentstatuses", "{}", 405, "!deprecated"},

		{apply + "&force=false", typed + "data: {k: w}", 409, "conflict"},
		{apply + "&fieldValidation=Ignore", twice, 200, "!Warning"},
		{apply + "&fieldValidation=Warn", twice, 200, "already set"},
		{"MERGE configmaps/a", `{"data": {}, "data": {}}`, 200, "duplicate field data"},
		{"STRATEGIC configmaps/a", `{"data": {}, "data": {}}`, 200, "duplicate field data"},
		{"MERGE configmaps/a", "metadata: {typo: 1}", 200, "unknown field metadata.typo"},
		{"STRATEGIC configmaps/a", "metadata: {typo: 1}", 200, "unknown field metadata.typo"},
		{"MERGE configmaps/a?fieldValidation=Ignore", "metadata: {typo: 1}", 200, "!Warning"},
		{"MERGE configmaps/a", "apiVersion: v9", 422, "no kind ConfigMap is registered"},
		{"MERGE configmaps/gone", "data: {}", 404, ""},
		{"MERGE configmaps/a", "metadata: {managedFields: [{}]}", 200, "!managedFields"},

		{"APPLY pods/p/status?fieldManager=m", pod + "status: {message: hello}", 404, ""},
		{"POST pods", pod + podSpec, 201, ""},
		{"APPLY pods/p/status?fieldManager=m", pod + "status: {message: hello}", 200, "message:hello"},
		{"POST pods/p/eviction?fieldValidation=Strict", "metadata: {name: p}, typo: 1", 400, "unknown field typo"},
		{"POST pods/p/eviction?fieldValidation=Strict", "metadata: {name: p}", 201, "status:Success"},

		// Upstream copies an object for each generated name, so this Job does not share its template's new labels.
		{"POST /apis/batch/v1/namespaces/default/jobs", `metadata: {generateName: j}, spec: {template: {
			metadata: {labels: {a: b}}, spec: {restartPolicy: Never, containers: [{name: c, image: i}]}}}`,
			201, "labels:{a:b}"},

		{"POST" + appsInDefault + "deployments", deployment("d"), 201, ""},
		{"MERGE" + appsInDefault + "deployments/d", "metadata: {generateName: Bad_}", 200, ""},
		{"MERGE" + appsInDefault + "deployments/d/scale", "spec: {replicas: -2147483648}", 422, "greater than"},
		{"MERGE" + appsInDefault + "deployments/d/scale", "spec: {replicas: 0}", 200, "spec:{}"},
		{"MERGE" + appsInDefault + "deployments/d/scale", "spec: {replicas: -1}", 422,
			"Scale.autoscaling d is invalid"},
	})
}

func TestRequestSizeLimits(t *testing.T) {
	padded := func(size int) string {
		const object = `{"metadata": {"name": "a"}}`
		return object + strings.Repeat(" ", size-len(object))
	}
	operations := func(n int) string { return "[" + strings.Repeat("{},", n-1) + "{}]" }
	startFrozen(t, nil).play(t, []exchange{
		{"POST configmaps", padded(3<<20 + 1), 413, "limit is 3145728"},
		{"POST configmaps", padded(3<<20 + 2), 413, "limit is 3145728"},
		{"POST configmaps", padded(3 << 20), 201, ""},
		{"POST pods", "metadata: {name: p}, " + podSpec, 201, ""},
		{"MERGE pods/p/status", `{"status": {"message": "` + strings.Repeat("x", 3<<19) + `"}}`, 413, "too large"},
		{"JSONPATCH configmaps/a", operations(10001), 413, "maximum operations"},
		{"JSONPATCH configmaps/a", operations(10000), 422, "!maximum operations"},
	})
}

func TestReadOptions(t *testing.T) {
	s := startFrozenWith(t, apitest.Start, nil)
	for _, name := range []string{"a", "b"} {
		s.play(t, []exchange{
			{"POST configmaps", configMap(name, "", ""), 201, ""},
			{"POST events", "metadata: {name: " + name + "}, involvedObject: {namespace: default}", 201, ""},
		})
	}
	page := want(t, s.Server, 200, "GET", configmaps+"?limit=1", "")
	then := "GET configmaps?resourceVersion=" + page.version()
	const watchA = "GET /api/v1/watch/namespaces/default/configmaps/a?timeoutSeconds=1&fieldSelector="
	s.play(t, []exchange{
		{"POST configmaps", "metadata: {name: later}", 201, ""},
		{then, "", 200, "name:later"},
		{then + "&limit=5", "", 200, "!name:later"},
		{then + "&limit=5&resourceVersionMatch=NotOlderThan", "", 200, "name:later"},
		{"GET configmaps?resourceVersion=0&continue=" + page.text("metadata", "continue"), "", 200, "name:b"},
		{"GET events?resourceVersion=0&limit=1", "", 200, "remainingItemCount:1"},
		{"GET configmaps?limit=1&labelSelector=!x", "", 200, "!remainingItemCount"},
		{"MERGE configmaps/b", "metadata: {labels: {x: z}}", 200, ""},
		{"GET configmaps?labelSelector=x", "", 200, "name:b"},
		{"GET /api/v1/configmaps?fieldSelector=metadata.name=a", "", 200, "name:a"},
		{"GET /api/v1/namespaces/other/configmaps?fieldSelector=metadata.namespace=default", "", 200, "items:[]"},
		{"GET /api/v1/configmaps?fieldSelector=metadata.name=default/a", "", 200, "items:[]"},
		{"GET configmaps?limit=1&fieldSelector=metadata.name=a", "", 200, "!continue"},
		{"GET /api/v1/events?fieldSelector=metadata.namespace=default", "", 200, "name:a"},
		{"GET /api/v1/watch/namespaces/default/configmaps/a?timeoutSeconds=1", "", 200, "!name:b"},
		{"GET configmaps?watch=1&timeoutSeconds=1&resourceVersion=999&allowWatchBookmarks=true", "", 200, "!ERROR"},
		{"DELETE pods/a/status", "", 405, ""},
		{watchA + "metadata.name=b", "", 400, "match requested name"},
		{watchA + "metadata.namespace=default", "", 400, "match requested name"},
		{"GET /api/v2/namespaces/default/configmaps", "", 404, ""},
		{"GET /apis/apps/v2/deployments", "", 404, ""},
		{"GET nodes", "", 404, ""},
		{"GET configmaps/a/status", "", 404, "could not find the requested resource"},
		{"GET pods/a/status/more", "", 404, "could not find the requested resource"},
		{"GET /api/v1/componentstatuses", "", 200, "kind:ComponentStatusList"},
		{"GET /api/v1/componentstatuses?fieldSelector=metadata.name=none", "", 200, "!conditions"},
		{"GET /api/v1/componentstatuses " + tableType, "", 200, "kind:Table"},
		{"DELETE events " + tableType, "", 200, "kind:Table"},
	})

	next := watch(t, s.Server, "sendInitialEvents=false&resourceVersionMatch=NotOlderThan&timeoutSeconds=0")
	want(t, s.Server, 200, "DELETE", configmaps+"/b", "")
	expect(t, next, "DELETED", "b")
}

func TestLeaseUpdateNeedsAVersion(t *testing.T) {
	const path = "/apis/coordination.k8s.io/v1/namespaces/default/leases/a"
	s := startFrozen(t, nil)
	created := want(t, s.Server, 201, "PUT", path, `{"metadata": {"name": "a"}}`)
	s.play(t, []exchange{
		{"PUT " + path, "metadata: {name: a}", 422, "must be specified for an update"},
		{"PUT " + path, fmt.Sprintf("metadata: {name: a, resourceVersion: %q}", created.version()), 200, ""},
	})
}
