package lesson

import (
	"context"
	"fmt"
	"strings"

	"kuberow/internal/base/screen"
	"kuberow/walkthrough/classroom/play"
)

// handler returns the text of a reply.
type handler = func(context.Context, play.Request) string

// actions returns the handlers for an attempt. They call leave, with the attempt locked, to close its shell.
func (s Session) actions(a *Attempt, leave func(transition)) play.Actions {
	move := func(t transition) handler {
		return func(context.Context, play.Request) string { leave(t); return "" }
	}
	next := func(ctx context.Context, r play.Request) string {
		if r.Screen.Browser && !s.names(a.Lesson, r.Lesson) { // the teacher decides which lessons are open
			return a.on.Markdown("To open another assignment, use the menu at the top of the page.")
		}
		if r.Lesson != "" {
			l, err := Find(s.Lessons, r.Lesson)
			if err != nil {
				return fmt.Sprintln(err)
			}
			return move(transition{lesson: l, reset: r.Reset})(ctx, r)
		}
		if l := s.after(a.Lesson); l != nil {
			return move(transition{lesson: l})(ctx, r)
		}
		return a.on.Markdown("There is no next lesson. Type `exit` to leave.")
	}
	inExercise := func(h handler) handler {
		return func(ctx context.Context, r play.Request) string {
			if !a.exercising() {
				return "You have not reached the exercise yet. " + a.toType()
			}
			return h(ctx, r)
		}
	}
	return play.Actions{
		play.Ran: a.handle(func(ctx context.Context, r play.Request) string {
			if r.Exercise == play.Lesson { // such as kuberow lesson list, which is not an attempt at a step
				return ""
			}
			return a.respond(ctx, r.Words, r.Status != 0)
		}),
		play.Task: a.handle(func(ctx context.Context, r play.Request) string {
			if a.solved {
				return next(ctx, r)
			}
			return "\n" + a.task()
		}),
		play.Intro: a.handle(func(context.Context, play.Request) string {
			return a.heading() + a.prose(a.opening)
		}),
		play.Guess:    a.handle(a.takeGuess),
		play.Next:     a.handle(next),
		play.Check:    a.handle(inExercise(a.afterChecking(a.checklist))),
		play.Hint:     a.handle(a.afterChecking(a.hint)),
		play.Solution: a.handle(func(context.Context, play.Request) string { return "\n" + a.solution() }),
		play.Back:     a.handle(inExercise(move(transition{back: true}))),
		play.Submit:   a.submit,
		play.Reset:    a.handle(move(transition{lesson: a.Lesson, reset: true})),
	}
}

// names reports whether number is that of l.
func (s Session) names(l *Lesson, number string) bool {
	found, err := Find(s.Lessons, number)
	return err == nil && found == l
}

func (a *Attempt) heading() string {
	title := a.Title
	if !a.on.Browser { // a class has its own order
		title = fmt.Sprintf("%d. %s", a.Number, title)
	}
	return "\n" + a.on.Paint(screen.Strong, title) + "\n\n"
}

// takeGuess returns the first step. Once the student has started it, a guess only repeats the task.
func (a *Attempt) takeGuess(ctx context.Context, r play.Request) string {
	if a.step > 0 || a.typed > 0 || a.begun != nil {
		return "\n" + a.task()
	}
	a.guess = r.Guess
	text, err := a.tell(ctx)
	if err != nil {
		text += fmt.Sprintf("kuberow: %v\n", err)
	}
	if len(a.files) > 0 && !a.on.Browser { // the exercise names the page's menu
		text = "This lesson's files are in the shell's working directory:\n" + a.Desk.Dir() + "\n\n" + text
	}
	return "\n" + text
}

// handle serializes requests, saves the position after each, and adds it to the reply.
func (a *Attempt) handle(h handler) func(context.Context, play.Request) play.Reply {
	return func(ctx context.Context, r play.Request) (reply play.Reply) {
		a.mu.Lock()
		defer a.mu.Unlock()
		if ctx.Err() != nil { // an earlier request may have closed the shell
			return reply
		}
		a.on = r.Screen
		reply.Text = h(ctx, r)
		if err := a.save(); err != nil {
			reply.Text += fmt.Sprintf("Your position could not be saved: %v\n", err)
		}
		names := a.names.On() // a copy without databases, so that looking does not fix the value of a name
		reply.Progress.Step = a.completed()
		reply.Progress.Steps = a.commandsBefore(len(a.steps))
		reply.Progress.Solved = a.solved
		reply.Progress.SawSolution = a.sawSolution
		if a.withholdsSolution() {
			reply.Progress.NoSolution = "the solution is available after the last hint"
		}
		if !a.exercising() {
			reply.Progress.Command = names.Replace(a.command().line)
			return reply
		}
		for i, f := range a.facts {
			check := play.Condition{Fact: names.Replace(a.Checks[i].Fact), Passed: f.true, Seen: f.sees}
			reply.Progress.Checks = append(reply.Progress.Checks, check)
		}
		return reply
	}
}

func (l *Lesson) commandsBefore(step int) (n int) {
	for _, s := range l.steps[:step] {
		n += len(s.commands)
	}
	return n
}

// afterChecking runs the checks before a report, because pods can have become ready since the last command.
func (a *Attempt) afterChecking(report func() string) handler {
	return func(ctx context.Context, _ play.Request) string {
		if a.exercising() && !a.solved {
			if text := a.respond(ctx, nil, false); a.solved || strings.Contains(text, checkerFailed) {
				return text
			}
		}
		return "\n" + report()
	}
}
