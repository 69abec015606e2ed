package docker

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/docker/docker/api/types/container"

	"kuberow/internal/dockerhost"
)

// The engine keeps containers' logs in its own format and place. While a pod mounts the log directories of a separate
// node, the server copies the logs of that node's containers there. This file decides which; crilog.go copies one.

const (
	podLogs       = "/var/log/pods"
	containerLogs = "/var/log/containers"

	logLinger      = 30 * time.Second // how long a log outlives its container, so that a collector can finish
	logRetry       = time.Second
	catchUpTimeout = 10 * time.Second
)

// nodeLogs connects the rest of the runtime to a running logCopier.
type nodeLogs struct {
	changed chan struct{}
	inUse   atomic.Bool // some node has logs, so any container's event may matter
}

func (l *nodeLogs) wake() {
	select {
	case l.changed <- struct{}{}:
	default:
	}
}

// showsLogs reports whether a path of a node has logs in or below it.
func showsLogs(name string) bool {
	return isLogDirectory(name) || isWithin(podLogs, name)
}

func readsLogs(c container.Summary) bool { return slices.ContainsFunc(nodePathsOf(c), showsLogs) }

// catchUpLogs brings a node's logs up to date before a container that reads them starts, because it may look only
// once. After a failure, the logs arrive a moment later.
func (r *Runtime) catchUpLogs(ctx context.Context, node string) {
	ctx, cancel := context.WithTimeout(ctx, catchUpTimeout)
	defer cancel()
	onNode := r.mine("", labelRole+"="+roleContainer, labelNode+"="+node)
	all, _ := r.containers(ctx, container.ListOptions{All: true, Filters: onNode})
	if slices.ContainsFunc(all, isReadingLogs) { // they are being followed
		return
	}
	var copies sync.WaitGroup
	for _, c := range all {
		if c.State != container.StateCreated {
			copies.Go(func() { _ = r.copyLog(ctx, c, false) })
		}
	}
	copies.Wait()
}

func isReadingLogs(c container.Summary) bool { return dockerhost.HasProcess(c.State) && readsLogs(c) }

// logCopier is the state of one run of copyNodeLogs.
type logCopier struct {
	*Runtime
	copies  map[string]*logCopy             // by container ID
	known   map[string]map[string]time.Time // by node and container ID: when it was found missing, or zero
	hasLogs map[string]bool                 // by node; a missing entry means that the disk has not been read
	tasks   sync.WaitGroup
}

// logCopy follows the log of one container until that exits.
type logCopy struct {
	cancel context.CancelFunc
	failed atomic.Pointer[error]
}

// copyNodeLogs runs until ctx is done.
func (r *Runtime) copyNodeLogs(ctx context.Context) {
	l := &logCopier{
		Runtime: r, copies: map[string]*logCopy{}, known: map[string]map[string]time.Time{}, hasLogs: map[string]bool{},
	}
	defer l.tasks.Wait()
	failures := 0
	for ctx.Err() == nil {
		var again <-chan time.Time
		lingering, err := l.sync(ctx)
		switch {
		case err != nil:
			const patience = 10 // a restart of the agent or the engine is reported elsewhere
			failures++
			if failures == patience && ctx.Err() == nil {
				r.Logger.Warn("cannot write the logs of pods to their nodes; retrying", "error", err)
			}
			again = time.After(logRetry)
		case lingering:
			again = time.After(logLinger)
			fallthrough
		default:
			failures = 0
		}
		select {
		case <-ctx.Done():
		case <-again:
		case <-r.logs.changed:
		}
	}
}

// sync starts and stops copies, and removes the logs of removed containers. It reports whether some still linger.
func (l *logCopier) sync(ctx context.Context) (lingering bool, err error) {
	l.logs.inUse.Store(true) // so that no event is missed meanwhile
	all, err := l.containers(ctx, container.ListOptions{All: true, Filters: l.mine("", labelRole+"="+roleContainer)})
	if err != nil {
		return false, fmt.Errorf("list containers: %w", err)
	}
	byNode := map[string][]container.Summary{}
	for _, c := range all {
		byNode[c.Labels[labelNode]] = append(byNode[c.Labels[labelNode]], c)
	}
	for _, node := range l.fleet.current.Load().Separate {
		containers := byNode[node.Name]
		wanted := slices.ContainsFunc(containers, isReadingLogs)
		if hasLogs, known := l.hasLogs[node.Name]; known && !hasLogs && !slices.ContainsFunc(containers, readsLogs) {
			continue
		}
		waiting, pruneErr := l.prune(ctx, node.Name, containers)
		lingering = lingering || waiting
		err = errors.Join(err, pruneErr)
		for _, c := range containers {
			err = errors.Join(err, l.follow(ctx, c, wanted))
		}
		l.hasLogs[node.Name] = l.hasLogs[node.Name] || wanted || pruneErr != nil
	}
	l.logs.inUse.Store(slices.Contains(slices.Collect(maps.Values(l.hasLogs)), true))
	return lingering, err
}

// follow starts or stops the copy of one log. It returns the error of a copy that it restarts.
func (l *logCopier) follow(ctx context.Context, c container.Summary, wanted bool) (err error) {
	if running := l.copies[c.ID]; running != nil {
		failure := running.failed.Load()
		if wanted && failure == nil {
			return nil
		}
		if failure != nil {
			err = *failure
		}
		l.stop(c.ID)
	}
	if !wanted || c.State == container.StateCreated {
		return nil
	}
	ctx, cancel := context.WithCancel(ctx)
	started := &logCopy{cancel: cancel}
	l.copies[c.ID] = started
	l.tasks.Go(func() {
		if err := l.followLog(ctx, c); err != nil && ctx.Err() == nil {
			time.AfterFunc(logRetry, func() {
				started.failed.Store(&err)
				l.logs.wake()
			})
		}
	})
	return err
}

func (l *logCopier) stop(id string) {
	if running := l.copies[id]; running != nil {
		running.cancel()
		delete(l.copies, id)
	}
}

// prune removes from a node the logs of the containers that have been gone for logLinger.
func (l *logCopier) prune(ctx context.Context, node string, present []container.Summary) (lingering bool, err error) {
	known := map[string]time.Time{}
	for _, c := range present {
		known[c.ID] = time.Time{}
	}
	for id, gone := range l.known[node] {
		if _, exists := known[id]; exists {
			continue
		}
		if gone.IsZero() {
			gone = time.Now()
		}
		if time.Since(gone) < logLinger {
			known[id] = gone
			lingering = true
		} else {
			l.stop(id)
		}
	}
	l.known[node] = known
	disk, err := l.openDisk(ctx, node)
	if err != nil {
		return lingering, err
	}
	left, err := disk.PruneLogs(ctx, diskDir, slices.Collect(maps.Keys(known)))
	l.hasLogs[node] = left > 0
	return lingering, err
}
