package main

import (
	_ "embed"
	"fmt"
	"os/exec"
	"regexp"
	"slices"
	"strings"
)

// conformanceTests is the size of upstream's suite. Checking it detects a package that internal/e2e does not import.
const conformanceTests = 467

var (
	//go:embed tests.txt
	simulatedTests string
	//go:embed sample.txt
	sampleTests string

	listedTest  = regexp.MustCompile(`(?m)^ +\S+:\d+: (.*)$`)
	conformance = regexp.MustCompile(`\[Conformance\]`)
	policy      = regexp.MustCompile(`Netpol (API|NetworkPolicy|\[LinuxOnly\]) `) // all but those that need SCTP
	webhookTest = regexp.MustCompile(`AdmissionWebhook|ConversionWebhook|CustomResourceFieldSelectors`)
)

// selectTests returns the full names of the tests to run.
func selectTests(o options) ([]string, error) {
	focus, err := regexp.Compile(o.focus)
	if err != nil {
		return nil, fmt.Errorf("invalid focus: %w", err)
	}
	names, err := suiteTests(o)
	if err != nil {
		return nil, err
	}
	if !isolated() {
		names = slices.DeleteFunc(names, webhookTest.MatchString)
	}
	if names = matching(names, focus); len(names) == 0 {
		return nil, fmt.Errorf("no test of the %s suite matches %q", o.suite, o.focus)
	}
	return names, nil
}

func suiteTests(o options) ([]string, error) {
	if o.gateway() {
		return gatewayTests(o)
	}
	out, err := exec.Command(o.tests, "--list-tests").CombinedOutput()
	if err != nil {
		return nil, fmt.Errorf("list tests: %w\n%s", err, out)
	}
	var all []string
	for _, match := range listedTest.FindAllStringSubmatch(string(out), -1) {
		all = append(all, match[1])
	}
	if n := len(matching(all, conformance)); n != conformanceTests {
		return nil, fmt.Errorf("%s has %d conformance tests, expected %d", o.tests, n, conformanceTests)
	}
	switch {
	case o.suite == "conformance" && (!o.simulated() || o.focus != ""):
		return matching(all, conformance), nil
	case o.suite == "conformance":
		return parseList(simulatedTests), nil
	case o.suite == "extended":
		return extendedTests(o, all), nil
	case o.suite != "networkpolicy" && o.suite != "sample":
		return nil, fmt.Errorf("unknown suite %q: use conformance, extended, networkpolicy, gateway or sample", o.suite)
	case o.suite == "sample" && o.kubelet(): // its CNI plugin does not enforce NetworkPolicy
		return matching(parseList(sampleTests), conformance), nil
	case !o.docker():
		return nil, fmt.Errorf("the %s suite needs RUNTIME=docker", o.suite)
	case o.suite == "sample":
		return parseList(sampleTests), nil
	}
	return matching(all, policy), nil
}

func matching(names []string, pattern *regexp.Regexp) []string {
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool { return !pattern.MatchString(name) })
}

func parseList(text string) []string {
	return slices.DeleteFunc(strings.Split(text, "\n"), func(line string) bool { return line == "" || line[0] == '#' })
}

// group is a set of tests that share a cluster.
type group struct {
	name    string
	workers int
	tests   []string
}

func groupTests(o options, names []string) []group {
	parallel := group{name: "parallel", workers: o.workers}
	serial := group{name: "serial", workers: 1}
	for _, name := range names {
		// The webhook servers of simulated pods all listen on the same port of this machine.
		if strings.Contains(name, "[Serial]") || o.simulated() && webhookTest.MatchString(name) {
			serial.tests = append(serial.tests, name)
		} else {
			parallel.tests = append(parallel.tests, name)
		}
	}
	return slices.DeleteFunc([]group{parallel, serial}, func(g group) bool { return len(g.tests) == 0 })
}

// focus returns a regular expression that matches the group's tests.
func (g group) focus() string {
	var quoted []string
	for _, name := range g.tests {
		quoted = append(quoted, regexp.QuoteMeta(name))
	}
	return "(?:" + strings.Join(quoted, "|") + ")$"
}
