// Package nodes puts simulated, Docker and real nodes behind one interface, [Provider].
//
// [Choose] is the only function that selects an implementation. The server then calls Connect once its store is open,
// Access before it serves the API, and Lead at the start of each term in which it leads.
package nodes

import (
	"context"
	"fmt"
	"log/slog"

	"kuberow/controllers"
	"kuberow/server/clock"
	"kuberow/server/settings"
	"kuberow/sqlstore"
)

// Provider is one kind of node.
type Provider interface {
	// Describe completes "pods are" in the ready line.
	Describe() string
	// Connect claims what the nodes need outside the process. It returns the settings that apply from now on,
	// because Docker chooses the address ranges.
	Connect(ctx context.Context, store *sqlstore.Store, clock *clock.Stepped) (*settings.Settings, error)
	// Access returns the ways in which the API server reaches pods and nodes.
	Access(Routing) *Access
	// Lead starts what runs the pods while ctx lasts. It completes the options, and returns the term's controllers.
	Lead(ctx context.Context, t *Term, o controllers.Options) (*Running, error)
	// Close follows the last term. It returns a line about what keeps running, or "".
	Close() (leftovers string, err error)
}

// Running is the result of Provider.Lead.
type Running struct {
	Controllers []controllers.Controller

	// OnlyLeader is true if pods cannot reach the API of other members.
	OnlyLeader bool
	// MembersChanged, if set, is called with the addresses of the other members that are up.
	MembersChanged func(context.Context, []settings.MemberAddress) error
}

// Choose returns the nodes of a cluster, and its settings with the runtime decided. It asks Docker if the settings
// allow that, and changes nothing.
func Choose(ctx context.Context, config *settings.Settings, log *slog.Logger) (Provider, *settings.Settings, error) {
	switch {
	case !config.Mode.Writable():
		return &stoppedNodes{config: config}, config, nil
	case config.Runtime == settings.None:
		return &realNodes{config: config}, config, nil
	}
	onDocker := &dockerNodes{config: config, log: log}
	if config.Runtime != settings.Simulated {
		var err error
		if config, err = onDocker.probe(ctx); err != nil {
			return nil, nil, err
		}
		onDocker.config = config
	}
	var chosen Provider = onDocker
	if config.Runtime == settings.Simulated {
		chosen = &simulatedNodes{config: config}
	}
	if config.Mode == settings.Replicated && config.ContainerRuntime == settings.Auto {
		return &followingNodes{dockerNodes: onDocker, atStart: chosen}, config, nil
	}
	return chosen, config, nil
}

// followingNodes belong to a member without --container-runtime. Another member may move the cluster between Docker
// and the simulator before this one leads, so each term follows the stored runtime.
type followingNodes struct {
	*dockerNodes // connected in any case
	atStart      Provider
}

func (f *followingNodes) Describe() string { return f.atStart.Describe() }

func (f *followingNodes) Access(r Routing) *Access {
	access := f.atStart.Access(r)
	access.PolicyError = f.runtime.PolicyError
	return access
}

func (f *followingNodes) Lead(ctx context.Context, t *Term, o controllers.Options) (*Running, error) {
	last, err := t.readRuntime(ctx)
	if err != nil {
		return nil, fmt.Errorf("read where pods run: %w", err)
	}
	switch last.Name {
	case settings.Docker:
		return f.dockerNodes.Lead(ctx, t, o)
	case settings.Simulated:
		return (&simulatedNodes{config: t.Config}).Lead(ctx, t, o)
	}
	return f.atStart.Lead(ctx, t, o)
}
