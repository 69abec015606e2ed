package vfs

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"
	"time"
)

const (
	maxPath  = 4096
	maxName  = 255
	maxDepth = 64
	maxLinks = 16

	// A lookup visits at most maxElements, including those in symbolic links. The first freeElements are part of the
	// caller's own cost; each further one counts as elementWork bytes.
	maxElements  = 256
	freeElements = 16
	elementWork  = 64
)

// Mount places a volume, or one file or directory of it, at a path.
type Mount struct {
	Path     string
	Volume   *Volume
	SubPath  string // created as a directory if it is missing
	ReadOnly bool
	Type     string // what the mount program prints, such as tmpfs; the default is ext4
	Partial  bool   // a real cluster may have files here that the simulator lacks
	Checked  bool   // MountError reports if it puts a directory on a file, or the reverse
}

// FS is a container's view of its volumes. Its methods take absolute paths.
type FS struct {
	User User
	// Proc, if set, generates /proc. It receives a path relative to that, and returns nil if there is no such file.
	Proc func(name string) *ProcFile
	// MountError describes the first checked mount that Linux would refuse. New mounts it anyway.
	MountError error
	// OnMissing, if set, gets the first missing element of a path that a program looked for in the root volume.
	// A search for a program does not count.
	OnMissing func(name string)
	// OnList, if set, gets each directory of the root volume that a program has listed.
	OnList func(name string)

	now    func() time.Time
	mounts []Mount // sorted by path, so a mount follows those that contain it
	work   int     // see TakeWork
}

// TakeWork returns the work in bytes that long paths and large trees have caused since the last call. An operation
// cannot be delayed halfway, so the kernel charges for it before the next one.
func (f *FS) TakeWork() int {
	work := f.work
	f.work = 0
	return work
}

// New returns a file system. One of the mounts must have the path "/". Mount points need not exist.
func New(user User, now func() time.Time, mounts ...Mount) *FS {
	f := &FS{now: now, mounts: make([]Mount, 0, len(mounts))}
	byPath := func(a, b Mount) int { return strings.Compare(a.Path, b.Path) }
	for _, m := range slices.SortedStableFunc(slices.Values(mounts), byPath) {
		if len(f.mounts) > 0 {
			m.Path = f.mountPoint(path.Join("/", m.Path))
		}
		if m.SubPath != "" {
			m.SubPath = path.Join("/", m.SubPath)
		}
		if m.Volume.deferred == nil && m.Volume.find(m.SubPath) == nil {
			root := m.Volume.root
			m.Volume.Put(Entry{Path: m.SubPath, Mode: root.mode, UID: root.uid, GID: root.gid, ModTime: now()})
		}
		if m.Checked && f.MountError == nil {
			f.MountError = f.checkMountPoint(m)
		}
		f.mounts = append(f.mounts, m)
		slices.SortStableFunc(f.mounts, byPath)
	}
	f.User = user
	return f
}

// checkMountPoint expects a path without symbolic links.
func (f *FS) checkMountPoint(m Mount) error {
	target := f.locate(m.Path).node
	if target == nil {
		return nil
	}
	sourceIsDir := true
	if m.SubPath != "" {
		source := m.Volume.find(m.SubPath)
		if source == nil || source.mode&fs.ModeSymlink != 0 {
			return nil
		}
		sourceIsDir = source.mode.IsDir()
	}
	switch {
	case sourceIsDir && target.mode.IsRegular():
		return fmt.Errorf("cannot mount a directory on the file %s: not a directory", m.Path)
	case !sourceIsDir && target.mode.IsDir():
		return fmt.Errorf("cannot mount a file on the directory %s: not a directory", m.Path)
	}
	return nil
}

// mountPoint resolves the symbolic links in the part of name that exists.
func (f *FS) mountPoint(name string) string {
	if at, err := f.resolve(name, true); err == nil {
		return at.path
	}
	if name == "/" {
		return name
	}
	return path.Join(f.mountPoint(path.Dir(name)), path.Base(name))
}

// As returns the same files as another user sees them.
func (f *FS) As(user User) *FS { return &FS{User: user, Proc: f.Proc, now: f.now, mounts: f.mounts} }

