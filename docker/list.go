package docker

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sort"
	"strconv"
	"strings"
	"time"

	cerrdefs "github.com/containerd/errdefs"
	"github.com/docker/docker/api/types/container"
	"github.com/docker/docker/api/types/events"
	"github.com/docker/docker/errdefs"
	"k8s.io/apimachinery/pkg/types"

	"kuberow/controllers/kubelet"
)

// List gives the pods of this cluster as the engine has them. The list call
// tells little, so each container is inspected.
func (r *Runtime) List(ctx context.Context) ([]kubelet.Sandbox, error) {
	if err := r.loadExits(ctx); err != nil {
		return nil, err
	}
	return r.list(ctx, "")
}

// Sandbox gives one pod.
func (r *Runtime) Sandbox(ctx context.Context, uid types.UID) (kubelet.Sandbox, bool, error) {
	found, err := r.list(ctx, uid)
	if err != nil || len(found) == 0 {
		return kubelet.Sandbox{}, false, err
	}
	return found[0], true, nil
}

// inspectAll returns the containers of one pod, or of all, including those of which only a record is left.
func (r *Runtime) inspectAll(ctx context.Context, uid types.UID) ([]container.InspectResponse, error) {
	all, err := r.containers(ctx, container.ListOptions{All: true, Filters: r.mine(uid, labelPodUID)})
	if err != nil {
		return nil, fmt.Errorf("list containers: %w", err)
	}
	removed := r.recordedExits(uid)
	var found []container.InspectResponse
	for _, summary := range all {
		if summary.Labels[labelRole] == roleHelper {
			continue // its image was committed from a pod
		}
		c, err := r.inspect(ctx, summary)
		if errdefs.IsNotFound(err) {
			continue // removed between the two calls
		}
		if err != nil {
			return nil, fmt.Errorf("inspect container %s: %w", summary.ID, err)
		}
		found = append(found, c)
		delete(removed, c.ID)
	}
	return slices.AppendSeq(found, maps.Values(removed)), nil
}

func (r *Runtime) list(ctx context.Context, uid types.UID) ([]kubelet.Sandbox, error) {
	all, err := r.inspectAll(ctx, uid)
	if err != nil {
		return nil, err
	}
	pods := map[types.UID]*kubelet.Sandbox{}
	for _, c := range all {
		owner := types.UID(c.Config.Labels[labelPodUID])
		pod := pods[owner]
		if pod == nil {
			pod = &kubelet.Sandbox{PodUID: owner, Namespace: c.Config.Labels[labelNamespace], Name: c.Config.Labels[labelPod], Node: c.Config.Labels[labelNode]}
			pods[owner] = pod
		}
		if c.Config.Labels[labelRole] == roleSandbox {
			r.describeSandbox(pod, c)
			continue
		}
		if c.State.Running && c.State.OOMKilled { // the event was missed, or the kill failed
			r.killAfterOOM(ctx, c.ID)
		}
		pod.Containers = append(pod.Containers, r.describe(ctx, c))
	}
	out := make([]kubelet.Sandbox, 0, len(pods))
	for _, pod := range pods {
		sort.Slice(pod.Containers, func(i, j int) bool {
			a, b := pod.Containers[i], pod.Containers[j]
			return a.Name < b.Name || a.Name == b.Name && a.Attempt < b.Attempt
		})
		out = append(out, *pod)
	}
	sort.Slice(out, func(i, j int) bool { return out[i].PodUID < out[j].PodUID })
	return out, ctx.Err() // after a cancellation, messages and image IDs may be missing
}

// lostAfter is how long the engine must fail to inspect a stopped container before it counts as lost.
const lostAfter = 3 * time.Second

// inspect returns transient errors. But an engine that crashed may have lost a container's files, and then fails
// forever; that must not block every pod.
func (r *Runtime) inspect(ctx context.Context, s container.Summary) (container.InspectResponse, error) {
	c, err := r.engine.ContainerInspect(ctx, s.ID)
	if err == nil {
		r.failing.Delete(s.ID)
	}
	if !cerrdefs.IsInternal(err) || s.State == container.StateRunning {
		return c, err
	}
	if since, _ := r.failing.LoadOrStore(s.ID, time.Now()); time.Since(since.(time.Time)) < lostAfter {
		return c, err
	}
	r.Logger.Warn("cannot inspect a container; treating it as exited", "container", s.ID, "error", err)
	return lost(s), nil
}

// lost is what the list still knows of a container that cannot be inspected.
func lost(s container.Summary) container.InspectResponse {
	return container.InspectResponse{
		ContainerJSONBase: &container.ContainerJSONBase{ID: s.ID, Image: s.ImageID, Created: time.Unix(s.Created, 0).UTC().Format(time.RFC3339Nano),
			State: &container.State{Status: s.State, ExitCode: 137, Error: "the container's files are gone"}},
		Config:          &container.Config{Image: s.Image, Labels: s.Labels},
		NetworkSettings: &container.NetworkSettings{},
	}
}

