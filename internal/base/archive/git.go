package archive

import (
	"context"
	"errors"
	"maps"
	"net/url"
	"path"
	"path/filepath"
	"strings"
	"sync"
)

// A repository is read in three steps, each with limits of its own: git_download.go receives the packfile of the
// newest commit, git_pack.go expands its objects, and git_tree.go lists their files. go-git's Clone is not used,
// because it expands everything before its caller can count. Only git_offline.go writes to disk.

func isGitURL(from string) bool {
	return strings.Contains(from, "://") || strings.HasPrefix(from, "git@") || strings.HasSuffix(from, ".git")
}

// Redact returns a source for use in a message, without the password or token that a URL can contain.
func Redact(from string) string {
	scheme, _, isURL := strings.Cut(from, "://")
	if !isURL || scheme == "file" {
		return from
	}
	address, err := url.Parse(from)
	if err != nil { // any part may belong to a password that is not escaped
		return scheme + "://xxxxx"
	}
	if address.User == nil {
		return from
	}
	if address.Scheme != "ssh" { // a token can take the user's place
		address.User = url.User("xxxxx")
	}
	return address.Redacted()
}

type downloadsKey struct{}

// DownloadOnce returns a context in which each repository is downloaded only once, even if that fails.
// It is for a caller that tries to read one source in several ways.
func DownloadOnce(ctx context.Context) context.Context {
	return context.WithValue(ctx, downloadsKey{}, new(sync.Map))
}

// repository returns a collection that the caller must not change.
func repository(ctx context.Context, from string) (*Folder, error) {
	read := func() (*Folder, error) { return downloadOrRecall(ctx, from) }
	if downloads, ok := ctx.Value(downloadsKey{}).(*sync.Map); ok {
		first, _ := downloads.LoadOrStore(from, sync.OnceValues(read))
		read = first.(func() (*Folder, error))
	}
	return read()
}

// clone reads the newest commit of a repository.
func (c capacity) clone(ctx context.Context, from string) (*Folder, error) {
	all, err := repository(ctx, from)
	switch {
	case errors.Is(err, ErrCollectionTooLarge):
		return nil, c.exceeded
	case err != nil:
		return nil, err
	case all.size > c.bytes || len(all.Files) > c.files:
		return nil, c.exceeded
	}
	name := strings.TrimSuffix(path.Base(filepath.ToSlash(from)), ".git")
	if address, err := url.Parse(from); err == nil && address.User != nil && strings.Trim(address.Path, "/") == "" {
		name = address.Host // without the password
	}
	return &Folder{Name: name, Files: maps.Clone(all.Files), size: all.size, limit: c}, nil
}
