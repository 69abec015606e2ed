package relations

import (
	"fmt"
	"slices"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"kuberow/controllers"
	"kuberow/controllers/controllertest"
	"kuberow/controllers/scheduler"
)

// A pod that requests exactly what the view reports as free must be scheduled, and one that requests more must not.
func TestAllocationAgreesWithTheScheduler(t *testing.T) {
	seen := outcomes{}
	rounds(t, 40, func(w *world) {
		objects := w.addLoad("n1", "n10")
		rows := w.query(`SELECT printf('%s %s %s %s', node, cpu_free_millicores, memory_free_bytes, pods_free)
			FROM node_allocation`)
		for _, row := range rows {
			var node string
			var cpu, memory, pods int64
			_, err := fmt.Sscan(row, &node, &cpu, &memory, &pods)
			must(w.t, err)
			for _, more := range [][2]int64{{0, 0}, {1, 0}, {0, 1}} {
				got := schedules(w.t, objects, node, cpu+more[0], memory+more[1])
				if got != (more == [2]int64{} && pods > 0) {
					w.fail("the view has %q free; a pod with %d more is scheduled: %v", row, more, got)
				}
				seen[fmt.Sprint(got)]++
			}
		}
	})
	seen.require(t, "true", "false")
}

func schedules(t *testing.T, objects []runtime.Object, node string, millicores, bytes int64) bool {
	pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: "default", Name: "probe"}}
	pod.Status.Phase = corev1.PodPending
	pod.Spec = corev1.PodSpec{
		SchedulerName: corev1.DefaultSchedulerName, NodeSelector: map[string]string{corev1.LabelHostname: node},
		Containers: []corev1.Container{{Resources: corev1.ResourceRequirements{Requests: corev1.ResourceList{
			"cpu":    *resource.NewMilliQuantity(millicores, resource.DecimalSI),
			"memory": *resource.NewQuantity(bytes, resource.BinarySI),
		}}}},
	}
	view := controllertest.NewView(t, append(slices.Clone(objects), pod)...)
	writes := scheduler.New().Step(view, []controllers.Key{{}}).Writes
	return slices.ContainsFunc(writes, func(w controllers.Write) bool { return w.Subresource == "binding" })
}

// addLoad adds nodes, and pods in every phase with init containers, sidecars, overhead and resizes.
func (w *world) addLoad(nodes ...string) (objects []runtime.Object) {
	for _, name := range nodes {
		node := &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: name}}
		node.Labels = map[string]string{corev1.LabelHostname: name}
		node.Status.Allocatable = corev1.ResourceList{
			"cpu":    resource.MustParse(pick(w, "200", "199900m")),
			"memory": resource.MustParse(pick(w, "1Ti", "263846012Ki", "500G")),
			"pods":   resource.MustParse(pick(w, "2", "110", "1k")),
		}
		w.add("nodes", node)
		objects = append(objects, node)
	}
	for i := range w.IntN(10) {
		pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: "default", Name: fmt.Sprint("p", i)}}
		pod.Spec.NodeName = pick(w, nodes[0], nodes[1], nodes[0], "")
		pod.Spec.Overhead = pick(w, nil, w.requests())
		pod.Spec.Resources = pick(w, nil, nil, nil, &corev1.ResourceRequirements{Requests: w.requests()})
		pod.Spec.Containers = w.containers("app", 1+w.IntN(3))
		pod.Spec.InitContainers = w.containers("init", w.IntN(4))
		pod.Status.Phase = pick[corev1.PodPhase](w, "Running", "Running", "Running", "Pending", "Succeeded", "Failed")
		if pod.Status.Phase != corev1.PodPending {
			pod.Status.ContainerStatuses = w.statuses(pod.Spec.Containers)
			pod.Status.InitContainerStatuses = w.statuses(pod.Spec.InitContainers)
			pod.Status.Conditions = some(w, 0, 1, func() corev1.PodCondition {
				return corev1.PodCondition{Type: corev1.PodResizePending, Reason: pick(w, "Infeasible", "Deferred")}
			})
		}
		w.add("pods", pod)
		objects = append(objects, pod)
	}
	return objects
}

func (w *world) containers(kind string, n int) (containers []corev1.Container) {
	for i := range n {
		c := corev1.Container{Name: fmt.Sprint(kind, i), Resources: corev1.ResourceRequirements{Requests: w.requests()}}
		if kind == "init" {
			c.RestartPolicy = pick(w, nil, new(corev1.ContainerRestartPolicyAlways))
		}
		containers = append(containers, c)
	}
	return containers
}

// statuses are in another order than the containers, and some are in the middle of a resize.
func (w *world) statuses(containers []corev1.Container) (statuses []corev1.ContainerStatus) {
	for _, c := range slices.Backward(containers) {
		s := corev1.ContainerStatus{Name: c.Name, AllocatedResources: pick(w, nil, w.requests())}
		if s.AllocatedResources == nil {
			s.AllocatedResources = c.Resources.Requests
		}
		s.Resources = pick(w, nil, &c.Resources, &corev1.ResourceRequirements{Requests: w.requests()})
		statuses = append(statuses, s)
	}
	return statuses
}

// requests returns nil instead of an empty list, which JSON does not store.
func (w *world) requests() corev1.ResourceList {
	cpu := resource.MustParse(pick(w, "0", "1m", "250m", "1100m", "2"))
	memory := resource.MustParse(pick(w, "1", "200M", "64Mi", "1536Mi", "2Gi", "129e6"))
	return pick(w, nil, corev1.ResourceList{"cpu": cpu}, corev1.ResourceList{"memory": memory},
		corev1.ResourceList{"cpu": cpu, "memory": memory})
}

// Containers hold quantities as a person writes them, and as the API server stores them.
func TestQuantitiesAgreeWithTheParser(t *testing.T) {
	rounds(t, 4, func(w *world) {
		var containers []any
		var texts, want []string
		for len(texts) < 500 {
			text := pick(w, "", "", "", "+", "0") + fmt.Sprint(w.IntN(pick(w, 2, 10, 2000, 1_000_000))) +
				pick(w, "", "", ".", ".5", fmt.Sprintf(".%03d", w.IntN(1000))) +
				pick(w, "", "n", "u", "m", "k", "M", "G", "T", "P", "E", "Ki", "Mi", "Gi", "Ti", "Pi", "Ei",
					"e0", "e3", "E6", "e+2", "e-3")
			q := resource.MustParse(text)
			if q.AsApproximateFloat64() > 1<<46 { // above 64Ti, floating point can lose a fraction
				continue
			}
			text = pick(w, text, q.String())
			cpu := "1"
			if q.AsApproximateFloat64() < 1e6 {
				cpu = text
			}
			millicores := resource.MustParse(cpu)
			requests := map[string]string{"cpu": cpu, "memory": text}
			containers = append(containers, map[string]any{"resources": map[string]any{"requests": requests}})
			texts = append(texts, text)
			want = append(want, fmt.Sprint(millicores.MilliValue(), q.Value()))
		}
		w.add("pods", &struct {
			metav1.ObjectMeta `json:"metadata"`
			Spec              map[string]any `json:"spec"`
		}{metav1.ObjectMeta{Namespace: "default", Name: "p"}, map[string]any{"containers": containers}})
		got := w.query("SELECT cpu_request_millicores || ' ' || memory_request_bytes FROM pod_containers")
		for i, text := range texts {
			if got[i] != want[i] {
				w.t.Errorf("%s: got %s, want %s", text, got[i], want[i])
			}
		}
	})
}
