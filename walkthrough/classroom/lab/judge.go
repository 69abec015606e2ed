package lab

import (
	"cmp"
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"path/filepath"
	"runtime/metrics"
	"strconv"
	"strings"
	"time"

	"github.com/jmoiron/sqlx"

	"kuberow/internal/base/screen"
	"kuberow/walkthrough/classroom/internal/crashloop"
	"kuberow/walkthrough/classroom/manifestgrade"
	"kuberow/walkthrough/classroom/submission"
	"kuberow/walkthrough/internal/gradeviews"
	"kuberow/walkthrough/internal/sqlquery"
)

// Judging one hand-in, in a process of its own: there are numbers that take Go minutes to read, and lists that unpack to gigabytes. The
// process can be ended, or end by itself, and the next hand-in is graded as if nothing had been. It reads a task and writes a verdict.

// task is all that the process has to know.
type task struct {
	Lab     string
	Files   map[string][]byte
	Rubric  *submission.Rubric
	Handin  string
	Scratch string // a file that does not exist yet
	Empty   string // a database without rows

	Checking bool // grade with only what students get
	LoadOnly bool // validate the submission and leave it in Scratch, without grading

	Manifests *manifestgrade.Task // replaces Handin, Scratch and Empty
}

// verdict is the process's response.
type verdict struct {
	Handin Handin
	// The cluster's ID, its creation time and its last revision order a student's submissions.
	Cluster, Created, Revision int64
	// Description says whose work on what it is, for a submission that is only loaded.
	Description string
	// Steps are shown to the author of a lab with manifests.
	Steps []manifestgrade.StepResult
	// OtherPorts names the lab's images for which the manifests declare other ports.
	OtherPorts []string
	// Doubt is a mistake in the lab if the submission is a right answer.
	Doubt string

	// Final is false for the points that a process writes before it has finished the feedback.
	Final bool
	// Incomplete means that the search for problems failed.
	Incomplete bool
	// Reusable means that the process can take another task.
	Reusable bool

	out io.Writer // where the process writes it
}

const (
	maxMemory   = 1 << 30
	outOfRoom   = 3 // the exit status when that is not enough
	maxCriteria = 10_000
	maxSaid     = 300
	timedOut    = "grading timed out"
	outOfMemory = "grading ran out of memory"
)

// Judge does the tasks of one process, until its input ends.
func Judge(ctx context.Context, in io.Reader, out io.Writer) error {
	go watchMemory(ctx)
	for tasks := json.NewDecoder(in); tasks.More(); {
		var t task
		if err := tasks.Decode(&t); err != nil {
			return fmt.Errorf("read the grading request: %w", err)
		}
		v := verdict{out: out}
		err := t.run(ctx, &v)
		if err != nil {
			v.Handin.Refused = said(err.Error())
		}
		v.Final = true
		v.Reusable = t.Manifests != nil && err == nil && isTidy()
		if err := json.NewEncoder(out).Encode(&v); err != nil {
			return err
		}
	}
	return nil
}

// isTidy reports whether the last task has left nothing that could take time or much memory from the next one.
func isTidy() bool {
	samples := []metrics.Sample{{Name: "/gc/heap/live:bytes"}, {Name: "/sched/goroutines/runnable:goroutines"}}
	for range 20 {
		time.Sleep(time.Millisecond) // the cluster's connections are still closing
		metrics.Read(samples)
		if samples[1].Value.Uint64() == 0 { // there is one processor, so no other goroutine is running either
			return samples[0].Value.Uint64() < maxMemory/8
		}
	}
	return false
}

// watchMemory ends the process before it can harm its neighbours.
func watchMemory(ctx context.Context) {
	sample := []metrics.Sample{{Name: "/memory/classes/heap/objects:bytes"}}
	for tick := time.NewTicker(10 * time.Millisecond); ctx.Err() == nil; <-tick.C {
		metrics.Read(sample)
		if sample[0].Value.Uint64() > maxMemory {
			os.Exit(outOfRoom)
		}
	}
}

func studentOf(file string) string {
	return strings.TrimSuffix(filepath.Base(file), filepath.Ext(file))
}

// said is as much of a stranger's text as is worth keeping.
func said(text string) string { return screen.Cut(text, maxSaid) }

var errNotLab = errors.New("the submitted cluster is not a lab")

// run loads the submission, identifies its student and grades it.
func (t *task) run(ctx context.Context, v *verdict) error {
	if t.Manifests != nil {
		l, err := t.open()
		if err != nil {
			return err
		}
		l.restricted = true
		return l.judgeManifests(ctx, t.Manifests, v)
	}
	f, err := os.Open(t.Handin)
	if err != nil {
		return err
	}
	defer f.Close()
	db, err := receive(ctx, t, f, &v.Handin.Marks)
	if err != nil {
		return err
	}
	defer db.Close()
	begin, err := submittedStart(ctx, db)
	if begin == nil {
		return cmp.Or(err, errNotLab)
	}
	if err := submission.CheckStudent(begin.Student); err != nil || t.LoadOnly {
		v.Description = fmt.Sprintf("%s, submitted by %s.\nThe student's changes follow revision %d.",
			plain(begin.Lab, 64), plain(begin.Student, 64), begin.Revision)
		notes, _ := crashloop.Notes(ctx, db) // a damaged pod must not keep the teacher from opening the cluster
		for _, note := range notes {
			v.Description += "\nNote: " + plain(note, 0) + "."
		}
		return err
	}
	v.Handin.Student = begin.Student
	err = db.GetContext(ctx, v, `SELECT cluster_id AS cluster, current_revision AS revision,
		(SELECT at FROM request ORDER BY id LIMIT 1) AS created FROM store`)
	if err != nil {
		return err
	}
	if t.Rubric != nil || begin.receipt != nil {
		return gradeReceipt(ctx, db, t.Rubric, begin, &v.Handin)
	}
	l, err := t.open()
	if err != nil {
		return err
	}
	if begin.Lab == l.Name && l.editedSince(begin) {
		v.Handin.Notes = []string{"started from another version of the lab (" + said(begin.Version) + ")"}
	}
	v.Handin.Results, err = l.results(ctx, db, begin, v)
	return err
}

