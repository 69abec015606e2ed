package scenario

import (
	"context"
	"time"

	"kuberow/internal/base/lazyregexp"
	"kuberow/walkthrough/classroom/scenario/format"
)

const commandLimit = 3 * time.Minute

var (
	login = lazyregexp.New(`^ssh (?:root@)?(` + format.ControlPlane + `|` + format.Worker + `)$`)
	// endless matches the commands that a student ends with Ctrl-C.
	endless = lazyregexp.New(`^(watch |(tail|journalctl)[^|]* -f\b|` +
		`(k|kubectl) [^|]*(get [^|]*(-w|--watch)( |$)|logs[^|]* (-f|--follow)( |$)|port-forward [^&]*$))`)
)

// typist enters the commands of a scenario's text in the student's place.
type typist struct {
	*cluster
	node   string
	shells map[string]*console // by node; they keep their variables from page to page
}

// turnPage returns to the control plane, whose shell then gets what a foreground script has defined.
func (t *typist) turnPage(ctx context.Context) {
	t.node = format.ControlPlane
	t.enter(ctx, readPending)
}

func (t *typist) enter(ctx context.Context, command string) outcome {
	ctx, cancel := withLimit(ctx, commandLimit)
	defer cancel()
	if match := login().FindStringSubmatch(command); match != nil {
		t.node = match[1]
		return outcome{}
	}
	if command == "exit" {
		t.node = format.ControlPlane
		return outcome{}
	}
	if endless().MatchString(command) {
		command = "timeout 5 " + command + " || true"
	}
	o := t.shell(ctx).run(ctx, command)
	t.settle(ctx)
	return o
}

// shell is interactive, because a script would exit at the first thing that is not simulated.
func (t *typist) shell(ctx context.Context) *console {
	if con := t.shells[t.node]; con != nil && !con.hasExited() {
		return con
	}
	con := t.openConsole(t.node, "bash -i")
	con.run(ctx, "PS1= PS2= PROMPT_COMMAND=")
	t.shells[t.node] = con
	return con
}
