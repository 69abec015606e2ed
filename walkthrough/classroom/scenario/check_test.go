package scenario

import (
	"testing"

	"kuberow/walkthrough/classroom/submission"
)

// A check such as "the bad object is gone" passes unless the setup has created that object.
func TestPassAfterAnUnfinishedSetupMustBeEarned(t *testing.T) {
	setup := []string{"setup.sh"}
	for _, at := range []position{{Running: setup}, {Doubts: setup}, {Gaps: setup}} {
		for _, at.FailedAtFirst = range []bool{false, true} {
			got := (&attempt{position: at}).judge(t.Context(), submission.Result{Passed: true})
			if got.Passed != at.FailedAtFirst || got.Broken == at.FailedAtFirst {
				t.Errorf("%+v: got %+v", at, got)
			}
		}
	}
}
