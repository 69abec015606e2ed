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

	"github.com/go-git/go-git/v5/plumbing/format/gitignore"

	"kuberow/internal/base/archive"
)

// Uncommitted lists the graded files in which dir, the set's folder, differs from the last commit of its repository.
// Each entry has the form "web.yaml (changed)". Outside a repository, the list is empty.
func (s *Set) Uncommitted(dir string) (differences []string, err error) {
	c, err := openCheckout(dir)
	if errors.Is(err, errNoRepository) {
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
			differences = append(differences, name+" ("+c.stateOfMissing(name)+")")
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

// stateOfMissing says why a committed file is not in the folder.
func (c checkout) stateOfMissing(name string) string {
	index, err := c.Index()
	if err != nil { // go-git reads neither a sparse nor a split index
		return "missing"
	}
	if entry, err := index.Entry(path.Join(c.prefix, name)); err == nil && entry.SkipWorktree {
		return "not checked out"
	}
	return "deleted"
}

// stateOfNew says why the last commit lacks a file.
func (c checkout) stateOfNew(name string) string {
	name = path.Join(c.prefix, name)
	index, err := c.Index()
	if err != nil {
		return "new"
	}
	if _, err := index.Entry(name); err == nil {
		return "staged"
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
