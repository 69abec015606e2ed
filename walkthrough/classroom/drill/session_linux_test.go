package drill

import (
	"os"
	"os/exec"
	"strings"
	"testing"

	"kuberow/walkthrough/classroom/play/typist"
)

func drillCommand(t *testing.T, args ...string) *exec.Cmd {
	t.Helper()
	self, err := os.Executable()
	must(t, err)
	cmd := exec.CommandContext(t.Context(), self, append([]string{"drill"}, args...)...)
	cmd.Dir = t.TempDir()
	cmd.Env = append(os.Environ(), "SHELL=/bin/sh", "XDG_CONFIG_HOME="+cmd.Dir)
	return cmd
}

func TestRecoveryIsNoticedWithoutACommand(t *testing.T) {
	t.Parallel()
	cmd := drillCommand(t, "32", "--faults=1")
	terminal := typist.Sit(t, cmd)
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
	wantText(t, runAfter(t, cmd, "drill", "submit", "--student=Ada"), "Wrote ada-drill-32-faults-1.handin")
	wantText(t, grade(t, cmd, "drill-32-faults-1", "ada-drill-32-faults-1.handin"), "Ada: 1 of 1")
	wantText(t, grade(t, cmd, "drill-32", "ada-drill-32-faults-1.handin"), `not "drill-32"`)
}

func grade(t *testing.T, drill *exec.Cmd, name, file string) string {
	t.Helper()
	return runAfter(t, drill, "lab", "grade", "--timeout=5m", name, file) // the machine may be busy
}

// runAfter runs kuberow in the directory and environment of a drill that has ended.
func runAfter(t *testing.T, drill *exec.Cmd, args ...string) string {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), drill.Path, args...)
	cmd.Dir = drill.Dir
	cmd.Env = drill.Env
	output, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%v: %v: %s", args, err, output)
	}
	return string(output)
}

func TestPipedInput(t *testing.T) {
	t.Parallel()
	cmd := drillCommand(t, "--seed=32", "--faults=1")
	cmd.Stdin = strings.NewReader(`kuberow drill check; echo status $?
kuberow drill 5
kuberow drill hint
kuberow drill submit --student Ben
kuberow drill solution
kubectl set selector service/web app=web
deadline=$(($(date +%s) + 300))
until kuberow drill check || [ "$(date +%s)" -gt $deadline ]; do :; done
`)
	output, err := cmd.CombinedOutput()
	must(t, err)
	wantText(t, strings.ReplaceAll(string(output), "drill 32 $ ", ""), "status 1", "type exit to leave",
		"Hint: Where does each Service", "One way to fix it", "200 OK", "with the help of the solution", "YOUR FIX")
	wantText(t, grade(t, cmd, "drill-32-faults-1", "ben-drill-32-faults-1.handin"), "503", "Ben: 0 of 1")
}

func TestUnsolvedPipedDrillFails(t *testing.T) {
	t.Parallel()
	cmd := drillCommand(t, "--seed=32", "--faults=1")
	cmd.Stdin = strings.NewReader("true\n")
	output, err := cmd.CombinedOutput()
	if cmd.ProcessState.ExitCode() != 1 {
		t.Errorf("got %v, want status 1", err)
	}
	wantText(t, string(output), "The shop was still down", "kuberow: the commands did not solve the drill")
}

func TestAdminDrillIsGraded(t *testing.T) {
	t.Parallel()
	cmd := drillCommand(t, "--level=admin", "--seed=6", "--faults=1")
	cmd.Stdin = strings.NewReader(`kuberow drill hint
kuberow drill submit --student Ben >/dev/null
` + adminFaults(t, "etcd-certificate")[0].Fix + `
deadline=$(($(date +%s) + 300))
until kuberow drill check || [ "$(date +%s)" -gt $deadline ]; do :; done
`)
	output, err := cmd.CombinedOutput()
	must(t, err)
	wantText(t, strings.ReplaceAll(string(output), "drill 6 $ ", ""), "500 Internal Server Error", "crictl ps -a",
		"YOUR FIX", "server.cert", "kuberow drill --level admin --seed 6 --faults 1")
	runAfter(t, cmd, "drill", "submit", "--level=admin", "--student=Ada", "6-faults-1")
	const name = "admin-drill-6-faults-1"
	wantText(t, grade(t, cmd, name, "ben-"+name+".handin"), "Ben: 0 of 1")
	wantText(t, grade(t, cmd, name, "ada-"+name+".handin"), "Ada: 1 of 1",
		"changed control-plane:/etc/kubernetes/manifests/etcd.yaml")
	if got := grade(t, cmd, "drill-6-faults-1", "ada-"+name+".handin"); !strings.Contains(got, "is not graded") {
		t.Errorf("it was accepted for the other level: %s", got)
	}
}

func TestUsageErrors(t *testing.T) {
	for args, want := range map[string]string{
		"hnit":        `unknown command "hnit"`,
		"hint":        "only in a drill's shell",
		"--faults=4":  "from 1 to 3",
		"--level=ops": "use app or admin",
		"--seed=a/b":  "invalid seed",
		"1 --seed=2":  "only one seed",
	} {
		cmd := drillCommand(t, strings.Fields(args)...)
		output, err := cmd.CombinedOutput()
		if cmd.ProcessState.ExitCode() != 2 || !strings.Contains(string(output), want) {
			t.Errorf("drill %s: %v: %s", args, err, output)
		}
	}
}
