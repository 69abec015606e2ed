package integration

import (
	"net/netip"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"kuberow/controllers/controllertest"
	nodes "kuberow/controllers/internal/node"
	"kuberow/controllers/internal/reconcile"
)

func TestNodesGetRangesThatOverlapNoOther(t *testing.T) {
	ipam := nodes.IPAM(nodes.PodRanges{Cluster: netip.MustParsePrefix("10.1.0.0/22"), Bits: 24})
	for used, want := range map[string]string{
		"":                                      "10.1.0.0/24 10.1.1.0/24",
		"10.1.1.0/24 10.9.0.0/24 fd00::/64":     "10.1.0.0/24 10.1.2.0/24",
		"10.1.0.0/23 10.1.0.0/25 10.1.2.128/25": "10.1.3.0/24 CIDRNotAvailable",
		"10.0.0.0/8":                            "CIDRNotAvailable CIDRNotAvailable",
	} {
		var all []runtime.Object
		for _, cidr := range strings.Fields(used) {
			all = append(all, &corev1.Node{
				ObjectMeta: metav1.ObjectMeta{Name: cidr},
				Spec:       corev1.NodeSpec{PodCIDR: cidr, PodCIDRs: []string{cidr}},
			})
		}
		keys := []reconcile.Key{{Name: "a"}, {Name: "b"}}
		for _, k := range keys {
			all = append(all, &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: k.Name}})
		}
		v := controllertest.NewView(t, all...)
		out := ipam.Step(v, keys)
		var got []string
		for _, w := range out.Writes {
			if w.Event != nil {
				got = append(got, w.Event.Reason)
			} else {
				got = append(got, v.Changed(out, reconcile.Nodes, "", w.Name).(*corev1.Node).Spec.PodCIDR)
			}
		}
		if strings.Join(got, " ") != want {
			t.Errorf("with %q in use: got %q, want %s", used, got, want)
		}
	}
}
