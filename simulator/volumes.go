package simulator

import (
	"context"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"

	"kuberow/controllers/kubelet"
	"kuberow/controllers/podsupport"
	"kuberow/simulator/internal/vfs"
)

// messageFile is the volume below each container's terminationMessagePath.
var messageFile = vfs.NewImage(vfs.Entry{Path: "message", Mode: 0o666})

// mount builds the container's file system: its image, the files that a kubelet provides, and its volumes.
func (c *container) mount(config kubelet.ContainerConfig, user vfs.User, workingDir string) *vfs.FS {
	p := c.pod
	k := c.pod.runtime.kernel
	spec := config.Container
	readOnly := spec.SecurityContext != nil && ptr.Deref(spec.SecurityContext.ReadOnlyRootFilesystem, false)
	root := c.overlay(c.image.Files)
	p.trackScratch(c.ID, root, c.image.Files)
	mounts := []vfs.Mount{{Path: "/", Volume: root, Type: "overlay", ReadOnly: readOnly}}
	for _, name := range []string{"/etc/hostname", "/etc/hosts", "/etc/resolv.conf"} {
		mounts = append(mounts, vfs.Mount{Path: name, Volume: p.etcFiles(), SubPath: path.Base(name), ReadOnly: readOnly})
	}
	if at := path.Join("/", spec.TerminationMessagePath); at != "/" {
		mounts = append(mounts, vfs.Mount{Path: at, Volume: c.overlay(messageFile), SubPath: "message"})
	}
	for _, m := range config.Mounts {
		if m.HostPath != "" && m.Persistent == "" {
			mounts = append(mounts, c.nodeMounts(c.mountVolume(m))...)
		} else {
			mounts = append(mounts, c.mountVolume(m))
		}
	}
	files := vfs.New(user, k.Now, mounts...)
	if workingDir != "/" && files.As(vfs.User{}).MkdirAll(workingDir, 0o755) != nil && readOnly {
		root.Put(vfs.Entry{Path: workingDir, Mode: fs.ModeDir | 0o755, ModTime: k.Now()})
	}
	return files
}

func (c *container) overlay(image *vfs.Volume) *vfs.Volume {
	k := c.pod.runtime.kernel
	v := image.Overlay(k.Limits().Files, k.FileQuota())
	c.private = append(c.private, v)
	return v
}

func (p *pod) pauseFiles() *vfs.FS {
	const pauseUser = 65535
	user := vfs.User{UID: pauseUser, GID: pauseUser}
	return vfs.New(user, p.runtime.kernel.Now, vfs.Mount{Path: "/", Volume: vfs.NewImage()})
}

func (c *container) mountVolume(m kubelet.Mount) vfs.Mount {
	p := c.pod
	r := c.pod.runtime
	mount := vfs.Mount{Path: path.Join("/", m.Path), SubPath: m.SubPath, ReadOnly: m.ReadOnly}
	source := p.volumeSource(m.Volume)
	mount.Checked = p.knowsFileType(m, source)
	mount.Partial = m.HostPath != "" || m.Persistent != "" || m.EmptyDir != nil && len(p.spec.Spec.InitContainers) > 0
	switch {
	case m.Persistent != "":
		mount.Volume = r.storedVolume(m.Persistent)
		if r.reports.resuming && !m.ReadOnly { // the volume may not have been saved yet
			p.applyFSGroup(mount.Volume, corev1.FSGroupChangeOnRootMismatch)
		} else if !m.ReadOnly && c.isFirstToWrite(m.Volume) {
			p.applyFSGroup(mount.Volume, ptr.Deref(p.security().FSGroupChangePolicy, corev1.FSGroupChangeAlways))
		}
	case m.HostPath != "":
		if node := p.machine(); node != nil {
			m.HostPath = node.Resolve(m.HostPath)
		}
		mount.Volume = c.hostPath(m.HostPath, source.HostPath)
		mount.SubPath = path.Join(m.HostPath, m.SubPath)
	case m.Files != nil && m.SubPath != "": // gets no updates, as upstream
		mount.Volume = vfs.NewImage(p.projectedEntries(m.Volume, m.Files, c.now())...)
	default:
		mount.Volume = p.localVolume(m)
	}
	emptyDirInMemory := m.EmptyDir != nil && m.EmptyDir.Medium == corev1.StorageMediumMemory
	if podsupport.FilesInMemory(source) || emptyDirInMemory {
		mount.Type = "tmpfs"
	}
	return mount
}

