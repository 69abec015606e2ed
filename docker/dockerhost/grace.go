package dockerhost

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/docker/docker/api/types/container"
	"github.com/docker/docker/api/types/mount"
)

// The bounds of a grace period when a pod is stopped without its spec.
const (
	minGrace     = 2 * time.Second  // as in the kubelet
	defaultGrace = 30 * time.Second // the API's default, for containers without LabelGrace
	MaxGrace     = 2 * time.Minute
)

// BoundGrace applies these bounds to a pod's terminationGracePeriodSeconds.
func BoundGrace(seconds int64) time.Duration {
	seconds = min(seconds, int64(MaxGrace/time.Second))
	return max(time.Duration(seconds)*time.Second, minGrace)
}

// grace returns the grace period that the running containers of one pod share.
func (o StopOptions) grace(pod []container.Summary) time.Duration {
	if o.Discarded != "" && !slices.ContainsFunc(pod, o.canSave) {
		return minGrace
	}
	for _, c := range pod {
		if seconds, err := strconv.ParseInt(c.Labels[LabelGrace], 10, 64); err == nil {
			return BoundGrace(seconds)
		}
	}
	return defaultGrace
}

// canSave reports whether a container can write to a host path, or to a persistent volume that is not discarded.
func (o StopOptions) canSave(c container.Summary) bool {
	cluster := Owner{ID: c.Labels[LabelCluster]}.Name()
	return slices.ContainsFunc(c.Mounts, func(m container.MountPoint) bool {
		inVolume := func(prefix string) bool { // old engines bind a subPath by its path on the host
			return strings.HasPrefix(m.Name, prefix) || strings.Contains(m.Source, "/"+prefix)
		}
		if !m.RW || inVolume(o.Discarded) || inVolume(cluster+"-"+c.Labels[LabelPodUID]) {
			return false
		}
		return m.Type == mount.TypeBind || inVolume(cluster)
	})
}
