package manifests

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"path"
	"slices"
	"strings"

	"kuberow/internal/base/archive"
)

// The limits of one submission.
const (
	maxFiles       = 20_000
	maxBytes       = 64 << 20
	maxFileBytes   = 4 << 20
	maxBinaryBytes = 64 << 10 // only a kustomization's generator can use a binary file
	maxObjects     = 300
)

var (
	errLink     = errors.New("links and special files are not read")
	errFileSize = fmt.Errorf("it exceeds the limit of %d MiB per file", maxFileBytes>>20)
)

// Files holds a submission's files by their slash-separated paths.
type Files struct {
	Content map[string][]byte
	Unread  map[string]error // what could have held manifests
	Large   []string         // the other files that were not read

	flat bool // they were uploaded one by one, without their folders
}

// Names returns the regular files in sorted order, including those that are too large to read.
func (f Files) Names() []string {
	names := slices.AppendSeq(slices.Clone(f.Large), maps.Keys(f.Content))
	for name, err := range f.Unread {
		if errors.Is(err, errFileSize) {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}

// MayHold returns the unread entries that could be or contain a file for a pattern, such as a damaged archive.
// A link counts only if it has such a name.
func (f Files) MayHold(pattern string) []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(f.Unread)), func(name string) bool {
		return errors.Is(f.Unread[name], errFileSize) || errors.Is(f.Unread[name], errLink) && !Matches(pattern, name)
	})
}

// Text returns the content of a file, decoded as kubectl would.
func (f Files) Text(name string) (text []byte, found bool) {
	raw, found := f.Content[name]
	return decodeText(raw), found
}

// toolFolders hold other people's files, or old copies of the student's. Other hidden folders are read, because
// courses keep manifests in them.
var toolFolders = []string{
	".git", ".history", ".idea", ".ipynb_checkpoints", ".kuberow", ".terraform", ".venv", ".vscode",
	"__MACOSX", "__pycache__", "node_modules", "site-packages", "venv",
}

func ignored(name string) bool {
	isToolFolder := func(part string) bool { return slices.Contains(toolFolders, part) }
	return archive.IsSystemFile(name) || slices.ContainsFunc(strings.Split(name, "/"), isToolFolder)
}

func newWalker(tempDir string) *archive.Walker {
	return &archive.Walker{
		Total:    archive.Limits{Bytes: 8 << 30, Entries: 500_000},
		Upload:   archive.Limits{Bytes: 128 << 20, Entries: 100_000},
		MaxDepth: 5, TempDir: tempDir, Hidden: ignored,
		Opaque: func(f archive.File) bool { return !f.Named() && !archive.HasExtension(f.Path) },
	}
}

// reader collects the files of one submission.
type reader struct {
	Files
	count, size int
}

// Read reads the submission's files, including those in archives. It follows no link.
func (s Submission) Read(ctx context.Context, tempDir string) (Files, error) {
	r := reader{Files: Files{Content: map[string][]byte{}, Unread: map[string]error{}}}
	for _, from := range s.Paths {
		if err := r.walk(ctx, string(from), tempDir, len(s.Paths) == 1); err != nil {
			return Files{}, err
		}
	}
	s.restoreNames(&r.Files)
	return r.Files, nil
}

func (r *reader) walk(ctx context.Context, from, tempDir string, alone bool) error {
	nameOf := func(e archive.Entry) string {
		if alone && e.Path != from {
			return strings.TrimPrefix(e.Path, from+"/")
		}
		return strings.TrimPrefix(e.Path, path.Dir(from)+"/")
	}
	root := archive.ExistingPart(from)
	w := newWalker(tempDir)
	w.Select = func(e archive.Entry) bool {
		return !ignored(e.Name) && (root == from || archive.Within(e.Path, from) || archive.Within(from, e.Path))
	}
	w.Visit = func(f archive.File) error {
		err := r.add(nameOf(f.Entry), f)
		if r.count > maxFiles || r.size > maxBytes {
			w.Stop(fmt.Errorf("it exceeds the limit of %d files or %d MiB of text", maxFiles, maxBytes>>20))
		}
		return err
	}
	w.Skip = func(e archive.Entry, reason error) {
		if errors.Is(reason, archive.ErrNotRegular) {
			reason = errLink
		}
		if !errors.Is(reason, archive.ErrHidden) {
			r.Unread[nameOf(e)] = reason
		}
	}
	return w.Path(ctx, root)
}

func (r *reader) add(name string, f archive.File) error {
	r.count++
	limit := maxFileBytes
	if bytes.IndexByte(decodeText(f.Head()), 0) >= 0 && !hasExtension(name, dataExtensions) {
		limit = maxBinaryBytes
	}
	content, err := io.ReadAll(io.LimitReader(f, int64(limit)+1))
	switch {
	case err != nil:
		return err
	case hasExtension(name, []string{".7z", ".rar"}):
		return archive.ErrUnsupported
	case len(content) <= limit:
		r.Content[name] = content
		r.size += len(content)
	case hasExtension(name, dataExtensions):
		return errFileSize
	default:
		r.Large = append(r.Large, name)
	}
	return nil
}

func hasExtension(name string, extensions []string) bool {
	return slices.Contains(extensions, strings.ToLower(path.Ext(name)))
}
