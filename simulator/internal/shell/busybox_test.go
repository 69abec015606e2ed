package shell

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"kuberow/simulator/internal/coreutils"
)

func comparedScripts(t testing.TB) (scripts []string) {
	for _, name := range []string{"testdata/language.txt", "testdata/programs.txt"} {
		data, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		for line := range strings.SplitSeq(string(data), "\n") {
			if more, ok := strings.CutPrefix(line, "\t"); ok {
				scripts[len(scripts)-1] += "\n" + more
			} else if line != "" && line[0] != '#' {
				scripts = append(scripts, line)
			}
		}
	}
	return scripts
}

// TestAgreesWithBusyBox compares standard output, standard error and exit status with Debian's busybox-static.
// A script is one line, continued by lines that begin with a tab. "~ " marks one whose standard error differs.
// The scripts really run, in an empty temporary directory: they must touch no other files and no other processes.
func TestAgreesWithBusyBox(t *testing.T) {
	busybox, err := exec.LookPath("busybox")
	if err != nil {
		t.Skip("busybox is not installed")
	}
	bin := t.TempDir()
	for _, name := range coreutils.Applets() {
		if err := os.Symlink(busybox, filepath.Join(bin, name)); err != nil {
			t.Fatal(err)
		}
	}
	scripts := comparedScripts(t)
	t.Logf("%d scripts", len(scripts))
	if len(scripts) < 200 {
		t.Error("want at least 200 scripts")
	}
	for _, text := range scripts {
		text, wordingDiffers := strings.CutPrefix(text, "~ ")
		var stdout, stderr strings.Builder
		reference := &exec.Cmd{
			Path: busybox, Args: []string{"sh", "-c", "umask 022; " + text}, Dir: t.TempDir(),
			Env: []string{"PATH=" + bin, "TZ=UTC"}, Stdout: &stdout, Stderr: &stderr,
		}
		err := reference.Run()
		if reference.ProcessState == nil {
			t.Fatal(err)
		}
		b := newBox(t).run(t, text)
		status := reference.ProcessState.ExitCode()
		if b.exit.Code != status || b.stdout.String() != stdout.String() ||
			!wordingDiffers && b.stderr.String() != stderr.String() {
			t.Errorf("%s\n got %d %q %q\nwant %d %q %q",
				text, b.exit.Code, &b.stdout, &b.stderr, status, &stdout, &stderr)
		}
	}
}
