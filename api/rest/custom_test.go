package rest_test

import (
	"testing"

	"kuberow/api"
	"kuberow/api/crd"
)

// The expected responses are those of k8s.io/apiextensions-apiserver/pkg/apiserver. The plural is that of a built-in
// resource, whose special handling must not apply.
func TestVerbsOnCustomResources(t *testing.T) {
	const (
		definitions = " /apis/apiextensions.k8s.io/v1/customresourcedefinitions"
		names       = "{plural: secrets, singular: secret, kind: Secret, listKind: SecretList}"
		version     = `served: true, selectableFields: [{jsonPath: .spec.color}],
			subresources: {scale: {specReplicasPath: .spec.size, statusReplicasPath: .status.size}},
			schema: {openAPIV3Schema: {type: object, properties: {
				spec: {type: object, properties: {color: {type: string}, size: {type: integer}}}}}}`
		v1    = " /apis/example.com/v1/secrets"
		v2    = " /apis/example.com/v2/secrets"
		typed = "apiVersion: example.com/v1, kind: Secret, "
		scale = "apiVersion: autoscaling/v1, kind: Scale, spec: {replicas: 3}, "
	)
	startFrozen(t, func(c *api.Config) {
		err := crd.Follow(t.Context(), crd.Options{Store: c.Store, Registry: c.Registry, Logger: c.Logger})
		if err != nil {
			t.Fatal(err)
		}
	}).play(t, []exchange{
		{"POST" + definitions, "metadata: {name: secrets.example.com}, spec: {group: example.com, scope: Cluster, " +
			"names: " + names + ", versions: [{name: v1, storage: true, " + version + "}, " +
			"{name: v2, deprecated: true, " + version + "}]}", 201, ""},
		{"MERGE" + definitions + "/secrets.example.com/status", "status: {acceptedNames: " + names +
			", conditions: [{type: NamesAccepted, status: 'True'}]}", 200, ""},

		{"POST" + v1, typed + "metadata: {name: a}, spec: {color: red, typo: 1}", 201, "unknown field spec.typo"},
		{"POST" + v1 + "/b?fieldValidation=Ignore", typed + "metadata: {name: b}, typo: 1", 201, "!Warning"},
		{"PUT" + v1 + "/a", typed + "metadata: {name: a}", 422, "must be specified for an update"},
		{"MERGE" + v1 + "/a?fieldValidation=Ignore", "typo: 1", 200, "!Warning"},
		{"MERGE" + v2 + "/b", "spec: {color: blue}", 200, "{apiVersion:example.com/v2"},
		{"STRATEGIC" + v1 + "/a", "spec: {}", 415, "accepted media types"},
		{"PATCH" + v1 + "/a", "spec: {}", 415, "accepted media types"},

		{"GET" + v1, "", 200, "name:b"},
		{"GET" + v1 + "?fieldSelector=metadata.namespace=", "", 200, "name:b"},
		{"GET" + v1 + "?fieldSelector=spec.color=red", "", 200, "name:a"},
		{"GET" + v2 + "?fieldSelector=spec.color=red", "", 200, "!name:b"},
		{"GET" + v1 + "?fieldSelector=spec.size=1", "", 400, "field label not supported"},
		{"GET" + v1 + "/a/status", "", 404, "secrets.example.com a not found"},
		{"GET" + v2 + "/a/status", "", 404, "is deprecated"},
		{"GET" + v1 + "/a application/vnd.kubernetes.protobuf", "", 406, ""},

		{"MERGE" + v1 + "/a/scale", "spec: {}", 400, ".spec.size cannot be empty"},
		{"PUT" + v1 + "/a/scale", scale + "metadata: {name: a}", 200, "replicas:3"},
		{"PUT" + v1 + "/a/scale", scale + "metadata: {name: a, resourceVersion: '1'}", 409, ""},
		{"MERGE" + v1 + "/a/scale", "spec: {replicas: -1}", 422, "should be a non-negative integer"},
		{"GET" + v1 + "/a/scale application/vnd.kubernetes.protobuf", "", 200, "Scale"},
	})
}
