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

// afterScript runs a script in a home directory with one file, and returns that file and the warnings.
func afterScript(t *testing.T, name, content, script string) (after, warnings string) {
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
	ran := cmd.Run()
	h.Close()
	text, err := os.ReadFile(path)
	if err := errors.Join(ran, err); err != nil {
		t.Fatal(err)
	}
	return string(text), out.String()
}

func TestABackupOfALinkIsNotSilentlyLost(t *testing.T) {
	const script = "cp -a ~/$f saved; echo changed >~/$f; mv saved ~/$f"
	if got, _ := afterScript(t, ".gitconfig", "mine", "f=.gitconfig;"+script); got != "mine" {
		t.Errorf("the file has %q", got)
	}
	if _, warnings := afterScript(t, "notes", "mine", "f=notes;"+script); !strings.Contains(warnings, "cp -L") {
		t.Errorf("the warnings are %q", warnings)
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
