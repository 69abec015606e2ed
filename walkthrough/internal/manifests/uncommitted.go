package manifests

import (
	"bytes"
	"errors"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/go-git/go-git/v5"
	"github.com/go-git/go-git/v5/plumbing"
	"github.com/go-git/go-git/v5/plumbing/filemode"
	"github.com/go-git/go-git/v5/plumbing/format/gitignore"
	gitobject "github.com/go-git/go-git/v5/plumbing/object"

	"kuberow/internal/base/archive"
)

// Uncommitted lists the graded files in which dir, the set's folder, differs from the last commit of its repository.
// Each entry has the form "web.yaml (changed)". Outside a repository, the list is empty.
func (s *Set) Uncommitted(dir string) (differences []string, err error) {
	c, err := openCheckout(dir)
	if errors.Is(err, git.ErrRepositoryNotExists) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	committed, err := c.lastCommit()
	if err != nil {
		return nil, err
	}
	clone, err := Parse(Files{Content: committed}, s.options) // it may grade a file that is deleted or emptied here
	if err != nil {
		return nil, err
	}
	maps.Copy(clone.graded, s.graded)
	for _, name := range slices.Sorted(maps.Keys(clone.graded)) {
		file := archive.ExistingPart(filepath.Join(c.dir, name)) // Git tracks an archive as a whole
		name = filepath.ToSlash(strings.TrimPrefix(file, c.dir+string(filepath.Separator)))
		now, err := os.ReadFile(file)
		switch before, found := committed[name]; {
		case !found:
			differences = append(differences, name+" ("+c.stateOfNew(name)+")")
		case errors.Is(err, os.ErrNotExist):
			differences = append(differences, name+" (deleted)")
		case err != nil:
			return nil, err
		case !bytes.Equal(withUnixLines(now), withUnixLines(before)):
			differences = append(differences, name+" (changed)")
		case !bytes.Equal(now, before) && !hasExtension(name, dataExtensions): // Git may convert them, as in a script
			differences = append(differences, name+" (other line endings)")
		}
	}
	return slices.Compact(differences), nil
}

func withUnixLines(text []byte) []byte { return bytes.ReplaceAll(text, []byte("\r\n"), []byte("\n")) }

// A checkout is a folder in a repository's working tree.
type checkout struct {
	*git.Repository
	root, dir string
	prefix    string // the path from root to dir, with slashes
}

func openCheckout(dir string) (c checkout, err error) {
	if info, err := os.Stat(dir); err != nil || !info.IsDir() { // an archive is handed in as it is
		return c, git.ErrRepositoryNotExists
	}
	if c.dir, err = filepath.Abs(dir); err != nil {
		return c, err
	}
	if c.dir, err = filepath.EvalSymlinks(c.dir); err != nil {
		return c, err
	}
	options := &git.PlainOpenOptions{DetectDotGit: true, EnableDotGitCommonDir: true}
	if c.Repository, err = git.PlainOpenWithOptions(c.dir, options); err != nil {
		return c, err
	}
	tree, err := c.Worktree()
	if err != nil {
		return c, err
	}
	c.root = tree.Filesystem.Root()
	prefix, err := filepath.Rel(c.root, c.dir)
	c.prefix = filepath.ToSlash(prefix)
	return c, err
}

// lastCommit returns the files of the folder in a fresh clone.
func (c checkout) lastCommit() (map[string][]byte, error) {
	files := map[string][]byte{}
	tree, err := c.committedTree()
	if errors.Is(err, plumbing.ErrReferenceNotFound) || errors.Is(err, gitobject.ErrDirectoryNotFound) {
		return files, nil
	}
	if err != nil {
		return nil, err
	}
	return files, tree.Files().ForEach(func(f *gitobject.File) error {
		if f.Mode == filemode.Symlink || f.Size > maxFileBytes || ignored(f.Name) {
			return nil
		}
		content, err := f.Contents()
		files[f.Name] = []byte(content)
		return err
	})
}

func (c checkout) committedTree() (*gitobject.Tree, error) {
	head, err := c.Head()
	if err != nil {
		return nil, err
	}
	commit, err := c.CommitObject(head.Hash())
	if err != nil {
		return nil, err
	}
	tree, err := commit.Tree()
	if err != nil || c.prefix == "." {
		return tree, err
	}
	return tree.Tree(c.prefix)
}

// stateOfNew says why the last commit lacks a file.
func (c checkout) stateOfNew(name string) string {
	name = path.Join(c.prefix, name)
	if index, err := c.Storer.Index(); err == nil {
		if _, err := index.Entry(name); err == nil {
			return "staged"
		}
	}
	// Only the folders around the file are read, because the repository may be a whole home directory.
	parts := strings.Split(name, "/")
	var patterns []gitignore.Pattern
	for i := range parts {
		text, _ := os.ReadFile(filepath.Join(c.root, path.Join(parts[:i]...), ".gitignore")) // most have none
		for line := range strings.Lines(string(text)) {
			if line = strings.TrimRight(line, "\r\n"); line != "" && line[0] != '#' {
				patterns = append(patterns, gitignore.ParsePattern(line, parts[:i]))
			}
		}
	}
	if gitignore.NewMatcher(patterns).Match(parts, false) {
		return "ignored by Git"
	}
	return "untracked"
}
