package docker

import (
	"context"
	"errors"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"kuberow/controllers"
	"kuberow/docker/dockerhost"
	"kuberow/docker/internal/agent"
	"kuberow/docker/internal/agentlink"
	"kuberow/internal/model/netmodel/build"
)

// agentInterval is how often the connection to the agent is checked, and a failed update is retried.
const agentInterval = time.Second

// ServiceProxy keeps the agent running, and sends it each change to Services, DNS records and NetworkPolicies.
type ServiceProxy struct {
	runtime *Runtime
	changed chan struct{}
}

// NewServiceProxy returns a proxy whose Controller and Run must both be started.
func NewServiceProxy(r *Runtime) *ServiceProxy {
	return &ServiceProxy{runtime: r, changed: make(chan struct{}, 1)}
}

// Controller watches the objects that the network model is computed from.
func (p *ServiceProxy) Controller() controllers.Controller {
	keys := map[schema.GroupResource]func(controllers.View, controllers.Object) []controllers.Key{}
	for _, resource := range build.Resources {
		keys[resource] = func(controllers.View, controllers.Object) []controllers.Key {
			return []controllers.Key{{Name: "network"}}
		}
	}
	return controllers.Controller{Name: "service-proxy-controller", Keys: keys, Step: p.step}
}

func (p *ServiceProxy) step(v controllers.View, _ []controllers.Key) controllers.Outcome {
	if r := p.runtime; r.host.Load() == nil {
		var objects build.Objects
		for _, resource := range build.Resources {
			objects.Add(v.List(resource, "", nil)...)
		}
		r.model.Store(r.buildModel(objects))
	}
	select {
	case p.changed <- struct{}{}:
	default:
	}
	return controllers.Outcome{}
}

// Run updates the agent until ctx is done, and restarts it if it exits. The agent keeps serving after Run returns.
// It also has the agent write the logs of separate nodes.
func (p *ServiceProxy) Run(ctx context.Context) {
	r := p.runtime
	defer r.link.Close()
	if r.Nodes.Separate() {
		var logs sync.WaitGroup
		defer logs.Wait()
		logs.Go(func() { r.copyNodeLogs(ctx) })
	}
	defer context.AfterFunc(ctx, r.link.Close)() // interrupts an update
	check := time.NewTicker(agentInterval)
	defer check.Stop()
	if r.host.Load() == nil { // an empty model must not replace the one that the agent has
		select {
		case <-ctx.Done():
		case <-p.changed:
		}
	}
	r.ports.synced.Store(false) // another leader may have stopped pods
	var last, lastPorts error
	var lastFleet *agent.Fleet
	for pending := true; ; {
		c, err := r.link.Connect(ctx)
		if fleet := r.fleet.current.Load(); err == nil && (pending || fleet != lastFleet) {
			lastFleet = fleet
			err = r.link.Push(ctx, c)
		}
		var ports error
		if err == nil {
			ports = r.syncForwarders(ctx)
		}
		if ctx.Err() != nil {
			return
		}
		if ports != nil && lastPorts == nil {
			r.Logger.Warn("cannot pass a host port to the next pod; retrying", "error", ports)
		}
		lastPorts = ports
		p.report(last, err)
		last, pending = err, err != nil || r.abilities.policyFailed()
		select {
		case <-ctx.Done():
		case <-check.C:
		case <-p.changed:
			pending = true
		}
	}
}

func (p *ServiceProxy) report(last, err error) {
	r := p.runtime
	if errors.Is(err, agentlink.ErrNoAgent) {
		r.abilities.setAgent(agentlink.Support{Policy: err, Node: err})
		return
	}
	if errors.Is(err, dockerhost.ErrNotAttached) {
		return // the server reports why
	}
	if err != nil && (last == nil || last.Error() != err.Error()) {
		r.Logger.Warn("the agent is not running; Services and DNS are unavailable", "error", err)
	} else if err == nil && last != nil {
		r.Logger.Info("the agent is running again")
	}
}
