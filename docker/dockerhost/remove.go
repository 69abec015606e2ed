package dockerhost

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	cerrdefs "github.com/containerd/errdefs"
	"github.com/docker/docker/api/types/container"
	"github.com/docker/docker/api/types/image"
	"github.com/docker/docker/client"
)

const (
	// settleTime is how long the engine gets to finish the requests of a server that has just exited.
	settleTime = 5 * time.Second
	// parallelRequests bounds the load on the engine.
	parallelRequests = 8
)

// Remove removes a cluster's containers, pod volumes and network, and its data volumes if withData is set.
// Nothing is removed until all applications have stopped. A container that the engine cannot remove stays, with its
// pod volumes.
func (e *Engine) Remove(ctx context.Context, o Owner, withData bool, stop StopOptions) error {
	if withData {
		stop.Discarded = o.Name()
	}
	var failure error
	for range settleTime / retryInterval {
		c, err := e.Cluster(ctx, o.ID)
		if err != nil {
			return err
		}
		switch {
		case c.Active() || withData && len(c.Data()) > 0:
		case len(c.Data()) == 0:
			return e.removeLocations(ctx, c, func(Location) bool { return true })
		case len(c.Locations) == 0 && o.DataDir != "": // only the network had recorded it
			return e.RecordLocation(ctx, c, o.DataDir, nil)
		default:
			return nil
		}
		if err := e.Stop(ctx, c, stop); err != nil {
			return fmt.Errorf("remove cluster %s: %w", o.ID, err)
		}
		if failure = e.removeOnce(ctx, c, withData); failure != nil && pause(ctx) != nil {
			break
		}
	}
	if c, err := e.Cluster(ctx, o.ID); err == nil && slices.ContainsFunc(c.Containers, Defunct) {
		if failure = e.removeAroundDefunct(ctx, c, withData); failure == nil {
			return nil
		}
	}
	if failure == nil {
		failure = errors.New("its containers keep being recreated; stop its server")
	}
	return fmt.Errorf("remove cluster %s: %w", o.ID, failure)
}

// removeAroundDefunct removes the rest of a cluster. Data that was to be deleted and stays is still an error.
func (e *Engine) removeAroundDefunct(ctx context.Context, c *Cluster, withData bool) error {
	c.Containers = slices.DeleteFunc(c.Containers, Defunct)
	c.PodVolumes = slices.DeleteFunc(c.PodVolumes, func(name string) bool { return HeldByDefunct(ctx, e.Client, name) })
	if err := e.removeOnce(ctx, c, false); err != nil || !withData {
		return err
	}
	if err := e.removeOnce(ctx, c, true); err != nil {
		return fmt.Errorf("%w; Docker cannot remove that container, so restart Docker and try again", err)
	}
	return nil
}

// forEach handles containers in parallel.
func forEach(containers []container.Summary, do func(container.Summary) error) error {
	errs := make([]error, len(containers))
	slots := make(chan struct{}, parallelRequests)
	var requests sync.WaitGroup
	for i, one := range containers {
		slots <- struct{}{}
		requests.Go(func() {
			defer func() { <-slots }()
			errs[i] = do(one)
		})
	}
	requests.Wait()
	return errors.Join(errs...)
}

func (e *Engine) removeOnce(ctx context.Context, c *Cluster, withData bool) error {
	errs := []error{forEach(c.Containers, func(one container.Summary) error {
		options := container.RemoveOptions{Force: true, RemoveVolumes: true} // anonymous volumes only
		return ignoreMissing(e.ContainerRemove(ctx, one.ID, options))
	})}
	volumes := c.PodVolumes
	if withData {
		volumes = slices.Concat(volumes, c.Data())
	}
	for _, name := range volumes {
		errs = append(errs, ignoreMissing(e.VolumeRemove(ctx, name, false)))
	}
	if err := errors.Join(errs...); err != nil {
		return err // the network goes last, because its label ties the rest to the data directory
	}
	for _, id := range c.Networks {
		errs = append(errs, ignoreMissing(e.NetworkRemove(ctx, id)))
	}
	return errors.Join(errs...)
}

// RemoveContainer removes a container and its anonymous volumes, unless it is gone or [Defunct].
// It kills one that is running, so stop an application first.
func RemoveContainer(ctx context.Context, engine *client.Client, id string) error {
	err := engine.ContainerRemove(ctx, id, container.RemoveOptions{Force: true, RemoveVolumes: true})
	if ignoreMissing(err) == nil || cerrdefs.IsConflict(err) || IsDefunct(ctx, engine, id) {
		return nil
	}
	return fmt.Errorf("remove container %s: %w", id, err)
}

func ignoreMissing(err error) error {
	if cerrdefs.IsNotFound(err) {
		return nil
	}
	return err
}

// HasServer reports whether a server is connected to the cluster's agent, where it keeps an exec session open. Unlike
// the data directory's lock, this still works after the directory has been moved or deleted.
func (e *Engine) HasServer(ctx context.Context, c *Cluster) bool {
	hasSession := func(one container.Summary) bool {
		if one.Labels[LabelRole] != RoleAgent || one.State != container.StateRunning {
			return false
		}
		agent, err := e.ContainerInspect(ctx, one.ID)
		return err == nil && slices.ContainsFunc(agent.ExecIDs, func(id string) bool {
			session, err := e.ContainerExecInspect(ctx, id)
			return err == nil && session.Running
		})
	}
	for range settleTime / retryInterval {
		if !slices.ContainsFunc(c.Containers, hasSession) || pause(ctx) != nil {
			return false
		}
	}
	return true
}

// PruneImages removes the agent images that kuberow has imported, one per build, once no cluster is active.
func (e *Engine) PruneImages(ctx context.Context) error {
	images, err := e.ImageList(ctx, image.ListOptions{})
	if err != nil {
		return fmt.Errorf("list images: %w", err)
	}
	clusters, err := e.Clusters(ctx)
	if err != nil || slices.ContainsFunc(clusters, (*Cluster).Active) {
		return err
	}
	for _, one := range images {
		if time.Since(time.Unix(one.Created, 0)) < 10*time.Minute {
			continue // a starting cluster may be about to use it
		}
		for _, tag := range one.RepoTags {
			if !strings.HasPrefix(tag, "kuberow.dev/agent:") && !strings.HasPrefix(tag, "kuberow.dev/kuberow:") {
				continue
			}
			_, err := e.ImageRemove(ctx, tag, image.RemoveOptions{})
			if ignoreMissing(err) != nil && !cerrdefs.IsConflict(err) { // a conflict means that it is in use
				return fmt.Errorf("remove image %s: %w", tag, err)
			}
		}
	}
	return nil
}
