package runner

import (
	"crypto/rand"

	"kuberow/internal/class/workspace"
	"kuberow/walkthrough/play"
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
