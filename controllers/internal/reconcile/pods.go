package reconcile

import (
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"

	"kuberow/sqlstore"
)

// A cluster can have 150,000 pods. These reads answer common questions about them without decoding them all.

const listOnNode = `SELECT l.key, l.id FROM field f JOIN live l ON l.key = f.key
	WHERE f.name = 'spec.nodeName' AND f.value = ? AND f.key >= ? AND f.key < ? ORDER BY f.key`

// PodsOnNode returns the readable pods that are bound to a node, in key order.
func PodsOnNode(v View, node string) []*corev1.Pod {
	elsewhere := func(p *corev1.Pod) bool { return p.Spec.NodeName != node }
	view := storeViewOf(v)
	if view == nil {
		return slices.DeleteFunc(Readable[*corev1.Pod](v, Pods, ""), elsewhere)
	}
	prefix := view.Registry().Get(Pods).Range("")
	var found []position
	//nolint:sqlclosecheck // the transaction closes its statements
	if err := view.hot(listOnNode).Select(&found, node, prefix, sqlstore.PrefixEnd(prefix)); err != nil {
		view.fail(fmt.Errorf("list the pods of node %s: %w", node, err))
	}
	pods := view.read(Pods, merge(found, view.unindexed(prefix))).objs
	return slices.DeleteFunc(Typed[*corev1.Pod](pods), elsewhere)
}

// PodUIDs returns the UIDs of existing pods. It may lack those of unreadable ones.
func PodUIDs(v View) sets.Set[types.UID] {
	var uids []types.UID
	view := storeViewOf(v)
	if view == nil {
		for _, pod := range Readable[*corev1.Pod](v, Pods, "") {
			uids = append(uids, pod.UID)
		}
		return sets.New(uids...)
	}
	prefix := view.Registry().Get(Pods).Range("")
	err := view.tx.Select(&uids, `SELECT uid FROM live WHERE key >= ? AND key < ?`, prefix, sqlstore.PrefixEnd(prefix))
	if err != nil {
		view.fail(fmt.Errorf("list the UIDs of pods: %w", err))
	}
	return sets.New(uids...)
}
