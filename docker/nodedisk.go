package docker

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"

	cerrdefs "github.com/containerd/errdefs"
	"github.com/docker/docker/api/types/container"
	"github.com/docker/docker/api/types/volume"
	corev1 "k8s.io/api/core/v1"

	"kuberow/controllers/kubelet"
	"kuberow/docker/internal/agent"
	"kuberow/internal/model/podspec"
)

// The disk of a separate node is a Docker volume, and a hostPath is a path in it. The volume counts as persistent, so
// it survives kuberow down.

const (
	diskDir        = "/node"                  // where the node's container mounts it
	labelNodePaths = "kuberow.dev/node-paths" // on a container: the paths that it mounts from its node's disk, as JSON

	nodeOSRelease = "ID=kuberow\nNAME=kuberow\nPRETTY_NAME=\"kuberow separate node\"\n"
)

// enginePaths, and all below them, describe the kernel or the engine, which the nodes share in any case.
var enginePaths = []string{
	"/proc", "/sys", "/dev", "/lib/modules", "/etc/localtime", "/run/docker.sock", "/var/run/docker.sock",
}

func isEnginePath(name string) bool {
	return slices.ContainsFunc(enginePaths, func(dir string) bool { return isWithin(name, dir) })
}

// isWithin reports whether name is dir, or below it.
func isWithin(name, dir string) bool {
	return strings.HasPrefix(path.Join("/", name)+"/", strings.TrimSuffix(path.Join("/", dir), "/")+"/")
}

// isOnDisk reports whether a hostPath refers to the disk of a separate node.
func (r *Runtime) isOnDisk(hostPath string) bool {
	return r.Nodes.Separate() && hostPath != "" && !isEnginePath(hostPath)
}

func (r *Runtime) diskName(node string) string { return r.persistentName(DiskHandle(node)) }

// ensureDisk creates the volume of a node unless it exists.
func (r *Runtime) ensureDisk(ctx context.Context, node string) error {
	name := r.diskName(node)
	if _, err := r.engine.VolumeInspect(ctx, name); !cerrdefs.IsNotFound(err) {
		return err
	}
	engine, err := r.features(ctx)
	if err != nil {
		return err
	}
	spec := volume.CreateOptions{
		Name: name, Driver: "local", DriverOpts: engine.driverOptions(nil), Labels: r.owner().Labels(rolePersist),
	}
	if _, err := r.engine.VolumeCreate(ctx, spec); err != nil {
		return fmt.Errorf("create the volume %s: %w", name, err)
	}
	if r.Nodes.Number(node) <= r.KnownDisks {
		r.Logger.Warn("the disk of a node is missing from the engine, so the node starts with an empty one; it was "+
			"removed, as by docker volume prune, or the cluster was restored or moved", "node", node, "volume", name)
	}
	return nil
}

// initialFiles are what manifests expect on any node.
func (r *Runtime) initialFiles(node string, resolver []byte) (files []agent.File) {
	for dir := range strings.FieldsSeq("dev etc home mnt opt proc root run srv sys var var/lib var/lib/kubelet " +
		"var/log var/log/containers var/log/pods") {
		files = append(files, agent.File{Path: dir + "/", Mode: 0o755})
	}
	machineID := sha256.Sum256([]byte(r.Cluster + "/" + node))
	return append(files,
		agent.File{Path: "tmp/", Mode: 0o1777},
		agent.File{Path: "var/tmp/", Mode: 0o1777},
		agent.File{Path: "var/run", Link: "../run"},
		agent.File{Path: "etc/hostname", Mode: 0o644, Data: []byte(node + "\n")},
		agent.File{Path: "etc/hosts", Mode: 0o644, Data: []byte("127.0.0.1\tlocalhost\n")},
		agent.File{Path: "etc/resolv.conf", Mode: 0o644, Data: resolver},
		agent.File{Path: "etc/passwd", Mode: 0o644, Data: []byte("root:x:0:0:root:/root:/bin/sh\n")},
		agent.File{Path: "etc/group", Mode: 0o644, Data: []byte("root:x:0:\n")},
		agent.File{Path: "etc/os-release", Mode: 0o644, Data: []byte(nodeOSRelease)},
		agent.File{Path: "etc/machine-id", Mode: 0o444, Data: fmt.Appendf(nil, "%.16x\n", machineID[:])},
	)
}

