// Package kernel runs the processes of simulated containers on injected time.
//
// Each process is a coroutine. One runs at a time, in the order of due time and sequence number, so the same calls at
// the same times have the same results. The kernel has no goroutine or timer: its owner calls Do when Next is due.
//
// Code runs either inside the kernel (functions passed to Do, programs and callbacks) or outside it. Do, Close and the
// methods that take a context are for the outside. Everything else, including the containers' file systems, may be
// used only inside. Only a program may block, and only through this package.
package kernel

import (
	"container/heap"
	"sync"
	"time"

	"kuberow/simulator/internal/vfs"
)

// Config configures a Kernel.
type Config struct {
	Now    func() time.Time // the cluster's clock
	Limits Limits           // the zero value means DefaultLimits

	// OnNext is called outside the kernel after a Do that changed Next. Calls may be concurrent.
	OnNext func()

	// Slept, if set, returns how long the machine has slept since the last call. That time is a pause.
	Slept func() time.Duration
	// OnPause is called inside the kernel after each pause.
	OnPause func(from, to time.Time)

	// Sync, if set, blocks a program until the files that outlive the kernel are saved.
	Sync func(*Process) error
}

// Kernel schedules the processes of one cluster.
type Kernel struct {
	config Config

	mu         sync.Mutex
	now        time.Time
	paused     time.Duration // the sum of all pauses
	timers     timerHeap
	sequence   uint64
	current    *Process              // nil unless a program is running
	coroutines map[*Process]struct{} // processes whose program has not returned
	spare      *coroutine            // only during advance, so that an idle kernel has no goroutine
	servers    []*Process            // those that have called KeepMemory
	closed     bool

	memory, files vfs.Quota
	cpu           throttle
	round         uint64 // counts calls of advance
	roundSteps    int64
	jump          *jump // nil unless SetJump announced one

	calls     int     // Process.Outside calls in progress
	timed     []*bool // for those with a deadline, oldest first: whether each is done
	callsDone WaitQueue
}

// New returns a kernel without containers.
func New(config Config) *Kernel {
	if config.Limits == (Limits{}) {
		config.Limits = DefaultLimits
	}
	return &Kernel{
		config:     config,
		coroutines: map[*Process]struct{}{},
		memory:     vfs.Quota{Limit: config.Limits.ClusterMemory},
		files:      vfs.Quota{Limit: config.Limits.ClusterFiles},
	}
}

// Do advances to the present, calls f (if not nil) inside the kernel, and runs processes until all are waiting.
// It is safe for concurrent use, but not reentrant.
func (k *Kernel) Do(f func()) {
	if k.do(f) && k.config.OnNext != nil {
		k.config.OnNext()
	}
}

func (k *Kernel) do(f func()) (nextChanged bool) {
	now := k.config.Now()
	k.mu.Lock()
	defer k.mu.Unlock()
	next := k.Next()
	k.applyPause() // after reading the clock, so that now includes no sleep that this misses
	k.advance(later(now, k.now))
	if f != nil {
		f()
		k.advance(k.now)
	}
	return !next.Equal(k.Next())
}

// Run runs processes until all are waiting, for a function passed to Do that needs their results.
func (k *Kernel) Run() { k.advance(k.now) }

func (k *Kernel) advance(target time.Time) {
	k.round++
	k.roundSteps = 0
	for len(k.timers) > 0 && !k.timers[0].at.After(target) {
		t := k.timers[0]
		if t.process != nil && t.process.Container.skip(t.at, target) {
			t.reset(target)
			continue
		}
		t.Stop()
		k.now = later(k.now, t.at)
		if t.process != nil {
			t.process.run()
		} else {
			t.fire()
		}
	}
	k.setSpare(nil)
	k.now = target
}

// Close ends all coroutines. Their commands' OnExit is not called, and only a server that has called
// [Process.KeepMemory] gets a signal.
func (k *Kernel) Close() {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.closed = true
	k.terminateServers()
	for p := range k.coroutines {
		p.Container.Kill(Exit{Code: SIGKILL.Status()})
	}
	k.Run()
}

// Now returns the virtual time. While the kernel catches up, it is behind the cluster's clock.
func (k *Kernel) Now() time.Time { return k.now }

// Next returns when the next timer is due, or zero if there is none.
func (k *Kernel) Next() time.Time {
	if len(k.timers) == 0 {
		return time.Time{}
	}
	return k.timers[0].at
}

// HasCalls reports whether a call of [Process.Outside] is in progress.
func (k *Kernel) HasCalls() bool { return k.calls > 0 }

// Current returns the running process, or nil if the caller is not a program.
func (k *Kernel) Current() *Process { return k.current }

// FileQuota returns the quota that all writable volumes of the cluster share.
func (k *Kernel) FileQuota() *vfs.Quota { return &k.files }

// Sync waits until everything that has been written so far is durable.
func (p *Process) Sync() error {
	if save := p.Kernel().config.Sync; save != nil {
		return save(p)
	}
	return nil
}

// Limits returns the limits in force.
func (k *Kernel) Limits() Limits { return k.config.Limits }

func later(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}

// Timer is a pending call.
type Timer struct {
	kernel   *Kernel
	process  *Process // if set, the timer resumes it instead of calling fire
	fire     func()
	at       time.Time
	sequence uint64
	position int // in the heap, from 1; 0 if the timer is not pending
}

// After calls f inside the kernel after d. f must not block.
func (k *Kernel) After(d time.Duration, f func()) *Timer {
	t := &Timer{kernel: k, fire: f}
	t.reset(k.now.Add(d))
	return t
}

// Stop cancels the call if it is still pending.
func (t *Timer) Stop() {
	if t.position > 0 {
		heap.Remove(&t.kernel.timers, t.position-1)
	}
}

func (t *Timer) reset(at time.Time) {
	t.Stop()
	t.kernel.sequence++
	t.at = at
	t.sequence = t.kernel.sequence
	heap.Push(&t.kernel.timers, t)
}

type timerHeap []*Timer

func (h timerHeap) Len() int { return len(h) }

func (h timerHeap) Less(i, j int) bool {
	order := h[i].at.Compare(h[j].at)
	return order < 0 || order == 0 && h[i].sequence < h[j].sequence
}

func (h timerHeap) Swap(i, j int) {
	h[i], h[j] = h[j], h[i]
	h[i].position = i + 1
	h[j].position = j + 1
}

func (h *timerHeap) Push(x any) {
	t := x.(*Timer)
	*h = append(*h, t)
	t.position = len(*h)
}

func (h *timerHeap) Pop() any {
	last := len(*h) - 1
	t := (*h)[last]
	(*h)[last] = nil
	t.position = 0
	*h = (*h)[:last]
	return t
}
