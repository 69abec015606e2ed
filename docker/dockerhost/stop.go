package dockerhost

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"path"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/docker/docker/api/types/container"
	"github.com/docker/docker/client"
)

// This file stops containers without their pod's spec, so labels stand in for it and no preStop hook runs.
//
// It signals and waits by itself. The engine's stop call does not report a kill, and still kills after its caller
// was interrupted.

const (
	progressInterval = 5 * time.Second
	killedExitCode   = 137
)

// StopOptions adjust StopPods. The functions may be nil, and are not called concurrently. They get containers' names
// as NAMESPACE/POD/CONTAINER.
type StopOptions struct {
	// Discarded is the name prefix of volumes that are about to be deleted. If it is set, a pod that has nowhere else
	// to save its data gets only the minimum grace period.
	Discarded string
	// Waiting is called at the start and then periodically, with what is left of the longest grace period.
	Waiting func(names []string, left time.Duration)
	// Killed is called for each container that outlasted its grace period.
	Killed func(name string, grace time.Duration)
	// Signals is for a caller that may repeat a stop. It may be nil.
	Signals *StopSignals
}

type stopper struct {
	StopOptions
	engine *client.Client
	began  time.Time

	mu      sync.Mutex
	running map[string]stopping // by container ID
	errs    []error
}

type stopping struct {
	name  string
	grace time.Duration
}

// Stop stops a cluster's applications, and then kills kuberow's own containers. It removes nothing.
func (e *Engine) Stop(ctx context.Context, c *Cluster, o StopOptions) error {
	if err := StopPods(ctx, e.Client, c.Containers, o); err != nil {
		return err
	}
	s := &stopper{engine: e.Client}
	return forEach(c.Containers, func(one container.Summary) error {
		if one.Labels[LabelRole] == RoleContainer || !HasProcess(one.State) {
			return nil
		}
		if _, err := s.kill(ctx, one.ID); ignoreMissing(err) != nil {
			return fmt.Errorf("kill container %.12s: %w", one.ID, err)
		}
		return nil
	})
}

// StopPods stops the applications among containers, all pods in parallel. Sandboxes and the agent keep running, so
// the network works until the last application has exited. Once ctx is canceled, nothing is killed.
func StopPods(ctx context.Context, engine *client.Client, containers []container.Summary, o StopOptions) error {
	pods := map[string][]container.Summary{}
	for _, c := range containers {
		// A paused application cannot handle its signal, and a paused agent does not serve DNS.
		if c.State == container.StatePaused {
			if err := unpause(ctx, engine, c.ID); err != nil {
				return err
			}
		}
		if c.Labels[LabelRole] == RoleContainer && HasProcess(c.State) {
			uid := c.Labels[LabelPodUID]
			pods[uid] = append(pods[uid], c)
		}
	}
	o.Signals = cmp.Or(o.Signals, &StopSignals{})
	s := &stopper{StopOptions: o, engine: engine, began: time.Now(), running: map[string]stopping{}}
	for _, pod := range pods {
		for _, c := range pod {
			s.running[c.ID] = stopping{displayName(c), o.grace(pod)}
		}
	}
	s.reportWaiting()
	done := make(chan struct{}, len(pods))
	for _, pod := range pods {
		go func() {
			s.stopPod(ctx, pod)
			done <- struct{}{}
		}()
	}
	progress := time.Tick(progressInterval)
	for left := len(pods); left > 0; {
		select {
		case <-done:
			left--
		case <-progress:
			s.reportWaiting()
		}
	}
	if err := ctx.Err(); err != nil {
		return err
	}
	return errors.Join(s.errs...)
}

// StopContainer sends a container its stop signal unless it has had it, and kills it after the grace period.
func StopContainer(
	ctx context.Context, engine *client.Client, signals *StopSignals, id string, grace time.Duration,
) error {
	if err := unpause(ctx, engine, id); err != nil {
		return err
	}
	s := &stopper{StopOptions: StopOptions{Signals: signals}, engine: engine}
	if _, err := s.stopContainer(ctx, id, time.Now().Add(grace)); ignoreMissing(err) != nil {
		return fmt.Errorf("stop container %s: %w", id, err)
	}
	return nil
}