// isFirstToWrite reports whether no earlier container of the pod could write to a volume. fsGroup applies once per pod,
// so that the modes that an init container sets are kept.
func (c *container) isFirstToWrite(volume string) bool {
	writes := func(m corev1.VolumeMount) bool { return m.Name == volume && !m.ReadOnly }
	return !slices.ContainsFunc(c.pod.containers, func(other *container) bool {
		return other != c && slices.ContainsFunc(other.spec().VolumeMounts, writes)
	})
}

// knowsFileType reports whether the source of a mount is a directory here only if it would be one on a real node. The
// simulator lacks the files of a node, of external storage, and of init containers that it did not run.
func (p *pod) knowsFileType(m kubelet.Mount, source corev1.VolumeSource) bool {
	switch {
	case m.HostPath != "":
		return false
	case m.Files != nil, m.SubPath == "":
		return true
	}
	return source.EmptyDir != nil && len(p.spec.Spec.InitContainers) == 0
}

func (p *pod) volumeSource(name string) corev1.VolumeSource {
	if i := slices.IndexFunc(p.spec.Spec.Volumes, func(v corev1.Volume) bool { return v.Name == name }); i >= 0 {
		return p.spec.Spec.Volumes[i].VolumeSource
	}
	return corev1.VolumeSource{}
}

// localVolume returns a volume that the pod's containers share.
func (p *pod) localVolume(m kubelet.Mount) *vfs.Volume {
	if p.volumes == nil {
		p.volumes = map[string]*vfs.Volume{}
	}
	switch {
	case p.volumes[m.Volume] != nil:
	case m.Files != nil:
		name := m.Volume
		files := m.Files
		p.volumes[name] = vfs.NewDeferred(0, func() []vfs.Entry { return p.linkedEntries(name, files, p.created) })
	default:
		p.volumes[m.Volume] = p.newEmptyDir(m)
	}
	return p.volumes[m.Volume]
}

func (p *pod) newEmptyDir(m kubelet.Mount) *vfs.Volume {
	k := p.runtime.kernel
	limit := k.Limits().Files
	root := vfs.Entry{Mode: fs.ModeDir | 0o777, ModTime: k.Now()}
	if e := m.EmptyDir; e != nil && e.Medium == corev1.StorageMediumMemory {
		root.Mode |= fs.ModeSticky // the default of tmpfs
		if e.SizeLimit != nil && !e.SizeLimit.IsZero() {
			limit = min(limit, e.SizeLimit.Value())
		}
	}
	if e := m.EmptyDir; e != nil && e.Mode != nil {
		root.Mode = fs.ModeDir | fs.FileMode(*e.Mode).Perm()
		if *e.Mode&0o1000 != 0 {
			root.Mode |= fs.ModeSticky
		}
	}
	v := vfs.NewVolume(limit, k.FileQuota())
	v.Put(root)
	p.applyFSGroup(v, corev1.FSGroupChangeAlways)
	if stored := p.runtime.storage.volumes[p.emptyDirHandle(m.Volume)]; stored != nil {
		v.Put(stored.Entries()...)
	}
	p.trackScratch(p.emptyDirHandle(m.Volume), v, vfs.NewImage())
	return v
}

// applyFSGroup gives a volume to the pod's fsGroup.
func (p *pod) applyFSGroup(v *vfs.Volume, policy corev1.PodFSGroupChangePolicy) {
	const directoryBits = fs.ModeSetgid | 0o770
	group := p.security().FSGroup
	if group == nil {
		return
	}
	for i, e := range v.Entries() {
		matches := e.GID == int(*group) && e.Mode&directoryBits == directoryBits
		if i == 0 && matches && policy == corev1.FSGroupChangeOnRootMismatch {
			return
		}
		e.GID = int(*group)
		e.Mode = e.Mode | 0o660
		if e.Mode.IsDir() {
			e.Mode |= directoryBits
		}
		v.Put(e)
	}
}

