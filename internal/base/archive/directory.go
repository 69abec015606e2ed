package archive

import (
	"context"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
)

// diskFS is a directory. Unlike os.DirFS, it opens files whose names are not UTF-8.
type diskFS string

func (dir diskFS) Open(name string) (fs.File, error) { return os.Open(dir.join(name)) }

// Stat does not open the file, which would block on a named pipe.
func (dir diskFS) Stat(name string) (fs.FileInfo, error) { return os.Stat(dir.join(name)) }

func (dir diskFS) join(name string) string {
	return filepath.Join(string(dir), filepath.FromSlash(name))
}

// directory walks a file system, whose paths it reports below root.
func (w *Walker) directory(ctx context.Context, root string, fsys fs.FS) error {
	return fs.WalkDir(fsys, ".", func(name string, d fs.DirEntry, err error) error {
		entry := Entry{Path: path.Join(root, name), Name: name}
		switch {
		case name == ".":
			return err
		case err != nil:
			w.skip(ctx, entry, err)
		case d.IsDir() && w.hidesDirectory(name):
			w.skip(ctx, entry, ErrHidden)
			return fs.SkipDir
		case d.IsDir():
		case w.hides(name):
			w.skip(ctx, entry, ErrHidden)
		case !w.isRegular(fsys, name, d):
			w.skip(ctx, entry, ErrNotRegular)
		default:
			w.directoryFile(ctx, fsys, entry)
		}
		return w.err(ctx)
	})
}

func (w *Walker) isRegular(fsys fs.FS, name string, d fs.DirEntry) bool {
	if d.Type().IsRegular() {
		return true
	}
	if !w.FollowLinks {
		return false
	}
	target, err := fs.Stat(fsys, name)
	return err == nil && target.Mode().IsRegular()
}

func (w *Walker) directoryFile(ctx context.Context, fsys fs.FS, entry Entry) {
	file, err := fsys.Open(entry.Name)
	if err != nil {
		w.skip(ctx, entry, err)
		return
	}
	w.outermost(ctx, entry, file)
}

// IsSystemFile reports whether a file manager or Git created a file, rather than the author of its folder.
func IsSystemFile(name string) bool {
	base := strings.ToLower(path.Base(name))
	known := []string{".ds_store", ".directory", ".git", "desktop.ini", "ehthumbs.db", "icon\r", "thumbs.db"}
	return strings.HasPrefix(base, "._") || slices.Contains(known, base)
}

// HasContent reports whether a directory holds anything but system files.
func HasContent(dir string) (bool, error) {
	entries, err := os.ReadDir(dir)
	return slices.ContainsFunc(entries, func(e fs.DirEntry) bool { return !IsSystemFile(e.Name()) }), err
}
