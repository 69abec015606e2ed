// Package drill implements kuberow drill: troubleshooting practice on a private cluster.
//
// A drill installs a shop (shop.yaml), waits until it works, and injects the faults that a seed selects (faults.yaml).
// Only requests decide whether it is solved (customer.go), so any repair counts. The cluster's history (changes.go)
// serves to select hints and to show each fault beside its fix (review.go). session.go runs the student's shell.
// The admin level has its own faults (admin.yaml), most of which change a node (nodes.go).
package drill

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"kuberow/server"
	"kuberow/walkthrough/classroom/play"
)

const (
	setupTimeout = 3 * time.Minute
	pollInterval = 100 * time.Millisecond
)

// A drill is a cluster that runs the shop.
type drill struct {
	client
	admin     bool
	desk      *play.Desk
	incidents []*incident
	broken    snapshot // the cluster as the student received it
	diagnoses int      // how often the student ran kuberow diagnose, which counts as a hint
}

// An incident is an injected fault.
type incident struct {
	fault
	changes    []change
	hintsShown int
}

// open starts a cluster with a working shop. The caller must close the desk.
func open(ctx context.Context, o Options) (*drill, error) {
	desk, err := openDesk(ctx, o)
	if err != nil {
		return nil, err
	}
	d := &drill{admin: o.Admin, desk: desk}
	if err := d.startShop(ctx); err != nil {
		return nil, errors.Join(fmt.Errorf("start the shop: %w", err), desk.Close())
	}
	return d, nil
}

func openDesk(ctx context.Context, o Options) (*play.Desk, error) {
	return play.Open(ctx, play.Options{
		Dir: o.Dir, PodSimulation: server.SimulateFull, SystemPods: o.Admin,
		Config: func(c *server.Config) {
			c.RecordRequests = !o.Admin // so that a denied request can be diagnosed
			if o.Admin {
				c.Nodes = 1
				c.HideCauses = true
			}
		},
	})
}

func (d *drill) startShop(ctx context.Context) (err error) {
	if d.client, err = newClient(d.desk.Cluster().Kubeconfig()); err != nil {
		return err
	}
	if err := d.installShop(ctx); err != nil {
		return err
	}
	if err := d.desk.Settle(ctx); err != nil {
		return err
	}
	return retry(ctx, setupTimeout, d.check)
}

// breakShop injects faults, and returns once no pod from before them can serve a request.
func (d *drill) breakShop(ctx context.Context, faults []fault) (err error) {
	if d.admin { // each fault needs the components that those before it break
		for _, f := range slices.Backward(faults) {
			if err := d.injectAll(ctx, f); err != nil {
				return err
			}
		}
		slices.Reverse(d.incidents)
	} else if err := d.injectAll(ctx, faults...); err != nil {
		return err
	}
	d.broken, err = d.snapshot(ctx)
	return err
}

func (d *drill) injectAll(ctx context.Context, faults ...fault) error {
	for _, f := range faults {
		if err := d.addIncident(ctx, f); err != nil {
			return fmt.Errorf("inject fault %s: %w", f.Name, err)
		}
	}
	for _, f := range faults {
		if f.Restart == "" {
			continue
		}
		if err := d.deletePods(ctx, f.Restart); err != nil {
			return fmt.Errorf("replace the %s pods: %w", f.Restart, err)
		}
	}
	return retry(ctx, setupTimeout, d.oldPodsGone)
}

func (d *drill) addIncident(ctx context.Context, f fault) error {
	before, err := d.snapshot(ctx)
	if err != nil {
		return err
	}
	for _, object := range f.Objects {
		if err := d.inject(ctx, f, object); err != nil {
			return err
		}
	}
	if f.Node != "" {
		if err := d.injectOnNode(ctx, f); err != nil {
			return err
		}
	}
	changes, err := d.changesSince(ctx, before)
	if err != nil {
		return err
	}
	d.incidents = append(d.incidents, &incident{fault: f, changes: changes})
	return d.desk.Settle(ctx)
}

func (d *drill) oldPodsGone(ctx context.Context) error {
	if err := d.desk.Settle(ctx); err != nil {
		return err
	}
	var terminating int
	err := d.desk.Database().GetContext(ctx, &terminating, `SELECT count(*) FROM pods
		WHERE status = 'Terminating' AND node NOT IN (SELECT name FROM nodes WHERE status = 'NotReady')`)
	if err == nil && terminating > 0 {
		return errors.New("the old pods are still terminating")
	}
	return err
}

// retry calls try until it succeeds. After the timeout, it returns the error of the last complete attempt.
func retry(ctx context.Context, timeout time.Duration, try func(context.Context) error) (last error) {
	limited, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	for {
		err := try(limited)
		if err == nil {
			return nil
		}
		if last == nil || limited.Err() == nil {
			last = err
		}
		select {
		case <-limited.Done():
			return errors.Join(ctx.Err(), last)
		case <-time.After(pollInterval):
		}
	}
}
