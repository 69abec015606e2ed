//go:build !windows

package replay

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"kuberow/golden/internal/recording"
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
			"f() { NAME=VALUE; echo \"in $1\"; return 5; }", "f() {\n\tcd DIR\n}", "f called", "set -- VALUE two", "shift 0",
			"{ (exit 6) & wait $!; }", "{ sleep 600 & JOB=$!; kill $JOB; wait $JOB; }", "pushd DIR >/dev/null", "popd",
			"{ trap 'echo caught' USR1; kill -USR1 $$; }", "{ cat <<END\n$A  \n\n| b\n$ c\nEND\n}", "echo a \\\n| tr a b",
			"if false\nthen :\nelse NAME=VALUE\nfi", "echo 'two\n! lines'", "false | true", "ulimit -n 200", "exec 3>&1",
			"set -o | grep -q pipefail && set -o pipefail",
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

const printState = `printf '[%s]' "$?" "${A-unset}" "${B-unset}" "${INHERITED-unset}" $A "$PWD" "${OLDPWD-}" "$@"; ` +
	`ulimit -n; umask; pwd -P; printenv A B INHERITED PATH; echo "$ROOT"/*.sh`

func newDraftDir(t *testing.T) (dir string, env []string) {
	t.Helper()
	dir = t.TempDir()
	setup := exec.CommandContext(t.Context(), "sh", "-ec", `mkdir -p .shell app/app 'with space'; ln -s app/app link
		echo 'export A="from a file"; B=local; cd "$ROOT/app"' >env.sh; echo 'B=before; return 2; B=after' >fails.sh`)
	setup.Dir = dir
	if out, err := setup.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	return dir, []string{"PATH=" + os.Getenv("PATH"), "ROOT=" + dir, "HOME=" + dir + "/app", "INHERITED=given"}
}

// runDraft returns the output of each command of a file, followed by its exit status.
func runDraft(t *testing.T, name, dir string, env []string, commands ...string) string {
	t.Helper()
	f, err := recording.Parse("$ " + strings.Join(commands, "\n$ "))
	if err != nil {
		t.Fatalf("%v in\n%s", err, strings.Join(commands, "\n"))
	}
	s, err := startShell(t.Context(), name, filepath.Join(dir, ".shell"), func(cmd *exec.Cmd) {
		cmd.Dir = dir
		cmd.Env = env
	})
	defer s.close()
	if err != nil {
		t.Fatal(err)
	}
	var all strings.Builder
	for _, step := range f.Steps {
		out, exit, err := s.run(t.Context(), step.Command)
		if err != nil {
			return all.String() + err.Error()
		}
		fmt.Fprintf(&all, "%s? %d\n", out, exit)
	}
	return all.String()
}

// forEachShell runs a test with bash, and with each of the programs that are sh on Debian, macOS and Alpine.
func forEachShell(t *testing.T, test func(t *testing.T, name string)) {
	for _, c := range [][2]string{{"bash", "bash"}, {"sh", "sh"}, {"sh", "bash"}, {"sh", "busybox"}} {
		program, err := exec.LookPath(c[1])
		if err != nil {
			t.Logf("%s is not installed", c[1])
			continue
		}
		t.Run(c[1]+" as "+c[0], func(t *testing.T) {
			bin := t.TempDir()
			if err := os.Symlink(program, filepath.Join(bin, c[0])); err != nil {
				t.Fatal(err)
			}
			t.Setenv("PATH", bin+":"+os.Getenv("PATH"))
			test(t, c[0])
		})
	}
}

func TestDraftsPrintWhatOneShellPrints(t *testing.T) {
	forEachShell(t, func(t *testing.T, name string) {
		dir, env := newDraftDir(t)
		for seed := range *draftCount {
			commands := append([]string{"exec 2>/dev/null"}, generateDraft(seed)...) // a shell's messages have line numbers
			var typed strings.Builder
			typed.WriteString("shopt -s expand_aliases 2>/dev/null || :\n")
			for _, command := range commands {
				fmt.Fprintf(&typed, "%s\nstatus=$?; echo \"? $status\"; (exit \"$status\")\n", command)
			}
			terminal := exec.CommandContext(t.Context(), name)
			terminal.Dir = dir
			terminal.Env = env
			terminal.Stdin = strings.NewReader(typed.String())
			want, _ := terminal.Output() // the last line may fail
			if got := runDraft(t, name, dir, env, commands...); got != string(want) {
				t.Errorf("seed %d:\n%s\nprinted\n%s\nwant\n%s", seed, strings.Join(commands, "\n"), got, want)
			}
		}
	})
}

func TestDriverStaysOutOfSight(t *testing.T) {
	forEachShell(t, func(t *testing.T, name string) {
		cases := map[string]string{
			"A=1; exit 3\necho $A":                                     errShellEnded.Error(),
			"set -eu\nfalse && true\necho $?\nfalse":                   "? 0\n? 1\n1\n? 0\n" + errShellEnded.Error(),
			"A=secret\nset -x\necho 1":                                 "? 0\n? 0\n+ echo 1\n1\n? 0\n",
			"set -aC\nA=1\nenv | grep -E '^(A=|kuberow)'":              "? 0\nA=1\n? 0\n",
			"source env.sh\necho $A $B ${PWD##*/}":                     "? 0\nfrom a file local app\n? 0\n",
			"alias set=false read=false\nA=1\necho $A":                 "? 0\n? 0\n1\n? 0\n",
			"set >list; typeset -f >>list; :\ncat list >&2\necho last": "? 0\nlast\n? 0\n",
			"set -x\nwait":                               "? 0\n+ wait\n? 0\n",
			"printf open\necho a >/dev/stderr":           "open? 0\na\n? 0\n",
			"cd missing 2>a\n:\ncd missing 2>b\ncmp a b": "? 0\n",
		}
		if name == "bash" {
			cases["false | true\necho ${PIPESTATUS[*]}"] = "1 0\n? 0\n"
			cases["echo $((1/0))\necho $?"] = "1\n? 0\n"
			cases["echo a; echo @(b)"] = errSyntax.Error() // without extglob
		}
		for commands, want := range cases {
			dir, env := newDraftDir(t)
			got := runDraft(t, name, dir, env, strings.Split(commands, "\n")...)
			if got = strings.ReplaceAll(got, "++", "+"); !strings.HasSuffix(got, want) { // bash marks what eval runs
				t.Errorf("%s\nprinted %.300q, want it to end in %q", commands, got, want)
			}
		}
	})
}
