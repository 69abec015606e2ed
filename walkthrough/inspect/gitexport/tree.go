package gitexport

import (
	"maps"
	"slices"
	"sort"

	"github.com/go-git/go-git/v5/plumbing"
	"github.com/go-git/go-git/v5/plumbing/filemode"
	"github.com/go-git/go-git/v5/plumbing/object"
)

// tree is a directory as Git will have it. What did not change since it was encoded last keeps its hash.
type tree struct {
	dirs  map[string]*tree
	files map[string]plumbing.Hash
	hash  plumbing.Hash // zero when something below has changed
}

// put sets the file at a path, or removes it when the hash is zero.
func (t *tree) put(path []string, blob plumbing.Hash) {
	t.hash = plumbing.ZeroHash
	if len(path) == 1 {
		if blob.IsZero() {
			delete(t.files, path[0])
			return
		}
		if t.files == nil {
			t.files = map[string]plumbing.Hash{}
		}
		t.files[path[0]] = blob
		return
	}
	dir := t.dirs[path[0]]
	if dir == nil {
		if dir = (&tree{}); t.dirs == nil {
			t.dirs = map[string]*tree{}
		}
		t.dirs[path[0]] = dir
	}
	dir.put(path[1:], blob)
	if len(dir.dirs) == 0 && len(dir.files) == 0 {
		delete(t.dirs, path[0])
	}
}

// write encodes what has changed.
func (t *tree) write(o *objects) (plumbing.Hash, error) {
	if !t.hash.IsZero() {
		return t.hash, nil
	}
	var entries []object.TreeEntry
	for _, name := range slices.Sorted(maps.Keys(t.dirs)) {
		hash, err := t.dirs[name].write(o)
		if err != nil {
			return hash, err
		}
		entries = append(entries, object.TreeEntry{Name: name, Mode: filemode.Dir, Hash: hash})
	}
	for name, hash := range t.files {
		entries = append(entries, object.TreeEntry{Name: name, Mode: filemode.Regular, Hash: hash})
	}
	sort.Sort(object.TreeEntrySorter(entries))
	var err error
	t.hash, err = o.add(&object.Tree{Entries: entries})
	return t.hash, err
}
