package vfs

import (
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"
	"time"
)

// nameCost returns the charge for a directory entry, so that a quota also limits the number of files. length is that of
// its path in the volume, with the leading slash. A stored volume has a row with that path, and is charged the same.
func nameCost(length int) int64 { return int64(max(256, length-1+64)) }

type node struct {
	volume   *Volume // the only volume that may modify the node
	mode     fs.FileMode
	uid, gid int
	modTime  time.Time
	data     []byte
	shared   bool // data must be copied before bytes in it are overwritten
	lazy     func() ([]byte, error)
	children map[string]*node

	links, opens int // data is charged until both are zero
}

func (n *node) content() ([]byte, error) {
	if n.lazy != nil {
		return n.lazy()
	}
	return n.data, nil
}

func (n *node) setChild(name string, child *node) {
	if n.children == nil {
		n.children = map[string]*node{}
	}
	n.children[strings.Clone(name)] = child // a substring would keep a longer path alive
}

// cost returns the charge for bytes of data. Each hard link counts as a copy, because Entries lists it as one:
// a volume within its limit must also fit when it is stored.
func (n *node) cost(bytes int) int64 { return int64(bytes) * int64(max(n.links, 1)) }

func (n *node) freeIfUnused() {
	if n.links == 0 && n.opens == 0 {
		n.volume.quota.add(-int64(len(n.data)))
		n.data = nil
	}
}

// move describes giving a tree of files a new path.
type move struct {
	height, files int
	growth        int64 // of the charges for its names
}

// planMove measures the tree at n, whose path would change from one length to another.
func (v *Volume) planMove(n *node, from, to int) move {
	m := move{files: 1}
	if n.volume == v {
		m.growth = nameCost(to) - nameCost(from)
	}
	for name, child := range n.children {
		below := v.planMove(child, from+1+len(name), to+1+len(name))
		m = move{max(m.height, below.height+1), m.files + below.files, m.growth + below.growth}
	}
	return m
}

// emptyDir is the root of new volumes, and stands in for missing parents of mount points.
var emptyDir = &node{mode: fs.ModeDir | 0o755, links: 1}

// Volume is a tree of files.
type Volume struct {
	// OnChange is called after each change made through an FS. It should only note that there was one.
	OnChange func()

	root     *node
	quota    Quota
	watchers []*func()
	deferred func() []Entry // the files, until they are first needed
}

// NewVolume returns an empty volume that containers can fill up to limit bytes. Its root belongs to user 0 and has
// mode 0755; Put can change that. The volume's size is also charged to shared, which may be nil.
func NewVolume(limit int64, shared *Quota) *Volume {
	return &Volume{root: emptyDir, quota: Quota{Limit: limit, Parent: shared}}
}

// NewImage returns a volume with the given files and no room for more, for Overlay or a read-only mount.
func NewImage(entries ...Entry) *Volume {
	v := NewVolume(0, nil)
	v.Put(entries...)
	return v
}

// NewDeferred returns a volume whose files are created when it is first used, because most mounts never are.
// They must include every SubPath that is mounted.
func NewDeferred(limit int64, files func() []Entry) *Volume {
	return &Volume{root: emptyDir, quota: Quota{Limit: limit}, deferred: files}
}

func (v *Volume) loadedRoot() *node {
	if files := v.deferred; files != nil {
		v.deferred = nil
		v.Put(files()...)
	}
	return v.root
}

// Overlay returns a copy-on-write copy of v, which must not change afterwards.
func (v *Volume) Overlay(limit int64, shared *Quota) *Volume {
	return &Volume{root: v.loadedRoot(), quota: Quota{Limit: limit, Parent: shared}}
}

// Size returns the bytes in use, not counting the image below an overlay.
func (v *Volume) Size() int64 { return v.quota.used }

// Limit returns the volume's capacity in bytes.
func (v *Volume) Limit() int64 { return v.quota.Limit }

// Release returns the volume's bytes to the shared quota. Call it when the volume is discarded.
func (v *Volume) Release() {
	v.quota.Parent.add(-v.quota.used)
	v.quota.Parent = nil
}

// Put adds or replaces files and creates their parents, regardless of permissions and limits.
// An entry for an existing directory keeps the files in it.
func (v *Volume) Put(entries ...Entry) {
	for _, e := range entries {
		name := strings.TrimSuffix(path.Clean("/"+e.Path), "/")
		n := v.own(name)
		if !e.Mode.IsDir() {
			v.empty(n, len(name))
		}
		v.quota.add(n.cost(len(e.Data) - len(n.data)))
		n.mode = e.Mode
		n.uid = e.UID
		n.gid = e.GID
		n.modTime = e.ModTime
		n.data = slices.Clip(e.Data)
		n.shared = true
		n.lazy = e.Lazy
	}
	v.notify()
}

