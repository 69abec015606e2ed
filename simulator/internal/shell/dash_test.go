package shell

import (
	"errors"
	"os/exec"
	"testing"
)

func TestDashLacksTheExtensionsOfAsh(t *testing.T) {
	for _, c := range []struct {
		script, want string
		status       int
	}{
		{script: `[[ a == a ]]`, status: 127},
		{script: `if [[ -n a ]]; then echo yes; else echo no; fi`, want: "no\n"},
		{script: `[[ a || echo ]]`, want: "]]\n"},
		{script: "echo `[[ a ]]; echo $?` $([[ a ]]; echo $?) '[['", want: "127 127 [[\n"},
		{script: `set -e; source /dev/null; echo continued`, status: 127},
		{script: `. /dev/null; command -v source || echo none`, want: "none\n"},
		{script: `let a=1; echo $? $a`, want: "127\n"},
		{script: `history`, status: 127},
		{script: `function f() { echo a; }; f`, status: 2},
		{script: `false &>/dev/null; echo $?`, want: "0\n"},
		{script: `echo a &>>/dev/null; wait`, want: "a\n"},
		{script: `echo "[$RANDOM]"; RANDOM=a; echo $RANDOM`, want: "[]\na\n"},
	} {
		b := newBox(t).run(t, "rm /bin/[[; dash -c "+quote(c.script)) // that program is BusyBox's
		if b.stdout.String() != c.want || b.exit.Code != c.status {
			t.Errorf("%s: got %q and status %d, want %q and %d", c.script, &b.stdout, b.exit.Code, c.want, c.status)
		}
		dash := exec.CommandContext(t.Context(), "dash", "-c", c.script)
		out, err := dash.Output()
		if !errors.Is(err, exec.ErrNotFound) && (string(out) != c.want || dash.ProcessState.ExitCode() != c.status) {
			t.Errorf("%s: the real dash returned %q and %v", c.script, out, err)
		}
	}
}

func TestDashGivesNoResultForSubstrings(t *testing.T) {
	for _, script := range []string{`v=abc; echo ${v:1:1}`, `v=abc; echo ${v/a/b}`} {
		if b := newBox(t).run(t, "dash -c "+quote(script)); b.exit.NotSimulated == nil {
			t.Errorf("%s: got %q", script, &b.stdout)
		}
	}
}
