package killercoda

import (
	"archive/zip"
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"testing"
)

// The archive has the example scenario of c5f1393, and an attempt that its binary saved, without keys and caches.
// The student had solved the first step, written a file, and started a pod that requests 8 CPUs.
func TestReleasedAttemptResumes(t *testing.T) {
	t.Parallel()
	u := newUser(t)
	files, err := zip.OpenReader("testdata/attempt-c5f1393.zip")
	u.check(err)
	defer func() { u.check(files.Close()) }()
	released := filepath.Join(u.home, "released")
	u.check(os.CopyFS(released, files))
	source := filepath.Join(released, "kiosk")
	home := fmt.Sprintf("%s/.config/kuberow/scenarios/%.8x", u.home, sha256.Sum256([]byte(source)))
	u.check(os.MkdirAll(home, 0o700))
	u.check(os.Rename(filepath.Join(released, "attempt"), filepath.Join(home, "attempt-1")))

	shell := u.open(source)
	shell.prompt("Resuming", "Step 2 of 2")
	shell.enter("cat notes", "kept")
	shell.leave()

	shell = u.open(source) // as this version saved it
	shell.prompt("Resuming", "Step 2 of 2")
	shell.enter("k get nodes -o jsonpath='{..allocatable.cpu}'; echo", "32 32")
	shell.enter("k wait --for=condition=Ready --timeout=3m pod/large", "condition met")
	shell.enter("ssh node01 touch visited; kuberow lesson check", "Solved.")
	shell.enter("kuberow lesson submit --student=Ada", "Wrote")
	shell.leave()
	u.want(u.run("lab", "grade", "--timeout=5m", source, "ada-scenario-kiosk.handin"), "Ada: 1 of 1")
}
