package wire

import (
	"context"

	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"
)

// A Cluster is the server for one run of a recording's commands. Only Config is required.
type Cluster struct {
	Config *clientcmdapi.Config
	// Disposable means that the cluster was started for this run. Only then may an update run the commands several
	// times, and store the hashes of Secrets.
	Disposable bool
	// Settled waits until the controllers have reacted to all writes so far. It must be safe for concurrent use.
	Settled func(context.Context) error
	// BackOff delays the next retry of the writes that are still refused after a command. It may be nil.
	BackOff func()
	// KeepJobs suspends or resumes the deletion of finished Jobs.
	KeepJobs func(ctx context.Context, keep bool) error
	// KeepNamespaces suspends or resumes the deletion of the objects in deleted Namespaces.
	KeepNamespaces func(ctx context.Context, keep bool) error
	// Diagnose explains what is failing or not ready.
	Diagnose func(context.Context) (string, error)
	// Facts decides which advice about the simulator follows a diagnosis. Without it, none does.
	Facts func(context.Context) (Facts, error)
	// SkippedTests describes the containers of test pods that succeeded without running. It is called after Stop.
	SkippedTests func() []string
	Stop         func() error
}

// Facts describe a simulated cluster at the time when a command has failed.
type Facts struct {
	Explained       bool   // the diagnosis names a cause, or an object that is still starting
	CustomResources bool   // exist, and so may be waiting for an operator
	RunningTest     bool   // a pod that should end is running
	Placeholder     string // an image whose placeholder has answered or refused a client; may be empty
}

func (p *Replay) connect(ctx context.Context, format int) (*Cluster, error) {
	if p.Connect == nil {
		return &Cluster{Config: p.Config, Settled: p.Settled}, nil
	}
	return p.Connect(ctx, format)
}

func (c *Cluster) stop() error {
	if c.Stop == nil {
		return nil
	}
	return c.Stop()
}

// settleCommand waits for the effects of a command that has ended.
func (c *Cluster) settleCommand(ctx context.Context) error {
	if c.Settled == nil {
		return nil
	}
	err := c.Settled(ctx)
	if c.BackOff != nil {
		c.BackOff()
	}
	return err
}

func (p *Replay) settle(ctx context.Context) error {
	if p.Settled == nil {
		return nil
	}
	return p.Settled(ctx)
}
