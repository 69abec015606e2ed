package play

// The directories of unfinished lessons, drills and scenarios are kept in the user's configuration
// directory. Each has a cluster in .kuberow, which Open resumes, and may have the student's own files.

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"kuberow/internal/base/atomicfile"
	"kuberow/server/datadir"
)

const dataDir = ".kuberow"

// AttemptsHome creates the parent directory for one kind of attempt, and checks that it is writable.
func AttemptsHome(kind ...string) (string, error) {
	config, err := os.UserConfigDir()
	if err != nil {
		return "", err
	}
	home := filepath.Join(config, "kuberow", filepath.Join(kind...))
	if err := os.MkdirAll(home, 0o700); err != nil {
		return "", err
	}
	probe, err := os.CreateTemp(home, ".probe-")
	if err != nil {
		return "", err
	}
	return home, errors.Join(probe.Close(), os.Remove(probe.Name()))
}

// WarnUnsaved tells the student what an error of AttemptsHome means.
func WarnUnsaved(cause error) {
	fmt.Fprintf(os.Stderr, "kuberow: warning: your work will be lost when you leave, "+
		"because your configuration directory is not writable: %v\n", cause)
}

// An Attempt is a directory in an AttemptsHome.
type Attempt struct {
	Dir  string
	Open bool  // in some terminal
	Err  error // why it is unknown whether the attempt is open
}

// Closed reports whether the attempt can safely be resumed, moved or discarded.
func (a Attempt) Closed() bool { return !a.Open && a.Err == nil }

// AttemptAt describes the attempt in dir.
func AttemptAt(dir string) Attempt {
	open, err := datadir.IsRunning(filepath.Join(dir, dataDir))
	return Attempt{Dir: dir, Open: open, Err: err}
}

// ListAttempts returns the attempts in home, which need not exist.
func ListAttempts(home string) (all []Attempt, err error) {
	entries, err := os.ReadDir(home)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	for _, entry := range entries {
		if entry.IsDir() {
			all = append(all, AttemptAt(filepath.Join(home, entry.Name())))
		}
	}
	return all, err
}

// ClosedAttempts returns the directories in home that no terminal has open. It warns about those that it cannot check.
func ClosedAttempts(home string) (dirs []string) {
	all, err := ListAttempts(home)
	for _, a := range all {
		if a.Closed() {
			dirs = append(dirs, a.Dir)
		}
		err = errors.Join(err, a.Err)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "kuberow: warning: saved work cannot be resumed:", err)
	}
	return dirs
}

// A StateFile is the name of a JSON file in an attempt's data directory, which has what its cluster does not record.
type StateFile string

// Path returns where the attempt in dir has the file.
func (f StateFile) Path(dir string) string { return filepath.Join(dir, dataDir, string(f)) }

// Write replaces the file atomically, so that an attempt can be resumed however its process exited.
func (f StateFile) Write(dir string, state any) error {
	text, err := json.Marshal(state)
	if err != nil {
		return err
	}
	return atomicfile.Write(f.Path(dir), text, atomicfile.Options{})
}

// Read returns an error that wraps [fs.ErrNotExist] if the attempt was never saved.
func (f StateFile) Read(dir string, state any) error {
	text, err := os.ReadFile(f.Path(dir))
	if err != nil {
		return err
	}
	if err := json.Unmarshal(text, state); err != nil {
		return fmt.Errorf("read %s: %w", f.Path(dir), err)
	}
	return nil
}

// DiscardAttempt removes a stopped cluster. If the student has put files beside it, they stay, and their place is printed.
func DiscardAttempt(dir string) error {
	if err := os.RemoveAll(filepath.Join(dir, dataDir)); err != nil {
		return err
	}
	if files, _ := os.ReadDir(dir); len(files) > 0 {
		fmt.Printf("Your files are kept in\n%s\n", dir)
		return nil
	}
	return os.Remove(dir)
}
