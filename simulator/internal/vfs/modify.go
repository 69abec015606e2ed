package vfs

import (
	"cmp"
	"errors"
	"io/fs"
	"path"
	"strings"
	"time"
)

func (f *FS) parent(at location) location { return f.locate(path.Dir(at.path)) }

// insert gives n a name, and charges for the name and the data.
func (f *FS) insert(at location, n *node) error {
	if at.node != nil {
		return ErrExist
	}
	parent := f.parent(at)
	if err := f.check(parent, MayWrite); err != nil {
		return err
	}
	if !n.volume.quota.Charge(nameCost(len(at.inVolume())) + int64(len(n.data))) {
		return ErrNoSpace
	}
	dir := parent.own()
	dir.setChild(path.Base(at.path), n)
	dir.modTime = f.now()
	n.links++
	n.volume.changed()
	return nil
}

func (f *FS) create(at location, mode fs.FileMode, data []byte) (*node, error) {
	n := &node{volume: at.mount.Volume, mode: mode, uid: f.User.UID, gid: f.User.GID, modTime: f.now(), data: data}
	if dir := f.parent(at).node; dir.mode&fs.ModeSetgid != 0 {
		n.gid = dir.gid
		if mode.IsDir() {
			n.mode |= fs.ModeSetgid
		}
	}
	return n, f.insert(at, n)
}

// Mkdir creates a directory.
func (f *FS) Mkdir(name string, perm fs.FileMode) error {
	at, err := f.resolve(name, false)
	if err == nil {
		_, err = f.create(at, fs.ModeDir|perm, nil)
	}
	return err
}

// MkdirAll creates a directory and its parents, unless they exist.
func (f *FS) MkdirAll(name string, perm fs.FileMode) error {
	if len(name) > maxPath {
		return ErrTooLong
	}
	if info, err := f.Stat(name); err == nil && info.IsDir() || errors.Is(err, ErrTooLong) {
		return err
	}
	if parent, _ := path.Split(strings.TrimRight(name, "/")); parent != "" {
		if err := f.MkdirAll(parent, perm); err != nil {
			return err
		}
	}
	if base := path.Base(name); name != "" && (base == "." || base == "..") {
		return nil
	}
	return f.Mkdir(name, perm)
}

// Symlink creates a symbolic link.
func (f *FS) Symlink(target, name string) error {
	if target == "" {
		return ErrNotExist
	}
	if len(target) > maxPath {
		return ErrTooLong
	}
	at, err := f.resolve(name, false)
	if err == nil {
		_, err = f.create(at, fs.ModeSymlink|0o777, []byte(target))
	}
	return err
}

// pair resolves the operands of Link and Rename.
func (f *FS) pair(oldName, newName string) (from, to location, err error) {
	if from, err = f.existing(oldName, false); err != nil {
		return from, to, err
	}
	if to, err = f.resolve(newName, false); err != nil {
		return from, to, err
	}
	if *f.parent(from).mount != *f.parent(to).mount {
		return from, to, ErrCrossDevice
	}
	return from, to, f.check(f.parent(to), MayWrite)
}

// Link creates a hard link.
func (f *FS) Link(oldName, newName string) error {
	from, to, err := f.pair(oldName, newName)
	switch {
	case err != nil:
		return err
	case from.node.mode.IsDir():
		return ErrNotPermitted
	case *from.mount != *to.mount:
		return ErrCrossDevice
	}
	return f.insert(to, from.own())
}

func (f *FS) checkRemove(at location) error {
	parent := f.parent(at)
	switch err := f.check(parent, MayWrite); {
	case err != nil:
		return err
	case f.holdsMount(at.path) || at.path == at.mount.Path:
		return ErrBusy
	case parent.node.mode&fs.ModeSticky != 0 && !f.owns(at.node) && !f.owns(parent.node):
		return ErrNotPermitted
	}
	return nil
}

// Remove removes a file or an empty directory.
func (f *FS) Remove(name string) error {
	at, err := f.existing(name, false)
	if err != nil {
		return err
	}
	if err := f.checkRemove(at); err != nil {
		return err
	}
	if len(at.node.children) > 0 {
		return ErrNotEmpty
	}
	dir := f.parent(at).own()
	dir.modTime = f.now()
	dir.volume.unlink(dir, path.Base(at.path), len(at.inVolume()))
	dir.volume.changed()
	return nil
}

// Rename moves a file within one mount, replacing what has the new name.
func (f *FS) Rename(oldName, newName string) error {
	from, to, err := f.pair(oldName, newName)
	if err != nil || from.node == to.node {
		return err
	}
	v := from.mount.Volume
	plan := func() move { return v.planMove(from.node, len(from.inVolume()), len(to.inVolume())) }
	m := plan()
	f.work += (m.files - 1) * elementWork
	if err := cmp.Or(f.checkRemove(from), checkRename(from, to, m.height)); err != nil {
		return err
	}
	if from.node.volume != v {
		from.node = from.own()
		m = plan()
	}
	if !v.quota.Charge(m.growth) {
		return ErrNoSpace
	}
	if to.node != nil {
		if err := f.Remove(to.path); err != nil {
			v.quota.add(-m.growth)
			return err
		}
	}
	n := from.node
	delete(f.parent(from).own().children, path.Base(from.path))
	f.parent(to).own().setChild(path.Base(to.path), n)
	n.volume.changed()
	return nil
}

func checkRename(from, to location, height int) error {
	switch {
	case Within(to.path, from.path):
		return ErrInvalid
	case strings.Count(to.path, "/")+height > maxDepth:
		return ErrTooLong
	case to.node == nil || to.node.mode.IsDir() == from.node.mode.IsDir():
		return nil
	case to.node.mode.IsDir():
		return ErrIsDir
	}
	return ErrNotDir
}

func (f *FS) setAttributes(name string, allowed func(*node) bool, set func(*node)) error {
	at, err := f.existing(name, true)
	switch {
	case err != nil:
		return err
	case at.mount.ReadOnly:
		return ErrReadOnly
	case !allowed(at.node):
		return ErrNotPermitted
	}
	set(at.own())
	at.mount.Volume.changed()
	return nil
}

// Chmod sets a file's permissions.
func (f *FS) Chmod(name string, mode fs.FileMode) error {
	return f.setAttributes(name, f.owns, func(n *node) { n.mode = n.mode.Type() | mode&^fs.ModeType })
}

// Chown sets a file's owner and group.
func (f *FS) Chown(name string, uid, gid int) error {
	allowed := func(n *node) bool {
		if f.User.Can(CapChown) {
			return true
		}
		staysOwner := f.User.UID == n.uid && uid == n.uid
		return staysOwner && (gid == n.gid || f.inGroup(gid))
	}
	return f.setAttributes(name, allowed, func(n *node) {
		n.uid = uid
		n.gid = gid
	})
}

// SetModTime sets a file's modification time.
func (f *FS) SetModTime(name string, t time.Time) error {
	allowed := func(n *node) bool { return f.owns(n) || f.permits(n, MayWrite) }
	return f.setAttributes(name, allowed, func(n *node) { n.modTime = t })
}