// openDisk gives access to a node's disk, at diskDir.
func (r *Runtime) openDisk(ctx context.Context, node string) (*agent.Files, error) {
	process, err := r.runningNode(node)
	if err != nil {
		return nil, err
	}
	session, err := r.link.Session(ctx)
	if err != nil {
		return nil, err
	}
	disk := &agent.Files{Session: session, Inside: &process}
	if _, seeded := r.fleet.seeded.Load(process); !seeded {
		resolver, err := copier{r.engine, process.Container}.ReadFile(ctx, "/etc", resolverName, maxEtcFile)
		if err == nil {
			err = disk.CreateMissing(ctx, diskDir, r.initialFiles(node, resolver))
		}
		if err != nil {
			return nil, fmt.Errorf("prepare the disk of node %s: %w", node, err)
		}
		r.fleet.seeded.Store(process, true)
	}
	return disk, nil
}

// CheckHostPathOnNode is CheckHostPath for the pods of one node.
func (r *Runtime) CheckHostPathOnNode(ctx context.Context, node, name string, kind corev1.HostPathType) error {
	want, checked := podspec.HostPathTypes[kind]
	if r.isGuarded(name) {
		return r.checkGuardedPath(ctx, name, kind)
	}
	if !checked || !r.isOnDisk(name) {
		return r.CheckHostPath(ctx, name, kind)
	}
	disk, err := r.openDisk(ctx, node)
	if err != nil {
		return err
	}
	create := map[corev1.HostPathType]agent.Create{
		corev1.HostPathDirectoryOrCreate: agent.CreateDirectory, corev1.HostPathFileOrCreate: agent.CreateFile,
	}
	switch _, found, err := disk.Resolve(ctx, diskDir, name, create[kind]); {
	case errors.Is(err, fs.ErrNotExist):
		return fmt.Errorf("%w: on the disk of %s, %w", want.Mismatch(name), node, err)
	case err != nil:
		return fmt.Errorf("check %s on the disk of %s: %w", name, node, err)
	case found != want.Mode:
		return want.Mismatch(name)
	}
	return nil
}

// mountFromDisk mounts a path of a node's disk. A missing one is created as a directory, as the engine would.
func (r *Runtime) mountFromDisk(
	ctx context.Context, host *container.HostConfig, f *podFiles, pod *corev1.Pod, m kubelet.Mount,
) error {
	node := pod.Spec.NodeName
	disk, err := r.openDisk(ctx, node)
	if err != nil {
		return err
	}
	resolved, _, err := disk.Resolve(ctx, diskDir, m.HostPath, agent.CreateDirectory)
	if err != nil {
		return err
	}
	if m.Local {
		if err := r.ensureFSGroup(ctx, f, pod, m, source{volume: r.diskName(node), subPath: resolved}); err != nil {
			return err
		}
	}
	if m.SubPath != "" {
		sub, err := disk.SubPath(ctx, path.Join(diskDir, resolved), m.SubPath)
		if err != nil {
			return err
		}
		resolved = path.Join(resolved, sub)
	}
	s := source{volume: r.diskName(node), subPath: resolved}
	if m.RecursiveReadOnly || m.Propagation == string(corev1.MountPropagationBidirectional) {
		return r.bindVolume(ctx, host, f.engine, s, m) // only a bind mount has these options
	}
	return r.mountVolume(ctx, host, f.engine, s, m)
}

// nodePathsLabel returns the value of labelNodePaths. The engine does not list which part of a volume is mounted.
func (r *Runtime) nodePathsLabel(mounts []kubelet.Mount) string {
	var paths []string
	for _, m := range mounts {
		if r.isOnDisk(m.HostPath) {
			paths = append(paths, path.Join("/", m.HostPath, m.SubPath))
		}
	}
	if paths == nil {
		return ""
	}
	text, _ := json.Marshal(paths) // it has only strings
	return string(text)
}

func nodePathsOf(c container.Summary) (paths []string) {
	_ = json.Unmarshal([]byte(c.Labels[labelNodePaths]), &paths) // most containers have none
	return paths
}
