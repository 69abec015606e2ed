package podns

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"golang.org/x/sys/unix"

	"kuberow/internal/base/podns/cover"
)

// A mount needs a mount point, which must not be created on the host. So the nearest directory that exists is first
// replaced by a shadow: a tmpfs in which each of its entries is mounted again. Mount points are created only there,
// and in the source of another mount.

// A mounter arranges the mounts of the helper's namespace.
type mounter struct {
	scratch string
	shadows map[uint64]bool // by device number
	mounted []layer         // in order, with targets that have no symbolic links
}

func mountAll(spec Spec) error {
	if err := cover.IsolateMounts(); err != nil {
		return err
	}
	scratch, err := filepath.Abs(spec.Scratch)
	if err == nil {
		scratch, err = filepath.EvalSymlinks(scratch)
	}
	if err != nil {
		return err
	}
	working, _ := unix.Getwd() // empty if it was deleted
	layers, err := openLayers(spec)
	defer closeLayers(layers)
	if err != nil {
		return err
	}
	m := &mounter{scratch: scratch, shadows: map[uint64]bool{}}
	// The root's shadow is built in the scratch directory, so it comes before any mount that may hide that.
	for _, l := range layers {
		top, _, deeper := strings.Cut(l.target[1:], "/")
		if _, err := m.mountPoint("/"+top, deeper || l.isDir); err != nil {
			return fmt.Errorf("mount %s: %w", l.target, err)
		}
	}
	for _, l := range layers {
		if l.needed && !m.mustRestore(l) {
			continue
		}
		if err := m.mount(l); err != nil {
			return fmt.Errorf("mount %s: %w", l.target, err)
		}
	}
	if _, covered := m.layerAt(working); covered { // otherwise, relative paths would bypass the mounts
		return os.Chdir(working)
	}
	return nil
}

func (m *mounter) mount(l layer) (err error) {
	if l.target, err = m.mountPoint(l.target, l.isDir); err != nil {
		return err
	}
	if l.target == "/" {
		return errors.New("the root directory cannot be covered")
	}
	m.mounted = append(m.mounted, l)
	if l.readOnly {
		return bindReadOnly(l.source(), l.target)
	}
	return bind(l.source(), l.target)
}

// layerAt returns the layer in which a path lies, if any.
func (m *mounter) layerAt(path string) (layer, bool) {
	for _, l := range slices.Backward(m.mounted) {
		if strings.HasPrefix(path+"/", l.target+"/") {
			return l, true
		}
	}
	return layer{}, false
}

// mustRestore reports whether a mount has hidden a needed path, and has nothing of its own to show there.
func (m *mounter) mustRestore(needed layer) bool {
	above, covered := m.layerAt(needed.target)
	if !covered || above.target == needed.target {
		return false
	}
	if above.needed {
		return above.readOnly != needed.readOnly
	}
	info, err := os.Stat(needed.target)
	ownFile := err == nil && !info.IsDir() && info.Size() > 0 // an empty one is a mount point from an earlier start
	return !ownFile
}

// mountPoint makes sure that a path is a directory or a file, and returns it without symbolic links.
func (m *mounter) mountPoint(path string, isDir bool) (string, error) {
	info, err := os.Stat(path)
	if err == nil && info.IsDir() == isDir {
		return filepath.EvalSymlinks(path)
	}
	if path == "/" {
		return "", syscall.EISDIR
	}
	parent, err := m.mountPoint(filepath.Dir(path), true)
	if err != nil {
		return "", err
	}
	name := filepath.Base(path)
	point := filepath.Join(parent, name)
	_, err = os.Lstat(point)
	vacant := errors.Is(err, fs.ErrNotExist)
	above, covered := m.layerAt(parent)
	inVolume := covered && !above.needed && !m.isShadow(parent)
	if vacant && inVolume { // a shadow would lose the files that the command creates next to the mount point
		return point, create(above.source()+strings.TrimPrefix(point, above.target), isDir)
	}
	if !vacant || !m.isShadow(parent) {
		if err := m.shadow(parent, name); err != nil {
			return "", err
		}
	}
	if !m.isShadow(parent) {
		return "", fmt.Errorf("%s cannot be replaced", parent)
	}
	return point, create(point, isDir)
}

func (m *mounter) isShadow(dir string) bool {
	var info unix.Stat_t
	return unix.Stat(dir, &info) == nil && m.shadows[info.Dev]
}

