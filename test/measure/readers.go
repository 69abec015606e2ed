//go:build unix

package main

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"kuberow/hack/figures"
)

// A reader completes a result from a step's output. It fails if the output lacks what it looks for.
type reader func(output string, r *figures.Result) error

// find returns the submatches of each match of a pattern, in which ^ and $ match at every line.
func find(output, pattern string) [][]string {
	return regexp.MustCompile("(?m)"+pattern).FindAllStringSubmatch(output, -1)
}

// require is like find, but needs a match.
func require(output, pattern string) ([][]string, error) {
	matches := find(output, pattern)
	if matches == nil {
		return nil, fmt.Errorf("the output does not match %s", pattern)
	}
	return matches, nil
}

// readEngines reads the lines that .ci/describe prints whenever a private engine starts.
func readEngines(output string) (engines []figures.Engine) {
	for _, match := range find(output, `^engine: (.+) \| (.+) \| (\S+)`) {
		engine := figures.Engine{Name: match[1], System: match[2], Cgroup: match[3]}
		if !slices.Contains(engines, engine) {
			engines = append(engines, engine)
		}
	}
	return engines
}

// readSuite reads the output of go test. It lists failed packages too, because a timeout fails no single test.
func readSuite(output string, r *figures.Result) error {
	tests := find(output, `^ *--- FAIL: (\S+) `)
	packages := find(output, `^FAIL\t(\S+)\t`)
	for _, match := range slices.Concat(tests, packages) {
		r.FailedTests = append(r.FailedTests, match[1])
	}
	slices.Sort(r.FailedTests)
	r.FailedTests = slices.Compact(r.FailedTests)
	r.Skipped = len(find(output, `^ *--- SKIP: `))
	return nil
}

// readVerdicts is readSuite, with the counts of the differential runs. A failure can end the suite before those.
func readVerdicts(output string, r *figures.Result) error {
	if err := readSuite(output, r); err != nil {
		return err
	}
	counts, err := require(output, `: verdicts: (\d+ equal, .*)$`)
	if err != nil && len(r.FailedTests) == 0 {
		return err
	}
	for _, match := range counts {
		r.Figures = map[string]string{"verdicts": match[1]}
	}
	return nil
}

// readConformance reads the summary that test/conformance prints.
func readConformance(output string, r *figures.Result) error {
	total, err := require(output, `^total( +\d+ +\d+ +\d+ +\d+)$`)
	if err != nil {
		return err
	}
	var passed, failed, explained, notRun int
	if _, err := fmt.Sscan(total[0][1], &passed, &failed, &explained, &notRun); err != nil {
		return err
	}
	if passed == 0 {
		return errors.New("no test passed, so the cluster probably did not start")
	}
	notPassed := failed + explained + notRun
	causes := map[string]int{}
	for _, match := range find(output, `^(FAILED|explained|NOT RUN) (.+)\n  (.*)$`) {
		if slices.Contains(r.FailedTests, match[2]) {
			continue
		}
		r.FailedTests = append(r.FailedTests, match[2])
		if match[1] == "explained" {
			cause, _, _ := strings.Cut(match[3], " here: ") // without the engine's own message
			causes[cause]++
		}
	}
	if len(r.FailedTests) != notPassed {
		return fmt.Errorf("the output names %d of the %d tests that did not pass", len(r.FailedTests), notPassed)
	}
	slices.Sort(r.FailedTests)
	r.Tests = &figures.Tests{Passed: passed, Total: passed + notPassed, Unexplained: failed + notRun, Causes: causes}
	return nil
}

// readBenchmark reads the median of each metric of a Go benchmark, and names it by its unit.
func readBenchmark(name string) reader {
	return func(output string, r *figures.Result) error {
		lines, err := require(output, `^Benchmark`+name+`(?:-\d+)?[ \t]+\d+[ \t](.*)$`)
		if err != nil {
			return err
		}
		samples := map[string][]float64{}
		for _, line := range lines {
			for _, metric := range find(line[1], `(\S+) (\S+)`) {
				value, err := strconv.ParseFloat(metric[1], 64)
				if err != nil {
					return err
				}
				samples[metric[2]] = append(samples[metric[2]], value)
			}
		}
		r.Figures = map[string]string{}
		for unit, values := range samples {
			slices.Sort(values)
			r.Figures[unit] = figures.Format((values[(len(values)-1)/2] + values[len(values)/2]) / 2)
		}
		return nil
	}
}

// readSeconds reads the time of each Go benchmark whose name has a prefix, and names it by the rest of that name.
func readSeconds(prefix string) reader {
	return func(output string, r *figures.Result) error {
		lines, err := require(output, `^Benchmark`+prefix+`(\S+?)(?:-\d+)?[ \t]+\d+[ \t]+(\d+) ns/op`)
		if err != nil {
			return err
		}
		r.Figures = map[string]string{}
		for _, line := range lines {
			took, err := time.ParseDuration(line[2] + "ns")
			if err != nil {
				return err
			}
			r.Figures[line[1]] = figures.Format(took.Seconds())
		}
		return nil
	}
}

// readComparison takes the result that make compare has recorded itself.
func readComparison(_ string, r *figures.Result) error {
	store, err := figures.Load(".")
	if err != nil {
		return err
	}
	recorded := store.Results[figures.Comparison]
	if recorded.Commit != r.Commit {
		return fmt.Errorf("the command recorded no result at commit %s", r.Commit)
	}
	*r = recorded
	return nil
}

// readScale reads the Markdown that make compare-scale prints.
func readScale(output string, r *figures.Result) error {
	header, err := require(output, `^(\d+) pods for each node.*\n\n((?:- .*\n)+)`)
	if err != nil {
		return err
	}
	r.Figures = map[string]string{"pods-per-node": header[0][1]}
	for _, system := range find(header[0][2], `^- (.*?): (.*)$`) {
		r.Systems = append(r.Systems, figures.System{Name: system[1], Versions: system[2]})
	}
	tables, err := require(output, `^### (.*)\n\n(\|.*)\n\|-.*\n((?:\|.*\n)+)`)
	if err != nil {
		return err
	}
	for _, match := range tables {
		table := figures.Table{Title: match[1], Columns: figures.ParseRow(match[2])}
		for line := range strings.Lines(match[3]) {
			table.Rows = append(table.Rows, figures.ParseRow(strings.TrimSpace(line)))
		}
		r.Tables = append(r.Tables, table)
	}
	return nil
}

// readLoad reads the table that make load prints.
func readLoad(output string, r *figures.Result) error {
	rows, err := require(output, `^ +([13])  (\S.*?) +(\d+) +(\d+) +\d+ +(\d+\.\d+) `)
	if err != nil {
		return err
	}
	table := figures.Table{Columns: figures.Row{"Members", "Operation", "Clients", "Requests/s", "Ratio to etcd"}}
	for _, row := range rows {
		table.Rows = append(table.Rows, figures.Row{row[1], row[2], row[3], figures.SeparateThousands(row[4]), row[5]})
	}
	r.Tables = []figures.Table{table}
	return nil
}
