package archive

import (
	"context"
	"fmt"
	"path"
	"path/filepath"
	"strings"

	"github.com/go-git/go-git/v5"
	"github.com/go-git/go-git/v5/plumbing/filemode"
	"github.com/go-git/go-git/v5/plumbing/object"
	"github.com/go-git/go-git/v5/storage/memory"
)

func isGitURL(from string) bool {
	return strings.Contains(from, "://") || strings.HasPrefix(from, "git@") || strings.HasSuffix(from, ".git")
}

// clone reads the newest commit of a repository.
func (c capacity) clone(ctx context.Context, url string) (*Folder, error) {
	options := &git.CloneOptions{URL: url, Depth: 1, SingleBranch: true, Tags: git.NoTags}
	repository, err := git.CloneContext(ctx, memory.NewStorage(), nil, options)
	if err != nil {
		return nil, err
	}
	head, err := repository.Head()
	if err != nil {
		return nil, err
	}
	commit, err := repository.CommitObject(head.Hash())
	if err != nil {
		return nil, err
	}
	files, err := commit.Files()
	if err != nil {
		return nil, err
	}
	folder := c.newFolder(strings.TrimSuffix(path.Base(filepath.ToSlash(url)), ".git"))
	return folder, files.ForEach(func(f *object.File) error {
		regular := f.Mode.IsRegular() || f.Mode == filemode.Executable
		if !regular || hidden(path.Dir(f.Name)) {
			return nil
		}
		content, err := f.Reader()
		if err != nil {
			return fmt.Errorf("read %q: %w", f.Name, err)
		}
		defer func() { _ = content.Close() }()
		if err := folder.add(f.Name, content); err != nil {
			return folderError(f.Name, err)
		}
		return nil
	})
}
