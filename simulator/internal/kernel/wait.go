package kernel

import (
	"context"
	"slices"
	"time"

	"kuberow/simulator/internal/vfs"
)

// The errors of calls that wait.
const (
	ErrTimeout     vfs.Error = "Connection timed out"
	ErrInterrupted vfs.Error = "Interrupted system call"
	ErrWouldBlock  vfs.Error = "Resource temporarily unavailable" // the caller is not a program
	ErrBrokenPipe  vfs.Error = "Broken pipe"
)

// WaitQueue is a condition variable for processes and outside goroutines. The zero value is ready for use.
type WaitQueue struct {
	processes []*Process
	outside   chan struct{}
}

// Wake makes all waiters check their conditions again.
func (q *WaitQueue) Wake() {
	for _, p := range q.processes {
		p.wake()
	}
	if q.outside != nil {
		close(q.outside)
		q.outside = nil
	}
}

func (q *WaitQueue) park(p *Process, deadline Instant) {
	q.processes = append(q.processes, p)
	defer func() { q.processes = slices.DeleteFunc(q.processes, func(other *Process) bool { return other == p }) }()
	p.park(deadline)
}

func (p *Process) wake() {
	if p.program == nil || p.Kernel().current == p {
		return
	}
	if p.timer.position == 0 || p.timer.at.After(p.Now()) {
		p.timer.reset(p.Now())
	}
}

func (p *Process) park(deadline Instant) {
	if p.Kernel().current != p {
		panic("kernel: only the running process may block")
	}
	p.unwindIfKilled()
	if !deadline.IsZero() {
		p.timer.reset(deadline.t.Add(p.Kernel().paused))
	}
	p.coroutine.yield(true)
	p.unwindIfKilled()
}

// Wait blocks until ready returns true, checking each time q is woken. It fails with ErrTimeout at the deadline,
// unless that is zero, and with ErrInterrupted after Interrupt.
func (p *Process) Wait(q *WaitQueue, deadline Instant, ready func() bool) error {
	if deadline.IsZero() {
		deadline = p.Deadline
	}
	for p.interrupted = false; !ready(); q.park(p, deadline) {
		if p.interrupted {
			return ErrInterrupted
		}
		if !deadline.IsZero() && !p.Monotonic().Before(deadline) {
			return ErrTimeout
		}
	}
	return nil
}

// Interrupt makes a Wait in progress fail. Signal handlers call it.
func (p *Process) Interrupt() {
	p.interrupted = true
	p.wake()
}

// Sleep blocks for d. Even if d is zero, other processes that are ready run first.
func (p *Process) Sleep(d time.Duration) {
	for d == Forever {
		p.park(Instant{})
	}
	end := p.Monotonic().Add(max(d, 0))
	for p.park(end); p.Monotonic().Before(end); {
		p.park(end)
	}
}

// Await is Wait for an outside goroutine. ready runs inside the kernel.
func (k *Kernel) Await(ctx context.Context, q *WaitQueue, ready func() bool) error {
	for {
		var woken chan struct{}
		k.Do(func() {
			if ready() {
				return
			}
			if q.outside == nil {
				q.outside = make(chan struct{})
			}
			woken = q.outside
		})
		if woken == nil {
			return nil
		}
		select {
		case <-woken:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// Outside runs call in a goroutine outside the kernel and waits for it as Wait does. It is for work that takes other
// locks, such as an API request. After an error, call is canceled but may still be running.
func (p *Process) Outside(deadline Instant, call func(context.Context)) error {
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	k := p.Kernel()
	done := false
	k.calls++
	if !deadline.IsZero() {
		k.timed = append(k.timed, &done)
	}
	go func() {
		call(ctx)
		k.Do(func() {
			done = true
			k.calls--
			k.timed = slices.DeleteFunc(k.timed, func(done *bool) bool { return *done })
			k.callsDone.Wake()
		})
	}()
	return p.Wait(&k.callsDone, deadline, func() bool { return done })
}

// Settle waits until no Outside call is in progress.
func (k *Kernel) Settle(ctx context.Context) error {
	return k.Await(ctx, &k.callsDone, func() bool { return k.calls == 0 })
}

// AwaitTimedCalls waits for the Outside calls with a deadline that are in progress now.
func (k *Kernel) AwaitTimedCalls(ctx context.Context) error {
	var calls []*bool
	k.Do(func() { calls = slices.Clone(k.timed) })
	return k.Await(ctx, &k.callsDone, func() bool {
		return !slices.ContainsFunc(calls, func(done *bool) bool { return !*done })
	})
}
