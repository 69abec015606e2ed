package datadir

import (
	"testing"
	"time"
)

func TestMomentOf(t *testing.T) {
	now := time.Now()
	for _, test := range []struct {
		written []time.Time
		want    map[string]int64 // 0 for an error
	}{
		{nil, map[string]int64{"now": 1, "0s": 1, "-1m": 0}},
		{[]time.Time{now.Add(-2 * time.Hour), now, now.Add(time.Hour)}, map[string]int64{
			"now": 4, "0s": 4, "-0s": 4, "-1ns": 3, "-1h": 2, "-3h": 0, "3": 3, "5": 0, "soon": 0,
			"9999-01-01T00:00:00Z": 4, "1500-01-01T00:00:00Z": 0,
		}},
	} {
		db := running(t, t.TempDir(), test.written...).Reader()
		for text, want := range test.want {
			if m, err := MomentOf(t.Context(), db, text); m.Revision != want || (err != nil) != (want == 0) {
				t.Errorf("%s: got revision %d, %v; want %d", text, m.Revision, err, want)
			}
		}
	}
}
