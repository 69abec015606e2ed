package main

import (
	"context"
	"fmt"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
)

// cause is a limitation of the machine or the engine, and the tests that cannot pass because of it.
type cause struct {
	tests *regexp.Regexp
	text  string
}

var privilegedTests = regexp.MustCompile(`Job should allow to use (a|the) pod failure policy`)

// testbedCauses lists the test bed's limitations, which depend on the version of its kubelet.
func testbedCauses(ctx context.Context, nodeTools string) ([]cause, error) {
	out, err := exec.CommandContext(ctx, filepath.Join(nodeTools, "kubelet"), "--version").Output()
	var minor int
	if err == nil {
		_, err = fmt.Sscanf(string(out), "Kubernetes v1.%d", &minor)
	}
	if err != nil {
		return nil, fmt.Errorf("read the kubelet's version: %w", err)
	}
	causes := []cause{{privilegedTests, "the test needs a privileged container, which the test bed rejects"}}
	for needed := minor + 1; needed <= suiteMinorVersion; needed++ {
		causes = append(causes, cause{
			regexp.MustCompile(fmt.Sprintf(`\[MinimumKubeletVersion:1\.%d\]`, needed)),
			fmt.Sprintf("the test needs kubelet 1.%d, and the workers have 1.%d", needed, minor),
		})
	}
	return causes, nil
}

// findCauses detects limitations without kuberow, so that a failure is excused only where its cause is present.
func findCauses(ctx context.Context) []cause {
	runWith := func(flag string) ([]byte, error) {
		return exec.CommandContext(ctx, "docker", "run", "--rm", flag, registry()+"/busybox", "true").CombinedOutput()
	}
	if _, err := runWith("--privileged=false"); err != nil {
		return nil // an engine that runs nothing excuses nothing
	}
	out, err := runWith("--privileged")
	if err == nil {
		return nil
	}
	return []cause{{
		tests: privilegedTests,
		text:  "the test needs a privileged container, and docker run --privileged fails here: " + firstLine(string(out)),
	}}
}

func firstLine(text string) string {
	line, _, _ := strings.Cut(strings.TrimSpace(text), "\n")
	return line
}
