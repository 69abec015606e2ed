package rest_test

import (
	"fmt"
	"testing"
)

func TestGracePeriodOnlyShrinks(t *testing.T) {
	s := startFrozen(t, nil)
	s.play(t, []exchange{
		{"POST pods", "metadata: {name: p}, " + podSpec, 201, "generation:1"},
		{"DELETE pods/p?gracePeriodSeconds=0&dryRun=All", "", 200, "deletionGracePeriodSeconds:0"},
		{"DELETE pods/p", "", 200, "generation:2"},
		{"DELETE pods/p", "", 200, "00:00:30Z,deletionGracePeriodSeconds:30"},
		{"DELETE pods/p", "gracePeriodSeconds: 60", 200, "00:00:30Z,deletionGracePeriodSeconds:30"},
		{"DELETE pods/p", "gracePeriodSeconds: 20", 200, "00:00:20Z,deletionGracePeriodSeconds:20"},
		{"MERGE pods/p", "metadata: {labels: {a: b}}", 200, ""},
	})
	s.seconds.Store(40)
	s.play(t, []exchange{
		{"DELETE pods/p", "gracePeriodSeconds: 20", 200, "00:00:20Z,deletionGracePeriodSeconds:20"},
		{"DELETE pods/p", "gracePeriodSeconds: 10", 200, "00:00:40Z,deletionGracePeriodSeconds:1,"},
		{"DELETE pods/p", "gracePeriodSeconds: 0", 200, ""},
		{"GET pods/p", "", 404, ""},
	})
}

func TestFinalizersDelayRemoval(t *testing.T) {
	const jobs = " /apis/batch/v1/namespaces/default/jobs"
	s := startFrozen(t, nil)
	s.play(t, []exchange{
		{"POST pods", "metadata: {name: p, finalizers: [orphan, a.io/b]}, " + podSpec, 201, ""},
		{"DELETE pods/p", "gracePeriodSeconds: 0", 200, "finalizers:[orphan,a.io/b]"},
	})
	s.seconds.Store(40)
	s.play(t, []exchange{
		{"DELETE pods/p", "propagationPolicy: Foreground", 200, "finalizers:[a.io/b,foregroundDeletion]"},
		{"DELETE pods/p", "orphanDependents: true", 200, "deletionTimestamp:2100-01-01T00:00:00Z"},
		{"DELETE pods/p", "orphanDependents: false", 202, "finalizers:[a.io/b]"},
		{"MERGE pods/p", "metadata: {labels: {a: b}}", 200, "generation:2"},
		{"MERGE pods/p", "metadata: {finalizers: []}", 200, ""},
		{"GET pods/p", "", 404, ""},

		{"POST configmaps", "metadata: {name: held, finalizers: [a.io/b]}", 201, ""},
		{"DELETE configmaps/held", "preconditions: {uid: other}", 409, "the UID in the precondition"},
		{"DELETE configmaps/held", "", 200, "!generation"},
		{"MERGE configmaps/held", "metadata: {deletionGracePeriodSeconds: 5}", 422, "field is immutable"},
		{"POST configmaps", "metadata: {name: c}", 201, ""},
		{"DELETE configmaps/c", "orphanDependents: false", 200, "status:Success"},

		{"MERGE configmaps/held", "metadata: {finalizers: []}", 200, ""},

		{"POST /api/v1/namespaces", "metadata: {name: b}", 201, ""},
		{"DELETE /api/v1/namespaces/b", "", 200, ""},
		{"PUT /api/v1/namespaces/b/finalize", "metadata: {name: b}", 200, ""},
		{"GET /api/v1/namespaces/b", "", 404, ""},
		{"POST /api/v1/namespaces", "metadata: {name: c, finalizers: [orphan]}", 201, ""},
		{"DELETE /api/v1/namespaces/c", "", 200, ""},
		{"PUT /api/v1/namespaces/c/finalize", "metadata: {name: c, finalizers: [orphan]}", 200, ""},
		{"DELETE /api/v1/namespaces/c", "propagationPolicy: Background", 200, ""},
		{"GET /api/v1/namespaces/c", "", 404, ""},
		{"POST /api/v1/namespaces", "metadata: {name: a}", 201, ""},
		{"DELETE /api/v1/namespaces/a", "", 200, "phase:Terminating"},
		{"MERGE /api/v1/namespaces/a", "metadata: {labels: {a: b}}", 200, ""},
		{"GET /api/v1/namespaces/a", "", 200, "finalizers:[kubernetes]"},

		{"POST" + jobs, `metadata: {name: j},
			spec: {template: {spec: {restartPolicy: Never, containers: [{name: c, image: i}]}}}`, 201, ""},
		{"DELETE" + jobs + "/j", "", 200, "child pods are preserved by default"},
		{"DELETE" + jobs + "/j", "orphanDependents: true", 200, "!Warning"},
		{"DELETE" + jobs + "/j", "propagationPolicy: Background", 200, "!Warning"},
	})
}

func TestDeletePreconditions(t *testing.T) {
	s := startFrozen(t, nil)
	for _, path := range []string{configmaps, "/api/v1/namespaces"} {
		created := want(t, s.Server, 201, "POST", path, `{"metadata": {"name": "a"}}`)
		request := "DELETE " + path + "/a"
		s.play(t, []exchange{
			{request, "preconditions: {uid: other}", 409, "UID in"},
			{request, "preconditions: {resourceVersion: '999'}", 409, "ResourceVersion in"},
			{request, fmt.Sprintf("dryRun: [All], preconditions: {uid: %q}", created.text("metadata", "uid")), 200, ""},
			{request, fmt.Sprintf("preconditions: {resourceVersion: %q}", created.version()), 200, ""},
			{"DELETE " + path + "/gone" + unsafely, "", 404, ""},
		})
	}
}
