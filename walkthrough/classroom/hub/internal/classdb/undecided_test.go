package classdb

import "testing"

func TestUndecidedSubmissionCountsIfItCouldBeTheBest(t *testing.T) {
	undecided := Submission{Points: 7}
	for points, counts := range map[float64]bool{0: true, 6: true, 7: false, 8: false} {
		scored := Submission{Points: points, Maximum: 10}
		for _, all := range [][]Submission{{scored, undecided, {}}, {undecided, scored, {}}} {
			if got := CountBest.Choose(all); (got == undecided) != counts {
				t.Errorf("%+v counts of %+v", got, all)
			}
		}
	}
}
