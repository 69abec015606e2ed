package rest_test

import (
	"fmt"
	"strings"
	"testing"

	apiextensionsv1 "k8s.io/apiextensions-api/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"kuberow/api"
	"kuberow/api/crd"
)

const definitions = " /apis/apiextensions.k8s.io/v1/customresourcedefinitions"

// startWithDefinition serves a kind in the group example.com.
func startWithDefinition(t *testing.T, kind, spec string) *frozenServer {
	s := startFrozen(t, func(c *api.Config) {
		err := crd.Follow(t.Context(), crd.Options{
			Store: c.Store, Registry: c.Registry, Logger: c.Logger, Converter: renameField,
		})
		if err != nil {
			t.Fatal(err)
		}
	})
	name := strings.ToLower(kind) + "s.example.com"
	names := fmt.Sprintf("{plural: %ss, singular: %[1]s, kind: %s, listKind: %[2]sList}", strings.ToLower(kind), kind)
	s.play(t, []exchange{
		{"POST" + definitions,
			"metadata: {name: " + name + "}, spec: {group: example.com, names: " + names + ", " + spec + "}", 201, ""},
		{"MERGE" + definitions + "/" + name + "/status",
			"status: {acceptedNames: " + names + ", conditions: [{type: NamesAccepted, status: 'True'}]}", 200, ""},
	})
	return s
}

// The expected responses are those of k8s.io/apiextensions-apiserver/pkg/apiserver. The plural is that of a built-in
// resource, whose special handling must not apply.
func TestVerbsOnCustomResources(t *testing.T) {
	const (
		version = `served: true, selectableFields: [{jsonPath: .spec.color}],
			subresources: {scale: {specReplicasPath: .spec.size, statusReplicasPath: .status.size}},
			schema: {openAPIV3Schema: {type: object, properties: {
				spec: {type: object, properties: {color: {type: string}, size: {type: integer}}}}}}`
		v1    = " /apis/example.com/v1/secrets"
		v2    = " /apis/example.com/v2/secrets"
		typed = "apiVersion: example.com/v1, kind: Secret, "
		scale = "apiVersion: autoscaling/v1, kind: Scale, spec: {replicas: 3}, "
	)
	startWithDefinition(t, "Secret", "scope: Cluster, versions: [{name: v1, storage: true, "+version+"}, "+
		"{name: v2, deprecated: true, "+version+"}]").play(t, []exchange{
		{"POST" + v1, typed + "metadata: {name: a}, spec: {color: red, typo: 1}", 201, "unknown field spec.typo"},
		{"POST" + v1 + "/b?fieldValidation=Ignore", typed + "metadata: {name: b}, typo: 1", 201, "!Warning"},
		{"PUT" + v1 + "/a", typed + "metadata: {name: a}", 422, "must be specified for an update"},
		{"MERGE" + v1 + "/a?fieldValidation=Ignore", "typo: 1", 200, "!Warning"},
		{"MERGE" + v2 + "/b", "spec: {color: blue}", 200, "{apiVersion:example.com/v2"},
		{"POST" + v2 + "?fieldManager=m", "apiVersion: example.com/v2, kind: Secret, metadata: {name: c}, spec: {}",
			201, "managedFields:[{apiVersion:example.com/v2"},
		{"MERGE" + v1 + "/a", "apiVersion: example.com/v2", 422, "must be example.com/v1"},
		{"MERGE" + v1 + "/a", "apiVersion: null", 422, "!unknown field"},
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

func TestCustomKindNamedNamespaceIsOrdinary(t *testing.T) {
	const path = " /apis/example.com/v1/namespaces/default/namespaces"
	startWithDefinition(t, "Namespace", `scope: Namespaced, versions: [{name: v1, served: true, storage: true,
		subresources: {status: {}}, schema: {openAPIV3Schema: {type: object}}}]`).play(t, []exchange{
		{"POST" + path, "apiVersion: example.com/v1, kind: Namespace, metadata: {name: a}", 201, "namespace:default"},
		{"GET" + path + "/a/status application/vnd.kubernetes.protobuf", "", 406, "only the following media types"},
		{"DELETE" + path + "/a", "preconditions: {uid: other}", 409, "the UID in the precondition"},
	})
}

// renameField stands for a conversion webhook. The one field of the spec is named after the version.
func renameField(
	_ *apiextensionsv1.CustomResourceDefinition, objects []unstructured.Unstructured, to schema.GroupVersion,
) (converted []unstructured.Unstructured, _ error) {
	for _, original := range objects {
		o := original.DeepCopy()
		o.Object["spec"] = map[string]any{to.Version: object(o.Object).at("spec", o.GroupVersionKind().Version)}
		o.SetAPIVersion(to.String())
		converted = append(converted, *o)
	}
	return converted, nil
}

func TestVerbsWorkInTheVersionOfTheRequest(t *testing.T) {
	version := func(name string, stored bool) string {
		return fmt.Sprintf(`{name: %s, served: true, storage: %t, selectableFields: [{jsonPath: .spec.%[1]s}],
			schema: {openAPIV3Schema: {type: object, properties: {
				spec: {type: object, required: [%[1]s], properties: {%[1]s: {type: string}}}}}}}`, name, stored)
	}
	spec := fmt.Sprintf(`scope: Cluster, versions: [%s, %s], conversion: {strategy: Webhook,
		webhook: {conversionReviewVersions: [v1], clientConfig: {url: 'https://never-called.invalid'}}}`,
		version("v1", true), version("v2", false))
	const v1, v2 = " /apis/example.com/v1/widgets", " /apis/example.com/v2/widgets"
	startWithDefinition(t, "Widget", spec).play(t, []exchange{
		{"POST" + v2, "apiVersion: example.com/v2, kind: Widget, metadata: {name: a}, spec: {v2: red}", 201, "v2:red"},
		{"GET" + v1 + "/a", "", 200, "spec:{v1:red}"},
		{"MERGE" + v2 + "/a", "metadata: {labels: {a: b}}", 200, "generation:1"},
		{"MERGE" + v2 + "/a", "spec: {v2: blue}", 200, "generation:2"},
		{"GET" + v2 + "?fieldSelector=spec.v2=blue", "", 200, "name:a"},
		{"GET" + v2 + "?fieldSelector=spec.v1=blue", "", 400, "not supported"},
		{"MERGE" + v2 + "/a", "apiVersion: example.com/v1", 422, "must be example.com/v2"},
	})
}
