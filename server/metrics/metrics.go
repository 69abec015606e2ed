// Package metrics serves metrics.k8s.io, the API behind kubectl top, from the container runtime or the kubelets.
//
// Usage is sampled per request and never stored. The API has no APIService object either, so the manifests of a
// metrics server install without a conflict. While an APIService or a CRD claims the group, this package steps aside.
package metrics

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	metricsv1 "k8s.io/metrics/pkg/apis/metrics/v1"

	"kuberow/api/discovery"
	"kuberow/api/kinds"
	"kuberow/api/kubeletclient"
	"kuberow/controllers/kubelet"
)

// Server is the resource metrics API.
type Server struct {
	Enabled    bool
	Registry   *kinds.Registry
	Aggregated discovery.Others
	Reader     kinds.Reader
	Nodes      []string // the nodes whose pods the runtime runs
	Usage      func(context.Context, []types.UID) ([]kubelet.ContainerUsage, error)
	Now        func() time.Time

	// Summary is set for real nodes, and replaces Nodes and Usage.
	Summary func(ctx context.Context, node string) (*kubeletclient.Summary, error)
}

// Pods returns the metrics of the selected pods that have a running container.
func (s *Server) Pods(ctx context.Context, namespace string, selector labels.Selector) ([]metricsv1.PodMetrics, error) {
	pods, err := s.Reader.List(ctx, corev1.Resource("pods"), namespace, selector)
	if err != nil {
		return nil, err
	}
	return s.podMetrics(ctx, pods)
}

func (s *Server) podMetrics(ctx context.Context, pods []runtime.Object) ([]metricsv1.PodMetrics, error) {
	nodes, err := s.Reader.List(ctx, corev1.Resource("nodes"), "", nil)
	if err != nil {
		return nil, err
	}
	usage, err := s.sample(ctx, pods, s.reachable(nodes))
	if err != nil {
		return nil, err
	}
	items := []metricsv1.PodMetrics{}
	now := metav1.NewTime(s.Now())
	for _, obj := range pods {
		pod := obj.(*corev1.Pod)
		item := metricsv1.PodMetrics{ObjectMeta: metadata(pod, now), Timestamp: now, Window: window(usage[pod.UID])}
		for _, c := range usage[pod.UID] {
			item.Containers = append(item.Containers, metricsv1.ContainerMetrics{Name: c.Container, Usage: total(c)})
		}
		if len(item.Containers) > 0 {
			items = append(items, item)
		}
	}
	return items, nil
}

// nodeMetrics sums the pods of each virtual node. Those share one machine, so they have no usage of their own.
func (s *Server) nodeMetrics(ctx context.Context, nodes []runtime.Object) ([]metricsv1.NodeMetrics, error) {
	if s.Summary != nil {
		return s.realNodeMetrics(ctx, nodes)
	}
	pods, err := s.Reader.List(ctx, corev1.Resource("pods"), "", nil)
	if err != nil {
		return nil, err
	}
	reachable := s.reachable(nodes)
	usage, err := s.sample(ctx, pods, reachable)
	if err != nil {
		return nil, err
	}
	byNode := map[string][]kubelet.ContainerUsage{}
	for _, obj := range pods {
		pod := obj.(*corev1.Pod)
		byNode[pod.Spec.NodeName] = append(byNode[pod.Spec.NodeName], usage[pod.UID]...)
	}
	items := []metricsv1.NodeMetrics{}
	now := metav1.NewTime(s.Now())
	for _, obj := range nodes {
		if node := obj.(*corev1.Node); reachable[node.Name] {
			items = append(items, metricsv1.NodeMetrics{
				ObjectMeta: metadata(node, now), Timestamp: now,
				Window: window(byNode[node.Name]), Usage: total(byNode[node.Name]...),
			})
		}
	}
	return items, nil
}

// reachable returns the nodes that have a kubelet and have not stopped reporting.
func (s *Server) reachable(nodes []runtime.Object) map[string]bool {
	lost := func(c corev1.NodeCondition) bool {
		return c.Type == corev1.NodeReady && c.Status == corev1.ConditionUnknown
	}
	ours := sets.New(s.Nodes...)
	reachable := map[string]bool{}
	for _, obj := range nodes {
		node := obj.(*corev1.Node)
		hasKubelet := s.Summary != nil || ours.Has(node.Name)
		reachable[node.Name] = hasKubelet && !slices.ContainsFunc(node.Status.Conditions, lost)
	}
	return reachable
}

// sample measures those of pods that are on one of nodes. Each pod's containers are sorted by name.
func (s *Server) sample(
	ctx context.Context, pods []runtime.Object, nodes map[string]bool,
) (map[types.UID][]kubelet.ContainerUsage, error) {
	if s.Summary != nil {
		return s.sampleKubelets(ctx, pods, nodes)
	}
	var uids []types.UID
	mirrors := map[types.UID]types.UID{} // by the UID of their static pods
	for _, obj := range pods {
		if pod := obj.(*corev1.Pod); nodes[pod.Spec.NodeName] {
			uids = append(uids, pod.UID)
			if static := types.UID(pod.Annotations[corev1.MirrorPodAnnotationKey]); len(static) == 32 { // no API UID
				uids = append(uids, static)
				mirrors[static] = pod.UID
			}
		}
	}
	if len(uids) == 0 {
		return nil, nil
	}
	all, err := s.Usage(ctx, uids)
	if err != nil {
		return nil, apierrors.NewServiceUnavailable(fmt.Sprintf("cannot read container usage: %v", err))
	}
	slices.SortFunc(all, func(a, b kubelet.ContainerUsage) int { return strings.Compare(a.Container, b.Container) })
	byPod := map[types.UID][]kubelet.ContainerUsage{}
	for _, c := range all {
		c.Pod = cmp.Or(mirrors[c.Pod], c.Pod)
		byPod[c.Pod] = append(byPod[c.Pod], c)
	}
	return byPod, nil
}

func metadata(of metav1.Object, now metav1.Time) metav1.ObjectMeta {
	return metav1.ObjectMeta{
		Namespace: of.GetNamespace(), Name: of.GetName(), Labels: of.GetLabels(), CreationTimestamp: now,
	}
}

func total(containers ...kubelet.ContainerUsage) corev1.ResourceList {
	var cpu, memory int64
	for _, c := range containers {
		cpu = cpu + c.NanoCores
		memory = memory + c.MemoryBytes
	}
	return corev1.ResourceList{
		corev1.ResourceCPU:    *resource.NewScaledQuantity(cpu, resource.Nano),
		corev1.ResourceMemory: *resource.NewQuantity(memory, resource.BinarySI),
	}
}

func window(containers []kubelet.ContainerUsage) (longest metav1.Duration) {
	for _, c := range containers {
		longest.Duration = max(longest.Duration, c.Window.Truncate(time.Millisecond))
	}
	return longest
}
