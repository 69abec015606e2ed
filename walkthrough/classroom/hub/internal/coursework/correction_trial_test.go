package coursework

import (
	"testing"

	"kuberow/walkthrough/classroom/hub/internal/classdb"
)

func TestTrialSampleSpansTheScores(t *testing.T) {
	for size := 1; size < 40; size++ {
		grades := []classdb.Grade{{}, {Counted: classdb.Submission{ID: 1, Graded: true}}}
		for i := range size {
			grades = append(grades, classdb.Grade{Counted: classdb.Submission{ID: 1, Points: float64(size - i), Maximum: 40}})
		}
		seen := map[int]bool{}
		for _, g := range trialSample(grades) {
			seen[int(g.Counted.Points)] = true
		}
		if len(seen) != min(size, trialSize) || seen[0] || !seen[1] || !seen[size] {
			t.Errorf("the sample of the scores 1 to %d is %v", size, seen)
		}
	}
}