// shadow replaces a directory with one that has all of its entries but the omitted one.
func (m *mounter) shadow(dir, omitted string) error {
	// The descriptor still leads to the host's entries when the directory is covered.
	descriptor, err := unix.Open(dir, unix.O_PATH|unix.O_CLOEXEC, 0)
	if err != nil {
		return &fs.PathError{Op: "open", Path: dir, Err: err}
	}
	defer func() { _ = unix.Close(descriptor) }()
	entries, err := os.ReadDir(dir)
	if err != nil && !errors.Is(err, fs.ErrPermission) { // such as /root, of which the command could see nothing
		return err
	}
	place := dir
	if dir == "/" { // no path would lead to a mount on the root, so it is built elsewhere
		place = m.scratch
	}
	if err := m.mountShadow(place); err != nil {
		return err
	}
	for _, entry := range entries {
		if entry.Name() == omitted {
			continue
		}
		original := fmt.Sprintf("/proc/self/fd/%d/%s", descriptor, entry.Name())
		if err := mirror(original, filepath.Join(place, entry.Name())); err != nil {
			return fmt.Errorf("keep %s visible: %w", filepath.Join(dir, entry.Name()), err)
		}
	}
	if err := unix.Mount("", place, "", unix.MS_PRIVATE, ""); err != nil || dir != "/" {
		return err
	}
	return changeRoot(place)
}

// mountShadow mounts an empty tmpfs. It is unbindable at first, so that mirroring a directory above it leaves it out.
func (m *mounter) mountShadow(place string) error {
	if err := unix.Mount("tmpfs", place, "tmpfs", 0, ""); err != nil {
		return fmt.Errorf("mount a tmpfs on %s: %w", place, err)
	}
	var info unix.Stat_t
	if err := unix.Stat(place, &info); err != nil {
		return err
	}
	m.shadows[info.Dev] = true
	return unix.Mount("", place, "", unix.MS_UNBINDABLE, "")
}

// mirror shows an entry of the host in a shadow. It leaves out one that has disappeared, or is inaccessible anyway.
func mirror(original, point string) error {
	info, unusable := os.Lstat(original)
	var err error
	switch {
	case unusable != nil:
	case info.Mode()&fs.ModeSymlink != 0:
		var destination string
		if destination, err = os.Readlink(original); err == nil {
			err = os.Symlink(destination, point)
		}
	default:
		if err = create(point, info.IsDir()); err == nil {
			err = bind(original, point)
		}
	}
	if errors.Is(err, fs.ErrNotExist) {
		_ = os.Remove(point)
		return nil
	}
	return err
}

// changeRoot keeps the working directory, by its path unless a mount has hidden it.
func changeRoot(root string) error {
	working, err := os.Open(".")
	if err != nil {
		return err
	}
	defer working.Close()
	path, _ := unix.Getwd() // empty if it was deleted
	if err := os.Chdir(root); err != nil {
		return err
	}
	if err := unix.Mount(".", "/", "", unix.MS_MOVE, ""); err != nil {
		return fmt.Errorf("replace the root directory: %w", err)
	}
	if err := unix.Chroot("."); err != nil {
		return os.NewSyscallError("chroot", err)
	}
	before, _ := working.Stat()
	after, _ := os.Stat(path)
	if os.SameFile(before, after) { // false if either is unknown
		return os.Chdir(path)
	}
	return working.Chdir()
}

func create(path string, isDir bool) error {
	if isDir {
		return os.Mkdir(path, 0o755)
	}
	return os.WriteFile(path, nil, 0o644)
}

func bind(source, point string) error {
	return os.NewSyscallError("mount", unix.Mount(source, point, "", unix.MS_BIND|unix.MS_REC, ""))
}

// bindReadOnly leaves nothing writable below the mount point.
func bindReadOnly(source, point string) error {
	err := unix.Mount(source, point, "", unix.MS_BIND, "")
	if errors.Is(err, unix.EINVAL) { // the host has mounts below the source, which takes Linux 5.12
		if err := bind(source, point); err != nil {
			return err
		}
		attributes := &unix.MountAttr{Attr_set: unix.MOUNT_ATTR_RDONLY}
		err := unix.MountSetattr(unix.AT_FDCWD, point, unix.AT_RECURSIVE, attributes)
		return os.NewSyscallError("mount_setattr", err)
	}
	if err != nil {
		return os.NewSyscallError("mount", err)
	}
	var info unix.Statfs_t
	if err := unix.Statfs(point, &info); err != nil {
		return os.NewSyscallError("statfs", err)
	}
	// A user namespace may not clear these flags. They have the same values in statfs and mount.
	locked := uintptr(info.Flags) & (unix.MS_NOSUID | unix.MS_NODEV | unix.MS_NOEXEC)
	return os.NewSyscallError("mount", unix.Mount("", point, "", unix.MS_REMOUNT|unix.MS_BIND|unix.MS_RDONLY|locked, ""))
}
