package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"
)

func TestFindsACallThatAPlatformLacks(t *testing.T) {
	dir, err := filepath.EvalSymlinks(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	err = os.CopyFS(dir, fstest.MapFS{
		"go.mod":       {Data: []byte("module sample\ngo 1.26\n")},
		"main.go":      {Data: []byte(`package main; import "sample/stop"; func main() { stop.Self() }`)},
		"stop/stop.go": {Data: []byte(`package stop; import "syscall"; func Self() { syscall.Kill(0, 0) }`)},
	})
	if err != nil {
		t.Fatal(err)
	}
	if err := check(dir, "darwin/arm64"); err != nil {
		t.Errorf("macOS: %v", err)
	}
	if err := check(dir, "windows/amd64"); !strings.Contains(fmt.Sprint(err), "undefined: syscall.Kill") {
		t.Errorf("Windows: got %v", err)
	}
}
