package simulator

import (
	"fmt"
	"testing"
)

func TestLogStaysWithinItsShare(t *testing.T) {
	log := &containerLog{budget: &logBudget{large: clusterLogBytes / minLogBytes}}
	var kept chunk
	for i := range 3600 {
		log.note(noon, fmt.Sprint("line ", i))
		if i == 1000 {
			kept = tail(log.from(0), 1)[0]
		}
	}
	if got := string(kept.text) + string(log.lastLines(2)); got != "line 1000\nline 3598\nline 3599\n" {
		t.Errorf("an earlier read and the last lines are %q", got)
	}
	if size := cap(log.data); size > 2*minLogBytes {
		t.Errorf("the log occupies %d bytes", size)
	}
}
