package gitexport

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/go-git/go-git/v5"
	"github.com/go-git/go-git/v5/plumbing"
	"github.com/go-git/go-git/v5/plumbing/object"
)

const branch = plumbing.ReferenceName("refs/heads/main")

// markerFile identifies an export even before its first commit, and holds the cluster ID. Clones and exports of
// earlier releases have no marker and are recognized by their history.
const markerFile = git.GitDirName + "/kuberow-export"

// The author of a commit that holds the complete state at a revision. Every export starts with one.
const baselineUser, baselineAgent = "kuberow", "export"

var errNotExport = errors.New("the directory is not empty and is not a kuberow export; use a new or empty directory")

// openRepository returns the export in dir and its newest commit, which is nil if it has none.
// It writes nothing unless dir is missing or empty.
func openRepository(dir string) (*git.Repository, *object.Commit, error) {
	entries, err := os.ReadDir(dir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, nil, err
	}
	if len(entries) == 0 {
		if err := os.MkdirAll(filepath.Join(dir, git.GitDirName), 0o777); err != nil {
			return nil, nil, err
		}
		if err := os.WriteFile(filepath.Join(dir, markerFile), nil, 0o666); err != nil {
			return nil, nil, err
		}
	}
	if info, err := os.Lstat(filepath.Join(dir, git.GitDirName)); err != nil || !info.IsDir() {
		return nil, nil, errNotExport
	}
	_, err = os.Stat(filepath.Join(dir, markerFile))
	marked := err == nil

	repository, err := git.PlainOpen(dir)
	if errors.Is(err, git.ErrRepositoryNotExists) {
		if !marked {
			return nil, nil, errNotExport
		}
		options := &git.PlainInitOptions{InitOptions: git.InitOptions{DefaultBranch: branch}}
		repository, err = git.PlainInitWithOptions(dir, options)
	}
	if err != nil {
		return nil, nil, fmt.Errorf("open the Git repository: %w", err)
	}
	head, err := branchTip(repository)
	unused := func() bool { return len(entries) <= 1 && justInitialized(repository, dir) }
	switch {
	case err != nil:
		return nil, nil, fmt.Errorf("read branch main: %w", err)
	case !marked && !descendsFromBaseline(head) && !unused():
		return nil, nil, errNotExport
	case head != nil && !isExported(head):
		return nil, nil, fmt.Errorf("commit %.7s on main was not made by kuberow; "+
			"move it to another branch, or use a new directory", head.Hash)
	}
	if ref, err := repository.Reference(plumbing.HEAD, false); err != nil || ref.Target() != branch {
		return nil, nil, errors.New(`branch main is not checked out; run "git switch main" there first`)
	}
	return repository, head, nil
}

// justInitialized reports whether a repository is as git init -b main leaves it: on main, and without any object.
func justInitialized(repository *git.Repository, dir string) bool {
	objects, _ := fs.Glob(os.DirFS(dir), git.GitDirName+"/objects/*/*") // the pattern is valid
	head, err := repository.Reference(plumbing.HEAD, false)
	return len(objects) == 0 && err == nil && head.Target() == branch
}

func branchTip(repository *git.Repository) (*object.Commit, error) {
	ref, err := repository.Reference(branch, true)
	if errors.Is(err, plumbing.ErrReferenceNotFound) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	return repository.CommitObject(ref.Hash())
}

// isExported reports whether a commit is as an export wrote it. Amending or rebasing changes the committer.
func isExported(c *object.Commit) bool {
	_, err := RevisionOf(c)
	return err == nil && c.Author.String() == c.Committer.String()
}

func isBaseline(c *object.Commit) bool {
	return c.Author.Name == baselineUser && c.Author.Email == baselineAgent
}

// descendsFromBaseline tells an export from another project that happens to use a Revision trailer.
func descendsFromBaseline(c *object.Commit) bool {
	for err := error(nil); err == nil && c != nil && isExported(c); c, err = c.Parent(0) {
		if isBaseline(c) {
			return true
		}
	}
	return false
}