// Mounts returns the mount table, which the caller must not modify.
func (f *FS) Mounts() []Mount { return f.mounts }

// MountOf returns the mount that holds a file.
func (f *FS) MountOf(name string) (Mount, error) {
	at, err := f.existing(name, true)
	if err != nil {
		return Mount{}, err
	}
	return *at.mount, nil
}

// Watch calls changed after each change to a mounted volume, until stop is called.
func (f *FS) Watch(changed func()) (stop func()) {
	for _, m := range f.mounts {
		m.Volume.watchers = append(m.Volume.watchers, &changed)
	}
	return func() {
		for _, m := range f.mounts {
			m.Volume.watchers = slices.DeleteFunc(m.Volume.watchers, func(w *func()) bool { return w == &changed })
		}
	}
}

// location is a resolved path. Its node is nil if only the parent exists.
type location struct {
	path  string
	mount *Mount
	node  *node
	list  func() []string // the names in a directory below /proc
}

func (l location) inVolume() string {
	return l.mount.SubPath + l.path[len(strings.TrimSuffix(l.mount.Path, "/")):]
}
func (l location) own() *node { return l.mount.Volume.own(l.inVolume()) }

// Within reports whether the clean path name is dir or lies below it.
func Within(name, dir string) bool {
	rest, ok := strings.CutPrefix(name, dir)
	atBoundary := dir == "/" || rest == "" || rest[0] == '/'
	return ok && atBoundary
}

func (f *FS) holdsMount(dir string) bool {
	return slices.ContainsFunc(f.mounts, func(m Mount) bool { return Within(m.Path, dir) })
}

// locate looks up a clean path without symbolic links.
func (f *FS) locate(name string) location {
	if f.Proc != nil && Within(name, "/proc") {
		return f.locateInProc(name)
	}
	at := location{path: name}
	for i := range f.mounts {
		if Within(name, f.mounts[i].Path) {
			at.mount = &f.mounts[i]
		}
	}
	if at.node = at.mount.Volume.find(at.inVolume()); at.node == nil && f.holdsMount(name) {
		at.node = emptyDir
	}
	return at
}

func (f *FS) resolve(name string, follow bool) (location, error) {
	at := f.locate("/")
	if name == "" {
		return at, ErrNotExist
	}
	if len(name) > maxName {
		f.work += len(name)
	}
	for whole, links, elements := name, 0, 0; name != ""; {
		part, rest, slash := strings.Cut(name, "/")
		name = rest
		if part == "" {
			continue
		}
		if elements++; elements > freeElements {
			f.work += elementWork + len(at.path)
		}
		switch {
		case at.node == nil:
			return at, ErrNotExist
		case elements > maxElements:
			return at, ErrTooLong
		case len(part) > maxName || len(rest) > maxPath || strings.Count(at.path, "/") >= maxDepth:
			return at, ErrTooLong
		case !f.permits(at.node, MayExecute):
			return at, ErrAccess
		}
		next := f.locate(descend(at.path, part, whole))
		n := next.node
		isLink := n != nil && n.mode&fs.ModeSymlink != 0
		followsLinks := follow || slash
		if !isLink || !followsLinks {
			at = next
			if slash && n != nil && !n.mode.IsDir() {
				return at, ErrNotDir
			}
			continue
		}
		if links++; links > maxLinks {
			return at, ErrLoop
		}
		name = string(next.node.data)
		if slash {
			name += "/" + rest
		}
		if path.IsAbs(name) {
			at = f.locate("/")
		}
	}
	return at, nil
}

// descend is a faster path.Join for a clean directory and one element.
// The result is usually a prefix of the whole path being resolved, and then needs no allocation.
func descend(dir, element, whole string) string {
	if element == "." || element == ".." {
		return path.Join(dir, element)
	}
	dir = strings.TrimSuffix(dir, "/")
	if rest, ok := strings.CutPrefix(whole, dir); ok && path.IsAbs(rest) && strings.HasPrefix(rest[1:], element) {
		return whole[:len(dir)+1+len(element)]
	}
	return dir + "/" + element
}

func (f *FS) existing(name string, follow bool) (location, error) {
	at, err := f.lookUp(name, follow)
	f.reportMissing(at, err)
	return at, err
}