// hostPath returns the files of the pod's node, after creating name in them if necessary.
func (c *container) hostPath(name string, source *corev1.HostPathVolumeSource) *vfs.Volume {
	v := c.pod.runtime.storedVolume(nodePrefix + c.pod.spec.Spec.NodeName)
	kind := corev1.HostPathUnset
	if source != nil {
		kind = ptr.Deref(source.Type, kind)
	}
	if info, err := c.pod.runtime.nodeFiles(c.pod.spec.Spec.NodeName).Lstat(name); err == nil {
		if info.IsDir() {
			c.reportAssumedType(name, kind)
		}
		return v
	}
	mode := fs.FileMode(0o644)
	if kind == corev1.HostPathUnset || kind == corev1.HostPathDirectory || kind == corev1.HostPathDirectoryOrCreate {
		mode = fs.ModeDir | 0o755
	}
	if kind != corev1.HostPathUnset && kind != corev1.HostPathDirectoryOrCreate && kind != corev1.HostPathFileOrCreate {
		c.notSimulated("the node's operating system", "hostPath "+name+" is assumed to exist, and is empty")
	}
	v.Put(vfs.Entry{Path: name, Mode: mode, ModTime: c.now()})
	return v
}

// projectedEntries returns the files of a ConfigMap, Secret, downward API or projected volume.
func (p *pod) projectedEntries(volume string, files []kubelet.File, now time.Time) []vfs.Entry {
	source := p.volumeSource(volume)
	root := p.projectedDirectory("", now)
	root.Mode |= fs.ModePerm
	if podsupport.FilesInMemory(source) {
		root.Mode |= fs.ModeSticky
	}
	var leaves []vfs.Entry
	for _, f := range files {
		leaves = append(leaves,
			vfs.Entry{Path: f.Path, Mode: fs.FileMode(f.Mode).Perm(), UID: int(f.User), GID: int(f.Group), ModTime: now, Data: f.Data})
	}
	entries := []vfs.Entry{root}
	for _, leaf := range append(leaves, p.tokenEntries(source.Projected)...) {
		for dir := path.Dir(path.Join("/", leaf.Path)); dir != "/"; dir = path.Dir(dir) {
			entries = append(entries, p.projectedDirectory(dir[1:], now))
		}
		entries = append(entries, leaf)
	}
	return entries
}

func (p *pod) projectedDirectory(name string, now time.Time) vfs.Entry {
	dir := vfs.Entry{Path: name, Mode: fs.ModeDir | 0o755, ModTime: now}
	if group := p.security().FSGroup; group != nil {
		dir.Mode |= fs.ModeSetgid
		dir.GID = int(*group)
	}
	return dir
}

// linkedEntries lays the files out as a kubelet does, so that it can replace all at once: they are in a directory that
// is named after the time, the link ..data leads to that, and each visible name is a link through ..data.
func (p *pod) linkedEntries(volume string, files []kubelet.File, now time.Time) []vfs.Entry {
	plain := p.projectedEntries(volume, files, now)
	root := plain[0]
	dir := fmt.Sprintf("..%s.%09d", now.UTC().Format("2006_01_02_15_04_05"), now.Nanosecond())
	link := func(name, target string) vfs.Entry {
		return vfs.Entry{Path: name, Mode: fs.ModeSymlink | 0o777, GID: root.GID, ModTime: now, Data: []byte(target)}
	}
	entries := []vfs.Entry{root, p.projectedDirectory(dir, now), link("..data", dir)}
	for _, e := range plain[1:] {
		visible, _, _ := strings.Cut(path.Clean(e.Path), "/")
		e.Path = path.Join(dir, e.Path)
		entries = append(entries, e, link(visible, "..data/"+visible))
	}
	return entries
}

// UpdateFiles replaces the files of a volume.
func (r *Runtime) UpdateFiles(_ context.Context, uid types.UID, volume string, files []kubelet.File) error {
	r.withPod(uid, func(p *pod) {
		if v := p.volumes[volume]; v != nil {
			v.Replace(p.linkedEntries(volume, files, r.kernel.Now())...)
		}
	})
	return nil
}

// VolumeUsage returns the size of an emptyDir, or 0 with KeepReady, which evicts no pod.
func (r *Runtime) VolumeUsage(_ context.Context, uid types.UID, volume string) (size int64, _ error) {
	r.withPod(uid, func(p *pod) {
		if v := p.volumes[volume]; v != nil && !r.config.KeepReady {
			size = v.Size()
		}
	})
	return size, nil
}

func (p *pod) releaseVolumes() {
	for _, v := range p.volumes {
		v.Release()
	}
	for _, v := range p.spec.Spec.Volumes {
		p.runtime.removeStored(p.emptyDirHandle(v.Name))
	}
	p.volumes = nil
	p.etc = nil
}
