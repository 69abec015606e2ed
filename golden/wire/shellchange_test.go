package wire

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// The reference is bash, which runs a line and then prints its state.
func TestLostChangesAreThoseOfARealShell(t *testing.T) {
	bash, err := exec.LookPath("bash")
	if err != nil {
		t.Skip(err)
	}
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "env.sh"), []byte("X=1"), 0o600); err != nil {
		t.Fatal(err)
	}
	state := func(line string) string {
		const printState = `wait; echo "$PWD ${X-} ${Y-} $-"; umask; alias; type -t f; trap; set -o; ulimit -c`
		cmd := exec.CommandContext(t.Context(), bash, "-c", "exec 3>&1 >/dev/null\n"+line+"\n{ "+printState+"; } >&3")
		cmd.Dir = dir
		cmd.Env = []string{"Y=1", "PATH=" + os.Getenv("PATH")}
		out, _ := cmd.Output()
		return string(out)
	}
	commands := []string{
		"cd /", "pushd / >/dev/null", "X=1", "X=$(ls)", "export X=1", "declare -x X=1", "readonly X=1", "unset Y",
		". ./env.sh", "source env.sh", "set -eu", "set -o pipefail", "umask 0751", "alias k=kubectl", "f() { ls; }",
		"trap ls USR1", `eval "$(cat env.sh)"`,

		"ls", "X=1 ls", "set", "set -o", "export", "export -p", "umask", "umask -S", "alias", "trap", "echo cd /",
		"sh -c 'cd /'", "eval ls", "env X=1 ls", "ls # cd /",
	}
	forms := []string{
		"C", "ls && C", "ls; C", "{ C\n}", "if ls; then C\nfi", "if false; then ls; else C\nfi", "false || C",
		"(C\n)", "ls | C", "{ C\n} &", "{ C\n} || exit 1", "{ C\n}; true",
	}
	unchanged := state("")
	for i, command := range commands {
		for j, form := range forms {
			if j > 0 && (i+j)%3 != 0 { // a sample keeps the test quick
				continue
			}
			line := strings.ReplaceAll(form, "C", command)
			if got := lostChange(line); (got != "") != (state(line) != unchanged) {
				t.Errorf("%q: got %q", line, got)
			}
		}
	}
}

func TestChangeThatItsLineUsesIsNotLost(t *testing.T) {
	for _, line := range []string{"cd a && ls", "cd a || exit 1; ls", "X=1; echo $X", ". ./env.sh && ls &", "cd 'a"} {
		if got := lostChange(line); got != "" {
			t.Errorf("%q: got %q", line, got)
		}
	}
}

func TestLinesWithoutAnyEffect(t *testing.T) {
	for line, want := range map[string]bool{
		"cd a": true, "cd a || exit 1": true, `export A="$B"; C=1`: true, "f() { rm a; }": true, "alias k=kubectl": true,

		"ls": false, "cd a && ls": false, "mkdir a && cd a": false, "cd a && ls && cd ..": false, ". ./deploy.sh": false,
		"A=$(kubectl create namespace a)": false, "export A=`ls`": false, "cd a >log": false, "trap ls EXIT": false,
	} {
		if got := onlyChangesShell(line); got != want {
			t.Errorf("%q: got %t", line, got)
		}
	}
}

func TestChangeAnywhereOnALine(t *testing.T) {
	for line, want := range map[string]string{
		"cd a && ls": "cd a", "ls; export A=1; ls": "export A=1", ". ./env.sh && ls": ". ./env.sh",

		"A=1 ls": "", "(cd a && ls)": "", "echo $(cd a; ls)": "", "ls | { cd a; ls; }": "", "cd a && ls &": "",
	} {
		if got := firstChangeIn(line); got != want {
			t.Errorf("%q: got %q, want %q", line, got, want)
		}
	}
}
