package cli

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/kubernetes"

	"kuberow/api/simulate"
	"kuberow/server/datadir"
	"kuberow/simulator"
)

// What kuberow fail does is to write what a person could write with kubectl: annotations of nodes and pods, and a ConfigMap.
// Those who play them read it there.

// breakage is what to break, or to mend.
type breakage struct {
	namespace, name, selector, how string
	undo                           bool
	imported                       bool      // the nodes are virtual, although they look real
	now                            time.Time // of the cluster
	out                            io.Writer
}

func (b *breakage) node(ctx context.Context, client kubernetes.Interface) error {
	b.how = cmp.Or(b.how, simulate.Silent)
	set := annotations{simulate.NodeFailure: b.how}
	if b.undo {
		set = annotations{simulate.NodeFailure: nil}
	} else if err := simulate.CheckFailure(b.how); err != nil {
		return Usage("--how: %w", err)
	}
	nodes := client.CoreV1().Nodes()
	list := func(o metav1.ListOptions) (runtime.Object, error) { return nodes.List(ctx, o) }
	return b.each("node", list, func(name string) error {
		if err := b.checkVirtual(ctx, client, name); err != nil {
			return err
		}
		_, err := nodes.Patch(ctx, name, types.MergePatchType, set.patch(), metav1.PatchOptions{})
		return err
	})
}

// slow is longer than anybody likes to wait, and less than the 30 s after which a pod is killed.
const slow = "20s"

func (b *breakage) pod(ctx context.Context, client kubernetes.Interface) error {
	b.how = cmp.Or(b.how, "crash")
	crash := b.now.Add(time.Second).UTC().Format(time.RFC3339) // the cluster's time is told in whole seconds
	set := map[string]annotations{
		"crash":     {simulate.CrashAt: crash},
		"no-image":  {simulate.CrashAt: crash, simulate.MissingImage: "*"},
		"slow-stop": {simulate.StopDelay: slow},
	}[b.how]
	if b.undo {
		set = annotations{simulate.MissingImage: nil, simulate.StopDelay: nil}
	}
	if set == nil {
		return Usage("--how: unknown pod failure %q; use crash, no-image or slow-stop", b.how)
	}
	pods := client.CoreV1().Pods(b.namespace)
	list := func(o metav1.ListOptions) (runtime.Object, error) { return pods.List(ctx, o) }
	return b.each("pod", list, func(name string) error {
		pod, err := pods.Get(ctx, name, metav1.GetOptions{})
		if err == nil && !b.imported && !b.undo && pod.Annotations[corev1.MirrorPodAnnotationKey] != "" {
			return fmt.Errorf("pod %s only mirrors a static pod; edit its manifest or use crictl stop in kuberow ssh %s",
				name, pod.Spec.NodeName)
		}
		if err == nil && pod.Spec.NodeName != "" {
			err = b.checkVirtual(ctx, client, pod.Spec.NodeName)
		}
		if err == nil {
			_, err = pods.Patch(ctx, name, types.MergePatchType, set.patch(), metav1.PatchOptions{})
		}
		return err
	})
}

// checkVirtual rejects a Node that a client has registered, because nothing would obey the annotations.
func (b *breakage) checkVirtual(ctx context.Context, client kubernetes.Interface, name string) error {
	if b.undo || b.imported {
		return nil
	}
	node, err := client.CoreV1().Nodes().Get(ctx, name, metav1.GetOptions{})
	if err != nil {
		return err
	}
	if !datadir.IsVirtualNode(node) {
		return fmt.Errorf("node %s is not a virtual node, so failures cannot be simulated on it", name)
	}
	return nil
}

// each does something to the one object that has the name, or to all that have the labels.
func (b *breakage) each(kind string, list func(metav1.ListOptions) (runtime.Object, error), do func(name string) error) error {
	names := []string{b.name}
	if b.selector != "" {
		found, err := list(metav1.ListOptions{LabelSelector: b.selector})
		if err != nil {
			return err
		}
		names = nil
		err = meta.EachListItem(found, func(o runtime.Object) error {
			m, err := meta.Accessor(o)
			names = append(names, m.GetName())
			return err
		})
		if err == nil && len(names) == 0 {
			err = fmt.Errorf("no %s matches the selector %s; see kubectl get %ss --show-labels", kind, b.selector, kind)
		}
		if err != nil {
			return err
		}
	}
	for _, name := range names {
		if err := do(name); err != nil {
			return err
		}
		b.say(kind + "/" + name)
	}
	return nil
}

func (b *breakage) say(what string) {
	if b.undo {
		fmt.Fprintf(b.out, "%s restored\n", what)
		return
	}
	fmt.Fprintf(b.out, "%s fails: %s\n", what, b.how)
}

// image adds one to the list of those that do not exist, or takes it out.
func (b *breakage) image(ctx context.Context, client kubernetes.Interface) error {
	image := simulator.FullName(b.name)
	if image == "" || b.how != "" || b.selector != "" {
		return Usage("an image requires a name such as busybox:1.38, and accepts neither --how nor --selector")
	}
	err := editRegistry(ctx, client, simulator.Missing, func(text string) (string, error) {
		list := slices.DeleteFunc(strings.Fields(text), func(s string) bool { return simulator.FullName(s) == image })
		if !b.undo {
			list = append(list, b.name)
		}
		return strings.Join(list, "\n"), nil
	})
	if err != nil {
		return err
	}
	b.how = "it cannot be pulled"
	b.say("image/" + b.name)
	return nil
}

// annotations to set; nil removes one.
type annotations map[string]any

func (a annotations) patch() []byte {
	body, _ := json.Marshal(map[string]any{"metadata": map[string]any{"annotations": a}}) // strings and nil always can be
	return body
}
