package figures

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// A Result has what the manual quotes from the last run of a step. Measurements are text, rounded as the manual
// shows them.
type Result struct {
	Command string `json:",omitempty"` // repeats the run
	Origin

	Tests       *Tests            `json:",omitempty"` // only for conformance suites
	FailedTests []string          `json:",omitempty"` // sorted; includes conformance tests that did not run
	Skipped     int               `json:",omitempty"` // known only if the output lists every test
	Engines     []Engine          `json:",omitempty"`
	Figures     map[string]string `json:",omitempty"`
	Systems     []System          `json:",omitempty"`
	Tables      []Table           `json:",omitempty"`
}

// An Engine is a container engine on which a step ran.
type Engine struct {
	Name, System, Cgroup string
}

// A System is one side of a comparison.
type System struct {
	Name, Versions string
	Durability     string `json:",omitempty"`
}

// Tests counts the outcomes of a conformance suite.
type Tests struct {
	Passed, Total int
	Unexplained   int            `json:",omitempty"`
	Causes        map[string]int `json:",omitempty"` // the number of tests that each known cause explains
}

func (t *Tests) String() string { return fmt.Sprintf("%d of %d", t.Passed, t.Total) }

// Summary lists why tests did not pass, each with their number.
func (t *Tests) Summary() string {
	var causes []string
	for _, cause := range slices.Sorted(maps.Keys(t.Causes)) {
		causes = append(causes, fmt.Sprintf("%s (%d)", cause, t.Causes[cause]))
	}
	if t.Unexplained > 0 {
		causes = append(causes, fmt.Sprintf("unexplained (%d)", t.Unexplained))
	}
	return strings.ReplaceAll(strings.Join(causes, "; "), "|", `\|`)
}

// Figure returns the figure with a name.
func (r Result) Figure(name string) (string, error) {
	if r.Figures[name] == "" {
		return "", fmt.Errorf("the result has no figure %q", name)
	}
	return r.Figures[name], nil
}

// HasRatios reports whether the tables compare kuberow with a peer.
func (r Result) HasRatios() bool { return len(r.Tables) > 0 && r.Tables[0].hasRatios() }

// Ratio returns the median ratio in a row of the table with a title.
func (r Result) Ratio(title, label string) (string, error) {
	for _, table := range r.Tables {
		if table.Title != title {
			continue
		}
		ratios, err := table.ratios()
		if err != nil {
			return "", err
		}
		if ratio, found := ratios[label]; found {
			return Format(ratio.median), nil
		}
	}
	return "", fmt.Errorf("the result has no ratio for %q with %s", label, title)
}

// Format drops digits that no measurement supports, and separates thousands.
func Format(value float64) string {
	switch {
	case value < 0:
		return "−" + Format(-value)
	case value < 1.995:
		return fmt.Sprintf("%.2f", value)
	case value < 9.95:
		return fmt.Sprintf("%.1f", value)
	}
	return SeparateThousands(fmt.Sprintf("%.0f", value))
}

// SeparateThousands puts commas into a whole number.
func SeparateThousands(digits string) string {
	for i := len(digits) - 3; i > 0; i -= 3 {
		digits = digits[:i] + "," + digits[i:]
	}
	return digits
}
