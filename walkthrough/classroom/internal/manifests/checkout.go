package manifests

// This file reads a Git repository without running Git, whose configuration could start a submission's programs.
// It opens go-git's storage directly, because git.PlainOpen rejects even the harmless extensions.

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/go-git/go-billy/v5/osfs"
	"github.com/go-git/go-git/v5/plumbing"
	"github.com/go-git/go-git/v5/plumbing/cache"
	"github.com/go-git/go-git/v5/plumbing/filemode"
	"github.com/go-git/go-git/v5/plumbing/format/config"
	gitobject "github.com/go-git/go-git/v5/plumbing/object"
	"github.com/go-git/go-git/v5/plumbing/storer"
	"github.com/go-git/go-git/v5/storage/filesystem"
	"github.com/go-git/go-git/v5/storage/filesystem/dotgit"
)

var errNoRepository = errors.New("not in a Git repository")

// A checkout is a folder in a repository's working tree.
type checkout struct {
	*filesystem.Storage
	root, dir string
	prefix    string // the path from root to dir, with slashes
}

func openCheckout(dir string) (c checkout, err error) {
	if info, err := os.Stat(dir); err != nil || !info.IsDir() { // an archive is handed in as it is
		return c, errNoRepository
	}
	if c.dir, err = filepath.Abs(dir); err != nil {
		return c, err
	}
	if c.dir, err = filepath.EvalSymlinks(c.dir); err != nil {
		return c, err
	}
	var gitDir string
	if c.root, gitDir, err = findRepository(c.dir); err != nil {
		return c, err
	}
	commonDir, err := readPath(filepath.Join(gitDir, "commondir"), "") // only a linked worktree has one
	if errors.Is(err, fs.ErrNotExist) {
		commonDir = gitDir
	} else if err != nil {
		return c, err
	}
	if _, err := os.Stat(filepath.Join(gitDir, "HEAD")); errors.Is(err, fs.ErrNotExist) {
		return c, errNoRepository
	}
	if err := checkFormat(filepath.Join(commonDir, "config")); err != nil {
		return c, err
	}
	files := dotgit.NewRepositoryFilesystem(osfs.New(gitDir), osfs.New(commonDir))
	c.Storage = filesystem.NewStorage(files, cache.NewObjectLRUDefault())
	prefix, err := filepath.Rel(c.root, c.dir)
	c.prefix = filepath.ToSlash(prefix)
	return c, err
}

// findRepository returns the nearest folder around dir that has .git, and the Git directory that it stands for.
func findRepository(dir string) (root, gitDir string, err error) {
	gitDir = filepath.Join(dir, ".git")
	switch info, err := os.Stat(gitDir); {
	case err == nil && info.IsDir():
		return dir, gitDir, nil
	case err == nil: // a linked worktree or a submodule
		gitDir, err = readPath(gitDir, "gitdir: ")
		return dir, gitDir, err
	case !errors.Is(err, fs.ErrNotExist):
		return "", "", err
	case filepath.Dir(dir) == dir:
		return "", "", errNoRepository
	}
	return findRepository(filepath.Dir(dir))
}

// readPath returns the path in one of Git's files. A relative path starts at the file's folder.
func readPath(file, prefix string) (string, error) {
	text, err := os.ReadFile(file)
	if err != nil {
		return "", err
	}
	target, found := strings.CutPrefix(strings.TrimSpace(string(text)), prefix)
	if !found {
		return "", fmt.Errorf("%s does not start with %q", file, prefix)
	}
	if filepath.IsAbs(target) {
		return target, nil
	}
	return filepath.Join(filepath.Dir(file), target), nil
}

// harmlessExtensions change neither how objects are named nor how they and references are stored, according to
// extensions.* in git-config(1). Some are harmless only with one value. Git forbids reading past any other extension.
var harmlessExtensions = []string{
	"noop", "noop-v1", "objectformat=sha1", "refstorage=files",
	"partialclone",        // an object that was not fetched is an error, and is never downloaded
	"preciousobjects",     // forbids deleting objects
	"relativeworktrees",   // see readPath
	"submodulepathconfig", // a submodule's .git file still names its directory
	"worktreeconfig",      // moves settings that are not read here
}

// checkFormat returns an error unless a repository's configuration states a format that go-git can read.
func checkFormat(file string) error {
	text, err := os.ReadFile(file)
	if err != nil && !errors.Is(err, fs.ErrNotExist) { // without the file, the defaults apply
		return err
	}
	settings := config.New()
	if err := config.NewDecoder(bytes.NewReader(text)).Decode(settings); err != nil {
		return fmt.Errorf("%s: %w", file, err)
	}
	if v := settings.Section("core").Option("repositoryformatversion"); !slices.Contains([]string{"", "0", "1"}, v) {
		return fmt.Errorf("version %s of Git's repository format is not supported", v)
	}
	for _, e := range settings.Section("extensions").Options {
		name := strings.ToLower(e.Key)
		if !slices.Contains(harmlessExtensions, name) && !slices.Contains(harmlessExtensions, name+"="+e.Value) {
			return fmt.Errorf("the Git extension %s=%s is not supported", e.Key, e.Value)
		}
	}
	return nil
}

// lastCommit returns the files of the folder in a fresh clone.
func (c checkout) lastCommit() (map[string][]byte, error) {
	files := map[string][]byte{}
	head, err := storer.ResolveReference(c.Storage, plumbing.HEAD)
	if errors.Is(err, plumbing.ErrReferenceNotFound) { // there is no commit yet
		return files, nil
	}
	if err != nil {
		return nil, err
	}
	commit, err := gitobject.GetCommit(c.Storage, head.Hash())
	if err != nil {
		return nil, err
	}
	return files, c.addTree(files, ".", commit.TreeHash)
}

// addTree adds the files of a tree that are in the checkout's folder. dir is the tree's path from the root.
// The iterators of go-git would take a tree that a partial clone lacks for the end of the files.
func (c checkout) addTree(files map[string][]byte, dir string, hash plumbing.Hash) error {
	tree, err := gitobject.GetTree(c.Storage, hash)
	if err != nil {
		return fmt.Errorf("%s: %w", dir, err)
	}
	for _, entry := range tree.Entries {
		full := path.Join(dir, entry.Name)
		name, isInside := strings.CutPrefix(full, c.prefix+"/")
		isWanted := (isInside || c.prefix == ".") && !ignored(name)
		leadsToFolder := strings.HasPrefix(c.prefix+"/", full+"/")
		switch {
		case entry.Mode == filemode.Dir && (isWanted || leadsToFolder):
			err = c.addTree(files, full, entry.Hash)
		case isWanted && entry.Mode.IsFile() && entry.Mode != filemode.Symlink:
			err = addBlob(files, name, tree, &entry)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func addBlob(files map[string][]byte, name string, tree *gitobject.Tree, entry *gitobject.TreeEntry) error {
	file, err := tree.TreeEntryFile(entry)
	if err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	if file.Size > maxFileBytes {
		return nil
	}
	content, err := file.Contents()
	files[name] = []byte(content)
	return err
}
