package gitexport

import (
	"slices"
	"strings"

	"github.com/go-git/go-git/v5/plumbing"
)

// tree is a directory or a file as Git will have it. What did not change since it was encoded last keeps its hash.
type tree struct {
	name    string        // a directory's ends in a slash, which gives the order that Git requires
	entries []*tree       // sorted by name
	hash    plumbing.Hash // zero when something below has changed
	size    int           // of the last encoding
}

// put sets the file at a path, or removes it when the hash is zero.
func (t *tree) put(path []string, blob plumbing.Hash) {
	t.hash = plumbing.ZeroHash
	name := path[0]
	if len(path) > 1 {
		name += "/"
	}
	i, found := slices.BinarySearchFunc(t.entries, name, func(e *tree, name string) int {
		return strings.Compare(e.name, name)
	})
	if !found {
		t.entries = slices.Insert(t.entries, i, &tree{name: name})
	}
	entry := t.entries[i]
	if len(path) > 1 {
		entry.put(path[1:], blob)
	} else {
		entry.hash = blob
	}
	if entry.hash.IsZero() && len(entry.entries) == 0 {
		t.entries = slices.Delete(t.entries, i, i+1)
	}
}

// write encodes what has changed. path is the directory's own, and ends in a slash.
func (t *tree) write(p *pack, path string) plumbing.Hash {
	if !t.hash.IsZero() {
		return t.hash
	}
	const oneMoreEntry = 128
	content := make([]byte, 0, t.size+oneMoreEntry)
	for _, e := range t.entries {
		mode := "100644 "
		name, isDir := strings.CutSuffix(e.name, "/")
		if isDir {
			mode = "40000 "
		}
		if e.hash.IsZero() {
			e.write(p, path+e.name)
		}
		content = append(content, mode...)
		content = append(content, name...)
		content = append(content, 0)
		content = append(content, e.hash[:]...)
	}
	t.size = len(content)
	t.hash = p.add(plumbing.TreeObject, content, path)
	return t.hash
}
