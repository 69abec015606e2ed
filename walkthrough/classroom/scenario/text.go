package scenario

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"kuberow/internal/base/screen"
	"kuberow/walkthrough/classroom/scenario/markup"
	"kuberow/walkthrough/classroom/submission"
)

// outputLines is how much of a script's output the student sees.
const outputLines = 40

const commandsText = "You are root on the simulated node `controlplane`. `kuberow lesson` shows this page again, " +
	"`kuberow ripple` shows what your last change caused, and `exit` saves your work."

func (s *session) heading(on screen.Screen) string {
	return on.Markdown("# "+markup.Literal(s.scenario.Title)) +
		list(on, "**Parts of this scenario may not work.** It uses what the simulator lacks:", s.Needs) +
		list(on, "Its files have mistakes:", s.scenario.Warnings)
}

func (s *session) pageText(on screen.Screen) string {
	page := s.page()
	text := markup.Verbatim(on, lastLines(s.setupOutput, outputLines))
	if page.Step > 0 {
		title := fmt.Sprintf("## Step %d of %d: %s", page.Step, s.scenario.Steps, markup.Literal(page.Title))
		text += on.Markdown(strings.TrimSuffix(title, ": "))
	}
	text += page.Text.Render(on, nil) +
		list(on, "**The setup is incomplete**, so no check can judge your work:", s.Incomplete) +
		list(on, "The setup may be incomplete:", slices.Concat(s.Gaps, s.Doubts)) +
		list(on, "The setup continues in the background:", s.Running)
	if s.Page == 0 && !on.Browser {
		text += on.Markdown(commandsText)
	}
	switch {
	case s.finished():
		return text + s.verdict(on)
	case on.Browser:
		return text + on.Markdown("Click **Check** to continue.")
	case page.Verify != nil:
		return text + on.Markdown("When you are done, run `kuberow lesson check`.")
	}
	return text + on.Markdown("To continue, run `kuberow lesson next`.")
}

func (s *session) resultText(ctx context.Context, on screen.Screen, result submission.Result, output string) string {
	text := markup.Verbatim(on, lastLines(output, outputLines))
	seen := markup.Literal(result.Seen)
	switch {
	case result.Passed:
		return text + on.Markdown("**The check passed.**")
	case result.Broken:
		return text + on.Markdown("**The check is broken**, and cannot judge your answer: "+seen+".")
	}
	return text + on.Markdown("**Not yet:** "+seen+".") +
		list(on, "If your answer is right, the cause may be one of these:", s.otherCauses(ctx)) +
		list(on, "The scenario also uses what the simulator lacks:", s.Needs)
}

// verdict sums up a finished attempt.
func (s *session) verdict(on screen.Screen) string {
	var open []string
	for _, check := range s.progress().Checks {
		if !check.Passed {
			open = append(open, check.Fact+": "+check.Seen)
		}
	}
	text := list(on, "**You have reached the end**, but these checks did not pass:", open)
	switch {
	case len(s.Results) == 0:
		text = on.Markdown("**Finished.** This scenario has no checks.")
	case open == nil:
		text = on.Markdown("**Solved.** Every check passed.")
	}
	if on.Browser {
		return text
	}
	return text + on.Markdown("Type `exit` to leave. If a teacher assigned this, then run `kuberow lesson submit`.")
}

// list shows untrusted lines below a sentence, if there are any.
func list(on screen.Screen, sentence string, items []string) string {
	if len(items) == 0 {
		return ""
	}
	text := sentence + "\n"
	for _, item := range items {
		text += "\n- " + markup.Literal(screen.Cut(item, 300))
	}
	return on.Markdown(text)
}
