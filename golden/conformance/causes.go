package main

import (
	"context"
	"os/exec"
	"regexp"
	"strings"
)

// cause is a limitation of the machine or the engine, and the tests that cannot pass because of it.
type cause struct {
	tests *regexp.Regexp
	text  string
}

// findCauses detects limitations without kuberow, so that a failure is excused only where its cause is present.
func findCauses(ctx context.Context) []cause {
	runWith := func(flag string) ([]byte, error) {
		return exec.CommandContext(ctx, "docker", "run", "--rm", flag, registry+"/busybox", "true").CombinedOutput()
	}
	if _, err := runWith("--privileged=false"); err != nil {
		return nil // an engine that runs nothing excuses nothing
	}
	out, err := runWith("--privileged")
	if err == nil {
		return nil
	}
	return []cause{{
		tests: regexp.MustCompile(`Job should allow to use (a|the) pod failure policy`),
		text:  "the test needs a privileged container, and docker run --privileged fails here: " + firstLine(string(out)),
	}}
}

func firstLine(text string) string {
	line, _, _ := strings.Cut(strings.TrimSpace(text), "\n")
	return line
}
