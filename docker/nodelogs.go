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
	"github.com/docker/docker/client"
	"k8s.io/apimachinery/pkg/util/wait"

	"kuberow/docker/dockerhost"
)

// The engine keeps containers' logs in its own format and place. While a pod mounts the log directories of a separate
// node, the server copies the logs of that node's containers there. This file decides which; logcopy.go copies one.

const (
	podLogs       = "/var/log/pods"
	containerLogs = "/var/log/containers"

	logLinger      = 30 * time.Second // how long a log outlives its container, so that a collector can finish
	logRetry       = time.Second
	catchUpTimeout = 10 * time.Second
)

// nodeLogs connects the rest of the runtime to a running logCopier.
type nodeLogs struct {
	changed signal
	inUse   atomic.Bool // some node has logs, so any container's event may matter
	copying sync.Map    // container ID -> chan struct{}, which is closed when the copy of its log ends
}

func (l *nodeLogs) wake() { l.changed.send() }

// awaitCopy lets the last lines of a container reach its node, before the engine deletes them with the container.
func (l *nodeLogs) awaitCopy(ctx context.Context, id string) {
	if done, found := l.copying.Load(id); found {
		select {
		case <-done.(chan struct{}):
		case <-time.After(catchUpTimeout):
		case <-ctx.Done():
		}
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
			copies.Go(func() { _, _ = r.copyLog(ctx, c) })
		}
	}
	copies.Wait()
}

func isReadingLogs(c container.Summary) bool { return dockerhost.HasProcess(c.State) && readsLogs(c) }

// logCopier is the state of one run of copyNodeLogs.
type logCopier struct {
	*Runtime
	copies  map[string]context.CancelFunc   // by container ID; it includes those that are complete
	known   map[string]map[string]time.Time // by node and container ID: when it was found missing, or zero
	hasLogs map[string]bool                 // by node; a missing entry means that the disk has not been read
	tasks   sync.WaitGroup
}

// copyNodeLogs runs until ctx is done.
func (r *Runtime) copyNodeLogs(ctx context.Context) {
	l := &logCopier{
		Runtime: r, copies: map[string]context.CancelFunc{},
		known: map[string]map[string]time.Time{}, hasLogs: map[string]bool{},
	}
	defer l.tasks.Wait()
	for ctx.Err() == nil {
		var lingering bool
		l.retry(ctx, func() (err error) {
			lingering, err = l.sync(ctx)
			return err
		})
		var again <-chan time.Time
		if lingering || r.logs.inUse.Load() { // a removal may come without an event
			again = time.After(logLinger)
		}
		select {
		case <-ctx.Done():
		case <-again:
		case <-r.logs.changed:
		}
	}
}

// retry repeats a step until it succeeds or ctx is done. The kubelet reports an engine that is down.
func (l *logCopier) retry(ctx context.Context, step func() error) {
	const patience = 10
	failures := 0
	_ = wait.PollUntilContextCancel(ctx, logRetry, true, func(context.Context) (bool, error) {
		err := step()
		failures++
		if err != nil && failures == patience && !client.IsErrConnectionFailed(err) {
			l.Logger.Warn("cannot write the logs of pods to their node; retrying", "error", err)
		}
		return err == nil, nil
	})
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
		if hasLogs, known := l.hasLogs[node.Name]; known && !hasLogs && !slices.ContainsFunc(containers, readsLogs) {
			continue
		}
		waiting, pruneErr := l.prune(ctx, node.Name, containers)
		lingering = lingering || waiting
		err = errors.Join(err, pruneErr)
		wanted := slices.ContainsFunc(containers, isReadingLogs)
		for _, c := range containers {
			if wanted {
				l.start(ctx, c)
			} else {
				l.stop(c.ID)
			}
		}
		l.hasLogs[node.Name] = l.hasLogs[node.Name] || wanted || pruneErr != nil
	}
	l.logs.inUse.Store(slices.Contains(slices.Collect(maps.Values(l.hasLogs)), true))
	return lingering, err
}

// start follows the log of a container that has started, unless that is done already.
func (l *logCopier) start(ctx context.Context, c container.Summary) {
	if l.copies[c.ID] != nil || c.State == container.StateCreated {
		return
	}
	ctx, l.copies[c.ID] = context.WithCancel(ctx)
	done := make(chan struct{})
	l.logs.copying.Store(c.ID, done)
	l.tasks.Go(func() {
		l.retry(ctx, func() error { return l.followLog(ctx, c) })
		l.logs.copying.CompareAndDelete(c.ID, done)
		close(done)
	})
}

func (l *logCopier) stop(id string) {
	if cancel := l.copies[id]; cancel != nil {
		cancel()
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
