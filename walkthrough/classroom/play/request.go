package play

import (
	"context"
	"os"

	"kuberow/internal/base/screen"
	"kuberow/walkthrough/classroom/submission"
)

// Exercise is a kind of session, and the name of the kuberow command that controls it.
type Exercise string

// The kinds of session.
const Lesson, Lab, Drill Exercise = "lesson", "lab", "drill"

// Action is what a request asks a session to do.
type Action string

// A session supports some of these actions.
const (
	Ran      Action = "ran"   // react to a command that has exited
	Task     Action = "task"  // repeat the task
	Intro    Action = "intro" // a lesson's title and opening question
	Guess    Action = "guess" // answer that question, and get the first step
	Check    Action = "check"
	Hint     Action = "hint"
	Solution Action = "solution"
	Submit   Action = "submit" // get the work of a lesson or drill
	Back     Action = "back"   // restart a lesson's exercise
	Reset    Action = "reset"
	Next     Action = "next" // move to the next lesson, or to Request.Lesson
)

// Request is a message to the session that opened the student's shell.
type Request struct {
	Action   Action   `json:"action"`
	Exercise Exercise `json:"exercise"`         // which session it is for; for Ran, the kuberow subcommand, if any
	Lesson   string   `json:"lesson,omitempty"` // for Next: a lesson's number
	Reset    bool     `json:"reset,omitempty"`  // for Next: discard that lesson's saved attempt
	Guess    string   `json:"guess,omitempty"`  // for Guess
	Words    []string `json:"words,omitempty"`  // for Ran: the command line, starting with the program's name
	Status   int      `json:"status,omitempty"` // for Ran: its exit status

	Captured bool `json:"captured,omitempty"` // the command's standard error is not a terminal

	Screen screen.Screen `json:"-"` // what to format the reply for; the zero value gives plain text
}

// Reply is a session's response.
type Reply struct {
	Text     string   `json:"text"`
	Progress Progress `json:"progress"`
	Output   string   `json:"output,omitempty"` // a result for scripts, which goes to standard output
	Failed   bool     `json:"failed,omitempty"` // the command exits with status 1

	Work *submission.Work `json:"work,omitempty"` // for Submit
	Dir  string           `json:"dir,omitempty"`  // where to save it
}

// WithWork completes a reply to [Submit]. It fails if there is no work. The file belongs where the student started
// the session, because the shell's own directory is temporary.
func (r Reply) WithWork(work *submission.Work) Reply {
	r.Work = work
	r.Failed = work == nil
	r.Dir, _ = os.Getwd() // if that was deleted, the shell's directory is the next best
	return r
}

// Progress is the student's position after a request.
type Progress struct {
	Command string      `json:"command,omitempty"` // what a guided step waits for
	Step    int         `json:"step,omitempty"`    // the guided commands that are completed
	Steps   int         `json:"steps,omitempty"`   // all guided commands
	Checks  []Condition `json:"checks,omitempty"`
	Solved  bool        `json:"solved"`

	SawSolution bool   `json:"sawSolution,omitempty"` // in this attempt, before solving it
	NoSolution  string `json:"noSolution,omitempty"`  // why Solution would show none now
}

// Condition is the result of one check.
type Condition struct {
	Fact   string `json:"fact"`
	Passed bool   `json:"passed"`
	Seen   string `json:"seen,omitempty"`
}

// Actions is a session's table of handlers. They can be called concurrently, and do not use the terminal.
type Actions map[Action]func(context.Context, Request) Reply

// Heard handles [Ran] for a [Terminal] whose Actions do not. The words start with the program's name.
type Heard func(ctx context.Context, words []string, status int) string
