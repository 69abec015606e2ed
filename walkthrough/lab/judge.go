package lab

import (
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime/metrics"
	"strings"
	"time"

	"github.com/jmoiron/sqlx"

	"kuberow/internal/sqlquery"
	"kuberow/walkthrough/screen"
)

// Judging one hand-in, in a process of its own: there are numbers that take Go minutes to read, and lists that unpack to gigabytes. The
// process can be ended, or end by itself, and the next hand-in is graded as if nothing had been. It reads a task and writes a verdict.

// task is all that the process has to know.
type task struct {
	Lab     string
	Files   map[string][]byte
	Handin  string
	Scratch string // a file that does not exist yet
	Empty   string // a database without rows
}

// Result is one criterion of one student.
type Result struct {
	Criterion string `json:"criterion"`
	Points    int    `json:"points"`
	Passed    bool   `json:"passed"`
	Seen      string `json:"seen"`
	Hint      string `json:"hint,omitempty"`
}

// Handin is what became of one file.
type Handin struct {
	Student string   `json:"student"`
	Points  int      `json:"points"`
	Results []Result `json:"results,omitempty"`
	Refused string   `json:"refused,omitempty"` // why it has no results
	Marks   marks    `json:"marks,omitempty"`   // not for people: see copies.go
}

const (
	maxMemory   = 1 << 30
	outOfRoom   = 3 // the exit status when that is not enough
	maxCriteria = 10_000
	maxSaid     = 300
	unanswered  = "the checker failed: "
)

// Judge does the task of one process.
func Judge(ctx context.Context, in io.Reader, out io.Writer) error {
	go watchMemory(ctx)
	var t task
	if err := json.NewDecoder(in).Decode(&t); err != nil {
		return fmt.Errorf("read the grading request: %w", err)
	}
	l := &Lab{Name: t.Lab, files: t.Files}
	if err := l.parse(); err != nil {
		return err
	}
	h := Handin{Student: studentOf(t.Handin)}
	results, err := l.results(ctx, &t, &h)
	if err != nil {
		h.Refused = said(err.Error())
	}
	h.Results = results
	for _, r := range results {
		if r.Passed {
			h.Points += r.Points
		}
	}
	return json.NewEncoder(out).Encode(&h)
}

// watchMemory ends the process before it can harm its neighbours.
func watchMemory(ctx context.Context) {
	sample := []metrics.Sample{{Name: "/memory/classes/heap/objects:bytes"}}
	for tick := time.NewTicker(10 * time.Millisecond); ctx.Err() == nil; <-tick.C {
		if metrics.Read(sample); sample[0].Value.Uint64() > maxMemory {
			os.Exit(outOfRoom)
		}
	}
}

func studentOf(file string) string {
	return strings.TrimSuffix(filepath.Base(file), filepath.Ext(file))
}

// said is as much of a stranger's text as is worth keeping.
func said(text string) string { return screen.Cut(text, maxSaid) }

func (l *Lab) results(ctx context.Context, t *task, h *Handin) ([]Result, error) {
	f, err := os.Open(t.Handin)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	db, err := receive(ctx, t, f, &h.Marks)
	if err != nil {
		return nil, err
	}
	defer db.Close()
	if err := CheckStudent(h.Student); err != nil {
		if begin, _ := startOf(ctx, db); begin != nil && CheckStudent(begin.Student) == nil { // a browser calls the second one ada (1).handin
			err = fmt.Errorf("it belongs to %s, so rename it to %s%s: %w", begin.Student, begin.Student, suffix, err)
		}
		return nil, err
	}
	a := l.attempt(h.Student) // who asks in SQL can also ask for what a query finds: such words stay
	if err := a.isOf(ctx, db); err != nil {
		return nil, err
	}
	return a.grade(ctx, db)
}

// start says which lab a cluster began as, and whose.
type start struct {
	Revision     int64
	Lab, Student string
	Forgotten    bool // what the student did has been compacted
}

// startOf gives nil where no lab has begun.
func startOf(ctx context.Context, db *sqlx.DB) (*start, error) {
	s := new(start)
	err := db.GetContext(ctx, s, `SELECT revision, coalesce(lab, '') AS lab, coalesce(student, '') AS student,
		revision < compact_revision AS forgotten FROM lab, store`)
	if errors.Is(err, sql.ErrNoRows) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("find the lab's first revision: %w", err)
	}
	return s, nil
}

// isOf refuses a cluster that began as another lab, or as that of another student.
func (a *attempt) isOf(ctx context.Context, db *sqlx.DB) error {
	begin, err := startOf(ctx, db)
	switch {
	case err != nil:
		return err
	case begin == nil:
		return errors.New("the submitted cluster is not a lab")
	case begin.Lab != a.Name:
		return fmt.Errorf("it was submitted for lab %q, not %q", begin.Lab, a.Name)
	case begin.Student != a.student:
		return fmt.Errorf("it belongs to %s", begin.Student)
	case begin.Forgotten:
		return errors.New("the history needed for grading was compacted")
	}
	var texts []string
	if err := db.SelectContext(ctx, &texts, `SELECT value FROM kv WHERE mod_revision <= ? AND value IS NOT NULL
		UNION ALL SELECT key FROM raft_overwritten`, begin.Revision); err != nil {
		return err
	}
	text := strings.Join(texts, "\n")
	for _, own := range a.own {
		if !has(text, own) {
			return errors.New("its object names do not match those assigned to this student")
		}
	}
	return nil
}

// grade asks grade.sql. What it answers is about the student; that it does not answer never is.
func (a *attempt) grade(ctx context.Context, db *sqlx.DB) ([]Result, error) {
	query, err := a.file("grade.sql")
	if err != nil {
		return nil, err
	}
	var rows []struct {
		Criterion  string
		Points     int
		Passed     *bool
		Seen, Hint *string
	}
	err = sqlquery.Read(ctx, db.DB, a.names.Replace(query), sqlquery.Limits{Rows: maxCriteria + 1}, func(result *sql.Rows) error {
		rows = nil // the last statement with a result counts
		return sqlx.StructScan(result, &rows)
	})
	if err == nil && len(rows) > maxCriteria {
		err = fmt.Errorf("grade.sql returns more than %d rows", maxCriteria)
	}
	if err != nil {
		if column, ok := strings.CutPrefix(err.Error(), "missing destination name "); ok { // sqlx's words, for programmers
			column, _, _ = strings.Cut(column, " in ")
			err = fmt.Errorf("grade.sql returns unknown column %s; expected criterion, points, passed, seen and hint", column)
		}
		return nil, fmt.Errorf(unanswered+"%w", err)
	}
	if len(rows) == 0 {
		return nil, errors.New(unanswered + "grade.sql returned no rows")
	}
	results := make([]Result, len(rows))
	for i, r := range rows {
		text := func(s *string) string {
			if s == nil {
				return ""
			}
			return a.words.Replace(said(*s))
		}
		results[i] = Result{text(&r.Criterion), r.Points, r.Passed != nil && *r.Passed, text(r.Seen), text(r.Hint)}
	}
	return results, nil
}
