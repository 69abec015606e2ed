package docker

import (
	"context"
	"errors"
	"fmt"
	"path"

	"github.com/docker/docker/api/types/container"
	"github.com/docker/docker/api/types/mount"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"

	"kuberow/controllers/kubelet"
	"kuberow/controllers/podsupport"
	"kuberow/docker/internal/agent"
	"kuberow/docker/internal/agentlink"
)

// Everything that a container mounts is written before the container is created.

const (
	hostsName    = "hosts"
	resolverName = "resolv.conf"
	maxEtcFile   = 10 << 20

	groupWritable = 0o2770 // what fsGroup adds to a directory
	sticky        = 0o1000
)

// preparePod runs once per sandbox, because a new sandbox has a new address and empty tmpfs volumes.
func (r *Runtime) preparePod(ctx context.Context, f *podFiles, pod *corev1.Pod) error {
	group := int(ptr.Deref(fsGroup(pod), 0))
	for _, v := range pod.Spec.Volumes {
		if v.EmptyDir == nil && v.ConfigMap == nil && !podsupport.FilesInMemory(v.VolumeSource) {
			continue
		}
		mode := uint32(0o777)
		if podsupport.FilesInMemory(v.VolumeSource) {
			mode |= sticky
		}
		if v.EmptyDir != nil && v.EmptyDir.Mode != nil {
			mode = uint32(*v.EmptyDir.Mode)
		}
		if fsGroup(pod) != nil {
			mode |= groupWritable // the directories of each new version inherit the group
		}
		if err := f.MakeDir(ctx, path.Join(sandboxVolumes, v.Name), mode, 0, group); err != nil {
			return fmt.Errorf("set the permissions of volume %q: %w", v.Name, err)
		}
	}
	return errors.Join(r.writeHosts(ctx, f, pod), r.writeResolver(ctx, f, pod))
}

func fsGroup(pod *corev1.Pod) *int64 {
	if pod.Spec.SecurityContext == nil {
		return nil
	}
	return pod.Spec.SecurityContext.FSGroup
}

// nodeFile reads a file that the engine derived from its host's /etc for the sandbox.
func (r *Runtime) nodeFile(ctx context.Context, f *podFiles, name string) ([]byte, error) {
	return copier{r.engine, f.sandbox.ID}.ReadFile(ctx, "/etc", name, maxEtcFile)
}

func (r *Runtime) writeHosts(ctx context.Context, f *podFiles, pod *corev1.Pod) (err error) {
	var sandbox agent.Sandbox
	var node []byte
	if pod.Spec.HostNetwork {
		node, err = r.nodeFile(ctx, f, hostsName)
	} else {
		sandbox, err = r.inspectSandbox(ctx, f.sandbox.ID)
	}
	if err != nil {
		return err
	}
	text := r.hostsFile(pod, sandbox.Addr.String(), node)
	return f.WriteFile(ctx, sandboxOwn, agent.File{Path: hostsName, Data: text, Mode: 0o644})
}

func (r *Runtime) writeResolver(ctx context.Context, f *podFiles, pod *corev1.Pod) error {
	var config resolver
	if usesClusterDNS(pod) && !f.noAgent {
		config = r.clusterResolver(pod.Namespace)
	} else if pod.Spec.DNSPolicy != corev1.DNSNone {
		text, err := r.nodeFile(ctx, f, resolverName)
		if err != nil {
			return err
		}
		config = parseResolver(text)
	}
	config.merge(pod.Spec.DNSConfig)
	return f.WriteFile(ctx, sandboxOwn, agent.File{Path: resolverName, Data: config.format(), Mode: 0o644})
}

