package scenario

import (
	"context"
	"fmt"
	"sync"

	"kuberow/internal/base/screen"
	"kuberow/walkthrough/classroom/play"
	"kuberow/walkthrough/classroom/scenario/format"
)

// session connects an attempt to the student's kuberow lesson commands.
type session struct {
	shell  context.Context
	hangUp func()

	mu sync.Mutex // guards the fields below
	*attempt
	setupOutput string // of this page's foreground script
	maySkip     bool   // the student was told that kuberow lesson next now skips this step
	reset       bool
}

type handler = func(context.Context, play.Request) play.Reply

func (s *session) actions() play.Actions {
	return play.Actions{
		play.Task:     s.handle(s.task),
		play.Check:    s.handle(s.check),
		play.Next:     s.handle(s.check),
		play.Hint:     s.handle(s.hint),
		play.Solution: s.handle(s.solution),
		play.Submit:   s.handle(s.submit),
		play.Reset:    s.handle(s.startOver),
	}
}

// handle serializes the requests, and saves the position after each.
func (s *session) handle(action handler) handler {
	return func(ctx context.Context, r play.Request) play.Reply {
		s.mu.Lock()
		defer s.mu.Unlock()
		if s.shell.Err() != nil {
			return play.Reply{Text: "The scenario is closing.\n", Failed: true}
		}
		s.collectJobs()
		reply := action(ctx, r)
		reply.Progress = s.progress()
		if err := s.save(); err != nil {
			reply.Text += fmt.Sprintf("Your progress could not be saved: %v\n", err)
		}
		return reply
	}
}

func (s *session) task(_ context.Context, r play.Request) play.Reply {
	return play.Reply{Text: s.heading(r.Screen) + s.pageText(r.Screen)}
}

func (s *session) startOver(context.Context, play.Request) play.Reply {
	s.reset = true
	s.hangUp()
	return play.Reply{}
}

// check moves on if the step's check passes. Next can also skip a step, but only after a warning, because there is
// no way back.
func (s *session) check(ctx context.Context, r play.Request) play.Reply {
	if s.finished() {
		return play.Reply{Text: s.verdict(r.Screen), Failed: !s.progress().Solved}
	}
	if s.page().Verify == nil {
		return s.advance(r.Screen, "")
	}
	result, output := s.verify(ctx)
	if ctx.Err() != nil {
		return play.Reply{Text: "The check was interrupted.\n", Failed: true}
	}
	s.Results[s.page().Step] = result
	text := s.resultText(ctx, r.Screen, result, output)
	if result.Passed || r.Action == play.Next && s.maySkip {
		return s.advance(r.Screen, text)
	}
	s.maySkip = result.Broken || r.Action == play.Next
	if s.maySkip {
		text += r.Screen.Markdown("To skip this step and leave it unsolved, run `kuberow lesson next` now.")
	}
	return play.Reply{Text: text, Failed: true}
}

// advance turns the page. Its setup outlasts the request, so that Ctrl-C does not leave it half done.
func (s *session) advance(on screen.Screen, text string) play.Reply {
	s.Page++
	s.maySkip = false
	s.FailedAtFirst = false
	s.announceSetup()
	for _, script := range []*format.Script{s.page().Background, s.page().Foreground} {
		if script != nil {
			s.Running = append(s.Running, script.File)
		}
	}
	_ = s.save() // in case the process is killed; handle saves again, and reports a failure
	s.setupOutput = s.setUp(s.shell)
	reply := play.Reply{Text: text + s.pageText(on)}
	if !s.finished() {
		return reply
	}
	work, err := s.work(s.shell)
	if err == nil {
		err = work.Keep(string(play.Lesson))
	}
	if err != nil {
		reply.Text += fmt.Sprintf("Your work could not be saved for kuberow lesson submit: %v\n", err)
	}
	if on.Browser { // the hub takes it even if a check was broken or skipped
		reply.Work = work
	}
	return reply
}

func (s *session) announceSetup() {
	if s.page().Background != nil || s.page().Foreground != nil {
		fmt.Print("Running the setup...\r\n") // the terminal may be in raw mode
	}
}

// hint shows the next hint, or all of them after the last.
func (s *session) hint(_ context.Context, r play.Request) (reply play.Reply) {
	text := s.page().Text
	hints := text.Hints()
	if len(hints) == 0 {
		return play.Reply{Text: "This page has no hint.\n"}
	}
	if shown := max(0, s.Hints[s.Page]); shown < len(hints) {
		hints = hints[shown : shown+1]
		s.Hints[s.Page]++
	}
	for _, section := range hints {
		reply.Text += text.Render(r.Screen, section)
	}
	return reply
}

func (s *session) solution(_ context.Context, r play.Request) play.Reply {
	text := s.solutionText(r.Screen)
	if text == "" {
		return play.Reply{Text: "This page has no hidden solution.\n"}
	}
	s.SawSolution = s.SawSolution || !s.finished()
	return play.Reply{Text: text}
}

func (a *attempt) solutionText(on screen.Screen) (text string) {
	page := a.page()
	for _, section := range page.Text.Solutions() {
		text += page.Text.Render(on, section)
	}
	text += page.Answer.Render(on, nil)
	for _, section := range page.Answer.Sections {
		text += page.Answer.Render(on, section)
	}
	return text
}
