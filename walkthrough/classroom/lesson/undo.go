package lesson

// Restarting an exercise restores the student's files as they were when it began, not the starter files, because the
// student may have saved work during the guided steps.

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
)

func savedFilesDir(dir string) string { return filepath.Join(dir, clusterDir, "exercise-files") }

// saveFiles copies the student's files in an attempt's directory. The copy is complete if it exists.
func saveFiles(dir string) error {
	saved := savedFilesDir(dir)
	partial := saved + ".partial"
	err := errors.Join(os.RemoveAll(saved), os.RemoveAll(partial))
	if err == nil {
		err = copyStudentFiles(dir, partial)
	}
	if err == nil {
		err = os.Rename(partial, saved)
	}
	if err != nil {
		return errors.Join(fmt.Errorf("copy your files: %w", err), os.RemoveAll(partial))
	}
	return nil
}

// restoreFiles replaces the starter files of a new attempt with the files that an earlier attempt saved.
func restoreFiles(from, to string) error {
	saved := savedFilesDir(from)
	if _, err := os.Stat(saved); errors.Is(err, fs.ErrNotExist) { // an earlier release began the exercise
		return nil
	}
	entries, err := os.ReadDir(to)
	for _, entry := range entries {
		if entry.Name() != clusterDir {
			err = errors.Join(err, os.RemoveAll(filepath.Join(to, entry.Name())))
		}
	}
	if err == nil {
		err = copyStudentFiles(saved, to)
	}
	if err != nil {
		return fmt.Errorf("restore your files: %w", err)
	}
	return nil
}

// copyStudentFiles skips the cluster, special files, and whatever is unreadable or has just been removed, so that one
// odd file cannot block the exercise.
func copyStudentFiles(from, to string) error {
	return fs.WalkDir(os.DirFS(from), ".", func(name string, entry fs.DirEntry, err error) error {
		if name == clusterDir {
			return fs.SkipDir
		}
		if err == nil {
			err = copyEntry(filepath.Join(from, name), filepath.Join(to, name), entry)
		}
		if errors.Is(err, fs.ErrPermission) || errors.Is(err, fs.ErrNotExist) {
			return nil
		}
		return err
	})
}

func copyEntry(from, to string, entry fs.DirEntry) error {
	info, err := entry.Info()
	switch {
	case err != nil:
		return err
	case info.IsDir():
		return os.MkdirAll(to, 0o700)
	case info.Mode()&fs.ModeSymlink != 0:
		target, err := os.Readlink(from)
		if err != nil {
			return err
		}
		return os.Symlink(target, to)
	case info.Mode().IsRegular():
		return copyFile(from, to, info.Mode().Perm())
	}
	return nil
}

func copyFile(from, to string, mode fs.FileMode) (err error) {
	source, err := os.Open(from)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, source.Close()) }()
	target, err := os.OpenFile(to, os.O_WRONLY|os.O_CREATE|os.O_EXCL, mode)
	if err != nil {
		return err
	}
	_, err = io.Copy(target, source)
	return errors.Join(err, target.Close())
}
