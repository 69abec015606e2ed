package play

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

func TestSSHGoesToKuberowOnlyForNodes(t *testing.T) {
	bin := t.TempDir()
	for _, name := range []string{"kuberow", "ssh"} {
		script := "#!/bin/sh\nprintf '%s|' " + name + " \"$@\"\nexit 7\n"
		err := os.WriteFile(filepath.Join(bin, name), []byte(script), 0o700)
		if err != nil {
			t.Fatal(err)
		}
	}
	t.Setenv("PATH", bin+":"+os.Getenv("PATH"))
	t.Setenv("HOME", bin)
	dialects := map[string]sshDialect{"sh": posixSSH, "bash": posixSSH, "zsh": posixSSH, "fish": fishSSH}
	for shell, dialect := range dialects {
		path, err := exec.LookPath(shell)
		if err != nil {
			t.Logf("%s is not installed", shell)
			continue
		}
		t.Run(shell, func(t *testing.T) {
			for line, want := range map[string]string{
				"ssh node-1":                   "kuberow|ssh|node-1|",
				"ssh root@node-2 'ls; id'":     "kuberow|ssh|root@node-2|ls; id|",
				"ssh -t node-1":                "kuberow|ssh|-t|node-1|",
				"ssh":                          "ssh|",
				"ssh -t node-1.invalid":        "ssh|-t|node-1.invalid|",
				"ssh work.invalid ping node-1": "ssh|work.invalid|ping|node-1|",
			} {
				cmd := exec.Command(path, "-c", dialect.define([]string{"node-1", "node-2"})+line)
				out, err := cmd.Output()
				if strings.TrimSpace(string(out)) != want || cmd.ProcessState.ExitCode() != 7 {
					t.Errorf("%s: got %q, %v; want %q and status 7", line, out, err, want)
				}
			}
		})
	}
}
