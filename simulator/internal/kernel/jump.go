package kernel

import "time"

// shortScriptSteps is what each command may still take once the cluster's budget for a jump is used up.
const shortScriptSteps = 500

// jump is a move of the clock that spans many calls of Do.
type jump struct {
	end   time.Time
	total int64
	steps map[*session]int64 // -1 once the command's container has been told about the gap
	over  WaitQueue
}

// SetJump announces that the clock is being moved to end in small increments. A command that uses up its budget on the
// way is suspended until then. The zero time cancels the jump.
func (k *Kernel) SetJump(end time.Time) {
	if k.jump != nil {
		k.jump.over.Wake()
	}
	k.jump = nil
	if end.After(k.now) {
		k.jump = &jump{end: end, steps: map[*session]int64{}}
	}
}

func (p *Process) chargeJump(steps int64) {
	k := p.Kernel()
	j := k.jump
	if j == nil || k.current != p || !k.now.Before(j.end) {
		return
	}
	if used := j.steps[p.session]; used >= 0 {
		budget := k.config.Limits.JumpSteps
		if j.total += steps; j.total > k.config.Limits.ClusterJumpSteps {
			budget = shortScriptSteps
		}
		j.steps[p.session] += steps
		if used < budget {
			return
		}
		j.steps[p.session] = -1
		if p.Container.OnSkip != nil {
			p.Container.OnSkip(j.end.Sub(k.now))
		}
	}
	if p.Wait(&j.over, k.Monotonic().Add(j.end.Sub(k.now)), func() bool { return k.jump != j }) != nil {
		j.steps[p.session] = 0 // the jump is over, or a signal handler has to run
	}
}

// Rewind sets the virtual time back, so that commands can be replayed from when they first started. The next Do
// catches up with the present. No process may have run yet.
func (k *Kernel) Rewind(to time.Time) {
	if to.Before(k.now) {
		k.now = to
	}
}

// Inspect is Do without advancing or running anything, so it is safe to call from Config.OnNext.
func (k *Kernel) Inspect(f func()) {
	k.mu.Lock()
	defer k.mu.Unlock()
	f()
}
