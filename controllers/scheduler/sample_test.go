package scheduler_test

import (
	"fmt"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
)

func TestLargeClusterIsSearchedUntilANodeFits(t *testing.T) {
	const nodes = 1200
	var objs []runtime.Object
	for i := range nodes {
		objs = append(objs, node(fmt.Sprint("node-", i)))
	}
	want := []string{"0/1200 nodes are available: 1200 Insufficient cpu"}
	objs = append(objs, pod("huge", asks("5")))
	for i := 0; i < nodes; i += 100 {
		name := fmt.Sprint("node-", i)
		selects := func(p *corev1.Pod) { p.Spec.NodeSelector = map[string]string{corev1.LabelHostname: name} }
		objs = append(objs, pod("for-"+name, selects))
		want = append(want, fmt.Sprintf("assigned default/for-%s to %[1]s", name))
	}
	_, _, lines := schedule(t, objs...)
	got := strings.Join(lines, "\n")
	for _, line := range want {
		if !strings.Contains(got, line) {
			t.Errorf("%q is missing from:\n%s", line, got)
		}
	}
}
