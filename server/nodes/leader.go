package nodes

import (
	"context"
	"log/slog"
	"sync/atomic"
	"time"

	"kuberow/controllers"
	"kuberow/controllers/kubelet"
	"kuberow/server/hostnet"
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

// StopPods ends a term. Containers keep running, and the next leader adopts them.
func (l *Leader) StopPods(log *slog.Logger) {
	if k := l.Kubelet.Swap(nil); k != nil {
		k.Stop()
	}
	runtime := l.Simulator.Swap(nil)
	if runtime == nil {
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), flushTimeout)
	defer cancel()
	if err := runtime.Close(ctx); err != nil {
		log.Warn("the latest changes to the volumes and logs of simulated pods were not stored", "error", err)
	}
}
