package main

import (
	"archive/zip"
	"bytes"
	"crypto/sha256"
	"fmt"
	"os"
	"os/exec"
	"testing"
	"testing/fstest"
)

func TestRelease(t *testing.T) {
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	t.Chdir(t.TempDir())
	must(os.CopyFS(".", fstest.MapFS{
		"release/kuberow-linux-amd64":       {Data: []byte("#!/bin/sh\n")},
		"release/kuberow-windows-arm64.exe": {},
		"extras/LICENSE":                    {},
	}))
	must(release("release", "extras"))

	must(exec.Command("tar", "-xzf", "release/kuberow_linux_amd64.tar.gz").Run())
	must(fstest.TestFS(os.DirFS("kuberow_linux_amd64"), "kuberow", "LICENSE"))
	must(exec.Command("kuberow_linux_amd64/kuberow").Run())

	zipped, err := os.ReadFile("release/kuberow_windows_arm64.zip")
	must(err)
	files, err := zip.NewReader(bytes.NewReader(zipped), int64(len(zipped)))
	must(err)
	must(fstest.TestFS(files, "kuberow_windows_arm64/kuberow.exe", "kuberow_windows_arm64/LICENSE"))

	sums, err := os.ReadFile("release/SHA256SUMS")
	must(err)
	want := fmt.Appendf(nil, "%x  kuberow_windows_arm64.zip\n", sha256.Sum256(zipped))
	if !bytes.Contains(sums, want) || bytes.Count(sums, []byte("\n")) != 4 {
		t.Errorf("SHA256SUMS:\n%swant four lines, among them:\n%s", sums, want)
	}
}
