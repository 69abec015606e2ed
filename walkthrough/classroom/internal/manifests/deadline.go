package manifests

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"github.com/go-git/go-billy/v5/osfs"
	"github.com/go-git/go-git/v5/plumbing"
	"github.com/go-git/go-git/v5/plumbing/cache"
	"github.com/go-git/go-git/v5/plumbing/filemode"
	gitobject "github.com/go-git/go-git/v5/plumbing/object"
	"github.com/go-git/go-git/v5/plumbing/storer"
	"github.com/go-git/go-git/v5/storage/filesystem"
)

const (
	maxCommitBytes = 512 << 20
	maxCommitDepth = 100
)

// A Commit is the one that counts at a deadline.
type Commit struct {
	Hash       string
	Time       time.Time
	Superseded bool // the repository has later ones
}

// CopyCommit writes to dir the files of the last commit that is not later than a deadline, by first parents and
// committer date. It reads only the submission's own .git folder, and omits links and submodules.
func (s Submission) CopyCommit(deadline time.Time, dir string) (Commit, error) {
	gitDir := filepath.Join(s.Source(), ".git")
	if info, err := os.Lstat(gitDir); err != nil || !info.IsDir() {
		return Commit{}, errors.New("a deadline needs a clone, but this has no .git folder")
	}
	if err := checkFormat(filepath.Join(gitDir, "config")); err != nil {
		return Commit{}, err
	}
	storage := filesystem.NewStorageWithOptions(osfs.New(gitDir, osfs.WithBoundOS()), cache.NewObjectLRUDefault(),
		filesystem.Options{LargeObjectThreshold: maxFileBytes})
	defer func() { _ = storage.Close() }()
	head, err := storer.ResolveReference(storage, plumbing.HEAD)
	if err != nil {
		return Commit{}, fmt.Errorf("it has no commit: %w", err)
	}
	commit, err := gitobject.GetCommit(storage, head.Hash())
	// The names of objects are not verified, so a forged history can have a cycle.
	for seen := map[plumbing.Hash]bool{}; err == nil && commit.Committer.When.After(deadline); {
		if commit.NumParents() == 0 || seen[commit.ParentHashes[0]] {
			return Commit{}, errors.New("it has no commit before the deadline")
		}
		seen[commit.ParentHashes[0]] = true
		commit, err = commit.Parent(0)
	}
	if err != nil {
		return Commit{}, fmt.Errorf("read its history, which a shallow clone lacks: %w", err)
	}
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return Commit{}, err
	}
	root, err := os.OpenRoot(dir)
	if err != nil {
		return Commit{}, err
	}
	defer func() { _ = root.Close() }()
	found := Commit{commit.Hash.String(), commit.Committer.When, commit.Hash != head.Hash()}
	return found, (&treeCopy{storage: storage, root: root}).folder(".", commit.TreeHash, 0)
}

// A treeCopy counts what it writes, because a small repository can repeat one object any number of times.
type treeCopy struct {
	storage *filesystem.Storage
	root    *os.Root
	entries int
	bytes   int64
}

var errCommitSize = fmt.Errorf("its commit exceeds the limit of %d files or %d MiB", maxFiles, maxCommitBytes>>20)

func (c *treeCopy) folder(dir string, hash plumbing.Hash, depth int) error {
	tree, err := gitobject.GetTree(c.storage, hash)
	if err != nil {
		return fmt.Errorf("read %s in its commit: %w", dir, err)
	}
	for _, entry := range tree.Entries {
		name := filepath.Join(dir, entry.Name)
		c.entries++
		switch {
		case c.entries > maxFiles || depth > maxCommitDepth:
			return errCommitSize
		case ignored(entry.Name):
		case entry.Mode == filemode.Dir:
			if err = c.root.MkdirAll(name, 0o700); err == nil {
				err = c.folder(name, entry.Hash, depth+1)
			}
		case entry.Mode.IsFile() && entry.Mode != filemode.Symlink:
			err = c.file(name, entry.Hash)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (c *treeCopy) file(name string, hash plumbing.Hash) error {
	size, err := c.storage.EncodedObjectSize(hash)
	if err != nil {
		return fmt.Errorf("read %s in its commit: %w", name, err)
	}
	c.bytes += size
	if size > maxCommitBytes || c.bytes > maxCommitBytes {
		return errCommitSize
	}
	blob, err := gitobject.GetBlob(c.storage, hash)
	if err != nil {
		return err
	}
	content, err := blob.Reader()
	if err != nil {
		return err
	}
	defer func() { _ = content.Close() }()
	file, err := c.root.OpenFile(name, os.O_CREATE|os.O_TRUNC|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	_, err = io.Copy(file, io.LimitReader(content, size))
	return errors.Join(err, file.Close())
}
