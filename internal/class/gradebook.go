package class

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"strings"

	"kuberow/walkthrough/lab"
)

// fillGradebook returns a copy of an exported gradebook with the scores, and a report on what was not entered.
// The scores are scaled to maximum or, if that is 0, to the one that the gradebook states.
func (h *hub) fillGradebook(
	a *assignment, exported []byte, column string, maximum float64,
) (filled []byte, report string, err error) {
	grades, err := h.settledGrades(a)
	if err != nil {
		return nil, "", err
	}
	total := fullMarks(grades)
	if total == 0 {
		return nil, "", errors.New("nobody has a score for this assignment yet")
	}
	err = withFile("gradebook.csv", exported, func(path string) error {
		var log strings.Builder
		output := path + ".filled"
		book, err := a.grader.OpenGradebook(path, column, output)
		if err != nil {
			return err
		}
		if maximum = cmp.Or(maximum, book.Maximum()); maximum > 0 {
			_, _ = fmt.Fprintf(&log, "The scores were scaled to %g points.\n", maximum)
		}
		maximum = cmp.Or(maximum, total)
		reportUnfinished(&log, grades)
		if err = book.Enter(scaled(grades, total, maximum), maximum, &log); err == nil {
			filled, err = os.ReadFile(output)
		}
		report = strings.TrimSpace(strings.ReplaceAll(log.String(), output, "the gradebook"))
		return err
	})
	return filled, report, err
}

// fullMarks returns what the assignment is worth according to the grader, or else to the teacher's scores.
func fullMarks(grades []grade) float64 {
	var automatic, manual float64
	for _, g := range grades {
		automatic = max(automatic, g.counted.Maximum)
		manual = max(manual, g.record.Maximum)
	}
	return cmp.Or(automatic, manual)
}

func scaled(grades []grade, from, to float64) (scores []lab.Score) {
	for _, g := range grades {
		if g.hasEntry() {
			points := g.Points * to / cmp.Or(g.record.Maximum, from)
			scores = append(scores, lab.Score{
				Student: g.person.Name, File: g.person.Name, Person: g.person,
				Points: math.Round(points*1e4) / 1e4, Ungraded: g.Maximum == 0,
			})
		}
	}
	return scores
}

func reportUnfinished(log io.Writer, grades []grade) {
	for _, g := range grades {
		if g.Failure != "" {
			_, _ = fmt.Fprintf(log, "The work of %s was %s\n", g.person.Name, g.status())
		} else if g.Extended && g.Phase != closed {
			_, _ = fmt.Fprintf(log, "%s has an extension, and can still submit.\n", g.person.Name)
		}
	}
}
