//go:build linux

package main

import (
	"os/exec"
	"slices"
	"strings"
	"testing"
)

// dryRun makes the steps print the arguments of each make that they would run.
const dryRun = `
. .ci/steps.sh
noskip=GOTEST=SUITE
make() { echo "make $*"; }
isolate() { while [ "$1" != make ]; do shift; done; "$@"; }
unshare() { echo "unshare $*"; }
mkdir() { :; }
`

func inSteps(t *testing.T, script string) string {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), "bash", "-euc", dryRun+script)
	cmd.Dir = repository
	cmd.Env = append(outsideMake(), "ENGINE=", "KUBEROW_CI_ENGINE=")
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%s: %v\n%s", script, err, out)
	}
	return string(out)
}

func TestCIRunsEveryTest(t *testing.T) {
	commands := inSteps(t, `for step in "${required[@]}" "${parts[@]}"; do "step_$step"; done`)
	var recipes strings.Builder
	for _, arguments := range matches(t, `(?m)^make ((?:test|test-long|compat) .*)`, commands) {
		recipes.WriteString(runMake(t, append(strings.Fields(arguments), "--dry-run")...))
	}
	checkEachTestRunsOnce(t, recipes.String())

	// The other tests are in nested modules, or need a build tag or an option.
	targets := strings.Fields(matches(t, `(?m)^test-all:([^#]*)`, read(t, "Makefile"))[0])
	targets = append(targets, "vet", "lint", "crosscheck", "compat", "release", "race", "fuzz", "nodes", "conformance",
		"pods-sample", "ENGINE=docker-20.10", "ENGINE=rootless-podman")
	for _, target := range targets {
		if !slices.Contains(strings.Fields(commands), target) {
			t.Errorf("no step of .ci/run runs make with %s", target)
		}
	}
}

func TestCIListsEveryStep(t *testing.T) {
	sorted := func(names string) []string { return slices.Sorted(strings.FieldsSeq(names)) }
	defined := sorted(strings.ReplaceAll(inSteps(t, `compgen -A function step_`), "step_", ""))
	for where, names := range map[string]string{
		".ci/steps.sh": inSteps(t, `echo "${required[@]}" "${parts[@]}" platforms`),
		"the workflow": strings.Join(matches(t, `, steps: ([a-z -]+)\}`, read(t, ".github/workflows/ci.yml")), " "),
	} {
		if listed := sorted(names); !slices.Equal(listed, defined) {
			t.Errorf("%s lists the steps %s, want %s", where, listed, defined)
		}
	}
}
