package lab

import (
	"os/exec"
	"regexp"
	"strings"
	"testing"
)

// The grader of rotate-secret cannot run a probe, so its reading of one is compared with what a shell does.
func TestProbeVerdictsAgreeWithTheShell(t *testing.T) {
	guard := regexp.MustCompile(`(?s)\nguard AS \(.*?\n\)`).Find(mustOpen(t, "rotate-secret").files["grade.sql"])
	query := `WITH probe(command, ready) AS (SELECT ?, 1),` + string(guard) + ` SELECT can_fail FROM guard`
	db, _ := releasedDatabase(t)
	scripts := []string{
		`true`, `echo /app/call`, `echo $(/app/call)`, `[ "$(/app/call)" = accepted ]`,
		`if /app/call; then exit 0; else exit 1; fi`, `if ! /app/call; then exit 1; fi`, `if /app/call; then :; fi`,
	}
	for _, head := range []string{"", "set -e\n", "echo checking; ", "cd / && "} {
		for _, tail := range []string{
			"", "\n", " >/dev/null 2>&1", " || exit 1", " || exit", " || false", " && echo ok", "; exit $?",
			" | grep -q accepted", " || true", " || exit 0", " || echo failed", "; echo done", " | cat", " &",
		} {
			scripts = append(scripts, head+"/app/call"+tail)
		}
	}
	for _, script := range scripts {
		succeeds := func(call string) bool {
			shell := exec.Command("/bin/sh", "-c", call+"\n"+strings.ReplaceAll(script, "/app/call", "call"))
			shell.Env = []string{"PATH=/usr/bin:/bin"}
			return shell.Run() == nil
		}
		if !succeeds("call() { echo accepted; }") {
			t.Fatalf("%q fails with a good token", script)
		}
		var canFail bool
		must(t, db.GetContext(t.Context(), &canFail, query, "sh -c "+script))
		if canFail == succeeds("call() { echo denied; return 1; }") {
			t.Errorf("the grader accepts %q: %t", script, canFail)
		}
	}
}
