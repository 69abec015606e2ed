package docker

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/docker/docker/api/types/container"
	"k8s.io/apimachinery/pkg/util/wait"

	"kuberow/controllers/kubelet"
	"kuberow/docker/dockerhost"
)

// While a snapshot pauses containers, it keeps a helper running whose label lists them. The helper exits if the
// snapshot's process dies. It tells the server to disregard failed probes, to start no new writer, and what to resume.

const (
	labelPaused   = "kuberow.dev/paused" // container IDs, separated by spaces
	pauseInterval = 100 * time.Millisecond
)

// pauses is what the server knows of those helpers.
type pauses struct {
	mu      sync.Mutex   // held while they are listed
	changes atomic.Int64 // counts the beginnings and ends of pauses, so it is odd during one
}

func (p *pauses) active() bool { return p.changes.Load()%2 == 1 }

// WatchPauses returns a function that reports whether a snapshot has paused containers at any time since this call.
func (r *Runtime) WatchPauses() func() bool {
	before := r.pauses.changes.Load()
	return func() bool { return r.pauses.active() || r.pauses.changes.Load() != before }
}

// reviewPauses notes whether a snapshot is at work, and resumes the containers of one that was killed.
func (r *Runtime) reviewPauses(ctx context.Context) {
	r.pauses.mu.Lock()
	defer r.pauses.mu.Unlock()
	helpers, err := r.containers(ctx, container.ListOptions{All: true, Filters: r.mine("", labelPaused)})
	if err != nil {
		return // the kubelet reports an engine that fails, and EnsureNetwork tries again
	}
	active := false
	for _, c := range helpers {
		active = active || c.State == container.StateRunning
		if c.State != container.StateExited {
			continue
		}
		err := dockerhost.Resume(ctx, r.engine, strings.Fields(c.Labels[labelPaused]))
		if err == nil {
			err = r.remove(ctx, c.ID)
		}
		if err != nil && ctx.Err() == nil {
			r.Logger.Warn("cannot resume the containers that a snapshot paused", "error", err)
		}
	}
	if active != r.pauses.active() {
		r.pauses.changes.Add(1)
	}
}

// awaitSnapshot keeps a container from writing to a volume that is being copied.
func (r *Runtime) awaitSnapshot(ctx context.Context, mounts []kubelet.Mount) error {
	writes := func(m kubelet.Mount) bool { return !m.ReadOnly && (m.Persistent != "" || r.isOnDisk(m.HostPath)) }
	if !slices.ContainsFunc(mounts, writes) {
		return nil
	}
	return wait.PollUntilContextCancel(ctx, pauseInterval, true, func(context.Context) (bool, error) {
		return !r.pauses.active(), nil
	})
}

// whilePaused announces a pause to the server, and has pause carry it out.
func (r *Runtime) whilePaused(ctx context.Context, ids []string, pause Pauser, work func(pauseErr error)) error {
	helper, err := r.link.StartMarker(ctx, labelPaused, strings.Join(ids, " "))
	if err != nil {
		work(err)
		return nil
	}
	resume, err := pause(ids)
	work(err)
	if err := resume(); err != nil {
		if again := dockerhost.Resume(context.WithoutCancel(ctx), r.engine, ids); again != nil {
			// The helper stays, so that the server tries too.
			return fmt.Errorf("resume the paused containers: %w", errors.Join(err, again))
		}
	}
	_ = helper.Close() // the server removes a helper that is left
	return nil
}
