package lab

// The processes that grade. Starting one and filling its caches costs about as much as grading a student's manifests,
// so a process that they left in good order gets the next student's. It shares no cluster or file between the two.

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"strings"
	"sync"
	"time"

	"kuberow/internal/base/process"
	"kuberow/walkthrough/classroom/manifestgrade"
	"kuberow/walkthrough/classroom/submission"
)

// A worker is a process that runs [Judge].
type worker struct {
	group    *process.Group
	tasks    io.WriteCloser
	verdicts *json.Decoder
	stderr   bytes.Buffer
}

// A workerPool keeps the workers that wait for another task. The caller must close it.
type workerPool struct {
	mu   sync.Mutex
	idle []*worker
}

// judged returns the verdict of a new process, or one that says why there is none.
func judged(ctx context.Context, limit time.Duration, t *task) verdict {
	var pool workerPool
	defer pool.close()
	return pool.judge(ctx, limit, t)
}

// judge is like judged, but prefers a worker that is running.
func (p *workerPool) judge(ctx context.Context, limit time.Duration, t *task) verdict {
	if w := p.take(); w != nil {
		v, err := p.judgeOn(ctx, w, limit, t)
		// If the process has died, what an earlier task left in its memory may have contributed. A new one decides.
		if err == nil || errors.Is(err, context.DeadlineExceeded) {
			return v
		}
	}
	w, err := startWorker(ctx)
	if err != nil {
		return verdict{Handin: Handin{Refused: submission.CheckerFailed + said(err.Error())}}
	}
	v, _ := p.judgeOn(ctx, w, limit, t) // the verdict explains the error
	return v
}

// judgeOn returns an error if the worker did not finish. The verdict is then the one that it wrote early, or a refusal.
func (p *workerPool) judgeOn(ctx context.Context, w *worker, limit time.Duration, t *task) (verdict, error) {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	spare := context.AfterFunc(ctx, w.group.Kill)
	defer spare()
	last, err := w.exchange(t)
	if err == nil && last.Reusable && spare() {
		p.put(w)
		return *last, nil
	}
	exit := w.stop()
	if err == nil {
		return *last, nil
	}
	err = cmp.Or(ctx.Err(), exit, err)
	return *cmp.Or(last, &verdict{Handin: Handin{Refused: w.explain(err, limit)}}), err
}

func (p *workerPool) take() *worker {
	p.mu.Lock()
	defer p.mu.Unlock()
	if len(p.idle) == 0 {
		return nil
	}
	w := p.idle[0]
	p.idle = p.idle[1:]
	return w
}

func (p *workerPool) put(w *worker) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.idle = append(p.idle, w)
}

func (p *workerPool) close() {
	for w := p.take(); w != nil; w = p.take() {
		_ = w.stop() // its verdicts are complete
	}
}

func startWorker(ctx context.Context) (*worker, error) {
	self, err := os.Executable()
	if err != nil {
		return nil, err
	}
	w := new(worker)
	cmd := exec.Command(self, JudgeCommand...)
	cmd.Stderr = &w.stderr
	if w.tasks, err = cmd.StdinPipe(); err != nil {
		return nil, err
	}
	stdout, err := cmd.StdoutPipe()
	if err != nil {
		return nil, err
	}
	w.verdicts = json.NewDecoder(stdout)
	w.group, err = process.Start(ctx, cmd, process.Options{})
	return w, err
}

// exchange sends a task, and returns the last complete verdict, if any. Without an error, that is the final one.
func (w *worker) exchange(t *task) (last *verdict, err error) {
	if err := json.NewEncoder(w.tasks).Encode(t); err != nil {
		return nil, err
	}
	for last == nil || !last.Final {
		next := new(verdict)
		if err := w.verdicts.Decode(next); err != nil {
			return last, err
		}
		last = next
	}
	return last, nil
}

// stop waits for the process, which exits at the end of its input.
func (w *worker) stop() error {
	defer w.group.Release()
	_ = w.tasks.Close() // the process may have exited
	return w.group.Wait()
}

// explain returns the reason to refuse a submission for which the stopped worker wrote no verdict.
func (w *worker) explain(err error, limit time.Duration) string {
	exit, hasExited := errors.AsType[*exec.ExitError](err)
	switch {
	case errors.Is(err, context.DeadlineExceeded):
		return fmt.Sprintf(timedOut+" after %s; increase --timeout", limit)
	case hasExited && exit.ExitCode() == outOfRoom:
		return fmt.Sprintf(outOfMemory+"; the limit is %d MB", maxMemory>>20)
	case hasExited && exit.ExitCode() == manifestgrade.ExitTooManyPods:
		return fmt.Sprintf("it exceeds the limit of %d pods", manifestgrade.MaxPods)
	}
	first, _, _ := strings.Cut(w.stderr.String(), "\n")
	return submission.CheckerFailed + said(cmp.Or(first, err.Error()))
}
