package kernel

import (
	"fmt"
	"io"
	"time"
)

// Limits protect the server from accidents. They are not a security boundary.
// A step is one shell statement or BytesPerStep bytes of data.
type Limits struct {
	Steps, ClusterSteps         int64 // per second; further steps are delayed
	JumpSteps, ClusterJumpSteps int64 // per clock jump; then the container skips to the present
	Memory, ClusterMemory       int64 // bytes of variables, arguments and buffers
	Files, ClusterFiles         int64 // bytes in one writable volume and in all
	Processes, ClusterProcesses int   // the cluster's limit does not count lingering processes
	Output                      int64 // bytes of log per minute
}

// DefaultLimits are the limits of a cluster.
var DefaultLimits = Limits{
	Steps: 1000, ClusterSteps: 100_000,
	JumpSteps: 50_000, ClusterJumpSteps: 250_000,
	Memory: 16 << 20, ClusterMemory: 256 << 20,
	Files: 32 << 20, ClusterFiles: 256 << 20,
	Processes: 64, ClusterProcesses: 30_000,
	Output: 8 << 20,
}

const (
	// BytesPerStep is the amount of data that counts as one step.
	BytesPerStep = 1024

	// timeSlice is the number of steps between delays. A short probe finishes within one, even in a busy container.
	timeSlice = 100
	// minJumpSteps lets short scripts finish on time after others have used up the cluster's budget for a jump.
	minJumpSteps = 50
)

// The values of Exit.Reason.
const (
	ReasonMemory    = "OOMKilled"
	ReasonProcesses = "ProcessLimitExceeded"
	ReasonOutput    = "OutputLimitExceeded"
	ReasonNesting   = "NestingLimitExceeded"
	ReasonPanic     = "SimulatorError"
)

// throttle is a token bucket that holds one second of steps.
type throttle struct{ paidAt time.Time }

func (t *throttle) charge(now time.Time, steps, perSecond int64) {
	t.paidAt = later(t.paidAt, now.Add(-time.Second)).Add(time.Duration(steps) * time.Second / time.Duration(perSecond))
}

// Step accounts for n steps of work, and delays the process if it is over its rate.
// Every loop of a program must call it, or read or write through a File.
func (p *Process) Step(n int) {
	p.unwindIfKilled()
	c := p.Container
	k := p.Kernel()
	steps := int64(n)
	p.chargeJump(steps)
	if c.round != k.round {
		c.round = k.round
		c.roundSteps = 0
	}
	c.steps += steps
	c.roundSteps += steps
	k.roundSteps += steps
	c.cpu.charge(k.now, steps, k.config.Limits.Steps)
	k.cpu.charge(k.now, steps, k.config.Limits.ClusterSteps)
	if p.session.steps += n; p.session.steps >= timeSlice && k.current == p {
		p.session.steps = 0
		p.Sleep(later(c.cpu.paidAt, k.cpu.paidAt).Sub(k.now))
	}
}

// Work accounts for processing n bytes.
func (p *Process) Work(n int) {
	p.unwindIfKilled()
	if p.bytes += n; p.bytes >= BytesPerStep {
		steps := p.bytes / BytesPerStep
		p.bytes %= BytesPerStep
		p.Step(steps)
	}
}

// skip reports whether the container has used up its budget for the jump to target.
func (c *Container) skip(due, target time.Time) bool {
	k := c.kernel
	budget := k.config.Limits.JumpSteps
	if k.roundSteps > k.config.Limits.ClusterJumpSteps {
		budget = minJumpSteps
	}
	gap := target.Sub(due)
	if c.round != k.round || c.roundSteps <= budget || gap <= time.Second || c.exit != nil {
		return false
	}
	if c.skippedRound != k.round {
		c.skippedRound = k.round
		c.skipped += gap
		if c.OnSkip != nil {
			c.OnSkip(gap)
		}
	}
	return true
}

// Alloc charges n bytes to the process until it exits, or releases them if n is negative.
// If they do not fit, the container is killed and Alloc does not return.
func (p *Process) Alloc(n int) {
	quota := &p.Container.memory
	if quota.Charge(int64(n)) {
		p.memory += int64(n)
		return
	}
	if int64(n) > quota.Limit-quota.Used() {
		p.Abort(ReasonMemory, "out of memory: a simulated container may use %d MiB", quota.Limit>>20)
	}
	p.Abort(ReasonMemory, "out of memory: all simulated containers together may use %d MiB", quota.Parent.Limit>>20)
}

// Abort kills the container because it exceeded a limit. It does not return.
func (p *Process) Abort(reason, format string, args ...any) {
	p.Container.Kill(Exit{Code: SIGKILL.Status(), Reason: reason, Message: fmt.Sprintf(format, args...)})
	panic(unwind{})
}

// ReadAll reads r to its end and charges the result to the process.
func (p *Process) ReadAll(r io.Reader) ([]byte, error) {
	buffer := Buffer{Process: p}
	_, err := Copy(&buffer, r)
	return buffer.Data, err
}

// Copy is io.Copy with a small buffer, since thousands of processes may be waiting in it.
func Copy(w io.Writer, r io.Reader) (int64, error) { return io.CopyBuffer(w, r, make([]byte, 2048)) }

// Buffer collects bytes and charges them to a process.
type Buffer struct {
	Process *Process
	Data    []byte
}

func (b *Buffer) Write(data []byte) (int, error) {
	b.Process.Alloc(len(data))
	b.Data = append(b.Data, data...)
	return len(data), nil
}

// logWriter applies the output limit to a stream of the main process.
type logWriter struct {
	container *Container
	io.Writer
}

func (w logWriter) Write(b []byte) (int, error) {
	c := w.container
	k := w.container.kernel
	if minute := k.now.Sub(c.Started) / time.Minute; minute != c.outputMinute {
		c.outputMinute = minute
		c.output = 0
	}
	if c.output += int64(len(b)); c.output > k.config.Limits.Output {
		c.Kill(Exit{Code: SIGKILL.Status(), Reason: ReasonOutput, Message: fmt.Sprintf(
			"too much output: a simulated container may log %d MiB per minute", k.config.Limits.Output>>20)})
		return len(b), nil
	}
	return w.Writer.Write(b)
}
