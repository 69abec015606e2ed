//go:build linux

package volume

import (
	"bytes"
	"errors"
	"io/fs"
	"os"
	"path"
	"slices"
	"testing"

	"kuberow/docker/internal/agent"
)

func newDisk(t *testing.T, files ...agent.File) *os.Root {
	disk, err := os.OpenRoot(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = disk.Close() })
	for i := range files {
		files[i].UID = os.Getuid()
		files[i].GID = os.Getgid()
	}
	if err := createMissing(disk, files); err != nil {
		t.Fatal(err)
	}
	return disk
}

func filesOn(t *testing.T, disk *os.Root) (names []string) {
	err := walk(disk, ".", func(name string, info fs.FileInfo) error {
		if !info.IsDir() {
			names = append(names, name)
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	slices.Sort(names)
	return names
}

func TestPathsResolveWithinTheDisk(t *testing.T) {
	disk := newDisk(t,
		agent.File{Path: "data/", Mode: 0o755}, agent.File{Path: "data/file", Mode: 0o644},
		agent.File{Path: "data/absolute", Link: "/data/file"}, agent.File{Path: "data/up", Link: "../../../data"},
		agent.File{Path: "data/etc", Link: "/etc"}, agent.File{Path: "loop", Link: "/loop"})
	for _, c := range []struct {
		name   string
		create agent.Create
		want   string // empty for an error
		kind   fs.FileMode
	}{
		{"/", agent.CreateNothing, ".", fs.ModeDir},
		{"/data/absolute", agent.CreateNothing, "data/file", 0},
		{"/data/up/up//file", agent.CreateDirectory, "data/file", 0},
		{"/data/etc/passwd", agent.CreateNothing, "", 0},
		{"/data/etc/passwd", agent.CreateFile, "", 0}, // its directory is missing
		{"/data/etc/new/", agent.CreateDirectory, "etc/new", fs.ModeDir},
		{"/data/etc/passwd", agent.CreateFile, "etc/passwd", 0},
		{"/data/file/below", agent.CreateDirectory, "", 0},
		{"/loop", agent.CreateDirectory, "", 0},
	} {
		got, kind, err := resolve(disk, c.name, c.create)
		if got != c.want || kind != c.kind || (err != nil) != (c.want == "") {
			t.Errorf("%+v: got %q, %v, %v", c, got, kind, err)
		}
	}
	if _, _, err := resolve(disk, "/missing", agent.CreateNothing); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("got %v for a missing path", err)
	}
}

func TestLogsAreBoundedAndOnlyTheyAreRemoved(t *testing.T) {
	disk := newDisk(t, agent.File{Path: "var/log/pods/pod/main/notes", Mode: 0o644})
	batch := agent.LogBatch{
		Container: "id", File: "/var/log/pods/pod/main/0.log", Link: "/var/log/containers/pod.log",
		Data: bytes.Repeat([]byte("line\n"), 1<<18),
	}
	for range 30 {
		batch.From = batch.To
		batch.To.Records++
		if err := appendLog(disk, &batch); err != nil {
			t.Fatal(err)
		}
	}
	if appendLog(disk, &batch) == nil {
		t.Error("a batch was written twice")
	}
	if got, err := logPosition(disk, "id"); got != batch.To || err != nil {
		t.Errorf("the log is at %v, %v; want %v", got, err, batch.To)
	}
	var size int64
	for _, name := range filesOn(t, disk) {
		if info, err := disk.Lstat(name); err == nil && path.Dir("/"+name) == path.Dir(batch.File) {
			size += info.Size()
		}
	}
	if size <= maxLogSize || size > 2*maxLogSize {
		t.Errorf("the log has %d bytes", size)
	}
	if target, err := disk.Readlink("." + batch.Link); target != batch.File {
		t.Errorf("the link leads to %q, %v", target, err)
	}

	if left, err := pruneLogs(disk, []string{"id"}); left != 1 || err != nil {
		t.Errorf("kept %d logs, %v", left, err)
	}
	if left, err := pruneLogs(disk, nil); left != 0 || err != nil {
		t.Errorf("kept %d logs, %v", left, err)
	}
	if got := filesOn(t, disk); !slices.Equal(got, []string{"var/log/pods/pod/main/notes"}) {
		t.Errorf("left %q", got)
	}
}
