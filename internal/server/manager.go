package server

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"

	"kuberow/api/auth/bootstrap"
	"kuberow/controllers"
	"kuberow/controllers/kubelet"
	"kuberow/controllers/kubelet/simulated"
	"kuberow/docker"
	"kuberow/internal/network/gateway"
)

// leaderInterval is how often a member checks whether it leads.
const leaderInterval = 100 * time.Millisecond

// leadership holds what runs only while this member leads. The controller manager sets it for each term.
type leadership struct {
	kubelet   atomic.Pointer[kubelet.Kubelet]
	simulator atomic.Pointer[simulated.Runtime] // nil on Docker
	runner    atomic.Pointer[controllers.Runner]
	gateway   atomic.Pointer[gateway.Gateway]
}

// wakeController is Runner.Wake for a runner that may not exist yet.
func (l *leadership) wakeController(name string, key controllers.Key) {
	if runner := l.runner.Load(); runner != nil {
		runner.Wake(name, key)
	}
}

// controllerManager runs the kubelet, the scheduler and the controllers while this member leads.
type controllerManager struct {
	*shared
	member    *member
	leader    *leadership
	keys      *credentials
	nodes     *virtualNodes
	api       *apiServer
	listeners *listeners
	pods      *podRuntime
	switches  *switches

	// These belong to the current term.
	onDocker bool
	runtime  kubelet.Runtime
	proxy    *docker.ServiceProxy
	work     sync.WaitGroup
}

// start is for a member that always leads.
func (c *controllerManager) start(ctx context.Context) error {
	ctx, cancel := context.WithCancel(context.WithoutCancel(ctx))
	c.onStop(func() error { c.endTerm(cancel); return nil })
	return c.beginTerm(ctx)
}

// followLeadership runs the controllers during each term in which this member leads.
func (c *controllerManager) followLeadership(context.Context) error {
	c.poll(leaderInterval, func(ctx context.Context) {
		if c.member.removed() {
			c.fail("shutting down", errRemoved)
		} else if term, leads := c.member.node.Leads(); leads {
			if err := c.lead(ctx, term); err != nil && ctx.Err() == nil {
				c.log.Error("failed to start the controllers on the leader", "error", err)
			}
		}
	})
	return nil
}

// lead returns when the term is over.
func (c *controllerManager) lead(ctx context.Context, term uint64) error {
	ctx, cancel := context.WithCancel(withTerm(ctx, term))
	defer c.leader.runner.Store(nil)
	defer c.endTerm(cancel)
	if err := errors.Join(c.api.ensureObjects(ctx), c.beginTerm(ctx)); err != nil {
		return err
	}
	return wait.PollUntilContextCancel(ctx, leaderInterval, true, func(context.Context) (bool, error) {
		now, leads := c.member.node.Leads()
		return !leads || now != term, nil
	})
}

func (c *controllerManager) beginTerm(ctx context.Context) error {
	for _, step := range []func(context.Context) error{c.startNodes, c.makeRunner, c.switches.listSwitches} {
		if err := step(ctx); err != nil {
			return err
		}
	}
	if c.mode == deterministic { // each turn runs the controllers itself
		return nil
	}
	if c.mode == replicated && c.address().IsValid() && !c.onDocker { // on Docker, pods reach only the leader
		c.work.Go(func() { c.followMembers(ctx) })
	}
	c.work.Go(func() {
		err := bootstrap.Reconcile(ctx, c.api.registry, c.api.server.Reader(), c.api.server.Client())
		if err != nil && ctx.Err() == nil {
			c.log.Warn("failed to reconcile the default RBAC roles", "error", err)
		}
	})
	c.work.Go(func() {
		if err := c.leader.runner.Load().Run(ctx); err != nil && ctx.Err() == nil {
			c.fail("the controllers stopped", err)
		}
	})
	return nil
}

// endTerm stops what beginTerm started. Containers keep running, and the next leader adopts them.
func (c *controllerManager) endTerm(cancel context.CancelFunc) {
	cancel()
	c.work.Wait()
	if k := c.leader.kubelet.Swap(nil); k != nil {
		k.Stop()
	}
	c.closeSimulator()
}
