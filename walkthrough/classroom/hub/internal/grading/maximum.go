package grading

import (
	"cmp"
	"context"
	"errors"
	"log"
	"math"
	"sync"
	"time"

	"kuberow/internal/base/screen"
	"kuberow/walkthrough/classroom/hub/internal/backoff"
	"kuberow/walkthrough/classroom/hub/internal/classdb"
	"kuberow/walkthrough/classroom/hub/internal/coursework"
)

// An assignment's maximum never depends on anyone's work or score. A lab's points are a result of its grader, so the
// hub grades the lab's untouched setup, once for each version. Any other exercise is solved or not, and is worth 1.

// Sandbox runs a lab's setup, which has the teacher's commands.
type Sandbox interface {
	// UntouchedWork returns the submission of a student who did nothing.
	UntouchedWork(context.Context, *coursework.Assignment) ([]byte, error)
	// Outage is empty while the sandbox is available.
	Outage() string
}

// Maxima knows what each assignment is worth.
type Maxima struct {
	// GradeSetup returns a lab's maximum. Tests without an engine replace it.
	GradeSetup func(context.Context, *coursework.Assignment) (float64, error)

	db      *classdb.DB
	course  *coursework.Course
	sandbox Sandbox
	log     *log.Logger

	measuring sync.Mutex // held while a maximum is being found; it comes before mu

	mu    sync.Mutex
	known map[int64]Maximum // by assignment
}

// Maximum has no points while it is unknown.
type Maximum struct {
	classdb.Maximum
	Failure backoff.Failure
}

// LoadMaxima reads the stored ones.
func LoadMaxima(db *classdb.DB, course *coursework.Course, sandbox Sandbox, logger *log.Logger) (*Maxima, error) {
	rows, err := db.Assignments.Maxima()
	if err != nil {
		return nil, err
	}
	all := &Maxima{db: db, course: course, sandbox: sandbox, log: logger, known: map[int64]Maximum{}}
	all.GradeSetup = all.gradeSetupInSandbox
	for _, row := range rows {
		all.known[row.Assignment] = Maximum{Maximum: row}
	}
	return all, nil
}

// Of returns the maximum of the assignment's present version.
func (all *Maxima) Of(a *coursework.Assignment) (m Maximum) {
	all.mu.Lock()
	defer all.mu.Unlock()
	if a.LabVersion() == "" {
		m.Points = 1
	} else if all.known[a.ID].Version == a.LabVersion() {
		m = all.known[a.ID]
	}
	return m
}

// Watch finds the maximum of each new or corrected lab, until ctx ends.
func (all *Maxima) Watch(ctx context.Context) {
	for tick := time.Tick(time.Second); ; {
		for _, a := range all.course.Graded() {
			if _, due := all.isNeeded(ctx, a); due {
				all.find(ctx, a.ID)
			}
		}
		select {
		case <-tick:
		case <-ctx.Done():
			return
		}
	}
}

// Await finds the unknown maxima. It skips one that has failed before, because a broken setup can take minutes to fail.
func (all *Maxima) Await(ctx context.Context, assignments []*coursework.Assignment) {
	for _, a := range assignments {
		if last, due := all.isNeeded(ctx, a); due && last.Reason == "" {
			all.find(ctx, a.ID)
		}
	}
}

func (all *Maxima) isNeeded(ctx context.Context, a *coursework.Assignment) (last backoff.Failure, due bool) {
	m := all.Of(a)
	possible := all.sandbox.Outage() == "" && ctx.Err() == nil
	return m.Failure, possible && m.Points == 0 && m.Failure.IsDue()
}

func (all *Maxima) find(ctx context.Context, id int64) {
	all.measuring.Lock()
	defer all.measuring.Unlock()
	a := all.course.Get(id)
	last, due := all.isNeeded(ctx, a)
	if !due { // it was found during the wait
		return
	}
	points, err := all.GradeSetup(ctx, a)
	m := Maximum{Maximum: classdb.Maximum{Assignment: id, Version: a.LabVersion(), Points: points}}
	if err == nil {
		err = all.db.Assignments.SetMaximum(m.Maximum)
	}
	if ctx.Err() != nil {
		return
	}
	if err != nil {
		all.log.Printf("find the maximum of %s by grading its setup: %v", a.Name, err)
		m.Points = 0
		m.Failure = last.Next(err)
	}
	all.mu.Lock()
	all.known[id] = m
	all.mu.Unlock()
	all.course.NotifyAll()
}

func (all *Maxima) gradeSetupInSandbox(ctx context.Context, a *coursework.Assignment) (float64, error) {
	file, err := all.sandbox.UntouchedWork(ctx, a)
	if err != nil {
		return 0, err
	}
	results, err := a.Grader.GradeEach(ctx, [][]byte{file}, coursework.GradingTimeout)
	if err != nil {
		return 0, err
	}
	result, err := Storable(results[0])
	if err == nil && result.Maximum <= 0 {
		err = errors.New(cmp.Or(screen.Plain(results[0].Refused), "its criteria add up to no points"))
	}
	return math.Round(result.Maximum*1e4) / 1e4, err
}
