package nodes

import (
	"context"
	"fmt"
	"log/slog"
	"sync/atomic"
	"time"

	"kuberow/controllers"
	"kuberow/controllers/kubelet"
	"kuberow/server/hostnet"
	"kuberow/server/settings"
	"kuberow/simulator"
)

// flushTimeout bounds the storing of simulated volumes and logs at the end of a term.
const flushTimeout = 5 * time.Second

// Leader holds what runs only while this member leads. Each pointer is nil at other times.
type Leader struct {
	Kubelet   atomic.Pointer[kubelet.Kubelet]
	Simulator atomic.Pointer[simulator.Runtime] // nil on Docker
	Runner    atomic.Pointer[controllers.Runner]
	gateway   atomic.Pointer[hostnet.Gateway]
	endpoints atomic.Pointer[kubeletEndpoints] // nil unless pods run on Docker
}

// Wake is Runner.Wake for a runner that may not exist yet.
func (l *Leader) Wake(name string, key controllers.Key) {
	if runner := l.Runner.Load(); runner != nil {
		runner.Wake(name, key)
	}
}

// AnnounceJump tells the simulator how many seconds of a clock move are left.
func (l *Leader) AnnounceJump(seconds int64) {
	if runtime := l.Simulator.Load(); runtime != nil {
		runtime.Jump(time.Duration(seconds) * time.Second)
	}
}

// StopPods ends a term. Containers keep running, and the next leader adopts them. It fails if simulated pods have lost
// changes, unless another leader already runs the pods, as it may while this one is partitioned.
func (l *Leader) StopPods(config *settings.Settings, log *slog.Logger) error {
	if k := l.Kubelet.Swap(nil); k != nil {
		k.Stop()
	}
	runtime := l.Simulator.Swap(nil)
	if runtime == nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(context.Background(), flushTimeout)
	defer cancel()
	err := runtime.Close(ctx)
	if err == nil {
		return nil
	}
	if config.Mode == settings.Replicated && lostScratchFiles(config.DataDir) {
		log.Warn("another leader took over the simulated pods before their latest changes were saved", "error", err)
		return nil
	}
	return fmt.Errorf("simulated pods lost their latest changes: %w", err)
}
