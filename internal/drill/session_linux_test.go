package drill

import (
	"os"
	"os/exec"
	"strings"
	"testing"

	"kuberow/walkthrough/play/typist"
)

func drillCommand(t *testing.T, args ...string) *exec.Cmd {
	t.Helper()
	self, err := os.Executable()
	must(t, err)
	cmd := exec.CommandContext(t.Context(), self, append([]string{"drill"}, args...)...)
	cmd.Env = append(os.Environ(), "SHELL=/bin/sh")
	return cmd
}

func TestRecoveryIsNoticedWithoutACommand(t *testing.T) {
	t.Parallel()
	terminal := typist.Sit(t, drillCommand(t, "32", "--faults=1"))
	opening := terminal.Until("drill 32 $ ")
	wantText(t, opening, "seed 32", "503 Service Unavailable")
	if strings.Count(opening, "\n") >= 23 || strings.Contains(opening, "endpoints") {
		t.Errorf("the opening screen is too long, or reveals the cause:\n%s", opening)
	}
	// Like any other client, this kubectl does not report to the drill.
	terminal.Type("KUBEROW_HEARD= kubectl set selector service/web app=web")
	wantText(t, terminal.Until("for a prompt"), "Requests succeed again", "web → frontend", "frontend → web")
	terminal.Type("exit")
	wantText(t, terminal.End(), "kuberow drill --seed 32 --faults 1")
}

func TestPipedInput(t *testing.T) {
	t.Parallel()
	cmd := drillCommand(t, "--seed=32", "--faults=1")
	cmd.Stdin = strings.NewReader(`kuberow drill check; echo status $?
kuberow drill 5
kuberow drill hint
kuberow drill solution
kubectl set selector service/web app=web
deadline=$(($(date +%s) + 300))
until kuberow drill check || [ "$(date +%s)" -gt $deadline ]; do :; done
`)
	output, err := cmd.CombinedOutput()
	must(t, err)
	wantText(t, strings.ReplaceAll(string(output), "drill 32 $ ", ""), "status 1", "type exit to leave",
		"Hint: Where does each Service", "One way to fix it", "200 OK", "with the help of the solution", "YOUR FIX")
}

func TestUsageErrors(t *testing.T) {
	for args, want := range map[string]string{
		"hnit":       `unknown command "hnit"`,
		"hint":       "only in a drill's shell",
		"--faults=4": "from 1 to 3",
		"--seed=a/b": "invalid seed",
		"1 --seed=2": "only one seed",
	} {
		cmd := drillCommand(t, strings.Fields(args)...)
		output, err := cmd.CombinedOutput()
		if cmd.ProcessState.ExitCode() != 2 || !strings.Contains(string(output), want) {
			t.Errorf("drill %s: %v: %s", args, err, output)
		}
	}
}
