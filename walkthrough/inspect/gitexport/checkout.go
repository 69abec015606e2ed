package gitexport

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path"
	"slices"

	"github.com/go-git/go-git/v5"
	"github.com/go-git/go-git/v5/plumbing"
	"github.com/go-git/go-git/v5/plumbing/filemode"
	"github.com/go-git/go-git/v5/plumbing/format/index"
	"github.com/go-git/go-git/v5/plumbing/object"
)

// A checkout updates the working tree and the index. go-git's Reset is not used because it deletes untracked files.
//
// Invariant: a file or index entry is replaced or removed only if an exported commit has the same content
// at the same path.
type checkout struct {
	repository *git.Repository
	root       *os.Root
	exported   map[version]bool
	unread     *object.Commit // the newest commit whose files are not yet in exported
	kept       []string
	dir        *os.Root // the last directory that was opened, because root would walk the whole path for each file
	dirName    string
}

// A version is the content of a file or directory at a path.
type version struct {
	path string
	hash plumbing.Hash
}

// checkOut updates dir to the tip of the branch, which was previous (or nil) when the export started.
// rendered has the files that need not be read from the packs. It returns the paths that it left alone because they
// hold the user's changes.
func checkOut(repository *git.Repository, dir string, previous *object.Commit, rendered *tree) (kept []string, err error) {
	root, err := os.OpenRoot(dir)
	if err != nil {
		return nil, err
	}
	defer root.Close()
	c := &checkout{repository: repository, root: root, exported: map[version]bool{}, unread: previous}
	defer c.closeDir()
	head, err := branchTip(repository)
	if err != nil {
		return nil, err
	}
	wanted, err := c.files(head)
	if err != nil {
		return nil, err
	}
	old, err := c.files(previous)
	if err != nil {
		return nil, err
	}
	idx, err := repository.Storer.Index()
	if err != nil {
		return nil, fmt.Errorf("read the Git index: %w", err)
	}
	indexed := map[string]bool{}
	idx.Entries = slices.DeleteFunc(idx.Entries, func(e *index.Entry) bool {
		if e.Hash == wanted[e.Name] || !c.wasExported(version{e.Name, e.Hash}) { // current, or staged by the user
			indexed[e.Name] = true
			return false
		}
		old[e.Name] = e.Hash // after an interrupted export, the index is older than previous
		return true
	})

	// Removals come first: on a case-insensitive file system, an old and a new path may name the same file.
	for _, name := range slices.Sorted(maps.Keys(old)) {
		if wanted[name].IsZero() {
			if err := c.remove(name); err != nil {
				return nil, err
			}
		}
	}
	for _, name := range slices.Sorted(maps.Keys(wanted)) {
		if err := c.write(name, wanted[name], rendered.file(name, wanted[name])); err != nil {
			return nil, err
		}
		if !indexed[name] { // an entry without size and times makes Git compare the content
			idx.Entries = append(idx.Entries, &index.Entry{Name: name, Hash: wanted[name], Mode: filemode.Regular})
		}
	}
	var encoded bytes.Buffer
	if err := index.NewEncoder(&encoded).Encode(idx); err != nil {
		return nil, fmt.Errorf("encode the Git index: %w", err)
	}
	return c.kept, c.replace(git.GitDirName+"/index", encoded.Bytes())
}

// files returns the blob at each path of a commit, which may be nil.
func (c *checkout) files(commit *object.Commit) (map[string]plumbing.Hash, error) {
	files := map[string]plumbing.Hash{}
	if commit == nil {
		return files, nil
	}
	return files, c.walk(version{hash: commit.TreeHash}, func(v version, isDir bool) bool {
		if !isDir {
			files[v.path] = v.hash
		}
		return true
	})
}

// walk visits the entries below dir, and skips the directories for which visit returns false.
// Unlike go-git's walker, it accepts the unescaped names that earlier releases committed.
func (c *checkout) walk(dir version, visit func(v version, isDir bool) bool) error {
	t, err := c.repository.TreeObject(dir.hash)
	if err != nil {
		return fmt.Errorf("read tree %s: %w", dir.hash, err)
	}
	for _, e := range t.Entries {
		v := version{path.Join(dir.path, e.Name), e.Hash}
		isDir := e.Mode == filemode.Dir
		if visit(v, isDir) && isDir {
			if err := c.walk(v, visit); err != nil {
				return err
			}
		}
	}
	return nil
}

