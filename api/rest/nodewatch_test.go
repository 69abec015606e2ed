package rest

import (
	"encoding/json"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/fields"

	"kuberow/api/kinds"
)

func TestNodeFilterExcludesOnlyWhatTheSelectorRejects(t *testing.T) {
	excluded := 0
	for _, text := range []string{"spec.nodeName=w1", "spec.nodeName!=w1", "spec.nodeName=", "spec.nodeName=a/b"} {
		s := selector{fields: fields.ParseSelectorOrDie(text)}
		filter := s.nodeFilter(&kinds.Resource{Kind: "Pod"})
		for _, name := range []string{`w1`, `w2`, `w10`, ``, `\u0077\u0031`, `a\/b`} {
			stored := []byte(`{"spec": {"nodeName": "` + name + `"}}`)
			var pod corev1.Pod
			if err := json.Unmarshal(stored, &pod); err != nil {
				t.Fatal(err)
			}
			if !filter.excludes(stored) {
				continue
			}
			excluded++
			if s.fields.Matches(fields.Set{"spec.nodeName": pod.Spec.NodeName}) {
				t.Errorf("the filter for %s excludes %s", text, stored)
			}
		}
	}
	if excluded != 3 {
		t.Errorf("%d pods were excluded, want the three whose text lacks w1", excluded)
	}
}

// A custom resource may get its nodeName from a default or a conversion, so its stored text proves nothing.
func TestNodeFilterIsOnlyForBuiltInPodsWithASelector(t *testing.T) {
	onNode := selector{fields: fields.ParseSelectorOrDie("spec.nodeName=w1")}
	for name, filter := range map[string]nodeFilter{
		"custom resource": onNode.nodeFilter(&kinds.Resource{Kind: "Pod", Custom: true}),
		"no selector":     selector{}.nodeFilter(&kinds.Resource{Kind: "Pod"}),
	} {
		if filter.excludes([]byte("{}")) {
			t.Errorf("%s: the object is excluded", name)
		}
	}
}
