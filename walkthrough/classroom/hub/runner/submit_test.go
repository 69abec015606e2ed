package runner

import (
	"strings"
	"testing"

	"kuberow/walkthrough/classroom/lab"
)

func TestCheckExplainsWhatDoesNotCount(t *testing.T) {
	var s state
	s.show(checkReply(&lab.Handin{
		Results: []lab.Result{{Criterion: "ready"}, {Criterion: "message", Passed: true, Review: "a word is hidden"}},
		Unready: []string{"Pod default/web does not count as ready"},
	}))
	if !strings.Contains(strings.Join(s.Pane, ""), "does not count as ready") {
		t.Errorf("the pane has %q", s.Pane)
	}
	if s.Passed != 0 || !strings.Contains(s.Checklist[1].Seen, "a word is hidden") {
		t.Errorf("the checklist is %+v", s.Checklist)
	}
}
