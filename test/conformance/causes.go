package main

import (
	"context"
	"fmt"
	"os/exec"
	"regexp"
	"strings"

	"k8s.io/apimachinery/pkg/util/version"
)

// cause is a limitation of the machine or the engine, and the tests that cannot pass because of it.
type cause struct {
	tests *regexp.Regexp
	text  string
}

var privilegedTests = regexp.MustCompile(`Job should allow to use (a|the) pod failure policy`)

var majorAndMinor = regexp.MustCompile(` v?(\d+\.\d+)\.`)

// testbedCauses lists the test bed's limitations, which depend on this machine's containerd.
func testbedCauses(ctx context.Context) ([]cause, error) {
	out, err := exec.CommandContext(ctx, "containerd", "--version").Output()
	if err != nil {
		return nil, fmt.Errorf("read containerd's version: %w", err)
	}
	match := majorAndMinor.FindSubmatch(out)
	if match == nil {
		return nil, fmt.Errorf("containerd printed no version: %s", out)
	}
	causes := []cause{{privilegedTests, "the test needs a privileged container, which the test bed rejects"}}
	if version.MustParseGeneric(string(match[1])).LessThan(version.MajorMinor(2, 1)) {
		causes = append(causes, cause{
			regexp.MustCompile(`\] ImageVolume `),
			fmt.Sprintf("the test needs containerd 2.1, and the workers have %s", match[1]),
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
