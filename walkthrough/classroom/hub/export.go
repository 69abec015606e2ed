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

	"kuberow/walkthrough/classroom/hub/internal/classdb"
	"kuberow/walkthrough/classroom/hub/internal/coursework"
	"kuberow/walkthrough/classroom/hub/internal/grading"
	"kuberow/walkthrough/classroom/hub/internal/problem"
	"kuberow/walkthrough/classroom/lab"
	"kuberow/walkthrough/classroom/submission"
)

// settledGrades returns everyone's grades for some assignments, unless one is about to change.
func (h *hub) settledGrades(assignments ...*coursework.Assignment) ([]classdb.Grade, error) {
	h.maxima.Await(h.ctx, assignments)
	grades, err := h.grades(assignments, h.everyone()...)
	if slices.ContainsFunc(grades, func(g classdb.Grade) bool { return g.Collecting || g.Grading }) {
		return nil, problem.New(http.StatusConflict,
			"a submission is still being graded or collected; try again in a moment")
	}
	return grades, err
}

// compared returns one result per grade, with the suspected copies.
func (h *hub) compared(grades []classdb.Grade) (_ *lab.Class, err error) {
	class := new(lab.Class)
	for _, g := range grades {
		result := lab.Handin{Refused: "no submission"}
		if g.Counted.ID != 0 {
			if result, err = grading.ResultOf(h.db, g.Counted); err != nil {
				return nil, err
			}
		}
		result.Student = g.Person.Name
		result.File = g.Person.Name
		class.Handins = append(class.Handins, result)
	}
	class.Compare()
	return class, nil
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

func recordCells(g classdb.Grade, a *coursework.Assignment) []string {
	return []string{
		g.Person.Email, g.Person.Login, g.Person.Number, g.Status(),
		a.FormatTime(g.Record.StartedAt), a.FormatTime(g.ReceivedAt), a.FormatTime(g.Deadline),
		strconv.Itoa(g.Hints), strconv.Itoa(g.Solutions), strconv.Itoa(g.Restarts),
		formatScore(g.Counted.Points, g.Counted.Maximum)[0], g.Record.Comment, g.Record.GradedBy,
	}
}

// causeHeadings come last in both exports, so that the other columns keep their positions.
var causeHeadings = []string{"score changed at", "score changed by", "work restored"}

func (h *hub) causeCells(g classdb.Grade, a *coursework.Assignment) ([]string, error) {
	changes, err := h.db.Grades.Changes(g.Pair)
	var last classdb.ScoreChange
	if len(changes) > 0 {
		last = changes[len(changes)-1]
	}
	return []string{a.FormatTime(last.At), string(last.Cause), g.Recovery.Describe(&a.Assignment)}, err
}

// exportAll sends one row per assignment and student.
func (h *hub) exportAll(w http.ResponseWriter, _ *http.Request) (any, error) {
	rows := [][]string{slices.Concat(
		[]string{"student", "assignment", "points", "maximum"},
		recordHeadings,
		[]string{"copies", "not graded because", "notes"},
		causeHeadings,
	)}
	assignments := h.course.Graded()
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
			whyNoScore := result.WhyNoScore()
			if g.Overridden || g.Excused {
				whyNoScore = ""
			}
			rows = append(rows, slices.Concat(
				[]string{g.Person.Name, a.Grader.Name},
				formatScore(g.Points, g.Maximum),
				recordCells(g, a),
				[]string{lab.Cell(result.Copies...), whyNoScore, lab.Cell(result.Notes...)},
				causes,
			))
		}
	}
	return nil, sendCSV(w, rows)
}

var errNoSubmission = errors.New("nobody has submitted this assignment yet")

// exportAssignment sends the columns of kuberow lab grade --csv, followed by those of the record.
func (h *hub) exportAssignment(w http.ResponseWriter, _ *http.Request, a *coursework.Assignment) (any, error) {
	grades, err := h.settledGrades(a)
	if err != nil {
		return nil, err
	}
	isEmpty := func(g classdb.Grade) bool { return !g.HasEntry() && !g.Excused && g.Failure == "" }
	grades = slices.DeleteFunc(grades, isEmpty)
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
		row := slices.Concat(rows[i+1], recordCells(g, a), causes)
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
		p := s.Person()
		rows = append(rows, []string{p.Name, p.Email, p.Login, p.Number, h.linkOf(s)})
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
func (h *hub) writeSubmissions(a *coursework.Assignment, out io.Writer) error {
	grades, err := h.settledGrades(a)
	if err != nil {
		return err
	}
	archive := zip.NewWriter(out)
	for _, g := range grades {
		if g.Counted.ID == 0 {
			continue
		}
		_, file, err := h.db.Submissions.File(g.Counted)
		if err != nil {
			return err
		}
		name := fmt.Sprintf("%.60s-%d.handin", submission.FileStem(g.Person.Name), g.Student)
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
