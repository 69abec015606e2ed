package main

import (
	"errors"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"kuberow/internal/tools/figures"
)

var (
	engineLine = regexp.MustCompile(`^engine: (.+) \| (.+) \| (.+)$`)        // from .ci/describe
	suiteLine  = regexp.MustCompile(`^suite: (.+)$`)                         // from a command that runs several suites
	testLine   = regexp.MustCompile(`^ *--- (PASS|SKIP|FAIL): (\S+) `)       // from go test -v
	totalLine  = regexp.MustCompile(`^total +(\d+) +(\d+) +(\d+) +(\d+) *$`) // from golden/conformance
)

type result struct{ figures.EngineResult }

// parse returns one result for each engine line in a command's output, which counts the tests after that line.
func parse(suite, output string, succeeded bool) ([]*result, error) {
	var results []*result
	var current *result
	var lastTest, lastOutcome string
	for line := range strings.Lines(output) {
		line = strings.TrimRight(line, "\r\n")
		if match := suiteLine.FindStringSubmatch(line); match != nil {
			suite = match[1]
		}
		if match := engineLine.FindStringSubmatch(line); match != nil {
			current = &result{figures.EngineResult{Engine: match[1], System: match[2], Cgroup: match[3], Suite: suite}}
			results = append(results, current)
			lastTest = ""
		}
		if current == nil {
			continue
		}
		if match := testLine.FindStringSubmatch(line); match != nil {
			// A test's line comes before those of its subtests, which count instead of it.
			if strings.HasPrefix(match[2], lastTest+"/") {
				current.count(lastOutcome, -1)
			}
			lastOutcome = match[1]
			lastTest = match[2]
			current.count(lastOutcome, 1)
		}
		if match := totalLine.FindStringSubmatch(line); match != nil {
			for i, outcome := range []string{"PASS", "FAIL", "FAIL", "FAIL"} { // passed, failed, explained, not run
				n, err := strconv.Atoi(match[i+1])
				if err != nil {
					return nil, err
				}
				current.count(outcome, n)
			}
		}
		failedOutsideTests := line == "FAIL" && current.Failed == 0 // such as in a parent's cleanup
		if failedOutsideTests || strings.HasPrefix(line, "panic: ") {
			current.Broken = true
		}
	}

	switch {
	case len(results) == 0:
		return nil, errors.New("the output names no engine; set ENGINE")
	case slices.ContainsFunc(results, func(r *result) bool { return r.Passed+r.Skipped+r.Failed == 0 }):
		return nil, errors.New("a suite reported no test")
	case !succeeded && !slices.ContainsFunc(results, func(r *result) bool { return r.Failed > 0 || r.Broken }):
		current.Broken = true
	}
	return results, nil
}

func (r *result) count(outcome string, n int) {
	switch outcome {
	case "PASS":
		r.Passed += n
	case "SKIP":
		r.Skipped += n
	default:
		r.Failed += n
	}
}
