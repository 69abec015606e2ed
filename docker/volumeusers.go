package docker

import (
	"context"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/docker/docker/api/types/container"
	"k8s.io/apimachinery/pkg/types"

	"kuberow/controllers/kubelet"
	"kuberow/docker/dockerhost"
)

// VolumeUsers returns the pod of each running container that mounts all or part of m.Persistent or m.HostPath.
func (r *Runtime) VolumeUsers(ctx context.Context, m kubelet.Mount) ([]types.UID, error) {
	all, err := r.containers(ctx, container.ListOptions{All: true, Filters: r.mine("", labelRole+"="+roleContainer)})
	if err != nil {
		return nil, fmt.Errorf("list the containers that use a volume: %w", err)
	}
	inVolume := func(point container.MountPoint) bool {
		if m.Persistent == "" {
			return strings.HasPrefix(point.Source+"/", path.Clean(m.HostPath)+"/")
		}
		return r.isIn(point, m.Persistent)
	}
	uses := func(c container.Summary) bool {
		if r.isOnDisk(m.HostPath) {
			inPath := func(name string) bool { return isWithin(name, m.HostPath) }
			return c.Labels[labelNode] == m.Node && slices.ContainsFunc(nodePathsOf(c), inPath)
		}
		return slices.ContainsFunc(c.Mounts, inVolume)
	}
	var users []types.UID
	for _, c := range all {
		if dockerhost.HasProcess(c.State) && uses(c) {
			users = append(users, types.UID(c.Labels[labelPodUID]))
		}
	}
	return users, nil
}

// isIn reports whether a mount has all or part of a persistent volume.
func (r *Runtime) isIn(point container.MountPoint, handle string) bool {
	name := r.persistentName(handle)
	return point.Name == name || strings.Contains(point.Source, "/"+name+"/") // see mountVolume
}
