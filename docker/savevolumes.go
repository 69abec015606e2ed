package docker

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"maps"
	"slices"
	"strings"

	"github.com/docker/docker/api/types/container"
	"github.com/docker/docker/client"

	"kuberow/docker/dockerhost"
)

// A Pauser pauses containers until resume is called. It returns that function even with an error.
type Pauser func(ids []string) (resume func() error, err error)

// An ArchiveSaver stores the archive that write produces, unless write fails. A handle names a volume in any cluster.
type ArchiveSaver func(handle string, write func(io.Writer) error) error

// saveRounds bounds how often a volume is copied while containers come and go. The first round pauses nothing.
const saveRounds = 5

var errVolumeInUse = errors.New("a container was able to write to it during the copy")

// DiskHandle returns the handle of a separate node's disk.
func DiskHandle(node string) string { return "disk-" + node }

// VolumeHandles returns the handles of a cluster's claims and disks.
func VolumeHandles(c *dockerhost.Cluster) (handles []string) {
	for _, name := range c.DataVolumes {
		handles = append(handles, strings.TrimPrefix(name, c.Name()+"-"))
	}
	return handles
}

// SaveVolumes copies volumes while no container can write to them. It returns the reason for each one that it has not
// saved. Volumes that are in use are paused together, so that a program's files agree across them.
func SaveVolumes(
	ctx context.Context, engine *client.Client, cluster string, handles []string, pause Pauser, save ArchiveSaver,
) (unsaved map[string]error, err error) {
	r := New(engine, Config{Cluster: cluster, Logger: slog.New(slog.DiscardHandler)})
	unsaved = map[string]error{}
	saveAll := func(pauseErr error) {
		var inUse []string
		for _, handle := range handles {
			err := save(handle, func(w io.Writer) error { return r.packVolume(ctx, handle, w) })
			if errors.Is(err, errVolumeInUse) {
				inUse = append(inUse, handle)
				if pauseErr != nil {
					err = fmt.Errorf("cannot pause its containers, so stop the cluster first: %w", pauseErr)
				}
			}
			unsaved[handle] = err
		}
		handles = inUse
	}
	saveAll(nil)
	for round := 1; round < saveRounds && len(handles) > 0; round++ {
		writers, err := r.writersOf(ctx, handles...)
		if err != nil {
			break // their reason stands
		}
		maps.DeleteFunc(writers, func(_ string, state container.ContainerState) bool { return !canWrite(state) })
		if err := r.whilePaused(ctx, slices.Collect(maps.Keys(writers)), pause, saveAll); err != nil {
			return nil, err
		}
	}
	maps.DeleteFunc(unsaved, func(_ string, err error) bool { return err == nil })
	return unsaved, ctx.Err()
}

// packVolume fails with errVolumeInUse unless the volume's writers were paused or stopped throughout.
func (r *Runtime) packVolume(ctx context.Context, handle string, w io.Writer) error {
	before, err := r.writersOf(ctx, handle)
	if err != nil {
		return err
	}
	if slices.ContainsFunc(slices.Collect(maps.Values(before)), canWrite) {
		return errVolumeInUse
	}
	name := r.persistentName(handle)
	if _, err := r.engine.VolumeInspect(ctx, name); err != nil { // mounting would create it
		return err
	}
	helper, err := r.link.StartArchiver(ctx, name, true)
	if err != nil {
		return err
	}
	defer helper.Close()
	packErr := helper.Pack(ctx, w)
	after, err := r.writersOf(ctx, handle)
	if err == nil && !maps.Equal(before, after) {
		return errVolumeInUse
	}
	return errors.Join(packErr, err)
}

func canWrite(state container.ContainerState) bool {
	return dockerhost.HasProcess(state) && state != container.StatePaused
}

// writersOf returns the state of each container that has a writable mount of the volumes, by its ID.
func (r *Runtime) writersOf(ctx context.Context, handles ...string) (map[string]container.ContainerState, error) {
	all, err := r.containers(ctx, container.ListOptions{All: true, Filters: r.mine("", labelRole+"="+roleContainer)})
	if err != nil {
		return nil, fmt.Errorf("list the containers that use a volume: %w", err)
	}
	writes := func(point container.MountPoint) bool {
		return point.RW && slices.ContainsFunc(handles, func(handle string) bool { return r.isIn(point, handle) })
	}
	states := map[string]container.ContainerState{}
	for _, c := range all {
		if slices.ContainsFunc(c.Mounts, writes) {
			states[c.ID] = c.State
		}
	}
	return states, nil
}
