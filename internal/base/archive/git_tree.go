package archive

import (
	"bytes"
	"fmt"
	"strings"

	"github.com/go-git/go-git/v5/plumbing"
	"github.com/go-git/go-git/v5/plumbing/filemode"
	"github.com/go-git/go-git/v5/plumbing/object"
)

const (
	// maxTreeBytes counts a tree each time that it is visited. A few trees that each name the next one many times
	// expand to billions of folders.
	maxTreeBytes = 8 << 20
	// maxPathBytes also bounds the recursion.
	maxPathBytes = 1024
)

var errLongPath = fmt.Errorf("the limit for a path is %d bytes", maxPathBytes)

// checkout collects the files of a commit.
type checkout struct {
	*pack
	folder    *Folder
	treeBytes int
}

func (p *pack) checkOut(commit plumbing.Hash) (*Folder, error) {
	text, err := p.content(plumbing.CommitObject, commit)
	if err != nil {
		return nil, err
	}
	var root string
	if _, err := fmt.Fscanf(bytes.NewReader(text), "tree %40s", &root); err != nil {
		return nil, fmt.Errorf("read the commit %s: %w", commit, err)
	}
	c := &checkout{pack: p, folder: collection.newFolder("")}
	return c.folder, c.addTree("", plumbing.NewHash(root))
}

func (c *checkout) addTree(prefix string, hash plumbing.Hash) error {
	data, err := c.content(plumbing.TreeObject, hash)
	if err != nil {
		return err
	}
	c.treeBytes += len(data)
	if c.treeBytes > maxTreeBytes {
		return ErrCollectionTooLarge
	}
	var encoded plumbing.MemoryObject
	encoded.SetType(plumbing.TreeObject)
	_, _ = encoded.Write(data) // to memory
	var tree object.Tree
	if err := tree.Decode(&encoded); err != nil {
		return err
	}
	for _, entry := range tree.Entries {
		if err := c.addEntry(prefix+entry.Name, entry); err != nil {
			return err
		}
	}
	return nil
}

func (c *checkout) addEntry(name string, entry object.TreeEntry) error {
	switch {
	case len(name) > maxPathBytes:
		return errLongPath
	case entry.Name == "." || entry.Name == ".." || strings.Contains(entry.Name, "/"):
		return folderError(name, ErrOutside)
	case entry.Mode == filemode.Dir && !hidden(entry.Name):
		return c.addTree(name+"/", entry.Hash)
	case !entry.Mode.IsRegular() && entry.Mode != filemode.Executable:
		return nil
	}
	data, err := c.content(plumbing.BlobObject, entry.Hash)
	if err == nil {
		err = c.folder.put(name, data)
	}
	if err != nil {
		return folderError(name, err)
	}
	return nil
}
