package integration

import (
	"fmt"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"kuberow/controllers/controllertest"
	nodecontrollers "kuberow/controllers/internal/node"
	"kuberow/controllers/internal/reconcile"
)

func TestEvictionDependsOnZoneHealth(t *testing.T) {
	for name, test := range map[string]struct {
		unready, ready string // one node per letter, in that zone
		tainted, want  bool
	}{
		"one node":                {"a", "a", false, true},
		"every node":              {"ab", "", false, false},
		"every node, tainted":     {"ab", "", true, false},
		"an entire zone":          {"aaa", "b", false, true},
		"half of a zone":          {"aaa", "aaa", false, true},
		"most of a zone":          {"aaa", "aab", false, false},
		"most of a zone, tainted": {"aaa", "aab", true, true},
	} {
		var nodes []runtime.Object
		taint := corev1.Taint{Key: corev1.TaintNodeUnreachable, Effect: corev1.TaintEffectNoExecute}
		for i, zone := range test.unready + test.ready {
			n := node(fmt.Sprint("node-", i))
			n.Labels = map[string]string{corev1.LabelTopologyZone: string(zone)}
			if i < len(test.unready) {
				n.Status.Conditions[0].Status = corev1.ConditionUnknown
			}
			if test.tainted {
				n.Spec.Taints = []corev1.Taint{taint}
			}
			nodes = append(nodes, n)
		}
		v := controllertest.NewView(t, nodes...)
		out := nodecontrollers.NodeLifecycle(nodecontrollers.Fleet{}).Step(v, []reconcile.Key{{}})
		taints := v.Changed(out, reconcile.Nodes, "", "node-0").(*corev1.Node).Spec.Taints
		if taints[0].MatchTaint(&taint) != test.want {
			t.Errorf("%s: taints are %v, want NoExecute: %t", name, taints, test.want)
		}
	}
}
