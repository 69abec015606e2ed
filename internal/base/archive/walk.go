// Package archive reads untrusted directories and archives. It recognizes zip, tar, gzip and xz by their content, in
// any combination.
//
// A [Walker] streams the files, because a cluster's dump can be larger than memory. A [Folder] holds the files of a
// small directory, archive or Git repository in memory.
//
// No entry's name is used to write a file, and links in archives are never followed. Errors state what is wrong with
// the input, and leave any advice to the command.
package archive

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"
)

// Reasons that a Walker passes to Skip, in addition to a [*LimitError] and the errors of Visit and the file system.
var (
	ErrHidden      = errors.New("hidden")
	ErrNotRegular  = errors.New("not a regular file")
	ErrOutside     = errors.New("its name leads outside the archive")
	ErrEmpty       = errors.New("empty archive")
	ErrCorrupt     = errors.New("the archive is truncated or corrupt")
	ErrPassword    = errors.New("protected by a password")
	ErrUnsupported = errors.New("only zip, tar, gzip and xz archives are supported")
)

// Walker visits the files in directories and archives. It accounts for every selected file: each one reaches Visit
// or Skip, or is inside something that reaches Skip.
//
// Total, MaxDepth, Visit and Skip must be set.
type Walker struct {
	// Total bounds all archives together. Exceeding it stops the walk with a [*LimitError].
	Total Limits
	// Upload, if set, also bounds each file on disk, with everything inside it. A .zip file on disk is a download in
	// which each entry is an upload. What exceeds this limit is skipped, so one upload cannot crowd out the others.
	Upload Limits
	// MaxDepth counts archives and layers of compression, so a tar.gz in a zip has three.
	MaxDepth int
	// TempDir holds a temporary copy of what needs random access, such as a zip file inside another archive.
	TempDir string

	FollowLinks  bool // in directories, and only to regular files
	DotFiles     bool // are visited; hidden directories never are
	OutsideNames bool // such as /a and ../a are read as a, instead of being skipped

	// Hidden, if set, decides which files and directories are hidden, in place of their leading dot.
	Hidden func(name string) bool
	// Select, if set, chooses among the entries of archives. The others are neither read nor reported.
	Select func(Entry) bool
	// Opaque, if set, chooses files to visit as they are, even if they are archives. It may only peek at the content.
	Opaque func(File) bool
	Visit  func(File) error
	// Skip reports what was not read to its end. The walk continues unless Stop was called.
	Skip func(entry Entry, reason error)

	used       Limits
	stopped    error
	seenHidden map[string]bool
}

// Stop ends the walk, which returns the first such reason. Only the Walker's callbacks may call it.
func (w *Walker) Stop(reason error) {
	if w.stopped == nil {
		w.stopped = reason
	}
}

// err returns the reason that the walk must not continue, if any.
func (w *Walker) err(ctx context.Context) error {
	if w.stopped != nil {
		return w.stopped
	}
	return context.Cause(ctx)
}

// Path walks a file or directory. It fails only if that cannot be opened, or the walk is stopped.
func (w *Walker) Path(ctx context.Context, root string) error {
	info, err := os.Stat(root)
	if err != nil {
		return err
	}
	name := filepath.ToSlash(root)
	if info.IsDir() {
		return w.directory(ctx, name, diskFS(root))
	}
	file, err := os.Open(root)
	if err != nil {
		return err
	}
	return w.Stream(ctx, name, file)
}

// Stream walks one file and closes it. It fails only if the walk is stopped.
func (w *Walker) Stream(ctx context.Context, name string, content io.ReadCloser) error {
	w.outermost(ctx, Entry{Path: name}, content)
	return w.err(ctx)
}

// outermost walks and closes a file that is not inside an archive.
func (w *Walker) outermost(ctx context.Context, entry Entry, content io.ReadCloser) {
	closeContent := func() { _ = content.Close() }
	defer closeContent()
	defer context.AfterFunc(ctx, closeContent)() // interrupts a blocked Read

	f := File{Entry: entry, Modified: time.Now(), upload: w.newUpload()}
	var size int64
	if file, ok := content.(*os.File); ok {
		if info, err := file.Stat(); err == nil && info.Mode().IsRegular() {
			f.Modified = info.ModTime()
			f.disk = file
			size = info.Size()
		}
	}
	if f.upload == nil {
		w.file(ctx, f, content)
		return
	}
	if err := w.checkUpload(f, size); err != nil && !f.isDownload() {
		w.skip(ctx, entry, err)
		return
	}
	w.file(ctx, f, w.metered(f, content))
}

// file visits or unpacks content, and reports a failure.
func (w *Walker) file(ctx context.Context, f File, content io.Reader) {
	f.Reader = bufio.NewReader(w.stoppable(ctx, content))
	if err := w.open(ctx, f); err != nil {
		w.skip(ctx, f.Entry, err)
	}
}

func (w *Walker) open(ctx context.Context, f File) error {
	if _, err := f.Peek(headBytes); err != nil && !errors.Is(err, io.EOF) {
		return err
	}
	format := formatOf(f)
	if format == plain || w.Opaque != nil && w.Opaque(f) {
		return w.Visit(f)
	}
	switch {
	case format == unsupported:
		return ErrUnsupported
	case f.depth >= w.MaxDepth:
		return fmt.Errorf("archives are nested more than %d levels deep", w.MaxDepth)
	case format == zipFormat:
		return w.zip(ctx, f)
	case format == tarFormat:
		return w.tar(ctx, f)
	}
	expanded, err := decompress(format, f.Reader)
	if err != nil {
		return corrupt(err)
	}
	f.depth++
	f.disk = nil
	w.file(ctx, f, w.metered(f, markCorrupt(expanded)))
	return nil
}

// skip is silent once the walk has stopped, because every read fails from then on.
func (w *Walker) skip(ctx context.Context, entry Entry, reason error) {
	if w.err(ctx) == nil {
		w.Skip(entry, reason)
	}
}

// readFunc makes an io.Reader of a function.
type readFunc func(p []byte) (int, error)

func (read readFunc) Read(p []byte) (int, error) { return read(p) }

// stoppable fails once the walk has stopped. It also repeats its first error, which bufio.Reader returns only once.
func (w *Walker) stoppable(ctx context.Context, in io.Reader) io.Reader {
	var failed error
	return readFunc(func(p []byte) (n int, _ error) {
		if failed == nil {
			failed = w.err(ctx)
		}
		if failed == nil {
			n, failed = in.Read(p)
		}
		return n, failed
	})
}
