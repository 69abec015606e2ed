package main

import (
	"io"
	"testing"
)

func TestRoundsAreRepeatedWhileTheSpeedDrifts(t *testing.T) {
	for _, test := range []struct {
		times    []float64 // before and after each attempt
		attempts int
		steady   bool
	}{
		{[]float64{100, 115}, 1, true},
		{[]float64{100, 130, 100, 90}, 2, true},
		{[]float64{100, 70, 70, 100, 100, 200}, 3, false},
	} {
		checks := 0
		c := calibrator{progress: io.Discard, measure: func() float64 {
			checks++
			return test.times[checks-1]
		}}
		steady, err := c.repeat(func() error {
			c.check()
			return nil
		})
		must(t, err)
		if checks != 2*test.attempts || steady != test.steady {
			t.Errorf("%v: %d attempts, steady: %t", test.times, checks/2, steady)
		}
	}
}