func (f *FS) lookUp(name string, follow bool) (location, error) {
	at, err := f.resolve(name, follow)
	if err == nil && at.node == nil {
		err = ErrNotExist
	}
	return at, err
}

func (f *FS) reportMissing(at location, err error) {
	if f.OnMissing != nil && errors.Is(err, ErrNotExist) && at.mount == &f.mounts[0] {
		f.OnMissing(at.path)
	}
}

// Permissions for Access.
const (
	MayExecute fs.FileMode = 1 << iota
	MayWrite
	MayRead
)

func (f *FS) inGroup(gid int) bool { return gid == f.User.GID || slices.Contains(f.User.Groups, gid) }
func (f *FS) owns(n *node) bool    { return f.User.Can(CapFOwner) || f.User.UID == n.uid }

func (f *FS) permits(n *node, want fs.FileMode) bool {
	switch {
	case n.mode&ModeDenied != 0:
		return false
	case f.User.Can(CapDACOverride):
		return want&MayExecute == 0 || n.mode&(fs.ModeDir|0o111) != 0
	case f.User.UID == n.uid:
		want <<= 6
	case f.inGroup(n.gid):
		want <<= 3
	}
	return n.mode&want == want
}

func (f *FS) check(at location, want fs.FileMode) error {
	if want&MayWrite != 0 && at.mount.ReadOnly && at.node.mode&fs.ModeDevice == 0 {
		return ErrReadOnly
	}
	if !f.permits(at.node, want) {
		return ErrAccess
	}
	return nil
}

// Access checks that the user has the wanted permissions on a file.
func (f *FS) Access(name string, want fs.FileMode) error {
	at, err := f.existing(name, true)
	if err != nil {
		return err
	}
	return f.check(at, want)
}

// CheckExecutable checks that name is a regular file that the user may execute.
func (f *FS) CheckExecutable(name string) error {
	at, err := f.lookUp(name, true)
	if err != nil {
		return err
	}
	if !at.node.mode.IsRegular() {
		return ErrAccess
	}
	return f.check(at, MayExecute)
}

// Stat describes a file, following symbolic links.
func (f *FS) Stat(name string) (Info, error) { return f.stat(name, true) }

// Lstat describes a file or symbolic link.
func (f *FS) Lstat(name string) (Info, error) { return f.stat(name, false) }

func (f *FS) stat(name string, follow bool) (Info, error) {
	at, err := f.existing(name, follow)
	if err != nil {
		return Info{}, err
	}
	return at.node.info(path.Base(name)), nil
}

// RealPath resolves all symbolic links. The last element need not exist.
func (f *FS) RealPath(name string) (string, error) {
	at, err := f.resolve(name, true)
	return at.path, err
}

// Readlink returns the target of a symbolic link.
func (f *FS) Readlink(name string) (string, error) {
	at, err := f.existing(name, false)
	if err != nil {
		return "", err
	}
	if at.node.mode&fs.ModeSymlink == 0 {
		return "", ErrInvalid
	}
	return string(at.node.data), nil
}

// ReadDir lists a directory by name.
func (f *FS) ReadDir(name string) ([]Info, error) {
	at, err := f.existing(name, true)
	if err != nil {
		return nil, err
	}
	if !at.node.mode.IsDir() {
		return nil, ErrNotDir
	}
	if err := f.check(at, MayRead); err != nil {
		return nil, err
	}
	if f.OnList != nil && at.mount == &f.mounts[0] {
		f.OnList(at.path)
	}
	var list []Info
	for _, child := range f.names(at) {
		list = append(list, f.locate(path.Join(at.path, child)).node.info(child))
	}
	return list, nil
}

// names returns the sorted names in a directory, including its mount points.
func (f *FS) names(at location) []string {
	if at.list != nil {
		return slices.Sorted(slices.Values(at.list()))
	}
	names := slices.Collect(maps.Keys(at.node.children))
	for _, m := range f.mounts {
		if m.Path != at.path && Within(m.Path, at.path) {
			child, _, _ := strings.Cut(strings.TrimPrefix(m.Path[len(at.path):], "/"), "/")
			names = append(names, child)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}