// prepareVolume fills a volume that belongs to the pod.
func (r *Runtime) prepareVolume(ctx context.Context, f *podFiles, pod *corev1.Pod, m kubelet.Mount) (source, error) {
	var err error
	s := source{volume: r.volumeName(pod.UID, m.Volume)}
	dir := path.Join(sandboxVolumes, m.Volume)
	switch {
	case m.Files != nil:
		err = f.project(ctx, m.Volume, m.Files)
	case m.Image != "":
		err = f.once(ctx, "image-"+m.Volume, func() error { return r.unpackImage(ctx, m.Image, f.sandbox.ID, dir) })
	}
	if err == nil && m.SubPath != "" {
		s.subPath, err = f.SubPath(ctx, dir, m.SubPath)
	}
	return s, err
}

// unpackImage copies an image's files into a directory of the sandbox. Only recent engines can mount an image.
func (r *Runtime) unpackImage(ctx context.Context, image, sandbox, dir string) (err error) {
	config := &container.Config{Image: image, Cmd: []string{"never-started"}, Labels: r.owner().Labels(roleHelper)}
	created, err := r.engine.ContainerCreate(ctx, config, nil, nil, nil, "")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, r.remove(context.WithoutCancel(ctx), created.ID)) }()
	archive, err := r.engine.ContainerExport(ctx, created.ID)
	if err != nil {
		return err
	}
	defer archive.Close()
	return r.engine.CopyToContainer(ctx, sandbox, dir, archive, container.CopyToContainerOptions{})
}

// claimDir is where a helper container mounts a persistent volume.
const claimDir = sandboxVolumes + "/claim"

func (r *Runtime) prepareClaim(ctx context.Context, f *podFiles, pod *corev1.Pod, m kubelet.Mount) (source, error) {
	name, err := r.ensurePersistent(ctx, m.Persistent)
	s := source{volume: name}
	claim := mount.Mount{Type: mount.TypeVolume, Source: name, Target: claimDir}
	if err == nil {
		err = r.ensureFSGroup(ctx, f, pod, m, s)
	}
	if err == nil && m.SubPath != "" {
		err = r.withFiles(ctx, claim, func(files fileSystem) (err error) {
			s.subPath, err = files.SubPath(ctx, claimDir, m.SubPath)
			return err
		})
	}
	return s, err
}

// ensureFSGroup applies fsGroup only once per pod, so that permissions that an init container sets are kept.
func (r *Runtime) ensureFSGroup(ctx context.Context, f *podFiles, pod *corev1.Pod, m kubelet.Mount, s source) error {
	if fsGroup(pod) == nil || m.ReadOnly {
		return nil
	}
	return f.once(ctx, "fsgroup-"+m.Volume, func() error { return r.applyFSGroup(ctx, s, pod.Spec.SecurityContext) })
}

func (r *Runtime) applyFSGroup(ctx context.Context, s source, sc *corev1.PodSecurityContext) error {
	claim := mount.Mount{Type: mount.TypeVolume, Source: s.volume, Target: claimDir}
	dir := path.Join(claimDir, s.subPath)
	group := int(*sc.FSGroup)
	if policy := sc.FSGroupChangePolicy; policy != nil && *policy == corev1.FSGroupChangeOnRootMismatch {
		matches := false
		err := r.withCopier(ctx, claim, func(c copier) error {
			root, err := c.stat(ctx, dir)
			matches = err == nil && root.Gid == group && root.Mode&groupWritable == groupWritable
			return err
		})
		if err != nil || matches {
			return err
		}
	}
	return r.withFiles(ctx, claim, func(files fileSystem) error { return files.SetGroup(ctx, dir, group) })
}

// withFiles gives access to a volume that the sandbox does not mount.
func (r *Runtime) withFiles(ctx context.Context, m mount.Mount, use func(fileSystem) error) error {
	files, err := r.link.MountedFiles(ctx, m)
	if errors.Is(err, agentlink.ErrNoAgent) {
		return r.withCopier(ctx, m, func(c copier) error { return use(c) })
	} else if err != nil {
		return err
	}
	defer files.Close()
	return use(files)
}

func (r *Runtime) withCopier(ctx context.Context, m mount.Mount, use func(copier) error) error {
	host := &container.HostConfig{Mounts: []mount.Mount{m}}
	return r.withMounts(ctx, host, func(id string) error { return use(copier{r.engine, id}) })
}
