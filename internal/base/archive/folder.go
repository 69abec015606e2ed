package archive

import (
	"archive/zip"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// The limits of a Folder.
const (
	maxFiles = 1000
	maxBytes = 16 << 20
	maxDepth = 5
)

// capacity is what a Folder can hold, and the error for more.
type capacity struct {
	files, bytes int
	exceeded     error
}

var (
	oneExercise = capacity{maxFiles, maxBytes, ErrTooLarge}
	collection  = capacity{20_000, 128 << 20, ErrCollectionTooLarge}
)

// folderArchiveLimits leave room for what a Folder omits, such as .git, which a tar.gz must decompress to get past.
var folderArchiveLimits = Limits{Bytes: 256 << 20, Entries: 500_000}

var (
	// ErrNotFound is returned for a source that Open does not recognize.
	ErrNotFound = errors.New("not a folder, an archive or the URL of a Git repository")
	// ErrNotArchive is returned for a file that should be an archive, but is neither a zip nor a tar file.
	ErrNotArchive = errors.New("not a valid zip or tar archive")
	// ErrTooLarge is returned for more than a Folder can hold.
	ErrTooLarge = fmt.Errorf("the limit is %d files and %d MB", maxFiles, maxBytes>>20)
	// ErrCollectionTooLarge is ErrTooLarge for OpenCollection.
	ErrCollectionTooLarge = errors.New("the limit is 20000 files and 128 MB")
)

var extension = regexp.MustCompile(`(?i)\.(zip|tar|tgz|txz)(\.gz|\.xz)?$`)

// HasExtension reports whether a file is named as an archive.
func HasExtension(name string) bool { return extension.MatchString(name) }

// TrimExtension removes an archive's extension, such as .zip or .tar.gz.
func TrimExtension(name string) string { return extension.ReplaceAllString(name, "") }

// Folder holds the regular files of a lesson or lab, except those in hidden directories. Links are not followed,
// because one could point to a private file of the user. Archives among the files stay as they are.
type Folder struct {
	Name     string
	Files    map[string][]byte // by slash-separated path, which never leads outside the folder
	Archived bool

	root  string // the directory of an archive that was read, with its slash
	size  int
	limit capacity
}

func (c capacity) newFolder(name string) *Folder {
	return &Folder{Name: name, Files: map[string][]byte{}, limit: c}
}

// Open reads a directory, an archive as [Read] does, or the newest commit of a Git repository.
func Open(ctx context.Context, from string, markers ...string) (*Folder, error) {
	return oneExercise.open(ctx, from, markers)
}

// OpenCollection is Open with room for a repository of many exercises.
func OpenCollection(ctx context.Context, from string, markers ...string) (*Folder, error) {
	return collection.open(ctx, from, markers)
}

func (c capacity) open(ctx context.Context, from string, markers []string) (*Folder, error) {
	info, err := os.Stat(from)
	switch {
	case err == nil && info.IsDir():
		return c.readDir(from)
	case isGitURL(from):
		return c.clone(ctx, from)
	case err != nil && HasExtension(from):
		return nil, err
	case err != nil || !info.Mode().IsRegular():
		return nil, ErrNotFound
	}
	folder, err := c.readArchive(filepath.Base(from), markers, func(w *Walker) error { return w.Path(ctx, from) })
	if errors.Is(err, ErrNotArchive) && !HasExtension(from) {
		return nil, ErrNotFound
	}
	return folder, err
}

// ReadDir reads a directory.
func ReadDir(dir string) (*Folder, error) { return oneExercise.readDir(dir) }

func (c capacity) readDir(dir string) (*Folder, error) {
	dir, err := filepath.Abs(dir)
	if err != nil {
		return nil, err
	}
	return c.readFS(filepath.Base(dir), diskFS(dir))
}

// ReadFS reads a file system.
func ReadFS(name string, fsys fs.FS) (*Folder, error) { return oneExercise.readFS(name, fsys) }

func (c capacity) readFS(name string, fsys fs.FS) (*Folder, error) {
	folder := c.newFolder(name)
	return folder, folder.walker().directory(context.Background(), name, fsys)
}

// Read reads the content of an archive with the given file name. A marker is a file that identifies the folder: if
// only one top-level directory contains one, and the top level does not, that directory is read.
func Read(ctx context.Context, name string, content []byte, markers ...string) (*Folder, error) {
	return oneExercise.readArchive(name, markers, func(w *Walker) error {
		return w.Stream(ctx, name, io.NopCloser(bytes.NewReader(content)))
	})
}

// readArchive walks twice, because only the files below the root count against the limits, and a marker can come last.
func (c capacity) readArchive(name string, markers []string, walk func(*Walker) error) (*Folder, error) {
	folder := c.newFolder(TrimExtension(name))
	folder.Archived = true

	roots := map[string]bool{}
	lister := folder.walker()
	lister.Select = func(entry Entry) bool {
		if dir, ok := markedDirectory(entry.Name, markers); ok {
			roots[dir] = true
		}
		return false
	}
	if err := walk(lister); err != nil {
		return nil, err
	}
	if dirs := slices.Collect(maps.Keys(roots)); len(dirs) == 1 && dirs[0] != "" {
		folder.root = dirs[0]
		folder.Name = path.Base(folder.root)
	}

	reader := folder.walker()
	reader.Select = func(entry Entry) bool {
		return strings.HasPrefix(entry.Name, folder.root) && !hidden(path.Dir(entry.Name))
	}
	err := walk(reader)
	if _, ok := errors.AsType[*LimitError](err); ok { // the first walk got past everything but the selected files
		return nil, c.exceeded
	}
	if err != nil {
		return nil, err
	}
	return folder, nil
}

// markedDirectory returns the directory of a marker, with its slash, if that can be the root.
func markedDirectory(name string, markers []string) (string, bool) {
	dir, base := path.Split(name)
	isMarker := slices.ContainsFunc(markers, func(marker string) bool { return strings.EqualFold(base, marker) })
	return dir, isMarker && strings.Count(dir, "/") <= 1 && fs.ValidPath(name) && !hidden(dir)
}

// walker adds files to the folder. It stops at the first that cannot be read, so a folder is never incomplete.
func (f *Folder) walker() *Walker {
	w := &Walker{Total: folderArchiveLimits, MaxDepth: maxDepth, DotFiles: true}
	w.Opaque = func(file File) bool { return !file.Named() }
	w.Visit = func(file File) error {
		if file.Named() {
			return ErrNotArchive
		}
		return f.add(strings.TrimPrefix(file.Name, f.root), file)
	}
	w.Skip = func(entry Entry, reason error) {
		if !errors.Is(reason, ErrHidden) && !errors.Is(reason, ErrNotRegular) {
			w.Stop(folderError(entry.Name, reason))
		}
	}
	return w
}

// folderError names the file that caused an error, unless that concerns the whole folder.
func folderError(name string, err error) error {
	switch {
	case name == "" || errors.Is(err, ErrTooLarge) || errors.Is(err, ErrCollectionTooLarge):
		return err
	case errors.Is(err, ErrOutside):
		return fmt.Errorf("the file name %q leads outside the folder", name)
	}
	return fmt.Errorf("read %q: %w", name, err)
}

func (f *Folder) add(name string, content io.Reader) error {
	data, err := io.ReadAll(io.LimitReader(content, int64(f.limit.bytes)+1))
	if err != nil {
		return err
	}
	return f.put(name, data)
}

func (f *Folder) put(name string, data []byte) error {
	if !filepath.IsLocal(name) {
		return ErrOutside
	}
	f.size += len(data)
	if f.size > f.limit.bytes || len(f.Files) == f.limit.files {
		return f.limit.exceeded
	}
	f.Files[name] = data
	return nil
}

// Zip returns a zip file that reads as the same folder. Equal folders give equal bytes.
func (f *Folder) Zip() ([]byte, error) {
	var zipped bytes.Buffer
	err := f.writeZip(&zipped)
	return zipped.Bytes(), err
}

func (f *Folder) writeZip(out io.Writer) error {
	w := zip.NewWriter(out)
	for _, name := range slices.Sorted(maps.Keys(f.Files)) {
		entry, err := w.Create(f.root + name)
		if err != nil {
			return err
		}
		if _, err := entry.Write(f.Files[name]); err != nil {
			return err
		}
	}
	return w.Close()
}