// Replace makes entries the volume's only files. Open files keep their old content.
func (v *Volume) Replace(entries ...Entry) {
	v.empty(v.own(""), 0)
	v.Put(entries...)
}

// Entries returns all files in a fixed order, parents first, beginning with the root as ".".
// The result stays valid when the volume changes. Hard links appear as separate files.
func (v *Volume) Entries() []Entry { return v.appendEntries(nil, ".", v.loadedRoot()) }

func (v *Volume) entry(name string, n *node) Entry {
	if n.volume == v && !n.shared {
		n.shared = true
	}
	return Entry{
		Path: name, Mode: n.mode, UID: n.uid, GID: n.gid, ModTime: n.modTime, Data: slices.Clip(n.data), Lazy: n.lazy,
	}
}

func (v *Volume) appendEntries(list []Entry, name string, n *node) []Entry {
	list = append(list, v.entry(name, n))
	for _, child := range slices.Sorted(maps.Keys(n.children)) {
		list = v.appendEntries(list, path.Join(name, child), n.children[child])
	}
	return list
}

// Changes returns how an overlay differs from its image: the entries that it has written, in the order of Entries, and
// the paths that it lacks. It skips the directories that the two still share.
func (v *Volume) Changes(image *Volume) (written []Entry, removed []string) {
	var compare func(name string, n, original *node)
	compare = func(name string, n, original *node) {
		switch {
		case n == original:
		case n == nil:
			for _, e := range image.appendEntries(nil, name, original) {
				removed = append(removed, e.Path)
			}
		case original == nil:
			written = v.appendEntries(written, name, n)
		default:
			written = append(written, v.entry(name, n))
			names := slices.AppendSeq(slices.Collect(maps.Keys(n.children)), maps.Keys(original.children))
			isShared := func(child string) bool { return n.children[child] == original.children[child] }
			names = slices.DeleteFunc(names, isShared)
			slices.Sort(names)
			for _, child := range slices.Compact(names) {
				compare(path.Join(name, child), n.children[child], original.children[child])
			}
		}
	}
	compare(".", v.loadedRoot(), image.loadedRoot())
	return written, removed
}

// Has reports whether a path of Entries exists.
func (v *Volume) Has(name string) bool { return name == "." || v.find(name) != nil }

func (v *Volume) find(name string) *node {
	n := v.loadedRoot()
	for part := range strings.SplitSeq(name, "/") {
		if part != "" && n != nil {
			n = n.children[part]
		}
	}
	return n
}

// own returns a node that v may modify. It copies the path from the image and creates what is missing as directories.
func (v *Volume) own(name string) *node {
	v.root = v.adopt(v.loadedRoot(), 0)
	n := v.root
	length := 0
	for part := range strings.SplitSeq(name, "/") {
		if part == "" {
			continue
		}
		length += 1 + len(part)
		child := n.children[part]
		if child == nil {
			child = v.adopt(emptyDir, length)
			child.modTime = n.modTime
		}
		child = v.adopt(child, length)
		n.setChild(part, child)
		n = child
	}
	return n
}

func (v *Volume) adopt(n *node, pathLength int) *node {
	if n.volume == v {
		return n
	}
	private := *n
	private.volume = v
	private.children = maps.Clone(n.children)
	private.links = 1
	private.opens = 0
	private.data = slices.Clip(n.data)
	private.shared = true
	v.quota.add(nameCost(pathLength) + int64(len(n.data)))
	return &private
}

func (v *Volume) empty(dir *node, pathLength int) {
	for name := range dir.children {
		v.unlink(dir, name, pathLength+1+len(name))
	}
}

func (v *Volume) unlink(dir *node, name string, pathLength int) {
	n := dir.children[name]
	delete(dir.children, name)
	if n != nil && n.volume == v {
		v.empty(n, pathLength)
		v.quota.add(-nameCost(pathLength))
		if n.links--; n.links > 0 {
			v.quota.add(-int64(len(n.data)))
		}
		n.freeIfUnused()
	}
}

func (v *Volume) changed() {
	if v.OnChange != nil {
		v.OnChange()
	}
	v.notify()
}

func (v *Volume) notify() {
	for _, watcher := range v.watchers {
		(*watcher)()
	}
}
