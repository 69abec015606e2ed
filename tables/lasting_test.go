package tables

import (
	"encoding/json"
	"regexp"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

// TestLastingCells: marks filled in are what the view says, at any time.
func TestLastingCells(t *testing.T) {
	s := openStore(t)
	lasting := 0
	for _, table := range all() {
		if !table.Lasting() {
			continue
		}
		lasting++
		key := table.Prefix + "default/a"
		id := s.put(t, write{key: key, value: `{"metadata":{"name":"a","namespace":"default","creationTimestamp":"2026-01-09T10:00:00Z"},
			"spec":{"containers":[{"name":"c"}]},"status":{"phase":"Running","startTime":"2026-01-09T10:30:00Z","lastScheduleTime":"2026-01-08T10:00:00Z","containerStatuses":[{"name":"c","ready":true,"restartCount":2,
			"state":{"running":{}},"lastState":{"terminated":{"exitCode":1,"finishedAt":"2026-01-09T11:00:00Z"}}}]}}`})
		marked, err := LastingCells(t.Context(), s, table, []int64{id})
		if err != nil {
			t.Fatal(err)
		}
		for _, later := range []time.Duration{-time.Hour * 48, 0, time.Second, time.Minute * 7, time.Hour * 5, time.Hour * 24 * 3, time.Hour * 24 * 1000} {
			now := time.Date(2026, 1, 9, 12, 0, 0, 0, time.UTC).Add(later)
			s.MustExec("DELETE FROM clock_pin")
			s.MustExec("INSERT INTO clock_pin (now) VALUES (?)", now.Unix())
			want, err := Cells(t.Context(), s, table, []int64{id})
			if err != nil {
				t.Fatal(err)
			}
			text, err := json.Marshal(want[id])
			if err != nil {
				t.Fatal(err)
			}
			at, err := Now(t.Context(), s)
			if err != nil {
				t.Fatal(err)
			}
			if diff := cmp.Diff(string(text), string(Fill(nil, marked[id], at))); diff != "" {
				t.Errorf("%s at %v (-view +filled):\n%s", table.Name, now, diff)
			}
		}
	}
	if t.Logf("%d of %d tables have lasting cells", lasting, len(all())); lasting < 20 {
		t.Errorf("only %d", lasting)
	}
}

// The web UI fills in the time of an earlier revision, so no cell may read the present.
func TestEveryCellIsOfItsRow(t *testing.T) {
	commentOrText := regexp.MustCompile(`--.*|'[^']*'`)
	source := regexp.MustCompile(`(FROM|JOIN)\s+` + elsewhere.String())
	for _, table := range All() {
		_, row, _ := table.lasting()
		if found := source.FindString(commentOrText.ReplaceAllString(row, "")); found != "" {
			t.Errorf("%s reads %s", table.Name, found)
		}
	}
}

// The server renders them on connections that load only the tables.
func TestLastingCellsNeedNoView(t *testing.T) {
	s := openStore(t)
	for _, table := range all() {
		for _, view := range table.Views {
			s.MustExec("DROP VIEW IF EXISTS " + quote(view.Name))
		}
	}
	for _, table := range All() {
		if !table.Lasting() {
			continue
		}
		id := s.put(t, write{key: table.Prefix + "default/a", value: `{"metadata":{"name":"a"}}`})
		if cells, err := LastingCells(t.Context(), s, table, []int64{id}); err != nil || cells[id] == nil {
			t.Errorf("%s: got %v, %v; want one row", table.Name, cells, err)
		}
	}
	s.MustExec("DELETE FROM clock_pin; INSERT INTO clock_pin (now) VALUES (7)")
	if now, err := Now(t.Context(), s); err != nil || now.Unix() != 7 {
		t.Errorf("Now: got %d, %v; want 7", now.Unix(), err)
	}
}
