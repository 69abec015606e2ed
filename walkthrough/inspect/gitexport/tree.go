package gitexport

import (
	"slices"
	"strings"

	"github.com/go-git/go-git/v5/plumbing"
)

// tree is a directory or a file as Git will have it. What did not change since it was encoded last keeps its hash.
type tree struct {
	name    string        // a directory's ends in a slash, which gives the order that Git requires
	size    int           // of its entry in the enclosing directory
	entries []*tree       // sorted by name
	hash    plumbing.Hash // zero when something below has changed
	content []byte        // a file's text, or a directory's encoding with outdated hashes for changed directories
	kept    unchanged     // of a directory's content, since it was written last
}

// file returns the text at a path if it has the given hash, or else nil.
func (t *tree) file(path string, hash plumbing.Hash) []byte {
	for name := range strings.SplitAfterSeq(path, "/") {
		i, found := t.find(name)
		if !found {
			return nil
		}
		t = t.entries[i]
	}
	if t.hash != hash {
		return nil
	}
	return t.content
}

func (t *tree) find(name string) (int, bool) {
	return slices.BinarySearchFunc(t.entries, name, func(e *tree, name string) int { return strings.Compare(e.name, name) })
}

// put sets the file at a path, or removes it when the hash is zero.
func (t *tree) put(path []string, blob plumbing.Hash, text []byte) {
	t.hash = plumbing.ZeroHash
	name := path[0]
	if len(path) > 1 {
		name += "/"
	}
	i, found := t.find(name)
	offset := 0
	for _, e := range t.entries[:i] {
		offset += e.size
	}
	if !found {
		t.entries = slices.Insert(t.entries, i, &tree{name: name})
		encoded := t.entries[i].encode()
		t.entries[i].size = len(encoded)
		t.content = slices.Insert(t.content, offset, encoded...)
	}
	entry := t.entries[i]
	end := offset + entry.size
	t.kept = unchanged{min(t.kept.start, offset), min(t.kept.end, len(t.content)-end)}
	if len(path) > 1 {
		entry.put(path[1:], blob, text)
	} else {
		entry.hash = blob
		entry.content = text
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

// write adds what has changed to a pack. path is the directory's own, and ends in a slash.
func (t *tree) write(p *pack, path string) plumbing.Hash {
	if !t.hash.IsZero() {
		return t.hash
	}
	end := 0
	for _, e := range t.entries {
		end += e.size
		if e.hash.IsZero() {
			hash := e.write(p, path+e.name)
			copy(t.content[end-len(hash):], hash[:])
		}
	}
	t.hash = p.addTree(t.content, path, t.kept)
	t.kept = unchanged{len(t.content), len(t.content)}
	return t.hash
}
