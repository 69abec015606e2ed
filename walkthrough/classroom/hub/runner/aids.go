package runner

import (
	"crypto/rand"
	"slices"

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

// isHint includes kuberow diagnose, to which a drill replies if it counts it.
func (h *host) isHint(r play.Request, reply play.Reply) bool {
	diagnosed := r.Action == play.Ran && slices.Contains(r.Words, "diagnose") && reply.Text != ""
	return r.Action == play.Hint || diagnosed && h.traits.Unaided != ""
}
