package podstore

import (
	"testing"
	"time"
)

func TestPausesKeepTheirTotal(t *testing.T) {
	start := time.Unix(0, 0)
	var all Pauses
	var last Pause
	for hour := range time.Duration(3 * maxPauses) {
		last = Pause{From: start.Add(hour * time.Hour), To: start.Add(hour*time.Hour + time.Minute)}
		all = all.With(last).With(last) // as each new leader adds it again
	}
	if got := all.Since(start); got != 3*maxPauses*time.Minute || len(all) != maxPauses {
		t.Errorf("%d pauses last %v", len(all), got)
	}
	if got := all.Since(last.To.Add(-time.Second)); got != time.Second {
		t.Errorf("the rest of the last pause is %v", got)
	}
}
