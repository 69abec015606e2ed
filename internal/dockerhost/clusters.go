package dockerhost

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"path/filepath"
	"slices"

	"github.com/docker/docker/api/types/container"
	"github.com/docker/docker/api/types/volume"
)

// Cluster is what one cluster owns on the engine.
type Cluster struct {
	Owner
	Containers  []container.Summary
	Networks    []string // IDs
	PodVolumes  []string // volumes that last only as long as their pod
	DataVolumes []string // the contents of PersistentVolumes
	location    string   // the volume that RecordLocation created, if any
}

// Running counts the running pods, and all running containers including kuberow's own.
func (c *Cluster) Running() (pods, containers int) {
	for _, one := range c.Containers {
		if one.State == container.StateRunning {
			containers++
			if one.Labels[LabelRole] == RoleSandbox {
				pods++
			}
		}
	}
	return pods, containers
}

// Active reports whether the cluster has more than stored data on the engine.
func (c *Cluster) Active() bool { return len(c.Containers)+len(c.Networks)+len(c.PodVolumes) > 0 }

// Clusters lists the clusters that own anything on the engine.
func (e *Engine) Clusters(ctx context.Context) ([]*Cluster, error) {
	found, err := e.inventory(ctx, "")
	return slices.SortedFunc(maps.Values(found), func(a, b *Cluster) int { return cmp.Compare(a.ID, b.ID) }), err
}

// Cluster returns what one cluster owns, which may be nothing.
func (e *Engine) Cluster(ctx context.Context, id string) (*Cluster, error) {
	found, err := e.inventory(ctx, id)
	return cmp.Or(found[id], &Cluster{Owner: Owner{ID: id}}), err
}

type inventory map[string]*Cluster

func (all inventory) owner(labels map[string]string) *Cluster {
	id := labels[LabelCluster]
	if all[id] == nil {
		all[id] = &Cluster{Owner: Owner{ID: id}}
	}
	return all[id]
}

func (e *Engine) inventory(ctx context.Context, id string) (inventory, error) {
	containers, err := e.ContainerList(ctx, container.ListOptions{All: true, Filters: ownedBy(id)})
	if err != nil {
		return nil, fmt.Errorf("list containers: %w", err)
	}
	volumes, err := e.VolumeList(ctx, volume.ListOptions{Filters: ownedBy(id)})
	if err != nil {
		return nil, fmt.Errorf("list volumes: %w", err)
	}
	networks, err := e.networks(ctx, id)
	if err != nil {
		return nil, err
	}
	all := inventory{}
	for _, one := range containers {
		c := all.owner(one.Labels)
		c.Containers = append(c.Containers, one)
	}
	for _, n := range networks {
		c := all.owner(n.Labels)
		c.Networks, c.DataDir = append(c.Networks, n.ID), n.Labels[labelDataDir]
	}
	for _, v := range volumes.Volumes {
		switch c := all.owner(v.Labels); v.Labels[LabelRole] {
		case RolePersistent:
			c.DataVolumes = append(c.DataVolumes, v.Name)
		case roleLocation:
			c.location, c.DataDir = v.Name, v.Labels[labelDataDir]
		default:
			c.PodVolumes = append(c.PodVolumes, v.Name)
		}
	}
	delete(all, "") // not kuberow's
	return all, nil
}

// RecordLocation notes a cluster's data directory when its network does not: the directory has moved, or the network
// is gone or predates the label. Labels cannot change, so an empty volume carries the new one.
func (e *Engine) RecordLocation(ctx context.Context, c *Cluster, dir string) error {
	if c.DataDir == dir {
		return nil
	}
	if err := e.removeLocation(ctx, c); err != nil {
		return err
	}
	_, err := e.VolumeCreate(ctx, volume.CreateOptions{
		Name:   c.Name() + "_location",
		Labels: map[string]string{LabelCluster: c.ID, LabelRole: roleLocation, labelDataDir: dir},
	})
	return err
}

func (e *Engine) removeLocation(ctx context.Context, c *Cluster) error {
	if c.location == "" {
		return nil
	}
	return ignoreMissing(e.VolumeRemove(ctx, c.location, false))
}

// CanonicalDir returns the form of a data directory that labels hold. The directory does not have to exist.
func CanonicalDir(dir string) string {
	if absolute, err := filepath.Abs(dir); err == nil {
		dir = absolute
	}
	if resolved, err := filepath.EvalSymlinks(dir); err == nil {
		return resolved
	}
	if parent := filepath.Dir(dir); parent != dir {
		return filepath.Join(CanonicalDir(parent), filepath.Base(dir))
	}
	return dir
}
