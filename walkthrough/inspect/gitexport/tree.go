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
	content []byte        // a directory's encoding, in which the hashes of changed directories are out of date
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
	offset := 0
	for _, e := range t.entries[:i] {
		offset += e.size()
	}
	if !found {
		t.entries = slices.Insert(t.entries, i, &tree{name: name})
		t.content = slices.Insert(t.content, offset, t.entries[i].encode()...)
	}
	entry := t.entries[i]
	end := offset + entry.size()
	if len(path) > 1 {
		entry.put(path[1:], blob)
	} else {
		entry.hash = blob
		copy(t.content[end-len(blob):], blob[:])
	}
	if entry.hash.IsZero() && len(entry.entries) == 0 {
		t.entries = slices.Delete(t.entries, i, i+1)
		t.content = slices.Delete(t.content, offset, end)
	}
}

// encode returns an entry of the enclosing directory.
func (t *tree) encode() []byte {
	mode := "100644 "
	name, isDir := strings.CutSuffix(t.name, "/")
	if isDir {
		mode = "40000 "
	}
	return append([]byte(mode+name+"\x00"), t.hash[:]...)
}

// size is the length of encode's result.
func (t *tree) size() int {
	if strings.HasSuffix(t.name, "/") {
		return len("40000 ") + len(t.name) + len(t.hash)
	}
	return len("100644 \x00") + len(t.name) + len(t.hash)
}

// write adds what has changed to a pack. path is the directory's own, and ends in a slash.
func (t *tree) write(p *pack, path string) plumbing.Hash {
	if !t.hash.IsZero() {
		return t.hash
	}
	end := 0
	for _, e := range t.entries {
		end += e.size()
		if e.hash.IsZero() {
			hash := e.write(p, path+e.name)
			copy(t.content[end-len(hash):], hash[:])
		}
	}
	t.hash = p.add(plumbing.TreeObject, t.content, path)
	return t.hash
}
