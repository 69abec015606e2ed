package dockerhost

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/docker/docker/api/types/container"
	"github.com/docker/docker/api/types/volume"
)

// Cluster is what one cluster owns on the engine.
type Cluster struct {
	Owner
	Containers  []container.Summary
	Networks    []string   // IDs
	PodVolumes  []string   // volumes that last only as long as their pod
	DataVolumes []string   // the contents of PersistentVolumes, and the disks of separate nodes
	ExitVolumes []string   // see RoleExit
	Locations   []Location // DataDir is the first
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

// Exists reports whether the engine has anything of the cluster.
func (c *Cluster) Exists() bool { return c.Active() || len(c.Data())+len(c.Locations) > 0 }

// Data returns the volumes that outlast the cluster's containers.
func (c *Cluster) Data() []string { return slices.Concat(c.DataVolumes, c.ExitVolumes) }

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
	containers, err := e.ContainerList(ctx, container.ListOptions{All: true, Filters: OwnedBy(id)})
	if err != nil {
		return nil, fmt.Errorf("list containers: %w", err)
	}
	volumes, err := e.VolumeList(ctx, volume.ListOptions{})
	if err != nil {
		return nil, fmt.Errorf("list volumes: %w", err)
	}
	networks, err := e.networks(ctx, id)
	if err != nil {
		return nil, err
	}
	all := inventory{}
	for _, one := range containers {
		if Created(one) {
			c := all.owner(one.Labels)
			c.Containers = append(c.Containers, one)
		}
	}
	for _, n := range networks {
		c := all.owner(n.Labels)
		c.Networks = append(c.Networks, n.ID)
		c.DataDir = n.Labels[labelDataDir]
	}
	for _, v := range volumes.Volumes {
		if id != "" && v.Labels[LabelCluster] != id {
			continue
		}
		c := all.owner(v.Labels)
		switch v.Labels[LabelRole] {
		case RolePersistent:
			c.DataVolumes = append(c.DataVolumes, v.Name)
		case RoleExit:
			c.ExitVolumes = append(c.ExitVolumes, v.Name)
		case roleLocation:
			c.Locations = append(c.Locations, Location{v.Labels[labelDataDir], v.Labels[labelFileID], v.Name})
		default:
			c.PodVolumes = append(c.PodVolumes, v.Name)
		}
	}
	delete(all, "") // not kuberow's
	for _, c := range all {
		for _, v := range volumes.Volumes { // on Podman, earlier releases created them without labels
			if v.Labels[LabelCluster] == "" && strings.HasPrefix(v.Name, c.Name()+"-pvc-") {
				c.DataVolumes = append(c.DataVolumes, v.Name)
			}
		}
		if len(c.Locations) > 0 {
			slices.SortFunc(c.Locations, func(a, b Location) int { return cmp.Compare(a.Dir, b.Dir) })
			c.DataDir = c.Locations[0].Dir
		} else if c.DataDir != "" {
			c.Locations = []Location{{Dir: c.DataDir}}
		}
	}
	return all, nil
}

// Created reports whether kuberow created a container that has its labels. docker commit copies the labels into an
// image, and every container of that image inherits them, but not the name. Only short-lived helpers have no name.
func Created(c container.Summary) bool {
	prefix := "/" + Owner{ID: c.Labels[LabelCluster]}.Name()
	return c.Labels[LabelRole] == RoleHelper || c.Labels[LabelRole] == roleDial ||
		slices.ContainsFunc(c.Names, func(name string) bool {
			return strings.HasPrefix(name, prefix+"_") || strings.HasPrefix(name, prefix+"-")
		})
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
