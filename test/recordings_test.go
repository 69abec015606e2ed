package test

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"kuberow/test/e2e"
)

// TestRecordingsReplay runs the commands of golden/recordings/*.txt again, each file on a new kuberow, as kuberow replay does for everybody.
func TestRecordingsReplay(t *testing.T) {
	needBinary(t)
	files, err := filepath.Glob("../golden/recordings/*.txt")
	if err != nil || len(files) == 0 {
		t.Fatalf("no recordings: %v", err)
	}
	bin := t.TempDir()
	if err := os.Symlink(e2e.Kubectl(t), filepath.Join(bin, "kubectl")); err != nil {
		t.Fatal(err)
	}
	for _, file := range files {
		t.Run(filepath.Base(file), func(t *testing.T) {
			cmd := exec.Command(e2e.Kuberow(t), "replay", file)
			cmd.Env = append(os.Environ(), "PATH="+bin+string(os.PathListSeparator)+os.Getenv("PATH"))
			if out, err := cmd.CombinedOutput(); err != nil {
				t.Errorf("%v\n%s", err, out)
			}
		})
	}
}
