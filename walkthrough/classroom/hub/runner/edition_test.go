package runner

import (
	"context"
	"slices"
	"testing"

	"kuberow/walkthrough/classroom/exercise"
	"kuberow/walkthrough/classroom/play"
)

func TestEditedTextIsShown(t *testing.T) {
	pane := func(texts ...string) (html []string) {
		for _, text := range texts {
			html = append(html, toHTML(text))
		}
		return html
	}
	for _, c := range []struct {
		name, recorded string
		earlier, intro string
		solved         bool
		want           []string
	}{
		{"edited", "old", "", "intro", false, pane("intro", "new task")},
		{"saved by d4a9d98", "", "", "intro", false, pane("intro", "old task", "hint", "new task")},
		{"saved by d4a9d98, and replaced in the hub", "", "old", "intro", false, pane("intro", "new task")},
		{"saved by d4a9d98 with another opening", "", "", "new intro", false, pane("new intro", "new task")},
		{"solved", "old", "", "intro", true, pane("intro", "old task", "hint")},
	} {
		h := &host{edition: exercise.Edition{Text: "new"}, dir: t.TempDir(), changed: make(chan struct{})}
		h.state.Edition = c.recorded
		h.assumeEdition(c.earlier)
		h.state.Pane = pane("intro", "old task", "hint")
		h.state.Hints = 1
		h.state.Passed = 2
		h.state.Delivered = true
		reply := func(text string) func(context.Context, play.Request) play.Reply {
			return func(context.Context, play.Request) play.Reply {
				return play.Reply{Text: text, Progress: play.Progress{Solved: c.solved}}
			}
		}
		h.showEditedText(t.Context(), play.Actions{play.Intro: reply(c.intro), play.Task: reply("new task")})
		if !slices.Equal(h.state.Pane, c.want) {
			t.Errorf("%s: got %q, want %q", c.name, h.state.Pane, c.want)
		}
		if h.state.Hints != 1 || h.state.Passed != 2 || !h.state.Delivered {
			t.Errorf("%s: the progress became %+v", c.name, h.state)
		}
	}
}
