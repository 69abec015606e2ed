package manifests

import "testing"

// With the built-in schema, a patch merges containers by name. With a schema that lacks pods, it replaces them.
func TestSchemaOfOneSubmissionDoesNotReachTheNext(t *testing.T) {
	containers := func(setting string) int {
		const pod = "{apiVersion: v1, kind: Pod, metadata: {name: web}, spec: {containers: "
		set, err := Parse(Files{Content: map[string][]byte{
			"kustomization.yaml": []byte("resources: [pod.yaml]\npatches: [{path: patch.yaml}]\n" + setting),
			"pod.yaml":           []byte(pod + "[{name: a, image: nginx}]}}"),
			"patch.yaml":         []byte(pod + "[{name: b, image: nginx}]}}"),
			"schema.json":        []byte(`{"definitions": {}}`),
		}}, Options{})
		must(t, err)
		if len(set.objects) == 0 {
			t.Fatalf("no objects: %v", set.Findings)
		}
		return len(set.objects[0].Object["spec"].(map[string]any)["containers"].([]any))
	}
	for i, c := range []struct {
		setting string
		want    int
	}{{"openapi: {path: schema.json}", 1}, {"", 2}, {"openapi: {path: schema.json}", 1}} {
		if got := containers(c.setting); got != c.want {
			t.Errorf("submission %d has %d containers, want %d", i+1, got, c.want)
		}
	}
}
