package scheduler_test

import (
	"fmt"
	"maps"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"kuberow/controllers"
	"kuberow/controllers/controllertest"
)

// term names the pods of an app on the same node.
func term(app string) []corev1.PodAffinityTerm {
	selector := &metav1.LabelSelector{MatchLabels: map[string]string{"app": app}}
	return []corev1.PodAffinityTerm{{TopologyKey: "kubernetes.io/hostname", LabelSelector: selector}}
}

// apartFrom keeps a pod off the nodes of an app's pods, and them off its own.
func apartFrom(app string) func(*corev1.Pod) {
	return func(p *corev1.Pod) {
		p.Spec.Affinity = &corev1.Affinity{PodAntiAffinity: &corev1.PodAntiAffinity{RequiredDuringSchedulingIgnoredDuringExecution: term(app)}}
	}
}

func nearTo(app string) func(*corev1.Pod) {
	return func(p *corev1.Pod) {
		p.Spec.Affinity = &corev1.Affinity{PodAffinity: &corev1.PodAffinity{RequiredDuringSchedulingIgnoredDuringExecution: term(app)}}
	}
}

func mounts(claims ...string) func(*corev1.Pod) {
	return func(p *corev1.Pod) {
		for _, name := range claims {
			p.Spec.Volumes = append(p.Spec.Volumes, corev1.Volume{Name: name,
				VolumeSource: corev1.VolumeSource{PersistentVolumeClaim: &corev1.PersistentVolumeClaimVolumeSource{ClaimName: name}}})
		}
	}
}

func called(app string) func(*corev1.Pod) {
	return func(p *corev1.Pod) { p.Labels = map[string]string{"app": app} }
}

func claimOf(name, class string, change ...func(*corev1.PersistentVolumeClaim)) *corev1.PersistentVolumeClaim {
	c := &corev1.PersistentVolumeClaim{ObjectMeta: metav1.ObjectMeta{Namespace: "default", Name: name},
		Spec: corev1.PersistentVolumeClaimSpec{StorageClassName: &class, AccessModes: []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce},
			Resources: corev1.VolumeResourceRequirements{Requests: corev1.ResourceList{corev1.ResourceStorage: resource.MustParse("1Gi")}}}}
	for _, f := range change {
		f(c)
	}
	return c
}

// boundTo says that a claim has a volume.
func boundTo(volume string) func(*corev1.PersistentVolumeClaim) {
	return func(c *corev1.PersistentVolumeClaim) {
		c.Spec.VolumeName, c.Annotations = volume, places{"pv.kubernetes.io/bind-completed": "yes"}
	}
}

func volumeOf(name, class string) *corev1.PersistentVolume {
	return &corev1.PersistentVolume{ObjectMeta: metav1.ObjectMeta{Name: name},
		Status: corev1.PersistentVolumeStatus{Phase: corev1.VolumeAvailable},
		Spec: corev1.PersistentVolumeSpec{StorageClassName: class, AccessModes: []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce},
			Capacity: corev1.ResourceList{corev1.ResourceStorage: resource.MustParse("1Gi")}}}
}

func lateClass(name, provisioner string) *storagev1.StorageClass {
	late := storagev1.VolumeBindingWaitForFirstConsumer
	return &storagev1.StorageClass{ObjectMeta: metav1.ObjectMeta{Name: name}, Provisioner: provisioner, VolumeBindingMode: &late}
}

// objects are those of a cluster, places where pods go.
type (
	objects = []runtime.Object
	places  = map[string]string
)

// placed gives the nodes that a step's pods got or are nominated for, "" for a refusal.
func placed(v *controllertest.View, out controllers.Outcome) map[string]string {
	got := map[string]string{}
	for _, w := range out.Writes {
		if b, ok := w.Object.(*corev1.Binding); ok {
			got[w.Name] = b.Target.Name
		} else if w.Verb == controllers.Mutate && w.Resource == controllers.Pods {
			if p := v.Changed(out, controllers.Pods, w.Namespace, w.Name).(*corev1.Pod); p.Spec.NodeName == "" {
				got[w.Name] = p.Status.NominatedNodeName
			}
		}
	}
	return got
}

