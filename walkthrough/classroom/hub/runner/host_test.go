package runner

import (
	"context"
	"strings"
	"testing"

	"kuberow/walkthrough/classroom/exercise"
	"kuberow/walkthrough/classroom/play"
)

func TestResultKeepsItsTime(t *testing.T) {
	passed := false
	reply := func(context.Context, play.Request) play.Reply {
		return play.Reply{Progress: play.Progress{Checks: []play.Condition{{Fact: "ready", Passed: passed}}}}
	}
	h := &host{dir: t.TempDir(), changed: make(chan struct{})}
	h.shell = &shell{ctx: t.Context(), actions: play.Actions{play.Check: reply, play.Solution: reply}}
	h.do(t.Context(), play.Request{Action: play.Check})
	const longAgo = 1000
	for _, c := range []struct {
		action        play.Action
		passed, isNew bool
	}{{play.Solution, false, false}, {play.Check, false, true}, {play.Solution, true, true}} {
		h.state.CheckedAt = longAgo
		passed = c.passed
		h.do(t.Context(), play.Request{Action: c.action})
		if isNew := h.state.CheckedAt > longAgo; isNew != c.isNew {
			t.Errorf("%+v: the time is %d", c, h.state.CheckedAt)
		}
	}
}

func TestRestartReportsWhatItUndid(t *testing.T) {
	e, err := exercise.Open(t.Context(), exercise.Name{Kind: "lesson", ID: "16"})
	if err != nil {
		t.Fatal(err)
	}
	desk := new(play.Desk)
	dir := t.TempDir()
	newHost("Ada", e, dir).update(func(s *state) {
		s.Edition = e.Edition().Text
		s.Draft = "edit-1.yaml"
		s.show(play.Reply{Text: "fourth", Progress: play.Progress{Step: 3, Steps: 9}})
	})
	task := func(context.Context, play.Request) play.Reply {
		return play.Reply{Text: "first", Progress: play.Progress{Steps: 9}}
	}
	h := newHost("Ada", e, dir)
	h.greet(t.Context(), desk, play.Actions{play.Task: task})
	pane := h.state.Pane
	if len(pane) != 3 || !strings.Contains(pane[1], "edit-1.yaml") || !strings.Contains(pane[2], "first") {
		t.Errorf("the page shows %q", pane)
	}
	if h.state.Step != 0 || h.state.Draft != "" {
		t.Errorf("the status is %+v", h.state.Status)
	}
}

func TestUndoAllKeepsTheExplanations(t *testing.T) {
	exercising := play.Progress{Step: 3, Steps: 3, Checks: []play.Condition{{Fact: "ready"}}}
	for _, c := range []struct {
		name string
		next play.Progress
		kept bool
	}{{"undone", exercising, true}, {"reset", play.Progress{Steps: 3}, false}} {
		h := &host{dir: t.TempDir(), changed: make(chan struct{})}
		h.state.Attempt = "earlier"
		h.state.show(play.Reply{Text: "explanation", Progress: exercising})
		task := func(context.Context, play.Request) play.Reply { return play.Reply{Text: "task", Progress: c.next} }
		h.greet(t.Context(), new(play.Desk), play.Actions{play.Task: task})
		pane := h.state.Pane
		if strings.Contains(pane[0], "explanation") != c.kept || !strings.Contains(pane[len(pane)-1], "task") {
			t.Errorf("%s: the page shows %q", c.name, pane)
		}
	}
}

func TestRepeatedHintsDoNotCount(t *testing.T) {
	var text string
	hint := func(context.Context, play.Request) play.Reply {
		return play.Reply{Text: text, Progress: play.Progress{Checks: []play.Condition{{Fact: "ready"}}}}
	}
	h := &host{dir: t.TempDir(), changed: make(chan struct{})}
	h.shell = &shell{ctx: t.Context(), actions: play.Actions{play.Hint: hint}}
	first := browser.Markdown("Look at the labels.")
	last := browser.Markdown("Remove one.")
	for _, text = range []string{first, last, last, first + last, last} {
		h.do(t.Context(), play.Request{Action: play.Hint})
	}
	if h.state.Hints != 2 || len(h.state.Aids) != 2 {
		t.Errorf("the status has %d hints, and reports %v", h.state.Hints, h.state.Aids)
	}
}
