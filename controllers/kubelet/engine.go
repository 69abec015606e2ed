package kubelet

import (
	"context"
	"maps"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"

	"kuberow/controllers/internal/reconcile"
)

// The kubelet and its engine: finding what an earlier process left running,
// following events, and living through an engine that goes away.

// connect subscribes to the engine's events, then lists what runs: in this
// order nothing is missed in between.
// The pods in existing are known not to be orphans.
func (k *Kubelet) connect(existing sets.Set[types.UID]) (<-chan types.UID, error) {
	if _, err := k.Runtime.Version(k.ctx); err != nil {
		return nil, err
	}
	k.checkNetwork()
	sub, cancel := context.WithCancel(k.ctx)
	events, err := k.Runtime.Events(sub)
	if err == nil {
		err = k.relist(k.ctx)
	}
	if err != nil {
		cancel()
		return nil, err
	}
	context.AfterFunc(k.ctx, cancel)
	k.up.Store(true)
	k.orphans(existing)
	return events, nil
}

// orphans removes what runs for pods that the API has no more. It does not ask about the pods in existing.
func (k *Kubelet) orphans(existing sets.Set[types.UID]) {
	k.mu.Lock()
	all := slices.Collect(maps.Values(k.pods))
	k.mu.Unlock()
	for _, w := range all {
		if !existing.Has(w.uid) && k.isGone(w) {
			w.lost()
			k.kick(w)
		}
	}
}

// relist compares all that runs with the workers: known pods learn of changes
// whose event was missed, unknown sandboxes get a worker that adopts or removes them.
func (k *Kubelet) relist(ctx context.Context) error {
	sandboxes, err := k.Runtime.List(ctx)
	if err != nil {
		return err
	}
	seen := map[types.UID]bool{}
	k.mu.Lock()
	var changed []*worker
	for i := range sandboxes {
		s := &sandboxes[i]
		seen[s.PodUID] = true
		w := k.pods[s.PodUID]
		if w == nil {
			w = k.newWorker(reconcile.Key{Namespace: s.Namespace, Name: s.Name}, s.PodUID, s.Node)
			k.pods[s.PodUID] = w
		}
		if news := w.learn(s); news && w.knownPod() {
			changed = append(changed, w)
		}
	}
	for uid, w := range k.pods {
		if !seen[uid] && w.learn(nil) {
			changed = append(changed, w)
		}
	}
	k.mu.Unlock()
	for _, w := range changed {
		k.driver.poke(w)
	}
	return nil
}

// retryEngine is how long to wait before an engine that does not answer is asked again.
const retryEngine = 2 * time.Second

// follow connects to the engine, hands each event to its pod's worker, and
// connects again when the engine went away.
func (k blocking) follow() {
	told := false
	for k.ctx.Err() == nil {
		events, err := k.connect(nil)
		k.asked.Store(true)
		switch {
		case err == nil:
			if told {
				k.Logger.Info("container runtime is reachable again", "runtime", k.Runtime.Name())
				k.retryAll()
			}
			k.nodesChanged()
			k.wakeAll()
			k.spawn(k.reviewVolumes)
			for uid := range events {
				k.changed(uid)
			}
			k.up.Store(false)
			if k.ctx.Err() != nil {
				return
			}
			k.Logger.Warn("container runtime is unreachable; nodes and their pods are not ready", "runtime", k.Runtime.Name())
			k.nodesChanged()
			told = true
		case !told && k.ctx.Err() == nil:
			k.Logger.Warn("container runtime is down; nodes and their pods are not ready", "runtime", k.Runtime.Name(), "err", err)
			k.nodesChanged()
			told = true
		}
		retry := k.Clock.NewTimer(retryEngine)
		select {
		case <-k.ctx.Done():
		case <-retry.C():
		}
		retry.Stop()
	}
}

// retryAll clears every back-off after an outage: the failures that they counted were not the pods' fault.
func (k blocking) retryAll() {
	k.mu.Lock()
	all := slices.Collect(maps.Values(k.pods))
	k.mu.Unlock()
	for _, w := range all {
		w.mu.Lock()
		clear(w.backoff)
		w.stale, w.retryAt = true, time.Time{}
		w.mu.Unlock()
		k.driver.poke(w)
	}
}

func (k *Kubelet) nodesChanged() {
	if k.NodesChanged != nil {
		k.NodesChanged()
	}
}

// changed notes that the runtime said something of a pod's containers happened.
func (k *Kubelet) changed(uid types.UID) {
	w := k.workerOf(uid)
	if w == nil {
		return
	}
	w.mu.Lock()
	w.stale = true
	w.mu.Unlock()
	k.driver.poke(w)
}

// networkInterval is how often the pod network is checked.
const networkInterval = 5 * time.Second

// watchNetwork keeps the nodes' Ready condition in step with the pod network.
func (k blocking) watchNetwork() {
	for {
		timer := k.Clock.NewTimer(networkInterval)
		select {
		case <-k.ctx.Done():
			timer.Stop()
			return
		case <-timer.C():
		}
		if k.up.Load() && k.checkNetwork() {
			k.nodesChanged()
			k.retryAll()
		}
	}
}

// checkNetwork records the state of the pod network and reports whether it has failed or recovered.
func (k *Kubelet) checkNetwork() (changed bool) {
	network, ok := k.Runtime.(NetworkEnsurer)
	if !ok {
		return false
	}
	err := network.EnsureNetwork(k.ctx)
	switch {
	case k.ctx.Err() != nil:
		return false
	case err == nil:
		return k.networkErr.Swap(nil) != nil
	case k.networkErr.Swap(&err) != nil:
		return false
	}
	k.Logger.Warn("the pod network is unavailable; nodes are not ready", "err", err)
	return true
}
