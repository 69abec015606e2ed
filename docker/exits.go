package docker

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	cerrdefs "github.com/containerd/errdefs"
	"github.com/docker/docker/api/types/container"
	"github.com/docker/docker/api/types/volume"
	"github.com/docker/docker/client"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/apimachinery/pkg/util/wait"

	"kuberow/controllers/kubelet"
	"kuberow/docker/dockerhost"
)

// Only the engine knows the result of a container that exited while no server ran. Before such a container is removed,
// its result is copied to a label of an empty volume. The runtime lists that record as the exited container, until the
// kubelet removes it like any other. Records are on the engine, so every member finds them, wherever its directory is.

const labelExit = "kuberow.dev/exit"

// exitRecord is stored as JSON in labelExit, and later releases must be able to read it.
type exitRecord struct {
	ID, Name, Created string
	Image, ImageID    string
	StopSignal        string
	Message           string
	Labels            map[string]string
	State             container.State
}

// KeepExits records the results of a stopped cluster's containers, so that they can be removed.
func KeepExits(ctx context.Context, engine *client.Client, cluster string) error {
	r := New(engine, Config{Cluster: cluster})
	if err := r.loadExits(ctx); err != nil {
		return err
	}
	return r.keepExits(ctx, "")
}

// keepExits covers one pod, or all if uid is empty. It omits pods that restart whatever their results are.
func (r *Runtime) keepExits(ctx context.Context, uid types.UID) error {
	all, err := r.containers(ctx, container.ListOptions{All: true, Filters: r.mine(uid, labelRole+"="+roleContainer)})
	if err != nil {
		return fmt.Errorf("list containers: %w", err)
	}
	pods := sets.New[string]()
	recorded := r.recordedExits(uid)
	for _, c := range recorded { // or else an older attempt would pass for the newest
		pods.Insert(c.Config.Labels[labelPodUID])
	}
	for _, c := range all {
		if c.Labels[dockerhost.LabelRestartPolicy] != "Always" {
			pods.Insert(c.Labels[labelPodUID])
		}
	}
	for _, c := range all {
		if _, done := recorded[c.ID]; done || !pods.Has(c.Labels[labelPodUID]) {
			continue
		}
		if err := r.keepExit(ctx, c); err != nil {
			return fmt.Errorf("keep the exit code of container %.12s: %w", c.ID, err)
		}
	}
	return nil
}

func (r *Runtime) keepExit(ctx context.Context, summary container.Summary) error {
	c, err := r.inspectOrGiveUp(ctx, summary)
	if err != nil {
		return err
	}
	described := r.describe(ctx, c)
	if described.State != kubelet.StateExited {
		return nil
	}
	record := exitRecord{
		ID: c.ID, Name: c.Name, Created: c.Created, Image: described.Image, ImageID: described.ImageID,
		StopSignal: described.StopSignal, Message: described.Message, Labels: c.Config.Labels, State: *c.State,
	}
	text, err := json.Marshal(record)
	if err != nil {
		return err
	}
	labels := r.owner().Labels(dockerhost.RoleExit)
	labels[labelExit] = string(text)
	options := volume.CreateOptions{Name: r.exitVolume(c.ID), Labels: labels}
	if _, err := r.engine.VolumeCreate(ctx, options); err != nil {
		return err
	}
	r.exits.Store(c.ID, record)
	return nil
}

// inspectOrGiveUp retries until inspect treats a damaged container as lost, so that it can still be removed.
func (r *Runtime) inspectOrGiveUp(ctx context.Context, s container.Summary) (c container.InspectResponse, err error) {
	err = wait.PollUntilContextCancel(ctx, time.Second, true, func(ctx context.Context) (done bool, err error) {
		c, err = r.inspect(ctx, s)
		if cerrdefs.IsInternal(err) && s.State != container.StateRunning {
			return false, nil
		}
		return true, err
	})
	return c, err
}

func (r *Runtime) exitVolume(id string) string {
	return fmt.Sprintf("%s_exit_%.12s", r.NetworkName(), id)
}

// loadExits reads the records that other processes have left. They add none while this one runs the pods.
func (r *Runtime) loadExits(ctx context.Context) error {
	found, err := r.engine.VolumeList(ctx, volume.ListOptions{Filters: r.mine("")})
	if err != nil {
		return fmt.Errorf("list the exit codes of removed containers: %w", err)
	}
	for _, v := range found.Volumes {
		if v.Labels[LabelCluster] != r.Cluster || v.Labels[labelRole] != dockerhost.RoleExit {
			continue
		}
		var record exitRecord
		if err := json.Unmarshal([]byte(v.Labels[labelExit]), &record); err != nil {
			r.Logger.Warn("cannot read an exit code; treating its container as lost", "volume", v.Name, "error", err)
			continue
		}
		r.exits.Store(record.ID, record)
	}
	return nil
}

// recordedExits returns the recorded containers of one pod, or of all, by ID. It also fills the caches that describe
// reads, because the engine no longer has their contents.
func (r *Runtime) recordedExits(uid types.UID) map[string]container.InspectResponse {
	found := map[string]container.InspectResponse{}
	for _, value := range r.exits.Range {
		e := value.(exitRecord)
		if uid != "" && e.Labels[labelPodUID] != string(uid) {
			continue
		}
		r.messages.Store(e.ID, e.Message)
		r.imageIDs.Store(e.ID, e.ImageID)
		base := &container.ContainerJSONBase{ID: e.ID, Name: e.Name, Created: e.Created, State: &e.State}
		config := &container.Config{Image: e.Image, Labels: e.Labels, StopSignal: e.StopSignal}
		found[e.ID] = container.InspectResponse{ContainerJSONBase: base, Config: config}
	}
	return found
}

// forgetExit removes a container's record, if it has one.
func (r *Runtime) forgetExit(ctx context.Context, id string) error {
	if _, recorded := r.exits.Load(id); !recorded {
		return nil
	}
	if err := r.engine.VolumeRemove(ctx, r.exitVolume(id), false); err != nil && !cerrdefs.IsNotFound(err) {
		return fmt.Errorf("remove the exit code of container %.12s: %w", id, err)
	}
	r.exits.Delete(id)
	return nil
}
