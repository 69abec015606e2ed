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
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/client-go/util/workqueue"
	metricsv1 "k8s.io/metrics/pkg/apis/metrics/v1"

	"kuberow/api/kubeletclient"
	"kuberow/controllers/kubelet"
)

const (
	parallelKubelets = 32
	kubeletWindow    = 10 * time.Second // how often a kubelet measures, by default
)

// summaries queries the kubelets of nodes. It omits the nodes that fail, and fails only if all of them do.
func (s *Server) summaries(ctx context.Context, nodes []string) (map[string]*kubeletclient.Summary, error) {
	results := make([]*kubeletclient.Summary, len(nodes))
	errs := make([]error, len(nodes))
	workqueue.ParallelizeUntil(ctx, parallelKubelets, len(nodes), func(i int) {
		results[i], errs[i] = s.Summary(ctx, nodes[i])
	})
	byNode := map[string]*kubeletclient.Summary{}
	for i, summary := range results {
		if summary != nil {
			byNode[nodes[i]] = summary
		}
	}
	if err := cmp.Or(errs...); err != nil && len(byNode) == 0 {
		return nil, apierrors.NewServiceUnavailable(fmt.Sprintf("cannot read container usage: %v", err))
	}
	return byNode, nil
}

// sampleKubelets is sample for real nodes.
func (s *Server) sampleKubelets(
	ctx context.Context, pods []runtime.Object, reachable map[string]bool,
) (map[types.UID][]kubelet.ContainerUsage, error) {
	type placement struct{ node, namespace, name string } // a node may report only on its own pods
	uids := map[placement]types.UID{}
	nodes := sets.New[string]()
	for _, obj := range pods {
		if pod := obj.(*corev1.Pod); reachable[pod.Spec.NodeName] && pod.Status.Phase == corev1.PodRunning {
			uids[placement{pod.Spec.NodeName, pod.Namespace, pod.Name}] = pod.UID
			nodes.Insert(pod.Spec.NodeName)
		}
	}
	summaries, err := s.summaries(ctx, sets.List(nodes))
	byPod := map[types.UID][]kubelet.ContainerUsage{}
	for node, summary := range summaries {
		for _, pod := range summary.Pods {
			if uid, selected := uids[placement{node, pod.PodRef.Namespace, pod.PodRef.Name}]; selected {
				byPod[uid] = containerUsage(pod.Containers)
			}
		}
	}
	return byPod, err
}

// containerUsage returns nothing until all containers have been measured. A partial sum would mislead the autoscaler.
func containerUsage(containers []kubeletclient.ContainerUsage) (all []kubelet.ContainerUsage) {
	for _, c := range containers {
		usage, ok := measured(c.Usage)
		if !ok {
			return nil
		}
		usage.Container = c.Name
		all = append(all, usage)
	}
	slices.SortFunc(all, func(a, b kubelet.ContainerUsage) int { return strings.Compare(a.Container, b.Container) })
	return all
}

func measured(u kubeletclient.Usage) (usage kubelet.ContainerUsage, ok bool) {
	cpu := u.CPU.UsageNanoCores
	memory := u.Memory.WorkingSetBytes
	if cpu == nil || memory == nil {
		return usage, false
	}
	return kubelet.ContainerUsage{NanoCores: *cpu, MemoryBytes: *memory, Window: kubeletWindow}, true
}

// realNodeMetrics returns the usage of whole machines, which includes the processes outside pods.
func (s *Server) realNodeMetrics(ctx context.Context, nodes []runtime.Object) ([]metricsv1.NodeMetrics, error) {
	var names []string
	for name, reachable := range s.reachable(nodes) {
		if reachable {
			names = append(names, name)
		}
	}
	summaries, err := s.summaries(ctx, names)
	items := []metricsv1.NodeMetrics{}
	now := metav1.NewTime(s.Now())
	for _, obj := range nodes {
		node := obj.(*corev1.Node)
		if summary := summaries[node.Name]; summary != nil {
			if usage, ok := measured(summary.Node); ok {
				items = append(items, metricsv1.NodeMetrics{
					ObjectMeta: metadata(node, now), Timestamp: now,
					Window: metav1.Duration{Duration: kubeletWindow}, Usage: total(usage),
				})
			}
		}
	}
	return items, err
}