func (t *task) open() (*Lab, error) {
	l := &Lab{Name: t.Lab, files: t.Files}
	err := l.parse()
	if t.Checking {
		l = l.checker()
	}
	return l, err
}

func (v *verdict) setDoubt(doubt error) {
	if doubt != nil {
		v.Doubt = doubt.Error()
	}
}

func (l *Lab) results(ctx context.Context, db *sqlx.DB, begin *start, v *verdict) ([]Result, error) {
	if begin.Lab != l.Name {
		return nil, fmt.Errorf("it was submitted for lab %q, not %q", begin.Lab, l.Name)
	}
	if begin.Forgotten {
		return nil, errors.New("the history needed for grading was compacted")
	}
	a, err := l.resume(begin) // without a database, so names that are queries stay as they are
	if err != nil {
		return nil, err
	}
	if err := a.checkNames(ctx, db, begin); err != nil {
		return nil, err
	}
	notes, err := crashloop.ClearReadiness(ctx, db)
	if err != nil {
		return nil, fmt.Errorf(submission.CheckerFailed+"%w", err)
	}
	v.Handin.Notes = append(v.Handin.Notes, notes...)
	v.Handin.Unready = notes
	results, doubt, err := a.judgeSubmitted(ctx, db)
	if err != nil {
		return nil, err
	}
	v.setDoubt(doubt)
	all, err := a.withQuery(ctx, db, results)
	if err != nil {
		return nil, err
	}
	if err := a.markHiddenRows(ctx, db, all[len(results):]); err != nil {
		return nil, fmt.Errorf(submission.CheckerFailed+"%w", err)
	}
	return all, nil
}

// checkNames rejects a cluster that was set up with other names, which grade.sql would not find.
func (a *attempt) checkNames(ctx context.Context, db *sqlx.DB, begin *start) error {
	var texts []string
	if err := db.SelectContext(ctx, &texts, `SELECT value FROM kv WHERE mod_revision <= ? AND value IS NOT NULL
		UNION ALL SELECT key FROM raft_overwritten`, begin.Revision); err != nil {
		return err
	}
	text := strings.Join(texts, "\n")
	for _, own := range a.own {
		if !has(text, own) {
			return errOtherNames
		}
	}
	return nil
}

// grade asks grade.sql. What it answers is about the student; that it does not answer never is.
func (a *attempt) grade(ctx context.Context, db *sqlx.DB) ([]Result, error) {
	rows, err := a.queryRows(ctx, db)
	if err != nil {
		return nil, err
	}
	results := make([]Result, len(rows))
	for i, r := range rows {
		if results[i], err = a.result(r); err != nil {
			return nil, fmt.Errorf(submission.CheckerFailed+"%w", err)
		}
	}
	return results, nil
}

// queryRows returns the rows of grade.sql.
func (a *attempt) queryRows(ctx context.Context, db *sqlx.DB) ([]criterionRow, error) {
	query := gradeviews.Prepend(a.names.Replace(string(a.files["grade.sql"])))
	var rows []criterionRow
	err := sqlquery.Read(ctx, db.DB, query, sqlquery.Limits{Rows: maxCriteria + 1}, func(result *sql.Rows) error {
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
		return nil, fmt.Errorf(submission.CheckerFailed+"%w", err)
	}
	if len(rows) == 0 {
		return nil, errors.New(submission.CheckerFailed + "grade.sql returned no rows")
	}
	return rows, nil
}

// criterionRow is a row of grade.sql.
type criterionRow struct {
	Criterion          string
	Points, Seen, Hint sql.NullString
	Passed             sql.NullBool
}

func (a *attempt) result(row criterionRow) (Result, error) {
	title := said(row.Criterion)
	r := Result{
		Criterion: a.words.Replace(title), Passed: row.Passed.Bool,
		Seen: said(row.Seen.String), Hint: said(row.Hint.String),
	}
	if title != r.Criterion {
		r.Title = title
	}
	if common := a.words.Replace(r.Seen); common != r.Seen {
		r.CommonSeen = common
	}
	points, err := strconv.ParseFloat(row.Points.String, 64)
	if err != nil || math.IsNaN(points) || math.Abs(points) > math.MaxInt32 {
		return r, fmt.Errorf("the points of %q must be a number such as 3 or 2.5, not %q", title, row.Points.String)
	}
	r.setWorth(points)
	return r, nil
}