// wasExported reports whether an earlier export committed v. It reads only as much history as needed, usually
// one commit. Unreadable history counts as a no, so that the file is kept.
func (c *checkout) wasExported(v version) bool {
	if c.repository.Storer.HasEncodedObject(v.hash) != nil {
		return false
	}
	for !c.exported[v] && c.unread != nil && isExported(c.unread) {
		err := c.walk(version{hash: c.unread.TreeHash}, func(v version, _ bool) bool {
			seen := c.exported[v]
			c.exported[v] = true
			return !seen
		})
		if err == nil {
			c.unread, err = c.unread.Parent(0)
		}
		if err != nil {
			c.unread = nil
		}
	}
	return c.exported[v]
}

// onDisk returns the hash of a file in the working tree. The hash is zero if something that exports never create,
// such as a symbolic link, is at that path or in place of one of its directories.
func (c *checkout) onDisk(name string) (plumbing.Hash, error) {
	if c.dir == nil || c.dirName != path.Dir(name) {
		c.closeDir()
		for dir := path.Dir(name); dir != path.Dir(dir); dir = path.Dir(dir) {
			if info, err := c.root.Lstat(dir); err == nil && !info.IsDir() {
				return plumbing.ZeroHash, nil
			}
		}
		dir, err := c.root.OpenRoot(path.Dir(name))
		if err != nil {
			return plumbing.ZeroHash, err
		}
		c.dir = dir
		c.dirName = path.Dir(name)
	}
	if info, err := c.dir.Lstat(path.Base(name)); err != nil || !info.Mode().IsRegular() {
		return plumbing.ZeroHash, err
	}
	content, err := c.dir.ReadFile(path.Base(name))
	return hashOf(plumbing.BlobObject, content), err
}

func (c *checkout) closeDir() {
	if c.dir != nil {
		_ = c.dir.Close() // it was only read
		c.dir = nil
	}
}

func (c *checkout) remove(name string) error {
	found, err := c.onDisk(name)
	if err != nil {
		if c.isAbsent(name) {
			return nil //nolint:nilerr // there is nothing to remove
		}
		return err
	}
	if !c.wasExported(version{name, found}) {
		c.kept = append(c.kept, name)
		return nil
	}
	if err := c.root.Remove(name); err != nil {
		return err
	}
	c.removeEmptyParents(name)
	return nil
}

// isAbsent reports whether a file is gone, or has a name that this file system could never store.
func (c *checkout) isAbsent(name string) bool {
	_, err := c.root.Lstat(name)
	return err != nil && !errors.Is(err, fs.ErrPermission)
}

func (c *checkout) removeEmptyParents(name string) {
	c.closeDir()
	for dir := path.Dir(name); dir != "."; dir = path.Dir(dir) {
		if c.root.Remove(dir) != nil { // not empty
			return
		}
	}
}

// write reads the content from the repository if it is nil.
func (c *checkout) write(name string, hash plumbing.Hash, content []byte) error {
	switch found, err := c.onDisk(name); {
	case errors.Is(err, fs.ErrNotExist):
	case err != nil || found == hash:
		return err
	case !c.wasExported(version{name, found}):
		c.kept = append(c.kept, name)
		return nil
	}
	if content == nil {
		text, err := c.read(name, hash)
		if err != nil {
			return fmt.Errorf("read %s from the repository: %w", name, err)
		}
		content = []byte(text)
	}
	if err := c.root.MkdirAll(path.Dir(name), 0o777); err != nil {
		return err
	}
	return c.replace(name, content)
}

func (c *checkout) read(name string, hash plumbing.Hash) (string, error) {
	blob, err := c.repository.BlobObject(hash)
	if err != nil {
		return "", err
	}
	return object.NewFile(name, filemode.Regular, blob).Contents()
}

// replace writes a file atomically, because the next export would mistake a partial file for the user's edit.
func (c *checkout) replace(name string, content []byte) error {
	temporary := fmt.Sprintf("%s.%d.tmp", markerFile, os.Getpid())
	err := c.root.WriteFile(temporary, content, 0o666)
	if err == nil {
		err = c.root.Rename(temporary, name)
	}
	if err != nil {
		_ = c.root.Remove(temporary)
	}
	return err
}
