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
	h, err := OpenHome([]string{"HOME=" + filepath.Dir(path), ModeVariable + "=links"}, Commands{}, &out)
	if err := errors.Join(written, err); err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command("sh", "-ec", script)
	cmd.Dir = t.TempDir()
	cmd.Env = h.links.redirect(os.Environ())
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

func TestCommandsThatNeedTheFallback(t *testing.T) {
	user := newUser(t)
	dir := lookup(user, "HOME")
	shell(t, user, `cd; mkdir bin snaps 'my scripts'; touch bin/sudo bin/mount bin/helm snap; chmod u+s bin/mount
		ln -s ../snap snaps/helm; ln -s ../snap bin/yq
		echo '. "$(dirname "$0")/lib.sh"' >'my scripts/run.sh'; echo 'sudo id' >'my scripts/lib.sh'
		printf '#!/bin/sh\nexec sudo k3s' >bin/wrapper; printf 'all:\n\t@sudo id' >Makefile
		echo 'ls # without sudo' >plain.sh; echo 'command: sudo id' >pod.yaml`)
	obstacle := func(path, line string, root bool) error {
		env := with(user, "PATH", filepath.Join(dir, path))
		return readScripts(env, Commands{Dir: dir, Lines: []string{line}}).obstacle(root)
	}
	for line, want := range map[string]bool{
		"sudo id": true, "ls | xargs sudo rm": true, "ls && mount /mnt": true, "ls | yq .": true, "wrapper": true,
		"sh 'my scripts/run.sh'": true, "make all": true, `rm -rf "$HOME/.kube"`: true, "mv ~/.kube ~/old": true,
		"helm install mount .": false, "sh plain.sh": false, "kubectl apply -f pod.yaml": false, "doas id": false,
		"sh -c make": true, "${SUDO:-sudo} id": true, "timeout 9 mount": true, "cd bin && sh ./wrapper": true,
		`D="$HOME/.kube"; rm -rf "$D"`: true, "cd; rm -r .kube": true, `echo "no sudo here"; ls`: false,
		"echo a | sudo tee b": true, `D=~/.kube; rm "$D"/config`: false,
		"rm ~/.kube/config": false, "mv config ~/.kube/": false,
	} {
		if got := obstacle("bin", line, false); (got != nil) != want {
			t.Errorf("%s: the obstacle is %v", line, got)
		}
	}
	if obstacle("bin", "sudo id", true) != nil || obstacle("snaps", "helmfile sync", true) == nil {
		t.Error("root needs the fallback for a snap, but not for sudo")
	}
}

func TestAdviceNamesTheLink(t *testing.T) {
	for line, want := range map[string]bool{
		"kubectl apply -f ~/dir": true, `cp -r "$HOME"/dir x`: true, "cat ~/dir/file": false, "cat ~/missing": false,
	} {
		home, err := OpenHome(newUser(t), Commands{Lines: []string{line}}, t.Output())
		if err != nil {
			t.Fatal(err)
		}
		if advice := home.Advice(""); strings.Contains(advice, "~/dir as a symbolic link") != want {
			t.Errorf("%s: the advice is %q", line, advice)
		}
		home.Close()
	}
}

func TestUnknownModeIsRejected(t *testing.T) {
	if _, err := OpenHome(with(newUser(t), ModeVariable, "link"), Commands{}, t.Output()); err == nil {
		t.Error("a misspelled mode was accepted")
	}
}

func TestMovedFilesSurvive(t *testing.T) {
	for script, check := range map[string]string{
		`mv ~/dir/file ~/.kube/config`:                                  "cat ~/.kuberow-homes/kept-*/.kube/config-*",
		`SRC=dir; cp -a "$HOME/$SRC" backup; rm "$HOME/$SRC"/*`:         "cat ~/.kuberow-homes/kept-*/dir/file",
		`cp -a ~/d* .; rm ~/dir/*`:                                      "cat ~/.kuberow-homes/kept-*/dir/file",
		`echo inner >~/file; mv ~/file ~/dir/rc; ln -s ~/dir/rc ~/file`: "cat ~/file",
	} {
		user := newUser(t)
		shell(t, user, "echo server: private >~/kubeconfig")
		home, err := OpenHome(user, Commands{Lines: []string{script}}, t.Output())
		env, buildErr := Build(user, Cluster{Kubeconfig: filepath.Join(lookup(user, "HOME"), "kubeconfig")}, home)
		if err := errors.Join(err, buildErr); err != nil {
			t.Fatal(err)
		}
		shell(t, env, script)
		home.Close()
		expect(t, user, check, "inner")
	}
}
