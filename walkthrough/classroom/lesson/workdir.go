package lesson

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"kuberow/server"
	"kuberow/walkthrough/classroom/play"
)

// clusterDir is the part of an attempt's directory that belongs to kuberow. The rest is the student's.
const clusterDir = ".kuberow"

func (l *Lesson) options(dir string) play.Options {
	return play.Options{
		Dir: dir, Members: l.Members, PodSimulation: l.PodSimulation, SystemPods: l.SystemPods,
		Restricted: l.restricted, Confirm: l.confirm,
		Config: func(c *server.Config) { c.Isolated = l.isolated },
	}
}

// newDesk starts a cluster in a new directory under home, or in a temporary one if home is empty.
// begin is a database to start from, or empty.
func (l *Lesson) newDesk(ctx context.Context, home, begin string) (_ *play.Desk, err error) {
	o := l.options("")
	o.Begin = begin
	if home != "" {
		if o.Dir, err = os.MkdirTemp(home, fmt.Sprintf("lesson-%d-", l.Number)); err != nil {
			return nil, err
		}
	}
	desk, err := play.Open(ctx, o)
	if err != nil {
		return nil, errors.Join(err, os.RemoveAll(o.Dir))
	}
	return desk, nil
}

func checksum(data []byte) string { return fmt.Sprintf("%x", sha256.Sum256(data)) }

// unpackTo writes the starter files, and returns their checksums by path.
func (a *Attempt) unpackTo(desk *play.Desk) (map[string]string, error) {
	chosen := a.Names.Choose(a.seed) // lists only: the files are written before there is anything to query
	sums := map[string]string{}
	for name, text := range a.files {
		name = chosen.Replace(name)
		text = chosen.Replace(text)
		if err := desk.WriteFile(name, text); err != nil {
			return sums, fmt.Errorf("write lesson file: %w", err)
		}
		sums[name] = checksum([]byte(text))
	}
	return sums, nil
}

// leave stops the cluster and discards the attempt.
func (a *Attempt) leave(out io.Writer) error {
	a.Desk.KeepFiles()
	return errors.Join(a.Desk.Close(), discard(a.Desk.Dir(), a.unpacked, out))
}

// discard removes a stopped cluster. Its directory stays if the student has created or edited a file in it.
func discard(dir string, unpacked map[string]string, out io.Writer) error {
	if err := os.RemoveAll(filepath.Join(dir, clusterDir)); err != nil {
		return err
	}
	if !hasStudentFiles(os.DirFS(dir), unpacked) {
		return os.RemoveAll(dir)
	}
	_, err := fmt.Fprintf(out, "\nThe files that you edited are kept in\n%s\n", dir)
	return err
}

// hasStudentFiles also returns true if it cannot tell.
func hasStudentFiles(dir fs.FS, unpacked map[string]string) bool {
	err := fs.WalkDir(dir, ".", func(path string, e fs.DirEntry, err error) error {
		if err != nil || e.IsDir() {
			return err
		}
		if unpacked[path] != "" && e.Type().IsRegular() {
			if text, err := fs.ReadFile(dir, path); err == nil && checksum(text) == unpacked[path] {
				return nil
			}
		}
		return fs.ErrExist
	})
	return err != nil
}
