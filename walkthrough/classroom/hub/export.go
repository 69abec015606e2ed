package hub

import (
	"archive/zip"
	"bytes"
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strconv"
	"time"

	"kuberow/walkthrough/classroom/lab"
	"kuberow/walkthrough/classroom/submission"
)

// settledGrades returns everyone's grades for some assignments, unless one is about to change.
func (h *hub) settledGrades(assignments ...*assignment) ([]grade, error) {
	grades, err := h.grades(assignments, h.everyone()...)
	if slices.ContainsFunc(grades, func(g grade) bool { return g.Collecting || g.Grading }) {
		return nil, problem{http.StatusConflict, "a submission is still being graded or collected; try again in a moment"}
	}
	return grades, err
}

// compared returns one result per grade, with the suspected copies.
func (h *hub) compared(grades []grade) (_ *lab.Class, err error) {
	class := new(lab.Class)
	for _, g := range grades {
		result := lab.Handin{Refused: "no submission"}
		if g.counted.ID != 0 {
			if result, err = h.result(g.counted); err != nil {
				return nil, err
			}
		}
		result.Student = g.person.Name
		result.File = g.person.Name
		class.Handins = append(class.Handins, result)
	}
	class.Compare()
	return class, nil
}

func (g *grade) status() string {
	switch {
	case g.Excused:
		return "excused"
	case g.Failure != "":
		return "not collected: " + g.Failure
	case g.Collected:
		return "collected"
	case g.counted.ID != 0:
		return "submitted"
	case g.Started:
		return "started"
	}
	return "not started"
}

// formatScore returns two cells, which are empty if there is no score.
func formatScore(points, maximum float64) []string {
	if maximum == 0 {
		return []string{"", ""}
	}
	return []string{strconv.FormatFloat(points, 'f', -1, 64), strconv.FormatFloat(maximum, 'f', -1, 64)}
}

var recordHeadings = []string{
	"email", "login", "id", "status", "started at", "submitted at", "due at",
	"hints", "solutions viewed", "restarts", "automatic points", "comment", "graded by",
}

func (g *grade) recordCells(a *assignment) []string {
	return []string{
		g.person.Email, g.person.Login, g.person.Number, g.status(),
		a.formatTime(g.record.StartedAt), a.formatTime(g.ReceivedAt), a.formatTime(g.Deadline),
		strconv.Itoa(g.Hints), strconv.Itoa(g.Solutions), strconv.Itoa(g.Restarts),
		formatScore(g.counted.Points, g.counted.Maximum)[0], g.record.Comment, g.record.GradedBy,
	}
}

// causeHeadings come last in both exports, so that the other columns keep their positions.
var causeHeadings = []string{"score changed at", "score changed by", "work restored"}

func (h *hub) causeCells(g grade, a *assignment) ([]string, error) {
	changes, err := h.scoreChanges(g.pair)
	var last scoreChange
	if len(changes) > 0 {
		last = changes[len(changes)-1]
	}
	return []string{a.formatTime(last.At), string(last.Cause), g.Recovery.describe(a)}, err
}

// exportAll sends one row per assignment and student.
func (h *hub) exportAll(w http.ResponseWriter, _ *http.Request) (any, error) {
	rows := [][]string{slices.Concat(
		[]string{"student", "assignment", "points", "maximum"},
		recordHeadings,
		[]string{"copies", "not graded because", "notes"},
		causeHeadings,
	)}
	assignments := h.graded()
	all, err := h.settledGrades(assignments...)
	if err != nil {
		return nil, err
	}
	parts := byAssignment(all)
	for _, a := range assignments {
		grades := parts[a.ID]
		class, err := h.compared(grades)
		if err != nil {
			return nil, err
		}
		for i, g := range grades {
			causes, err := h.causeCells(g, a)
			if err != nil {
				return nil, err
			}
			result := class.Handins[i]
			if g.Overridden || g.Excused {
				result.Refused = ""
			}
			rows = append(rows, slices.Concat(
				[]string{g.person.Name, a.grader.Name},
				formatScore(g.Points, g.Maximum),
				g.recordCells(a),
				[]string{lab.Cell(result.Copies...), result.Refused, lab.Cell(result.Notes...)},
				causes,
			))
		}
	}
	return nil, sendCSV(w, rows)
}

var errNoSubmission = errors.New("nobody has submitted this assignment yet")

// exportAssignment sends the columns of kuberow lab grade --csv, followed by those of the record.
func (h *hub) exportAssignment(w http.ResponseWriter, _ *http.Request, a *assignment) (any, error) {
	grades, err := h.settledGrades(a)
	if err != nil {
		return nil, err
	}
	grades = slices.DeleteFunc(grades, func(g grade) bool { return !g.hasEntry() && !g.Excused && g.Failure == "" })
	if len(grades) == 0 {
		return nil, errNoSubmission
	}
	class, err := h.compared(grades)
	if err != nil {
		return nil, err
	}
	var table bytes.Buffer
	if err := class.CSV(&table); err != nil {
		return nil, err
	}
	rows, err := csv.NewReader(&table).ReadAll()
	if err != nil {
		return nil, err
	}
	const pointsColumn = 1
	maximumColumn := len(rows[0]) - 3 // not by its heading, which a criterion could share
	refusalColumn := maximumColumn - 3
	rows[0] = slices.Concat(rows[0], recordHeadings, causeHeadings)
	for i, g := range grades {
		causes, err := h.causeCells(g, a)
		if err != nil {
			return nil, err
		}
		row := slices.Concat(rows[i+1], g.recordCells(a), causes)
		if g.Overridden || g.Excused {
			score := formatScore(g.Points, g.Maximum)
			row[pointsColumn] = score[0]
			row[maximumColumn] = score[1]
			row[refusalColumn] = ""
		}
		rows[i+1] = row
	}
	return nil, sendCSV(w, rows)
}

func (h *hub) exportLinks(w http.ResponseWriter, _ *http.Request) (any, error) {
	rows := [][]string{{"name", "email", "login", "id", "link"}}
	for _, s := range h.everyone() {
		link := h.linkOf(s)
		h.locked(func() { rows = append(rows, []string{s.Name, s.Email, s.Login, s.Number, link}) })
	}
	return nil, sendCSV(w, rows)
}

// sendCSV keeps a spreadsheet from running any cell as a formula.
func sendCSV(w http.ResponseWriter, rows [][]string) error {
	for _, row := range rows {
		for i := range row {
			row[i] = lab.Cell(row[i])
		}
	}
	w.Header().Set("Content-Type", "text/csv; charset=utf-8")
	return csv.NewWriter(w).WriteAll(rows)
}

// writeSubmissions writes those that count as a zip file for kuberow lab grade.
func (h *hub) writeSubmissions(a *assignment, out io.Writer) error {
	grades, err := h.settledGrades(a)
	if err != nil {
		return err
	}
	archive := zip.NewWriter(out)
	for _, g := range grades {
		if g.counted.ID == 0 {
			continue
		}
		_, file, err := h.file(g.counted)
		if err != nil {
			return err
		}
		name := fmt.Sprintf("%.60s-%d.handin", submission.FileStem(g.person.Name), g.Student)
		w, err := archive.CreateHeader(&zip.FileHeader{Name: name, Modified: time.Unix(g.ReceivedAt, 0)})
		if err == nil {
			_, err = w.Write(file)
		}
		if err != nil {
			return err
		}
	}
	return archive.Close()
}
