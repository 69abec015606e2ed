package sqlstore

import (
	"path/filepath"
	"strings"
	"syscall"
	"testing"
)

// A named pipe stands for a file system that cannot keep SQLite's shared memory.
func TestMissingSharedMemoryIsExplained(t *testing.T) {
	path := filepath.Join(t.TempDir(), "cluster.db")
	if err := syscall.Mkfifo(path+"-shm", 0o600); err != nil {
		t.Fatal(err)
	}
	_, err := Open(t.Context(), Options{Path: path})
	if err == nil || !strings.Contains(err.Error(), "shared memory") || !strings.Contains(err.Error(), "local disk") {
		t.Errorf("got %v, want the cause and the remedy", err)
	}
}

func TestFileSystemType(t *testing.T) {
	if got := fileSystemType("/proc/self"); got != "proc" {
		t.Errorf("got %q, want proc", got)
	}
}