// unpause resumes a container if it is paused.
func unpause(ctx context.Context, engine *client.Client, id string) error {
	found, err := engine.ContainerInspect(ctx, id)
	if err == nil && found.State.Paused {
		err = engine.ContainerUnpause(ctx, id)
	}
	if ignoreMissing(err) != nil {
		return fmt.Errorf("unpause container %s: %w", id, err)
	}
	return nil
}

// HasProcess reports whether a container in this state has started and not yet exited.
func HasProcess(state container.ContainerState) bool {
	const podmanStopping = "stopping"
	return state == container.StateRunning || state == container.StatePaused || state == podmanStopping
}

func displayName(c container.Summary) string {
	return path.Join(c.Labels[LabelNamespace], c.Labels[LabelPod], c.Labels[LabelContainer])
}

// stopPod stops containers in the order of their LabelStopOrder, and those with the same value together.
func (s *stopper) stopPod(ctx context.Context, pod []container.Summary) {
	turns := map[int][]string{}
	for _, c := range pod {
		turn, _ := strconv.Atoi(c.Labels[LabelStopOrder]) // without the label, it counts as a main container
		turns[turn] = append(turns[turn], c.ID)
	}
	deadline := s.began.Add(s.grace(pod))
	for _, turn := range slices.Sorted(maps.Keys(turns)) {
		var together sync.WaitGroup
		for _, id := range turns[turn] {
			together.Go(func() {
				killed, err := s.stopContainer(ctx, id, deadline)
				s.finish(id, killed, err)
			})
		}
		together.Wait()
	}
}

// stopContainer allows minGrace after the signal even if the deadline has passed.
func (s *stopper) stopContainer(ctx context.Context, id string, deadline time.Time) (killed bool, err error) {
	found, err := s.engine.ContainerInspect(ctx, id)
	if err != nil {
		return false, err
	}
	send := func(ctx context.Context) error { return s.signal(ctx, id, cmp.Or(found.Config.StopSignal, "SIGTERM")) }
	if _, err := s.Signals.Send(ctx, id, send); err != nil {
		return false, err
	}
	grace, cancel := context.WithTimeout(ctx, max(time.Until(deadline), minGrace))
	defer cancel()
	_, err = s.awaitExit(grace, id)
	expired := grace.Err() != nil && ctx.Err() == nil
	if err == nil || !expired {
		return false, err
	}
	code, err := s.kill(ctx, id)
	return code == killedExitCode, err // a busy engine may only have been slow to report the exit
}

func (s *stopper) kill(ctx context.Context, id string) (code int64, err error) {
	if err := s.signal(ctx, id, "SIGKILL"); err != nil {
		return 0, err
	}
	return s.awaitExit(ctx, id)
}

// signal succeeds if the container has exited, for which engines return different errors.
func (s *stopper) signal(ctx context.Context, id, signal string) error {
	failure := s.engine.ContainerKill(ctx, id, signal)
	if failure == nil {
		return nil
	}
	found, err := s.engine.ContainerInspect(ctx, id)
	if err == nil && HasProcess(found.State.Status) {
		return failure
	}
	return err
}

func (s *stopper) awaitExit(ctx context.Context, id string) (code int64, err error) {
	exited, failed := s.engine.ContainerWait(ctx, id, container.WaitConditionNotRunning)
	select {
	case result := <-exited:
		if result.Error != nil && result.Error.Message != "" {
			return 0, errors.New(result.Error.Message)
		}
		return result.StatusCode, nil
	case err := <-failed:
		return 0, err
	}
}

func (s *stopper) finish(id string, killed bool, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	c := s.running[id]
	delete(s.running, id)
	if ignoreMissing(err) != nil {
		s.errs = append(s.errs, fmt.Errorf("stop container %s (%.12s): %w", c.name, id, err))
	}
	if killed && s.Killed != nil {
		s.Killed(c.name, c.grace)
	}
}

func (s *stopper) reportWaiting() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.Waiting == nil || len(s.running) == 0 {
		return
	}
	var names []string
	left := minGrace
	for _, c := range s.running {
		names = append(names, c.name)
		left = max(left, c.grace-time.Since(s.began))
	}
	slices.Sort(names)
	s.Waiting(names, left.Round(time.Second))
}
