//go:build unix

package clusterenv

import (
	"path/filepath"
	"testing"
)

func TestCommandsThatNeedMoreThanTheMount(t *testing.T) {
	user := newUser(t)
	dir := lookup(user, "HOME")
	shell(t, user, `cd; mkdir bin snaps 'my scripts'; touch bin/sudo bin/mount bin/helm snap; chmod u+s bin/mount
		ln -s ../snap snaps/helm; ln -s ../snap bin/yq
		echo '. "$(dirname "$0")/lib.sh"' >'my scripts/run.sh'; echo 'sudo id' >'my scripts/lib.sh'
		printf '#!/bin/sh\nexec sudo k3s' >bin/wrapper; printf 'all:\n\t@sudo id' >Makefile
		echo 'ls # without sudo' >plain.sh; echo 'command: sudo id' >pod.yaml`)
	obstacle := func(path, line string, root bool) bool {
		env := with(user, "PATH", filepath.Join(dir, path))
		s := readScripts(env, Commands{Dir: dir, Lines: []string{line}})
		return !s.workUnderMount(root) || s.needPrivateHome()
	}
	for line, want := range map[string]bool{
		"sudo id": true, "ls | xargs sudo rm": true, "ls && mount /mnt": true, "ls | yq .": true, "wrapper": true,
		"sh 'my scripts/run.sh'": true, "make all": true, `rm -rf "$HOME/.kube"`: true, "mv ~/.kube ~/old": true,
		"helm install mount .": false, "sh plain.sh": false, "kubectl apply -f pod.yaml": false, "doas id": false,
		"sh -c make": true, "${SUDO:-sudo} id": true, "timeout 9 mount": true, "cd bin && sh ./wrapper": true,
		`D="$HOME/.kube"; rm -rf "$D"`: true, "cd; rm -r .kube": true, `echo "no sudo here"; ls`: false,
		"echo a | sudo tee b": true, `D=~/.kube; rm "$D"/config`: false,
		"rm ~/.kube/config": false, "mv config ~/.kube/": false,
		"bash -lc id": true, "/bin/bash -e --login": true, "sh -i": true, "env fish -c id": true,
		"sh -c 'ls -l'": false, "./run.sh -l": false, "ssh -i key host": false, "kubectl get pod swordfish": false,
	} {
		if got := obstacle("bin", line, false); got != want {
			t.Errorf("%s: got %t", line, got)
		}
	}
	if obstacle("bin", "sudo id", true) || !obstacle("snaps", "helmfile sync", true) {
		t.Error("root cannot use the mount with a snap, but can with sudo")
	}
}

func TestUnknownModeIsRejected(t *testing.T) {
	for _, mode := range []string{"links", "mount", "privat"} {
		if _, err := OpenHome(with(newUser(t), ModeVariable, mode), Commands{}, t.Output()); err == nil {
			t.Errorf("%s was accepted", mode)
		}
	}
}
