//go:build unix

package main

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// A result is the output of a finished step. The templates call its exported methods, which fail if the output lacks
// what they look for.
type result struct {
	command, text string
}

// Command returns the command that a reader runs to repeat the step.
func (r result) Command() string {
	command, _, _ := strings.Cut(r.command, " && ")
	return "`" + command + "`"
}

// Rows returns the submatches of a regular expression, for each place where it matches.
func (r result) Rows(pattern string) ([][]string, error) {
	expression, err := regexp.Compile("(?m)" + pattern)
	if err != nil {
		return nil, err
	}
	rows := expression.FindAllStringSubmatch(r.text, -1)
	if rows == nil {
		return nil, fmt.Errorf("the output of %s does not match %s", r.Command(), pattern)
	}
	return rows, nil
}

// Find returns the first submatch of a regular expression.
func (r result) Find(pattern string) (string, error) {
	rows, err := r.Rows(pattern)
	if err != nil {
		return "", err
	}
	return rows[0][1], nil
}

// values returns one metric, in ascending order, from every line of the Go benchmarks that a pattern matches.
func (r result) values(benchmarks, unit string) ([]float64, error) {
	const line = `^Benchmark(?:%s)(?:-\d+)?[ \t].*?[ \t]([-+.e\d]+) %s(?:\t|$)`
	rows, err := r.Rows(fmt.Sprintf(line, benchmarks, regexp.QuoteMeta(unit)))
	values := make([]float64, len(rows))
	for i, row := range rows {
		if values[i], err = strconv.ParseFloat(row[1], 64); err != nil {
			break
		}
	}
	slices.Sort(values)
	return values, err
}

// Median formats the median of a benchmark's metric.
func (r result) Median(benchmarks, unit string) (string, error) {
	v, err := r.values(benchmarks, unit)
	if err != nil {
		return "", err
	}
	return format((v[(len(v)-1)/2] + v[len(v)/2]) / 2), nil
}

// format drops digits that no measurement supports, and separates thousands.
func format(value float64) string {
	switch {
	case value < 0:
		return "−" + format(-value)
	case value < 1.995:
		return fmt.Sprintf("%.2f", value)
	case value < 9.95:
		return fmt.Sprintf("%.1f", value)
	}
	return separateThousands(fmt.Sprintf("%.0f", value))
}

func separateThousands(digits string) string {
	for i := len(digits) - 3; i > 0; i -= 3 {
		digits = digits[:i] + "," + digits[i:]
	}
	return digits
}

// conformance is the summary that golden/conformance prints.
type conformance struct {
	Passed, Total int
	unexplained   int
	reasons       map[string]string // by the name of each test that did not pass
}

var (
	conformanceTotal   = regexp.MustCompile(`(?m)^total +(\d+) +(\d+) +(\d+) +(\d+)$`)
	conformanceFailure = regexp.MustCompile(`(?m)^(FAILED|explained|NOT RUN) (.+)\n  (.*)$`)
)

// Conformance reads the summary of a conformance run.
func (r result) Conformance() (conformance, error) {
	total := conformanceTotal.FindStringSubmatch(r.text)
	if total == nil {
		return conformance{}, fmt.Errorf("the output of %s has no summary", r.Command())
	}
	var n [4]int // passed, failed, explained, not run
	for i := range n {
		n[i], _ = strconv.Atoi(total[i+1]) // the pattern matches only digits
	}
	c := conformance{n[0], n[0] + n[1] + n[2] + n[3], n[1] + n[3], map[string]string{}}
	for _, failure := range conformanceFailure.FindAllStringSubmatch(r.text, -1) {
		c.reasons[failure[2]] = failure[3]
		if failure[1] != "explained" {
			c.reasons[failure[2]] = "unexplained: `" + failure[2] + "`"
		}
	}
	return c, nil
}

func (c conformance) String() string { return fmt.Sprintf("%d of %d", c.Passed, c.Total) }

// Causes lists why tests did not pass, each with their number.
func (c conformance) Causes() string {
	counts := map[string]int{}
	for _, reason := range c.reasons {
		cause, _, _ := strings.Cut(reason, " here: ") // without the engine's own message
		counts[cause]++
	}
	var causes []string
	for _, cause := range slices.Sorted(maps.Keys(counts)) {
		causes = append(causes, fmt.Sprintf("%s (%d)", strings.ReplaceAll(cause, "|", `\|`), counts[cause]))
	}
	return strings.Join(causes, "; ")
}

// Behind counts the tests that did not pass here, and passed in the other run.
func (c conformance) Behind(other conformance) (n int) {
	for name := range c.reasons {
		if _, failed := other.reasons[name]; !failed {
			n++
		}
	}
	return n
}
