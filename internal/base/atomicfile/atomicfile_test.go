package atomicfile

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func needUnix(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("needs permissions, symbolic links and synced directories")
	}
}

// wantFiles compares everything in dir, so it also finds a temporary file that was left behind.
func wantFiles(t *testing.T, dir string, want map[string]string) {
	t.Helper()
	entries, err := os.ReadDir(dir)
	must(t, err)
	got := map[string]string{}
	for _, e := range entries {
		data, _ := os.ReadFile(filepath.Join(dir, e.Name())) // a directory counts as empty
		got[e.Name()] = string(data)
	}
	if !maps.Equal(got, want) {
		t.Errorf("got the files %q, want %q", got, want)
	}
}

// onSync replaces the system call. Calls of f do not overlap.
func onSync(t *testing.T, f func(*os.File) error) {
	var mu sync.Mutex
	original := fsync
	t.Cleanup(func() { fsync = original })
	fsync = func(file *os.File) error {
		mu.Lock()
		defer mu.Unlock()
		return f(file)
	}
}

func TestFilesAreSyncedBeforeTheRenameAndDirectoriesAfterIt(t *testing.T) {
	needUnix(t)
	root := t.TempDir()
	dir := filepath.Join(root, "data", "pki")
	files := []File{{filepath.Join(dir, "a"), []byte("1")}, {filepath.Join(dir, "b"), []byte("2")}}
	var syncs []string
	onSync(t, func(f *os.File) error {
		what := "directory " + strings.TrimPrefix(f.Name(), root) + "/"
		if data, err := os.ReadFile(f.Name()); err == nil {
			what = "file " + string(data)
		}
		renamed, err := filepath.Glob(filepath.Join(dir, "[ab]"))
		syncs = append(syncs, fmt.Sprintf("%s after %d renames", what, len(renamed)))
		return err
	})
	must(t, WriteAll(files, Options{DirPerm: 0o700}))
	slices.Sort(syncs)
	want := []string{
		"directory / after 2 renames",
		"directory /data/ after 2 renames",
		"directory /data/pki/ after 2 renames",
		"file 1 after 0 renames",
		"file 2 after 0 renames",
	}
	if !slices.Equal(syncs, want) {
		t.Errorf("got %q, want %q", syncs, want)
	}
	wantFiles(t, dir, map[string]string{"a": "1", "b": "2"})
}

func TestNoSync(t *testing.T) {
	dir := t.TempDir()
	onSync(t, func(*os.File) error { return errors.New("synced") })
	must(t, Write(filepath.Join(dir, "a"), []byte("new"), Options{NoSync: true}))
	wantFiles(t, dir, map[string]string{"a": "new"})
}

func TestFileSystemWithoutSync(t *testing.T) {
	dir := t.TempDir()
	onSync(t, func(*os.File) error { return syscall.EINVAL })
	must(t, Write(filepath.Join(dir, "a"), []byte("new"), Options{}))
	wantFiles(t, dir, map[string]string{"a": "new"})
}

func TestFailureKeepsTheOldFiles(t *testing.T) {
	broken := errors.New("broken")
	for name, write := range map[string]func(t *testing.T, path string) error{
		"write": func(_ *testing.T, path string) error {
			return WriteFunc(path, func(w io.Writer) error {
				_, err := io.WriteString(w, "half")
				return errors.Join(err, broken)
			}, Options{})
		},
		"sync": func(t *testing.T, path string) error {
			onSync(t, func(*os.File) error { return broken })
			return Write(path, []byte("new"), Options{})
		},
		"rename": func(_ *testing.T, path string) error {
			return WriteAll([]File{{filepath.Join(path, "..", "dir"), nil}, {path, []byte("new")}}, Options{})
		},
		"another file": func(_ *testing.T, path string) error {
			return WriteAll([]File{{path, []byte("new")}, {filepath.Join(path+"-missing", "b"), nil}}, Options{})
		},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			path := filepath.Join(dir, "a")
			must(t, os.WriteFile(path, []byte("old"), 0o600))
			must(t, os.Mkdir(filepath.Join(dir, "dir"), 0o700))
			err := write(t, path)
			if err == nil || !strings.HasPrefix(err.Error(), "write "+dir) {
				t.Fatalf("got %v, want an error that names the file", err)
			}
			if strings.Contains(err.Error(), temporaryPrefix) {
				t.Errorf("%q names the temporary file", err)
			}
			wantFiles(t, dir, map[string]string{"a": "old", "dir": ""})
		})
	}
}

func TestFailedDirectorySyncIsReported(t *testing.T) {
	needUnix(t)
	dir := t.TempDir()
	onSync(t, func(f *os.File) error {
		if f.Name() == dir {
			return syscall.EIO
		}
		return nil
	})
	if err := Write(filepath.Join(dir, "a"), nil, Options{}); !errors.Is(err, syscall.EIO) {
		t.Errorf("Write returned %v", err)
	}
	if err := Rename(filepath.Join(dir, "a"), filepath.Join(dir, "b")); !errors.Is(err, syscall.EIO) {
		t.Errorf("Rename returned %v", err)
	}
}

func TestPermissions(t *testing.T) {
	needUnix(t)
	permOf := func(path string) fs.FileMode {
		info, err := os.Stat(path)
		must(t, err)
		return info.Mode().Perm()
	}
	plain := filepath.Join(t.TempDir(), "plain")
	must(t, os.WriteFile(plain, nil, 0o666))
	for _, c := range []struct {
		options   Options
		old, want fs.FileMode // old is zero for a new file
	}{
		{Options{}, 0o666, 0o600},
		{Options{Perm: 0o666}, 0, permOf(plain)},
		{Options{Perm: 0o666, IgnoreUmask: true}, 0o600, 0o666},
		{Options{KeepPerm: true}, 0o777, 0o777},
		{Options{KeepPerm: true}, 0, 0o600},
	} {
		path := filepath.Join(t.TempDir(), "a")
		if c.old != 0 {
			must(t, os.WriteFile(path, nil, c.old))
			must(t, os.Chmod(path, c.old))
		}
		must(t, Write(path, nil, c.options))
		if got := permOf(path); got != c.want {
			t.Errorf("%+v over %v: got %v, want %v", c.options, c.old, got, c.want)
		}
	}
}

func TestSymbolicLinks(t *testing.T) {
	needUnix(t)
	for follow, target := range map[bool]string{true: "new", false: "old"} {
		dir := t.TempDir()
		must(t, os.WriteFile(filepath.Join(dir, "target"), []byte("old"), 0o600))
		must(t, os.Symlink("target", filepath.Join(dir, "link")))
		must(t, Write(filepath.Join(dir, "link"), []byte("new"), Options{FollowLinks: follow}))
		wantFiles(t, dir, map[string]string{"link": "new", "target": target})
	}
}

func TestCheckChangesNothing(t *testing.T) {
	dir := t.TempDir()
	must(t, Check(filepath.Join(dir, "a"), Options{}))
	if err := Check(filepath.Join(dir, "missing", "a"), Options{}); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("got %v for a missing directory", err)
	}
	wantFiles(t, dir, nil)
}

func TestTempDirKeepsTheTargetsDirectoryClean(t *testing.T) {
	root := t.TempDir()
	path := filepath.Join(root, "volume", "file")
	write := func(io.Writer) error {
		entries, err := os.ReadDir(filepath.Dir(path))
		if len(entries) > 0 {
			t.Errorf("during the write, the directory has %v", entries)
		}
		return err
	}
	must(t, WriteFunc(path, write, Options{DirPerm: 0o700, TempDir: root}))
	_, err := os.Stat(path)
	must(t, err)
}
