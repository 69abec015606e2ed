package hub

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"net/http"
	"time"

	"kuberow/internal/base/screen"
	"kuberow/walkthrough/classroom/hub/internal/classdb"
)

// An assignment's maximum never depends on anyone's work or score. A lab's points are a result of its grader, so the
// hub grades the lab's untouched setup, once for each version. Any other exercise is solved or not, and is worth 1.

// maximum has no points while it is unknown.
type maximum struct {
	classdb.Maximum
	failure failure
}

func (h *hub) loadMaxima() error {
	rows, err := h.db.Assignments.Maxima()
	for _, row := range rows {
		h.maxima[row.Assignment] = maximum{Maximum: row}
	}
	return err
}

// maximumOf needs the hub's mutex.
func (h *hub) maximumOf(a *assignment) (m maximum) {
	if a.labVersion == "" {
		m.Points = 1
	} else if h.maxima[a.ID].Version == a.labVersion {
		m = h.maxima[a.ID]
	}
	return m
}

// watchMaxima finds the maximum of each new or corrected lab, until the hub shuts down.
func (h *hub) watchMaxima() {
	for tick := time.Tick(time.Second); ; {
		for _, a := range h.graded() {
			if _, due := h.needsMaximum(a); due {
				h.findMaximum(a.ID)
			}
		}
		select {
		case <-tick:
		case <-h.ctx.Done():
			return
		}
	}
}

// awaitMaxima does not wait for one that has failed before, because a broken setup can take minutes to fail again.
func (h *hub) awaitMaxima(assignments []*assignment) {
	for _, a := range assignments {
		if last, due := h.needsMaximum(a); due && last.reason == "" {
			h.findMaximum(a.ID)
		}
	}
}

func (h *hub) needsMaximum(a *assignment) (last failure, due bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	m := h.maximumOf(a)
	possible := h.outage == "" && h.ctx.Err() == nil
	return m.failure, possible && m.Points == 0 && time.Since(m.failure.at) >= m.failure.wait
}

func (h *hub) findMaximum(id int64) {
	h.measuring.Lock()
	defer h.measuring.Unlock()
	a := h.assignment(id)
	last, due := h.needsMaximum(a)
	if !due { // it was found during the wait
		return
	}
	points, err := h.gradeSetup(a)
	m := maximum{Maximum: classdb.Maximum{Assignment: id, Version: a.labVersion, Points: points}}
	if err == nil {
		err = h.db.Assignments.SetMaximum(m.Maximum)
	}
	if h.ctx.Err() != nil {
		return
	}
	if err != nil {
		h.log.Printf("find the maximum of %s by grading its setup: %v", a.Name, err)
		m.Points = 0
		m.failure = last.next(err)
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	h.maxima[id] = m
	for _, s := range h.students {
		s.notify()
	}
}

// gradeSetupInContainer is the hub's gradeSetup. The setup runs the teacher's commands, as a student's container does.
func (h *hub) gradeSetupInContainer(a *assignment) (float64, error) {
	file, err := h.untouchedWork(a)
	if err != nil {
		return 0, err
	}
	results, err := a.grader.GradeEach(h.ctx, [][]byte{file}, gradingTimeout)
	if err != nil {
		return 0, err
	}
	result, err := storable(results[0])
	if err == nil && result.Maximum <= 0 {
		err = errors.New(cmp.Or(screen.Plain(results[0].Refused), "its criteria add up to no points"))
	}
	return math.Round(result.Maximum*1e4) / 1e4, err
}

func (h *hub) untouchedWork(a *assignment) ([]byte, error) {
	work, err := a.workFor("Teacher")
	if err != nil {
		return nil, err
	}
	start := h.pool.Start
	if a.Exam {
		start = h.pool.StartExam
	}
	ctx, cancel := operation()
	defer cancel()
	c, err := start(ctx, 0)
	if err != nil {
		return nil, err
	}
	defer h.dispose(c)
	defer context.AfterFunc(h.ctx, cancel)() // a shutdown need not wait for the setup
	if err := c.Post(ctx, "/start", work); err != nil {
		return nil, err
	}
	file, err := c.Call(ctx, http.MethodGet, snapshotRoute, nil, maxSubmissionBytes)
	if err != nil {
		return nil, fmt.Errorf("the setup did not finish; check it with kuberow lab test: %w", err)
	}
	return file, nil
}
