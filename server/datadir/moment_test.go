package datadir

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/jmoiron/sqlx"
)

func TestMomentOf(t *testing.T) {
	now := time.Now()
	for _, test := range []struct {
		written []time.Time
		want    map[string]int64 // 0 for an error
	}{
		{nil, map[string]int64{"now": 1, "0s": 1, "-1m": 0}},
		{[]time.Time{now.Add(-2 * time.Hour), now, now.Add(time.Hour)}, map[string]int64{
			"now": 4, "0s": 4, "-0s": 4, "-1ns": 3, "-1h": 2, "-3h": 0, "3": 3, "5": 0, "soon": 0, "+1h": 0,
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

func TestAMomentAmongDeletedHeartbeats(t *testing.T) {
	dir := t.TempDir()
	start := time.Now().Add(-10 * time.Hour).Truncate(time.Second)
	store := running(t, dir, start, start.Add(time.Hour), start.Add(2*time.Hour), start.Add(3*time.Hour))
	must(t, store.WithWriter(t.Context(), func(ctx context.Context, db *sqlx.Conn) error {
		_, err := db.ExecContext(ctx, `UPDATE store SET compact_revision = 5;
			INSERT INTO setting (name, value) VALUES ('history-revision', 2);
			CREATE TEMP TABLE deleted AS SELECT * FROM request WHERE revision IN (3, 4);
			DELETE FROM request WHERE revision IN (3, 4)`)
		return err
	}))
	t.Cleanup(func() { // the store's check needs the requests
		must(t, store.WithWriter(context.Background(), func(ctx context.Context, db *sqlx.Conn) error {
			_, err := db.ExecContext(ctx, `INSERT INTO request SELECT * FROM deleted`)
			return err
		}))
	})
	wanted := start.Add(90 * time.Minute)
	m, err := MomentOf(t.Context(), store.Reader(), wanted.Format(time.RFC3339))
	if err != nil || m.Revision != 2 || !m.At.Equal(wanted) || m.Notice != "" {
		t.Errorf("by time: got %+v, %v; want revision 2 at %s", m, err, wanted)
	}
	past, err := OpenAt(t.Context(), dir, m)
	must(t, err)
	defer past.Close()
	var pinned int64
	if err := past.Get(&pinned, `SELECT now FROM clock_pin`); err != nil || pinned != wanted.Unix() {
		t.Errorf("the copy's clock is at %d, %v; want %d", pinned, err, wanted.Unix())
	}
	for text, want := range map[string]string{
		"2": "", "4": "using revision 2", "5": "", "now": "", "9999-01-01T00:00:00Z": "not happened",
	} {
		m, err := MomentOf(t.Context(), store.Reader(), text)
		if err != nil || !strings.Contains(m.Notice, want) || (m.Notice == "") != (want == "") {
			t.Errorf("revision %s: got the notice %q, %v; want %q", text, m.Notice, err, want)
		}
	}
}