// What a step decides for one pod holds for those that it looks at next.
func TestPodsOfOneStepSeeEachOther(t *testing.T) {
	zones := func(zone string) func(*corev1.Node) { return func(n *corev1.Node) { n.Labels["zone"] = zone } }
	tiny := func(n *corev1.Node) { n.Status.Allocatable[corev1.ResourcePods] = resource.MustParse("1") }
	spread := func(p *corev1.Pod) {
		p.Spec.TopologySpreadConstraints = []corev1.TopologySpreadConstraint{{MaxSkew: 1, TopologyKey: "zone",
			WhenUnsatisfiable: corev1.DoNotSchedule, LabelSelector: &metav1.LabelSelector{MatchLabels: map[string]string{"app": "x"}}}}
	}
	once := func(c *corev1.PersistentVolumeClaim) {
		c.Spec.AccessModes = []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOncePod}
	}
	for name, test := range map[string]struct {
		objs objects
		want places
	}{
		"the first keeps the second away": {objects{node("a"), pod("p", apartFrom("q")), pod("q")}, places{"p": "a", "q": ""}},
		"the second keeps off the first":  {objects{node("a"), pod("p"), pod("q", apartFrom("p"))}, places{"p": "a", "q": ""}},
		"replicas apart": {objects{node("a"), node("b"),
			pod("p", called("x"), apartFrom("x")), pod("q", called("x"), apartFrom("x")), pod("r", called("x"), apartFrom("x"))},
			places{"p": "a", "q": "b", "r": ""}},
		"company that has just come": {objects{node("a"), node("b"), pod("p", func(p *corev1.Pod) {
			p.Spec.NodeSelector = map[string]string{"kubernetes.io/hostname": "b"}
		}), pod("q", nearTo("p"))},
			places{"p": "b", "q": "b"}},
		"host ports": {objects{node("a"), pod("p", hostPort), pod("q", hostPort)}, places{"p": "a", "q": ""}},
		"max pods":   {objects{node("a", tiny), pod("p"), pod("q")}, places{"p": "a", "q": ""}},
		"spreading": {objects{node("a", zones("1")), node("b", zones("2"), tiny),
			pod("p", called("x"), spread), pod("q", called("x"), spread), pod("r", called("x"), spread), pod("s", called("x"), spread)},
			places{"p": "a", "q": "b", "r": "a", "s": ""}},
		"one pod a claim": {objects{node("a"), node("b"), claimOf("c", "m", once, boundTo("v")), volumeOf("v", "m"),
			pod("p", mounts("c")), pod("q", mounts("c"))},
			places{"p": "a", "q": ""}},
		"one claim a volume": {objects{node("a"), lateClass("m", "kubernetes.io/no-provisioner"), volumeOf("v", "m"),
			claimOf("c", "m"), claimOf("d", "m"), pod("p", mounts("c")), pod("q", mounts("d"))},
			places{"p": "a", "q": ""}},
		"a claim that two share is made on one node": {objects{node("a"), node("b"), lateClass("m", "example.com/p"),
			claimOf("c", "m"), pod("p", mounts("c")), pod("q", mounts("c"))},
			places{"p": "a", "q": "a"}},
	} {
		t.Run(name, func(t *testing.T) {
			v, out, told := schedule(t, test.objs...)
			if got := placed(v, out); !maps.Equal(got, test.want) {
				t.Errorf("got %v, want %v\n%s", got, test.want, strings.Join(told, "\n"))
			}
		})
	}
}

// A claim of the access mode ReadWriteOncePod that is in use keeps others waiting everywhere, and says so.
func TestReadWriteOncePod(t *testing.T) {
	c := claimOf("c", "m", boundTo("v"), func(c *corev1.PersistentVolumeClaim) {
		c.Spec.AccessModes = []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOncePod}
	})
	_, _, told := schedule(t, node("a"), node("b"), c, volumeOf("v", "m"), pod("has", on("a"), mounts("c")), pod("p", mounts("c")))
	want := "event Warning FailedScheduling: 0/2 nodes are available: " +
		"2 node(s) unavailable due to PersistentVolumeClaim with ReadWriteOncePod access mode already in-use by another pod. " +
		"preemption: 0/2 nodes are available: 2 No preemption victims found for incoming pod."
	if told[0] != want {
		t.Errorf("got  %s\nwant %s", told[0], want)
	}
	v, out, _ := schedule(t, node("a"), node("b"), c, volumeOf("v", "m"), pod("has", on("b"), mounts("c")), pod("p", mounts("c"), weighs(1)))
	if got := placed(v, out)["p"]; got != "b" {
		t.Errorf("a more important pod takes the claim's user off b; nominated for %q", got)
	}
}

// Alike pods share what nodes said of them; that must not outlive the room that it spoke of.
func TestAlikePodsFillDifferentNodes(t *testing.T) {
	objs := []runtime.Object{node("a"), node("b", func(n *corev1.Node) { n.Status.Allocatable[corev1.ResourceCPU] = resource.MustParse("2") })}
	for i := range 8 {
		objs = append(objs, pod(fmt.Sprintf("p%d", i), asks("1")), pod(fmt.Sprintf("q%d", i), asks("1"), weighs(1)))
	}
	v, out, _ := schedule(t, objs...)
	on := map[string]int{}
	for name, node := range placed(v, out) {
		on[name[:1]+node]++
	}
	if want := map[string]int{"qa": 4, "qb": 2, "q": 2, "p": 8}; !maps.Equal(on, want) {
		t.Errorf("got %v, want %v: the more important q first", on, want)
	}
}

func TestPodsShareAnInlineDiskOnlyReadOnly(t *testing.T) {
	iscsi := func(iqn string, readOnly bool) func(*corev1.Pod) {
		return func(p *corev1.Pod) {
			source := corev1.VolumeSource{ISCSI: &corev1.ISCSIVolumeSource{IQN: iqn, ReadOnly: readOnly}}
			p.Spec.Volumes = append(p.Spec.Volumes, corev1.Volume{Name: "v", VolumeSource: source})
		}
	}
	v, out, _ := schedule(t, node("a"), pod("has", on("a"), iscsi("x", true)),
		pod("writer", iscsi("x", false)), pod("reader", iscsi("x", true)), pod("other", iscsi("y", false)))
	if got, want := placed(v, out), (places{"writer": "", "reader": "a", "other": "a"}); !maps.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
