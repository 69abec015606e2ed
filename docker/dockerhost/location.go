package dockerhost

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"

	"github.com/docker/docker/api/types/volume"
)

// Location is a data directory that has run the cluster. A copy has the same cluster ID, so only the location tells
// the two apart. Members with separate directories have one each. Labels cannot change, so each location is stored
// in the labels of an empty volume.
type Location struct {
	Dir    string
	fileID string // survives a rename, but not a copy; empty if an earlier release recorded the location
	volume string // empty if the location comes from the network's label
}

// MovedTo reports whether dir is this directory under another name. known is false if the location cannot tell.
func (l Location) MovedTo(dir string) (moved, known bool) {
	return l.fileID != "" && l.fileID == fileID(dir), l.fileID != ""
}

// IsAt reports whether dir is one of the cluster's locations.
func (c *Cluster) IsAt(dir string) bool {
	return slices.ContainsFunc(c.Locations, func(l Location) bool { return l.Dir == dir })
}

// RecordLocation adds dir to the cluster's locations, and removes those of the others that are stale.
func (e *Engine) RecordLocation(ctx context.Context, c *Cluster, dir string, stale func(Location) bool) error {
	id := fileID(dir)
	name := fmt.Sprintf("%s_location_%.4x", c.Name(), sha256.Sum256([]byte(id+dir)))
	_, err := e.VolumeCreate(ctx, volume.CreateOptions{Name: name, Labels: map[string]string{
		LabelCluster: c.ID, LabelRole: roleLocation, labelDataDir: dir, labelFileID: id,
	}})
	// Members may create it concurrently, and Podman rejects the second request.
	if err != nil {
		if _, missing := e.VolumeInspect(ctx, name); missing != nil {
			return fmt.Errorf("record the data directory in the volume %s: %w", name, err)
		}
	}
	return e.removeLocations(ctx, c, func(l Location) bool { return l.volume != name && (l.Dir == dir || stale(l)) })
}

func (e *Engine) removeLocations(ctx context.Context, c *Cluster, selected func(Location) bool) (err error) {
	for _, l := range c.Locations {
		if l.volume != "" && selected(l) {
			err = errors.Join(err, ignoreMissing(e.VolumeRemove(ctx, l.volume, false)))
		}
	}
	return err
}
