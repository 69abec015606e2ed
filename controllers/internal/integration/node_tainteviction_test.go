package integration

import (
	"math"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"kuberow/controllers/controllertest"
	"kuberow/controllers/internal/fixture"
	nodes "kuberow/controllers/internal/node"
	"kuberow/controllers/internal/reconcile"
)

// evictionTime returns when c will evict a pod, created at controllertest.Now, that tolerates taints for some seconds.
func evictionTime(t *testing.T, c reconcile.Controller, tainted time.Time, seconds int64) time.Time {
	t.Helper()
	n := node("node-1")
	p := fixture.Pod("p", nil, controllertest.Now)
	n.Spec.Taints = []corev1.Taint{{Key: "k", Effect: corev1.TaintEffectNoExecute, TimeAdded: &metav1.Time{Time: tainted}}}
	p.CreationTimestamp = metav1.NewTime(controllertest.Now)
	p.Spec.Tolerations = []corev1.Toleration{{Operator: corev1.TolerationOpExists, TolerationSeconds: &seconds}}
	v := controllertest.NewView(t, n, p)
	key := reconcile.Key{Namespace: p.Namespace, Name: p.Name}
	v.Time = v.Time.Add(time.Minute)
	out := c.Step(v, []reconcile.Key{key})
	if len(out.Writes) > 0 {
		t.Fatalf("evicted early: %q", v.Told(out))
	}
	return out.Again[key]
}

func TestEvictionDeadline(t *testing.T) {
	c := nodes.TaintEviction()
	created := controllertest.Now
	want := created.Add(300 * time.Second)
	if got := evictionTime(t, c, created.Add(-time.Hour), 300); !got.Equal(want) {
		t.Errorf("taint older than the pod: got %v, want %v", got, want)
	}
	if got := evictionTime(t, c, created.Add(time.Minute), 300); !got.Equal(want) {
		t.Errorf("replaced taint: got %v, want %v", got, want)
	}
	if got := evictionTime(t, c, created, math.MaxInt64); !got.IsZero() {
		t.Errorf("largest tolerationSeconds: got %v, want no eviction", got)
	}
}
