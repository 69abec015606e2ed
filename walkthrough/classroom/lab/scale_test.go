package lab

import "testing"

func TestScale(t *testing.T) {
	all := []Result{{Points: 1, Passed: true}, {Points: 1, Passed: true}, {Points: 1, Passed: true}}
	some := []Result{{Points: 1, Passed: true}, {Points: 1}, {Points: 1}}
	c := Class{Handins: []Handin{{Refused: "damaged"}, {Results: all}, {Results: some}}}
	if err := c.Scale(100); err != nil {
		t.Fatal(err)
	}
	for i, want := range []float64{0, 100, 33.3333} {
		if got := c.Handins[i].Score(); got != want {
			t.Errorf("submission %d scores %v, want %v", i, got, want)
		}
	}
	if err := (&Class{Handins: []Handin{{Results: []Result{{}}}}}).Scale(100); err == nil {
		t.Error("a lab without points was scaled")
	}
}
