package main

import (
	"flag"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"testing"
)

var (
	all     = flag.Bool("all", false, "Plant every bug, and inject every fault")
	repeats = flag.Int("repeats", 1, "How often to test the correct operator")
)

// TestMain lets the test binary stand in for the operator, which saves a build.
func TestMain(m *testing.M) {
	if os.Getenv("BE_OPERATOR") != "" {
		main()
		return
	}
	os.Exit(m.Run())
}

// The two ways to give kuberow test the manifests.
var (
	separate = []string{"--setup", "crd.yaml", "--rbac", "rbac.yaml"}
	deployed = []string{"--deploy", "."}
)

func kuberow(t testing.TB) string {
	t.Helper()
	path := os.Getenv("KUBEROW")
	if path == "" {
		t.Skip("KUBEROW is not set: run make operator in the repository's root")
	}
	return path
}

func operator(flags string) string { return fmt.Sprintf("BE_OPERATOR=1 '%s' %s", os.Args[0], flags) }

func testCommand(t testing.TB, kuberow, operatorFlags string, flags []string) *exec.Cmd {
	return exec.CommandContext(t.Context(), kuberow, slices.Concat(
		[]string{"test", "--operator", operator(operatorFlags), "--keep", t.TempDir(), "--idle", "2s"},
		flags, []string{"--", "test.sh"})...)
}

// kuberowTest runs kuberow test with the operator's flags and its own, and checks the exit status and output.
func kuberowTest(t *testing.T, operatorFlags string, status int, want string, flags ...string) {
	t.Helper()
	if !slices.Contains(flags, "--deploy") {
		flags = slices.Concat(separate, flags)
	}
	cmd := testCommand(t, kuberow(t), operatorFlags, flags)
	out, err := cmd.CombinedOutput()
	t.Logf("%s", out)
	if cmd.ProcessState.ExitCode() != status || !regexp.MustCompile(want).Match(out) {
		t.Errorf("got %v; want exit status %d and output that matches %s", err, status, want)
	}
}

func TestFindsPlantedBugs(t *testing.T) {
	for _, c := range []struct {
		bug, fault, want string
		sample           bool
	}{
		{"crash", "crash", `shop data\[index.html\]: "Open" instead of "Closed"`, false},
		{"conflict", "conflict:update:configmaps:1", `"Open" instead of "Closed"`, false},
		{"lost-response", "lose:create:secrets:2", `secrets/default/shop-\*: should not exist`, false},
		{"stale-read", "stale:delete:secrets:1", `secrets/default/shop: deleted and created again`, true},
		{"missed-event", "drop", `script waits for .*configmaps/default/shop: missing`, false},
		{"hot-loop", "clean", `never converges\n +sites/default/shop/status: 50 update requests`, true},
		{"permission", "clean", `denied: patch configmaps`, false},
	} {
		if !c.sample && !*all {
			continue
		}
		t.Run(c.bug, func(t *testing.T) {
			t.Parallel()
			kuberowTest(t, "--bug "+c.bug, 1, "(?s)FAIL "+c.fault+":.*"+c.want, "--only", c.fault)
		})
	}
}

func TestCorrectOperatorPasses(t *testing.T) {
	t.Parallel()
	flags := []string{"--setup", "webhook.yaml", "--webhook-port", "0", "--golden", "state.yaml"}
	if !*all {
		flags = append(flags, "--only", "crash:create:secrets:1,drop:update:sites/status:4")
	}
	for range *repeats {
		kuberowTest(t, "--leader-elect --webhook-port $KUBEROW_WEBHOOK_PORT", 0, "0 findings from [1-9]", flags...)
	}
}

// The golden file shows that the webhook was called.
func TestDeployedOperatorPasses(t *testing.T) {
	t.Parallel()
	flags := slices.Concat(deployed, []string{"--golden", "state.yaml", "--upgrade-from", operator("")})
	if !*all {
		flags = append(flags, "--only", "upgrade,crash:create:secrets:1")
	}
	kuberowTest(t, "", 0, "0 findings from [1-9]", flags...)
}
