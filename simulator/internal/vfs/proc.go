package vfs

import (
	"cmp"
	"io/fs"
	"path"
	"strings"
)

// ModeDenied marks a generated file that the user may not use, whatever its permissions and the user's capabilities.
const ModeDenied = fs.ModeIrregular

// ProcFile is a file in /proc, which is generated each time it is looked up.
type ProcFile struct {
	Entry          // its Path is not used
	Names []string // of the files in a directory

	// If Other is set, the file is the one at OtherPath in that file system.
	Other     *FS
	OtherPath string
}

var procMount = &Mount{Path: "/proc", Volume: NewImage(), ReadOnly: true, Type: "proc"}

func (f *FS) locateInProc(name string) location {
	at := location{path: name, mount: procMount}
	switch file := f.Proc(strings.TrimPrefix(name[len("/proc"):], "/")); {
	case file == nil:
	case file.Other != nil:
		there := file.Other.locate(cmp.Or(file.OtherPath, "/"))
		mount := *there.mount
		mount.Path = path.Join(strings.TrimSuffix(name, file.OtherPath), mount.Path)
		at.mount = &mount
		at.node = there.node
		at.list = func() []string { return file.Other.names(there) }
	default:
		at.node = &node{
			mode: file.Mode, uid: file.UID, gid: file.GID, modTime: f.now(), data: file.Data, lazy: file.Lazy, links: 1,
		}
		at.list = func() []string { return file.Names }
	}
	return at
}
