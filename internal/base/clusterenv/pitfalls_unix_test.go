//go:build unix

package clusterenv

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// afterScript runs a script in a home directory with one file, and returns that directory and the warnings.
func afterScript(t *testing.T, name, content, script string) (home, warnings string) {
	t.Helper()
	path := filepath.Join(t.TempDir(), name)
	written := os.WriteFile(path, []byte(content), 0o600)
	var out strings.Builder
	h, err := OpenHome([]string{"HOME=" + filepath.Dir(path)}, &out)
	if err := errors.Join(written, err); err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command("sh", "-ec", script)
	cmd.Dir = t.TempDir()
	cmd.Env = h.redirect(os.Environ())
	err = cmd.Run()
	h.Close()
	if err != nil {
		t.Fatal(err)
	}
	return filepath.Dir(path), out.String()
}

func TestABackupOfALinkIsNotSilentlyLost(t *testing.T) {
	for backup, script := range map[string]string{
		"notes":     "cp -a ~/notes saved; echo changed >~/notes; mv saved ~/notes",
		"notes.bak": "cp -a ~/notes ~/notes.bak; echo changed >~/notes",
	} {
		home, warnings := afterScript(t, "notes", "mine", script)
		got, err := os.ReadFile(filepath.Join(home, backup))
		if string(got) != "mine" || !strings.Contains(warnings, "cp -L") {
			t.Errorf("%s: got %q and %v, with the warnings %q", script, got, err, warnings)
		}
	}
}

func TestStartupFilesThatSetKubeconfig(t *testing.T) {
	for line, want := range map[string]bool{
		"export KUBECONFIG=/work/prod":                true,
		"set -gx KUBECONFIG /work/prod":               true,
		"# export KUBECONFIG=/work/prod":              false,
		"export KUBECONFIG=${KUBECONFIG:-/work/prod}": false,
		"export KUBECONFIG=$HOME/.kube/prod":          false,
	} {
		if _, warnings := afterScript(t, ".zshenv", line, ":"); strings.Contains(warnings, ".zshenv") != want {
			t.Errorf("%s: the warnings are %q", line, warnings)
		}
	}
}
