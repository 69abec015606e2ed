package optest

import (
	"context"
	"strings"
	"testing"
)

// movedForItsPort returns a test whose runs end with the value 1 if they are alone, and otherwise with 2.
func movedForItsPort(t *testing.T) *test {
	moved := &test{template: &template{}, ignored: matcher(nil), Options: Options{
		Parallel: 2, Keep: t.TempDir(), Out: &strings.Builder{}, Progress: &strings.Builder{}, Command: strings.Clone,
	}}
	moved.placement = inPod
	moved.runOnce = func(_ context.Context, f fault, b *baseline) (*result, error) {
		if moved.mayOverlap() {
			return cannedRun(t, "2", f, b), nil
		}
		return cannedRun(t, "1", f, b), nil
	}
	return moved
}

func TestOverlapInPodsCausesNoFinding(t *testing.T) {
	test := movedForItsPort(t)
	test.baseline.Store(newBaseline([]*result{cannedRun(t, "1", fault{kind: clean}, nil)}))
	res, err := test.judge(t.Context(), fault{kind: "fail"})
	if err != nil {
		t.Fatal(err)
	}
	if res.problem != "" || len(test.unstable) > 0 {
		t.Errorf("got the problem %q, and the unstable values %q", res.problem, test.unstable)
	}
	if !test.mayOverlap() {
		t.Error("later runs no longer overlap")
	}
}
