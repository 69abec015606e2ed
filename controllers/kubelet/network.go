package kubelet

import "time"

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
