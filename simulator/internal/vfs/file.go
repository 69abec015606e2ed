package vfs

import (
	"io"
	"io/fs"
	"path"
	"slices"
	"strings"
)

// Flag selects how a file is opened.
type Flag int

// Flags for Open.
const (
	Read Flag = 1 << iota
	Write
	Create
	Truncate
	Append
	Exclusive

	Overwrite = Write | Create | Truncate // as the shell's >
	Extend    = Write | Create | Append   // as the shell's >>
)

// File is an open file. A removed file counts against its volume's limit until it is closed.
type File struct {
	fs      *FS
	name    string
	node    *node
	flag    Flag
	offset  int
	counted bool // in node.opens; nodes of images are never modified
}

// Open opens a file. perm applies if it is created.
func (f *FS) Open(name string, flag Flag, perm fs.FileMode) (*File, error) {
	at, err := f.resolve(name, true)
	switch {
	case err != nil:
	case at.node == nil && flag&Create == 0:
		err = ErrNotExist
	case at.node == nil && strings.HasSuffix(name, "/"):
		err = ErrIsDir
	case at.node == nil || flag&Exclusive != 0:
		at.node, err = f.create(at, perm, nil)
	default:
		at.node, err = f.openExisting(at, flag)
	}
	if err != nil {
		f.reportMissing(at, err)
		return nil, err
	}
	file := &File{fs: f, name: at.path, node: at.node, flag: flag}
	if v := at.mount.Volume; at.node.volume == v && v.Limit() > 0 {
		file.counted = true
		at.node.opens++
	}
	return file, nil
}

func (f *FS) openExisting(at location, flag Flag) (*node, error) {
	var want fs.FileMode
	if flag&Read != 0 {
		want = MayRead
	}
	if flag&Write != 0 {
		want |= MayWrite
		if at.node.mode.IsDir() {
			return nil, ErrIsDir
		}
	}
	if err := f.check(at, want); err != nil {
		return nil, err
	}
	data, err := at.node.content()
	n := at.node
	switch {
	case err != nil || n.mode&fs.ModeDevice != 0:
	case flag&Write != 0:
		n = at.own()
		if n.lazy != nil {
			data = slices.Clip(data)
			n.shared = true
		} else {
			data = n.data
		}
		if flag&Truncate != 0 {
			data = nil
			n.modTime = f.now()
		}
		n.volume.quota.add(n.cost(len(data) - len(n.data)))
		n.data = data
		n.lazy = nil
		n.volume.changed()
	case n.lazy != nil:
		n = &node{mode: n.mode, uid: n.uid, gid: n.gid, modTime: n.modTime, data: data, links: 1}
	}
	return n, err
}

// Path returns the file's path without symbolic links.
func (f *File) Path() string { return f.name }

// Stat describes the file.
func (f *File) Stat() Info { return f.node.info(path.Base(f.name)) }

// RewindIfTruncated goes back to the start if the file has become shorter than the position.
func (f *File) RewindIfTruncated() {
	if f.offset > len(f.node.data) {
		f.offset = 0
	}
}

func (f *File) Read(b []byte) (int, error) {
	switch {
	case f.flag&Read == 0:
		return 0, ErrBadFile
	case f.node.mode.IsDir():
		return 0, ErrIsDir
	case f.offset >= len(f.node.data):
		return 0, io.EOF
	}
	n := copy(b, f.node.data[f.offset:])
	f.offset += n
	return n, nil
}

func (f *File) Write(b []byte) (int, error) {
	n := f.node
	if f.flag&Write == 0 {
		return 0, ErrBadFile
	}
	if n.mode&fs.ModeDevice != 0 {
		return len(b), nil // devices are implemented by the kernel
	}
	if f.flag&Append != 0 {
		f.offset = len(n.data)
	}
	growth := max(0, f.offset+len(b)-len(n.data))
	if !n.volume.quota.Charge(n.cost(growth)) {
		return 0, ErrNoSpace
	}
	if n.shared && f.offset < len(n.data) {
		n.data = slices.Clone(n.data)
		n.shared = false
	}
	n.data = append(n.data, make([]byte, growth)...)
	f.offset += copy(n.data[f.offset:], b)
	n.modTime = f.fs.now()
	n.volume.changed()
	return len(b), nil
}

// Close closes the file. It never fails.
func (f *File) Close() error {
	if f.counted {
		f.node.opens--
		f.node.freeIfUnused()
	}
	f.flag = 0
	f.counted = false
	return nil
}

// ReadFile returns a copy of a file's content.
func (f *FS) ReadFile(name string) ([]byte, error) {
	file, err := f.Open(name, Read, 0)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	if file.node.mode.IsDir() {
		return nil, ErrIsDir
	}
	return slices.Clone(file.node.data), nil
}

// Peek returns up to n bytes from the start of a file. They are read-only, and valid until the file is written to.
func (f *FS) Peek(name string, n int) ([]byte, error) {
	at, err := f.existing(name, true)
	if err != nil {
		return nil, err
	}
	if err := f.check(at, MayRead); err != nil {
		return nil, err
	}
	data, err := at.node.content()
	return data[:min(n, len(data))], err
}

// WriteFile creates or overwrites a file.
func (f *FS) WriteFile(name string, data []byte, perm fs.FileMode) error {
	file, err := f.Open(name, Overwrite, perm)
	if err != nil {
		return err
	}
	defer file.Close()
	_, err = file.Write(data)
	return err
}
