package datadir

import (
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"syscall"
	"testing"
	"time"
)

func TestReadOnlyDirectory(t *testing.T) {
	for _, files := range [][]string{
		{"cluster.db"},
		{"cluster.db", "cluster.db-wal"},
		{"cluster.db", "cluster.db-wal", "cluster.db-shm"},
	} {
		t.Run(files[len(files)-1], func(t *testing.T) {
			original := t.TempDir()
			dir := t.TempDir()
			out := t.TempDir()
			s := running(t, original, time.Now(), time.Now())
			if len(files) == 1 {
				must(t, s.Close())
			}
			for _, name := range files {
				must(t, exec.Command("cp", filepath.Join(original, name), dir).Run())
				must(t, os.Chmod(filepath.Join(dir, name), 0o644))
			}
			must(t, os.Chmod(filepath.Dir(dir), 0o755))
			must(t, os.Chmod(out, 0o777))
			must(t, os.Chmod(dir, 0o555))
			t.Cleanup(func() { must(t, os.Chmod(dir, 0o700)) })
			if os.Geteuid() == 0 { // root ignores permissions, so this thread accesses files as nobody
				runtime.LockOSThread()
				defer runtime.UnlockOSThread()
				must(t, syscall.Setfsuid(65534))
				defer func() { must(t, syscall.Setfsuid(0)) }()
			}
			wantError(t, os.WriteFile(filepath.Join(dir, "probe"), nil, 0o600), "permission denied")

			must(t, Check(t.Context(), dir, io.Discard))
			must(t, save(t.Context(), dir, databasePath(out), addNothing))
			must(t, Fork(t.Context(), dir, filepath.Join(out, "fork"), 0))
			for _, d := range []string{dir, out, filepath.Join(out, "fork")} {
				if got := query(t, d, `SELECT count(*) FROM live`); got != "2" {
					t.Errorf("%s has %s keys, want 2", d, got)
				}
			}
		})
	}
}