func (r *Runtime) describeSandbox(pod *kubelet.Sandbox, c container.InspectResponse) {
	pod.ID = c.ID
	pod.Ready = c.State.Running
	pod.Created = r.clusterTime(c.Created)
	if e := r.ownEndpoint(c); e != nil && e.IPAddress != "" {
		pod.IPs = []string{e.IPAddress}
	}
}

// describe turns an inspected container into one attempt.
func (r *Runtime) describe(ctx context.Context, c container.InspectResponse) kubelet.Container {
	attempt, _ := strconv.Atoi(c.Config.Labels[labelAttempt]) // written by container.go; 0 when someone else made it
	out := kubelet.Container{
		ID: idPrefix + c.ID, Name: c.Config.Labels[labelContainer], Attempt: attempt,
		Image: c.Config.Image, ImageID: r.imageID(ctx, c), SpecHash: c.Config.Labels[labelSpecHash],
		Created: r.clusterTime(c.Created), Started: r.clusterTime(c.State.StartedAt), Finished: r.clusterTime(c.State.FinishedAt),
	}
	if strings.HasPrefix(c.Config.StopSignal, "SIG") { // the API has no numbers, which Podman reports
		out.StopSignal = c.Config.StopSignal
	}
	code := exitCode(c.State)
	// The exit code is also 0 until there is one, in states such as removing, dead and Podman's stopping.
	noResult := c.State.Status != container.StateExited && code == 0 && out.Finished.IsZero()
	switch {
	case noResult && c.State.Status == container.StateDead:
		out.State = kubelet.StateExited
		out.ExitCode = 137
		out.Reason = "ContainerStatusUnknown"
	case c.State.Running || c.State.Paused || c.State.Restarting || noResult && !out.Started.IsZero():
		out.State = kubelet.StateRunning
		out.Finished = time.Time{}
	case c.State.Status == "created" && code == 0 || noResult:
		out.State = kubelet.StateCreated
	default:
		out.State = kubelet.StateExited
		if out.Finished.Before(out.Started) {
			out.Started = out.Finished // the engine notes the start of a short process after its end
		}
		out.ExitCode = code
		out.Reason = exitReason(c.State)
		r.correctOOMExit(&out, c.State)
		out.Message = r.message(ctx, c)
		if out.Message == "" && c.State.Error != "" {
			out.Message = c.State.Error
		}
	}
	return out
}

// message is an ended container's termination message. Reading it takes the
// engine longer than all the rest of a look at a pod, so it is kept.
func (r *Runtime) message(ctx context.Context, c container.InspectResponse) string {
	if text, ok := r.messages.Load(c.ID); ok {
		return text.(string)
	}
	text, err := r.terminationMessage(ctx, c)
	if err == nil {
		r.messages.Store(c.ID, text)
	}
	return text
}

// exitReason uses the CRI's words.
func exitReason(s *container.State) string {
	switch {
	case s.OOMKilled:
		return "OOMKilled"
	case s.Status == "created":
		return "StartError"
	case s.ExitCode == 0:
		return "Completed"
	default:
		return "Error"
	}
}

// clusterTime reads the engine's times; its zero (year 1) and nonsense are the zero Time.
func (r *Runtime) clusterTime(text string) time.Time {
	t, err := time.Parse(time.RFC3339Nano, text)
	if err != nil || t.Year() <= 1 {
		return time.Time{}
	}
	if r.Clock != nil {
		t = r.Clock.ClusterTime(t)
	}
	return t
}

// Events names the pod of each container event. The channel closes when the
// engine goes away or ctx ends; the kubelet then asks Version until it is back.
func (r *Runtime) Events(ctx context.Context) (<-chan types.UID, error) {
	if err := r.Probe(ctx); err != nil { // the engine may have restarted with other settings
		return nil, err
	}
	r.forgetNodeStarts()
	f := r.mine("")
	f.Add("type", string(events.ContainerEventType))
	for _, what := range []events.Action{events.ActionStart, events.ActionDie, events.ActionDestroy, events.ActionOOM} {
		f.Add("event", string(what))
	}
	messages, failed := r.engine.Events(ctx, events.ListOptions{Filters: f})
	out := make(chan types.UID)
	go func() {
		defer close(out)
		for {
			select {
			case m := <-messages:
				r.noteEvent(m)
				if _, isPause := m.Actor.Attributes[labelPaused]; isPause {
					r.reviewPauses(ctx)
				}
				if m.Action == events.ActionOOM && isPodContainer(m.Actor) {
					go r.killAfterOOM(ctx, m.Actor.ID)
				}
				select {
				case out <- types.UID(m.Actor.Attributes[labelPodUID]):
				case <-ctx.Done():
					return
				}
			case <-failed:
				return
			case <-ctx.Done():
				return
			}
		}
	}()
	return out, nil
}

// exitCode gives a failed start the code that containerd reports, if the engine has none. Podman records only an error.
func exitCode(s *container.State) int32 {
	const startFailed = 128
	if s.Status == container.StateCreated && s.ExitCode == 0 && s.Error != "" {
		return startFailed
	}
	return int32(s.ExitCode)
}
