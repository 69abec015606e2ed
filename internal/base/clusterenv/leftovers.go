package clusterenv

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"kuberow/internal/base/filelock"
)

// What commands leave in a temporary home goes to one folder for each test, in ~/.kuberow-homes.
//
// A command may have moved the only copy of a file there. Such a file is older than the run, unless it was edited and
// came from another file system. It can be moved only once, though, so the first run of any commands keeps its new paths
// too. Those files stay. Whatever else a run leaves replaces that of the run before, in a subfolder.

const (
	homesDir     = ".kuberow-homes"
	latestPrefix = "latest-" // followed by a digest, which shows whether anything has changed the subfolder since
)

// warnOfAbandoned names the numbered directories that earlier releases used as HOME, if a killed run has left files there.
func (p place) warnOfAbandoned() {
	locks, _ := fs.Glob(os.DirFS(p.real), homesDir+"/[0-9]*.lock") // the pattern is valid
	for _, name := range locks {
		lock := filepath.Join(p.real, name)
		if info, err := os.Stat(lock); err == nil && info.Size() > 0 { // it was emptied after each run
			p.warn("an earlier release may have left your files in %s; move those that you need, and delete %s",
				strings.TrimSuffix(lock, ".lock"), lock)
		}
	}
}

// createTemporary creates the directory.
func (p *place) createTemporary() error {
	parent, err := filepath.Abs(os.TempDir())
	if err != nil {
		return err
	}
	dir, err := os.MkdirTemp(parent, "kuberow-home-")
	if err != nil {
		return err
	}
	// A program may print either spelling of a path that has a link, and only one is replaced in its output.
	resolved, resolveErr := filepath.EvalSymlinks(dir)
	info, statErr := os.Stat(dir)
	if err := errors.Join(resolveErr, statErr); err != nil {
		return errors.Join(err, os.Remove(dir))
	}
	p.dir = resolved
	p.created = info.ModTime()
	return nil
}

// wasMovedIn reports whether a file in the directory is older than that.
func (p place) wasMovedIn(path string, info fs.FileInfo) bool {
	born, known := birthTime(path, info)
	return info.ModTime().Before(p.created) || known && born.Before(p.created)
}

func shortHash(text string) string { return fmt.Sprintf("%.5x", sha256.Sum256([]byte(text))) }

// keptFolder returns the test's folder, which may not exist.
func (p place) keptFolder() string { return filepath.Join(p.real, homesDir, "kept-"+shortHash(p.test)) }

// keepLeftovers empties the directory, and returns where its files are now.
func (p place) keepLeftovers() string {
	folder := p.keptFolder()
	if err := os.MkdirAll(folder, 0o700); err != nil {
		return p.dir
	}
	defer p.takeTurn()()
	marker := filepath.Join(folder, ".commands-"+shortHash(p.commands))
	_, notYetRun := os.Lstat(marker)
	if err := p.keepForGood(folder, notYetRun != nil); err != nil {
		return p.dir + " and " + folder
	}
	if err := errors.Join(os.WriteFile(marker, nil, 0o600), p.replaceLatest(folder)); err != nil {
		return p.dir + " and " + folder
	}
	_ = os.RemoveAll(p.dir) // everything is copied
	return folder
}

// takeTurn keeps parallel runs from moving files to the same name at once, if the file system has locks.
func (p place) takeTurn() (release func()) {
	lock, err := os.OpenFile(filepath.Join(p.real, homesDir, "restore.lock"), os.O_RDWR|os.O_CREATE, 0o600)
	if err != nil {
		return func() {}
	}
	for {
		if locked, err := filelock.Try(lock); locked || err != nil {
			return func() { _ = lock.Close() } // nothing is buffered
		}
		time.Sleep(10 * time.Millisecond)
	}
}

// keepForGood takes the files out of the directory that may have been moved into it, and those that are kept already.
func (p place) keepForGood(folder string, isFirstRun bool) error {
	return fs.WalkDir(os.DirFS(p.dir), ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		from := filepath.Join(p.dir, name)
		to := filepath.Join(folder, name)
		info, statErr := entry.Info()
		sum, err := digestFile(from)
		if err := errors.Join(statErr, err); err != nil {
			return err
		}
		kept, missing := digestFile(to)
		isFree := errors.Is(missing, fs.ErrNotExist)
		switch {
		case kept == sum:
		case isFree && (isFirstRun || p.wasMovedIn(from, info)):
			err = copyEntry(from, to)
		case p.wasMovedIn(from, info):
			if err = copyEntry(from, to+"-"+sum); errors.Is(err, fs.ErrExist) {
				err = nil
			}
		default:
			return nil
		}
		if err != nil {
			return err
		}
		return os.Remove(from)
	})
}

// replaceLatest copies the directory to the folder, and deletes the earlier copies that nothing has changed.
func (p place) replaceLatest(folder string) error {
	earlier, err := os.ReadDir(folder)
	if err != nil {
		return err
	}
	for _, entry := range earlier {
		path := filepath.Join(folder, entry.Name())
		want, isLatest := strings.CutPrefix(entry.Name(), latestPrefix)
		if !isLatest {
			continue
		}
		if sum, err := digestTree(path); err == nil && sum == want {
			_ = os.RemoveAll(path) // or else it only takes space
		}
	}
	sum, err := digestTree(p.dir)
	if err != nil || sum == shortHash("") { // no file is left
		return err
	}
	return os.CopyFS(filepath.Join(folder, latestPrefix+sum), os.DirFS(p.dir))
}

// copyEntry copies a file or a link, because the temporary directory may be on another file system.
func copyEntry(from, to string) error {
	target, err := os.Readlink(from)
	if err != nil {
		return copyFile(from, to)
	}
	if err := os.MkdirAll(filepath.Dir(to), 0o700); err != nil {
		return err
	}
	return os.Symlink(target, to)
}

// digestTree returns a hash of the names and contents of the files in a directory.
func digestTree(dir string) (string, error) {
	var list strings.Builder
	err := fs.WalkDir(os.DirFS(dir), ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		sum, err := digestFile(filepath.Join(dir, name))
		fmt.Fprintf(&list, "%q %s\n", name, sum)
		return err
	})
	return shortHash(list.String()), err
}

// digestFile does not follow a link.
func digestFile(path string) (string, error) {
	if target, err := os.Readlink(path); err == nil {
		return "link-" + shortHash(target), nil
	}
	if info, err := os.Lstat(path); err == nil && !info.Mode().IsRegular() { // reading a pipe would block
		return "", fmt.Errorf("%s is not a regular file", path)
	}
	file, err := os.Open(path)
	if err != nil {
		return "", err
	}
	hash := sha256.New()
	_, err = file.WriteTo(hash)
	return fmt.Sprintf("%.8x", hash.Sum(nil)), errors.Join(err, file.Close())
}
