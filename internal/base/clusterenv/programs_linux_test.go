package clusterenv

import (
	"fmt"
	"os/exec"
	"strings"
	"testing"
)

const installProgram = `program() { mkdir -p "$(dirname "$1")"
	printf '#!/bin/sh\necho "%s $*"\n' $2 >"$1"; chmod +x "$1"; }
	`

func TestInstalledProgramsAreFoundAndSafe(t *testing.T) {
	const dirs = `"${GOPATH:-$HOME/go}/bin" "${KREW_ROOT:-$HOME/.krew}/bin" "${PYTHONUSERBASE:-$HOME/.local}/bin" \
		"${CARGO_HOME:-$HOME/.cargo}/bin"`
	const use = `name=tool; for dir in ` + dirs + `; do test "$(PATH=$dir $name 'a  b')" = 'mine a  b'; done
		`
	for _, variables := range []string{"", "GOPATH=~/it's KREW_ROOT=~/k PYTHONUSERBASE=~/py CARGO_HOME=~/rust/cargo"} {
		for _, change := range []string{"", `echo new >"$dir/$name"; rm "$dir/$name"`, `rm -r "$dir"`} {
			user := newUser(t)
			user = append(user, strings.Fields(strings.ReplaceAll(variables, "~", lookup(user, "HOME")))...)
			shell(t, user, installProgram+"for dir in "+dirs+`; do program "$dir/tool" mine; done`)
			warnings := runTest(t, user, use+"for dir in "+dirs+"; do :; "+change+"\ndone")
			if warnings != "" && !strings.Contains(change, "new") { // which leaves a file that may be wanted
				t.Errorf("with %q, after %q: %s", variables, change, warnings)
			}
			shell(t, user, use)
		}
	}
}

// The reference is the same line in the user's own home directory.
func TestInstalledScriptsCanBeSourcedAndExecuted(t *testing.T) {
	user := newUser(t)
	shell(t, user, `mkdir -p ~/.local/bin ~/.local/lib; cd ~/.local/bin; echo sibling >../lib/text
		printf '#!/bin/sh\ndeploy() { echo deployed $1; }\n' | tee helper ../lib/linked >library; ln -s ../lib/linked .
		printf '#!/bin/sh\ncat "${0%%/*}/../lib/text"\n' >tool; chmod +x helper linked tool`)
	home, env := enter(t, user)
	defer home.Close()
	for _, line := range []string{
		". ~/.local/bin/helper && deploy a", ". ~/.local/bin/library && deploy a", ". ~/.local/bin/linked && deploy a",
		"set -eu; line=mine; PATH=~/.local/bin:$PATH; . helper; deploy $line",
		"~/.local/bin/tool", "sh ~/.local/bin/tool", "cd ~/.local/bin; ./tool",
	} {
		for _, name := range []string{"sh", "bash", "zsh"} {
			if _, err := exec.LookPath(name); err != nil {
				continue
			}
			script := fmt.Sprintf("echo '%s' >helper; %s ./helper; %[2]s -c '%[1]s'", line, name)
			if got, want := shell(t, env, script), shell(t, user, script); got != want || want == "" {
				t.Errorf("%s printed %q, want %q", script, got, want)
			}
		}
	}
}

func TestGoInstallReplacesAProgramOfTheUser(t *testing.T) {
	cache, err := exec.CommandContext(t.Context(), "go", "env", "GOCACHE").Output()
	if err != nil {
		t.Fatal(err)
	}
	user := append(newUser(t), "GOTOOLCHAIN=local", "CGO_ENABLED=0", "GOCACHE="+strings.TrimSpace(string(cache)))
	const source = `go telemetry off; printf 'module hello\n' >go.mod; name=hello
		printf 'package main\nfunc main() { println("%s") }\n' $VERSION >main.go
		`
	shell(t, append(user, "VERSION=mine"), source+"go install")
	shell(t, user, "cp /bin/true ~/go/bin/other")
	for _, script := range []string{
		"verb=install\ngo $verb",                              // which only the program's origin reveals
		"name=other; echo module $name >go.mod; go install .", // which only the text reveals
		// A program that go starts can install any other.
		"verb=install\nname=other; echo module $name >go.mod; echo //go:generate go $verb >>main.go\ngo generate",
	} {
		runTest(t, append(user, "VERSION=new"), source+script+`
			test "$(~/go/bin/$name 2>&1)" = new`)
	}
	expect(t, user, "~/go/bin/hello; ~/go/bin/other", "mine")
}

// These are the conditions under which Krew installs a plugin.
func TestKrewCanInstallAPluginOfTheUser(t *testing.T) {
	user := newUser(t)
	shell(t, user, installProgram+`program ~/.krew/store/hi/v1/hi mine; mkdir ~/.krew/bin ~/.krew/receipts
		ln -s ~/.krew/store/hi/v1/hi ~/.krew/bin/kubectl-hi; touch ~/.krew/receipts/hi.yaml`)
	user = with(user, "PATH", lookup(user, "HOME")+"/.krew/bin:"+lookup(user, "PATH"))
	runTest(t, user, `cd ~/.krew; test -L bin/kubectl-hi; test -n "$(ls receipts)"; test ! -e receipts/hi.yaml`)
	runTest(t, user, `test "$(kubectl-hi)" = "mine "; test "$(ls -A ~)" = .kube`)
}

func TestCargoKeepsItsDownloadsAndKnowsItsPrograms(t *testing.T) {
	user := newUser(t)
	shell(t, user, installProgram+"program ~/.cargo/bin/tool mine; echo installed >~/.cargo/.crates.toml")
	runTest(t, user, `cd $CARGO_HOME; grep installed .crates.toml; echo changed >.crates.toml; touch registry/crate`)
	runTest(t, user, `cd $CARGO_HOME; grep installed .crates.toml; test -e registry/crate`)
	expect(t, user, "ls -A ~/.cargo", ".crates.toml bin")
}
