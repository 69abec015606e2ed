package lab

import (
	"encoding/csv"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"kuberow/internal/base/screen"
	"kuberow/walkthrough/classroom/submission"
)

// CSV prints a row for each submission.
func (c *Class) CSV(out io.Writer) error {
	head := []string{"student", "points"}
	criteria := c.sample().Results
	for _, r := range criteria {
		head = append(head, cell(r.Criterion))
	}
	rows := [][]string{append(head, "not graded because", "copies", "source file", "maximum", "feedback", "notes")}
	for _, h := range c.Handins {
		row := make([]string, 2+len(criteria))
		row[0] = cell(h.Student)
		maximum := ""
		if h.hasScore() {
			row[1] = formatPoints(h.Score())
		}
		if h.hasScore() || h.withheld() {
			maximum = formatPoints(h.maximum())
		}
		var feedback []string
		for i, r := range h.Results {
			row[2+i] = formatPoints(r.earned())
			if r.undecided() || r.worth() == 0 {
				row[2+i] = r.status()
			}
			if !r.met() || r.Awarded != nil {
				feedback = append(feedback, strings.TrimSuffix(r.title()+": "+r.feedback(" | "), ": "))
			}
		}
		feedback = slices.Concat(h.causes(), feedback, h.remarks(), h.gradedBy())
		notes := slices.Concat(h.Notes, h.reviews())
		rows = append(rows, append(row,
			cell(h.WhyNoScore()), cell(h.Copies...), cell(h.File), maximum, cell(feedback...), cell(notes...)))
	}
	return csv.NewWriter(out).WriteAll(rows)
}

// sample returns a graded submission, or an empty one. All have the same criteria.
func (c *Class) sample() *Handin {
	if graded, _ := c.split(); len(graded) > 0 {
		return &graded[0]
	}
	return &Handin{}
}

// feedback joins the lines of Details and the hint with a separator.
func (r Result) feedback(separator string) string {
	switch {
	case r.Details != "":
		return strings.ReplaceAll(strings.TrimSpace(r.Details+"\n"+r.Hint), "\n", separator)
	case r.Passed || r.Hint == "":
		return r.Seen
	}
	return strings.TrimPrefix(r.Seen+". "+r.Hint, ". ")
}

// cell joins texts so that a spreadsheet does not take them for a formula.
func cell(texts ...string) string {
	return screen.SpreadsheetCell(strings.TrimSpace(screen.Plain(strings.Join(texts, " | "))))
}

// JSON prints all results.
func (c *Class) JSON(out io.Writer) error { return printJSON(out, c) }

func printJSON(out io.Writer, value any) error {
	text, err := json.MarshalIndent(value, "", "  ")
	if err != nil {
		return err
	}
	// encoding/json leaves DEL and the C1 controls as they are. Go's escapes for the latter are also valid JSON.
	_, err = fmt.Fprintln(out, screen.Escape(strings.ReplaceAll(string(text), "\x7f", `\u007f`)))
	return err
}

// gradescopeResults is results.json in Gradescope's autograder specification.
type gradescopeResults struct {
	Score        *float64         `json:"score,omitempty"`
	Output       string           `json:"output"`
	OutputFormat string           `json:"output_format"`
	TestFormat   string           `json:"test_output_format"`
	Tests        []gradescopeTest `json:"tests,omitempty"`
}

type gradescopeTest struct {
	Name     string  `json:"name"`
	Number   string  `json:"number"`
	Score    float64 `json:"score"`
	MaxScore float64 `json:"max_score"`
	Status   string  `json:"status,omitempty"`
	Output   string  `json:"output"`

	Visibility string `json:"visibility,omitempty"` // Gradescope hides the total while any test is hidden
}

// Gradescope prints results.json for one student's upload. Undecided or ungraded work gets only its feedback, without
// any score. If the checker failed, it prints nothing.
func (c *Class) Gradescope(out io.Writer) error {
	if err := c.Err(); err != nil {
		return err
	}
	results := gradescopeResults{OutputFormat: "text", TestFormat: "text"} // never HTML: it quotes the submission
	switch {
	case len(c.Handins) != 1:
		results.Output = fmt.Sprintf("Found %d submissions. Upload the one %s file that kuberow lab submit wrote.",
			len(c.Handins), submission.Suffix)
	case c.Handins[0].Results == nil && !c.Handins[0].hasScore():
		results.Output = "Not graded: " + c.Handins[0].Refused
	case c.Handins[0].withheld():
		results.Output = c.feedbackFor(&c.Handins[0])
		return printJSON(out, results)
	default:
		h := &c.Handins[0]
		results.Score = new(h.Score())
		results.Output = strings.Join(append([]string{"Submitted by " + h.Student}, h.Notes...), "\nNote: ")
		for i, r := range slices.Concat(h.Results, c.onlyChecked) {
			if i >= len(h.Results) {
				r.setWorth(0)
			}
			test := gradescopeTest{r.title(), strconv.Itoa(i + 1), r.earned(), r.worth(), r.status(), r.feedback("\n"), ""}
			if r.undecided() {
				test.Status = ""
				test.Output = strings.TrimSpace("Undecided: " + r.Review + "\n" + test.Output)
			}
			if slices.Contains(c.hidden, r.Criterion) {
				test.Visibility = "after_published"
			}
			results.Tests = append(results.Tests, test)
		}
	}
	if len(c.Handins) == 1 {
		h := &c.Handins[0]
		results.Output = strings.Join(slices.Concat([]string{results.Output}, h.allFindings(), h.gradedBy()), "\n")
	}
	return printJSON(out, results)
}
