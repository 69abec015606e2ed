package runner

import (
	"crypto/rand"
	"slices"
	"strings"

	"kuberow/walkthrough/classroom/hub/workspace"
	"kuberow/walkthrough/classroom/play"
)

// report announces an aid to the hub.
func (s *state) report(kind workspace.AidKind) {
	s.Aids = append(s.Aids, workspace.Aid{ID: rand.Text(), Kind: kind})
	s.Aids = s.Aids[max(0, len(s.Aids)-workspace.AidsReported):]
}

// isRestart reports whether a request discards the student's cluster. Back does nothing before the exercise.
func isRestart(r play.Request, before workspace.Progress) bool {
	return r.Action == play.Reset || r.Reset || r.Action == play.Back && before.Checks > 0
}

// isNewHint includes kuberow diagnose, to which a drill replies if it counts it.
func (h *host) isNewHint(r play.Request, reply play.Reply, pane []string) bool {
	if r.Action == play.Hint {
		return !onlyRepeats(reply, pane)
	}
	diagnosed := r.Action == play.Ran && slices.Contains(r.Words, "diagnose") && reply.Text != ""
	return diagnosed && h.traits.Unaided != ""
}

// onlyRepeats reports whether a reply consists of earlier ones. After its last hint, a lesson or a drill repeats that
// hint, and a scenario repeats all of them.
func onlyRepeats(reply play.Reply, pane []string) bool {
	text := toHTML(reply.Output + reply.Text)
	for _, earlier := range pane {
		text = strings.Replace(text, earlier, "", 1)
	}
	return text == ""
}
