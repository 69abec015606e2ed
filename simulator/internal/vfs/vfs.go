// Package vfs is the in-memory file system of simulated containers.
//
// A Volume is a tree of files. An image is a Volume that nothing writes to, and Overlay puts a container's private
// layer over it at no cost until the first write. An FS is one container's view: a root volume, mounts and a user.
// Nothing here is safe for concurrent use, except that images may be shared.
package vfs

import (
	"io/fs"
	"time"
)

// Error is a Linux error with the C library's text, on every host system.
type Error string

// The errors of file operations. They are returned unwrapped, so that programs can word their own messages.
const (
	ErrNotExist     Error = "No such file or directory"
	ErrExist        Error = "File exists"
	ErrAccess       Error = "Permission denied"
	ErrNotPermitted Error = "Operation not permitted"
	ErrReadOnly     Error = "Read-only file system"
	ErrIsDir        Error = "Is a directory"
	ErrNotDir       Error = "Not a directory"
	ErrNotEmpty     Error = "Directory not empty"
	ErrNoSpace      Error = "No space left on device"
	ErrLoop         Error = "Too many levels of symbolic links"
	ErrTooLong      Error = "File name too long"
	ErrBusy         Error = "Device or resource busy"
	ErrCrossDevice  Error = "Invalid cross-device link"
	ErrInvalid      Error = "Invalid argument"
	ErrBadFile      Error = "Bad file descriptor"
)

func (e Error) Error() string { return string(e) }

// Is matches the errors of io/fs.
func (e Error) Is(target error) bool {
	switch e {
	case ErrNotExist:
		return target == fs.ErrNotExist
	case ErrExist:
		return target == fs.ErrExist
	case ErrAccess, ErrNotPermitted:
		return target == fs.ErrPermission
	}
	return false
}

// BuildTime is the modification time of the files in a container image.
var BuildTime = time.Date(2025, time.January, 1, 0, 0, 0, 0, time.UTC)

// Entry describes one file of a volume.
type Entry struct {
	Path     string      // relative to the volume; a leading slash is ignored, and "" or "." is the root
	Mode     fs.FileMode // permissions, with ModeDir, ModeSymlink, ModeDevice, ModeSticky, ModeSetuid or ModeSetgid
	UID, GID int
	ModTime  time.Time
	Data     []byte // the content or a link's target; shared with the volume, and never modified by either side

	// Lazy produces the content each time the file is opened, until the file is written to.
	Lazy func() ([]byte, error)
}

// User is the identity that permissions are checked against.
type User struct {
	UID, GID int
	Groups   []int // supplementary

	toggled Capabilities // the difference from DefaultCapabilities, so that the zero User is an ordinary root
}

// Quota limits a number of bytes. A nil Quota has no limit.
type Quota struct {
	Limit  int64
	Parent *Quota // also charged
	used   int64
}

// Used returns the bytes charged.
func (q *Quota) Used() int64 { return q.used }

// Charge adds n bytes if they fit. A negative n releases bytes and always succeeds.
func (q *Quota) Charge(n int64) bool {
	for level := q; level != nil; level = level.Parent {
		if n > 0 && n > level.Limit-level.used {
			return false
		}
	}
	q.add(n)
	return true
}

func (q *Quota) add(n int64) {
	for ; q != nil; q = q.Parent {
		q.used += n
	}
}

// Info describes a file. It implements fs.FileInfo.
type Info struct {
	UID, GID, Links int

	name string
	node *node
}

func (n *node) info(name string) Info {
	info := Info{UID: n.uid, GID: n.gid, Links: n.links, name: name, node: n}
	if n.mode.IsDir() {
		info.Links = 2
	}
	return info
}

func (i Info) Name() string       { return i.name }
func (i Info) Mode() fs.FileMode  { return i.node.mode }
func (i Info) ModTime() time.Time { return i.node.modTime }
func (i Info) IsDir() bool        { return i.node.mode.IsDir() }
func (i Info) Sys() any           { return nil }

// IsLink reports whether the file is a symbolic link.
func (i Info) IsLink() bool { return i.node.mode&fs.ModeSymlink != 0 }

// Same reports whether both describe one file.
func (i Info) Same(other Info) bool { return i.node == other.node }

// Size returns the length of the content, which it produces if the file is lazy.
func (i Info) Size() int64 {
	if i.IsDir() {
		return 4096
	}
	data, _ := i.node.content() // Open reports the error
	return int64(len(data))
}
