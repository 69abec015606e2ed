//go:build !windows

package wire

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

var draftCount = flag.Int("drafts", 25, "number of generated drafts to compare with each shell")

// generateDraft returns lines that change a shell, fail, and print what they find.
func generateDraft(seed int) (lines []string) {
	random := rand.New(rand.NewPCG(uint64(seed), 0))
	pick := func(choices ...string) string { return choices[random.IntN(len(choices))] }
	for range 6 + random.IntN(8) {
		command := pick(
			"cd DIR", "cd DIR", "cd - >/dev/null", "NAME=VALUE", "NAME=VALUE", "export NAME=VALUE", "export NAME",
			"unset NAME", "unset NAME; NAME=VALUE", "NAME=VALUE true", `. "$ROOT/env.sh"`, `. "$ROOT/fails.sh"`,
			`eval "$(echo NAME=evaluated)"`, "NAME=$(exit 4)", "false", "(NAME=VALUE; cd /)", "set -a", "set +a", "set -f",
			"umask 027", "IFS=:", "alias say='echo \"$A\" aliased'", "unalias say", "say it", "PATH=$ROOT:$PATH",
			"for NAME in 1 2; do :; done", "read NAME <\"$ROOT/env.sh\"", "trap : EXIT",
		)
		form := pick("%s", "%s", "%s", "%s && echo ok", "%s || echo failed", "%s; (exit 3)", "true && %s # it's a comment")
		lines = append(lines, strings.NewReplacer(
			"DIR", pick("app", `"$ROOT/with space"`, `"$ROOT/link"`, "..", "missing", `"$ROOT"`, ""),
			"NAME", pick("A", "B", "INHERITED"),
			"VALUE", pick("plain", "", `"it's"`, `'a  "b" $c \d'`, `"$A-$B"`, `"$PWD"`, `'*'`, "é☃", "'x;y # z'",
				`"$(printf 'one\nB=two\n\tthree')"`, `"$(printf '\377\001\r\n.')"`, `'\'`, "~"),
		).Replace(fmt.Sprintf(form, command)))
		if random.IntN(3) == 0 {
			lines = append(lines, printState)
		}
	}
	return append(lines, printState)
}

const printState = `printf '[%s]' "$?" "${A-unset}" "${B-unset}" "${INHERITED-unset}" $A "$PWD" "${OLDPWD-}"; ` +
	`umask; pwd -P; printenv A B INHERITED PATH; echo "$ROOT"/*.sh`

func newDraftDir(t *testing.T) (dir string, env []string) {
	t.Helper()
	dir = t.TempDir()
	setup := exec.CommandContext(t.Context(), "sh", "-ec", `mkdir -p app/app 'with space'; ln -s app/app link
		echo 'export A="from a file"; B=local; cd "$ROOT/app"' >env.sh; echo 'B=before; return 2; B=after' >fails.sh`)
	setup.Dir = dir
	if out, err := setup.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	return dir, []string{"PATH=" + os.Getenv("PATH"), "ROOT=" + dir, "HOME=" + dir + "/app", "INHERITED=given"}
}

// runShared returns the output of each line, followed by its exit status.
func runShared(t *testing.T, dir string, env []string, lines ...string) string {
	t.Helper()
	shell := Shell{Dir: dir, Env: env, shared: &sharedShell{dir: t.TempDir()}}
	var all strings.Builder
	for _, line := range lines {
		out, exit, err := shell.Run(t.Context(), line)
		if err != nil {
			return all.String() + err.Error()
		}
		shell.keepState(exit)
		fmt.Fprintf(&all, "%s? %d\n", out, exit)
	}
	return all.String()
}

// forEachShell runs a test with each of the programs that are sh on Debian, macOS and Alpine.
func forEachShell(t *testing.T, test func(t *testing.T)) {
	for _, name := range []string{"sh", "bash", "busybox"} {
		program, err := exec.LookPath(name)
		if err != nil {
			t.Logf("%s is not installed", name)
			continue
		}
		t.Run(name, func(t *testing.T) {
			bin := t.TempDir()
			if err := os.Symlink(program, filepath.Join(bin, "sh")); err != nil {
				t.Fatal(err)
			}
			t.Setenv("PATH", bin+":"+os.Getenv("PATH"))
			test(t)
		})
	}
}

func TestSharedLinesPrintWhatOneShellPrints(t *testing.T) {
	forEachShell(t, func(t *testing.T) {
		dir, env := newDraftDir(t)
		for seed := range *draftCount {
			var lines []string
			var typed strings.Builder
			for _, line := range generateDraft(seed) {
				line = "exec 2>/dev/null; " + line // a shell's messages have line numbers
				lines = append(lines, line)
				fmt.Fprintf(&typed, "%s\nstatus=$?; echo \"? $status\"; (exit \"$status\")\n", line)
			}
			terminal := exec.CommandContext(t.Context(), "sh")
			terminal.Dir = dir
			terminal.Env = env
			terminal.Stdin = strings.NewReader(typed.String())
			want, _ := terminal.Output() // the last line may fail
			if got := runShared(t, dir, env, lines...); got != string(want) {
				t.Errorf("seed %d:\n%s\nprinted\n%s\nwant\n%s", seed, strings.Join(lines, "\n"), got, want)
			}
		}
	})
}

// One shell is no reference for these lines, which end it or are not POSIX.
func TestSharedShellOutlivesItsLines(t *testing.T) {
	forEachShell(t, func(t *testing.T) {
		for lines, want := range map[string]string{
			"A=1; exit 3\necho $? $A":                             "? 3\n3 1\n? 0\n",
			"A=1\nA=2; exec echo replaced\necho $A":               "? 0\nreplaced\n? 0\n1\n? 0\n",
			"set -eu\nA=1; false; A=2\necho $A; false; echo more": "? 0\n? 1\n1\n? 1\n",
			"A=1\necho 'open\necho $A":                            "1\n? 0\n",
			"A=secret\nset -x\necho 1":                            "? 0\n? 0\n+ echo 1\n1\n? 0\n",
			"set -C\nA=1\necho $A":                                "? 0\n? 0\n1\n? 0\n",
			"readonly A=1\n(A=2) 2>/dev/null || echo $A":          "? 0\n1\n? 0\n",
			"source env.sh\necho $A $B ${PWD##*/}":                "? 0\nfrom a file local app\n? 0\n",
			"mkdir a; cd a\nrmdir ../a\necho ran":                 "leave a directory before you delete it",
			"alias set=false pwd=false\nA=1\necho $A":             "? 0\n? 0\n1\n? 0\n",
		} {
			dir, env := newDraftDir(t)
			got := runShared(t, dir, env, strings.Split(lines, "\n")...)
			if got = strings.ReplaceAll(got, "++", "+"); !strings.HasSuffix(got, want) { // bash marks what eval runs
				t.Errorf("%s\nprinted %q, want it to end in %q", lines, got, want)
			}
		}
	})
}

// A run that is killed leaves its directory behind.
func TestSharedStateIsNotOnDiskWhileALineRuns(t *testing.T) {
	dir := t.TempDir()
	env := []string{"PATH=" + os.Getenv("PATH"), "INHERITED=token-1"}
	shell := Shell{Dir: dir, Env: env, shared: &sharedShell{dir: dir}}
	for _, line := range []string{"A=token-2", `! grep -r token- . && test "$A" = token-2`} {
		if out, exit, err := shell.Run(t.Context(), line); err != nil || exit != 0 {
			t.Fatalf("%s: status %d, %v\n%s", line, exit, err, out)
		}
		shell.keepState(0)
	}
}
