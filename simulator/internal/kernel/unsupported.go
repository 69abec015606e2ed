package kernel

import (
	"fmt"
	"slices"

	"kuberow/internal/model/imagemodel"
)

// StatusNotSimulated is the exit status of an abandoned command.
const StatusNotSimulated = 126

// NotSimulatedError names a program, flag or syntax that works in a real container but not here.
type NotSimulatedError struct {
	What      string
	IsSetting bool // of a server, which may reject it
}

func (e *NotSimulatedError) Error() string { return e.What + " is not simulated" }

// NotSimulated abandons the whole Command, so that no script continues on an invented status. The message bypasses
// redirections. It does not return; the result type lets a program write "return p.NotSimulated(...)".
func (p *Process) NotSimulated(format string, args ...any) int {
	return p.giveUp(fmt.Sprintf(format, args...), false)
}

// UnknownSetting is NotSimulated for a server's configuration, with which the real server might not start.
func (p *Process) UnknownSetting(format string, args ...any) int {
	return p.giveUp(fmt.Sprintf(format, args...), true)
}

func (p *Process) giveUp(what string, isSetting bool) int {
	p.unwindIfKilled()
	err := &NotSimulatedError{What: fmt.Sprintf("%.200s", what), IsSetting: isSetting}
	p.Missing(err.What)
	p.Guess(imagemodel.Guess{Kind: imagemodel.GuessedCommand, What: err.What}, "")
	p.session.report(err.Error())
	return p.abandon(err)
}

// Missing records that the process needed something that the simulator lacks, so its result proves nothing.
func (p *Process) Missing(what string) {
	if report := p.Container.OnMissing; report != nil {
		report(fmt.Sprintf("%.200s", what))
	}
}

// Guess records that a result of the process is a guess. what is the part of a running server that is not
// simulated, or "" if that needs no event. It never blocks, so p need not be the running process.
func (p *Process) Guess(guess imagemodel.Guess, what string) {
	if report := p.Container.OnGuess; report != nil {
		report(guess, fmt.Sprintf("%.200s", what))
	}
}

// Assume records that the Command's result may rest on something that the simulator made up. The Command continues.
// It never blocks, so p need not be the running process.
func (p *Process) Assume(what string) {
	if p.session.assumed == "" {
		p.session.assumed = fmt.Sprintf("%.200s", what)
	}
}

// Unanswered reports that a server that the process has called is not simulated. The Command continues, and the message
// bypasses redirections, because a client may show only a status. It never blocks, so p need not be the running process.
func (p *Process) Unanswered(what string) {
	p.Missing(what)
	p.session.report(what + " is not simulated")
	if report := p.session.onUnanswered; report != nil {
		report(what)
	}
}

// AssumeUnset records that the process has looked for a variable, which an unknown image may set.
func (p *Process) AssumeUnset(name string) {
	if p.Container.UnknownImage && p.session.assumed == "" {
		p.Assume("the image's variable " + name)
	}
}

// AssumeSetting records that the process has read a variable or setting, if it is among ContainerConfig.Guessed.
func (p *Process) AssumeSetting(name string) {
	hasMoved := name == "PWD" && p.Dir != p.Container.Dir
	if slices.Contains(p.Container.Guessed, name) && !hasMoved {
		p.Assume("the image's " + name)
	}
}

func (p *Process) abandon(err *NotSimulatedError) int {
	c := p.Container
	r := p.rescuer
	for _, other := range c.Processes() {
		otherJob := r != nil && other.group != p.group
		switch {
		case other.session != p.session || otherJob || other.killed:
		case r != nil && other == r.process:
			defer r.abandon()
		default:
			other.kill(Exit{Code: StatusNotSimulated, NotSimulated: err})
		}
	}
	panic(unwind{})
}

// rescuer is the interactive shell that a process was started from.
type rescuer struct {
	process *Process
	abandon func()
	waiting bool // for background jobs
}

// Rescue is for interactive shells. It confines NotSimulated in p and its descendants to one process group. If that is
// p's group, p is not killed: abandon is called instead, and must panic if p is the running process.
func (p *Process) Rescue(abandon func()) {
	p.NewGroup()
	p.rescuer = &rescuer{process: p, abandon: abandon}
}

// SetWaitingForJobs makes the background jobs of an interactive shell count for Next.
func (p *Process) SetWaitingForJobs(waiting bool) {
	if p.rescuer != nil && p.rescuer.process == p {
		p.rescuer.waiting = waiting
	}
}
