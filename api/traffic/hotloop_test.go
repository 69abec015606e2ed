package traffic

import (
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/jmoiron/sqlx"

	"kuberow/tables"
)

// isHot reports whether requests at the given times ever form a hot loop.
func isHot(times []time.Time) bool {
	var repeats Repeats
	for _, at := range times {
		repeats.Add(at)
		if repeats.Hot() {
			return true
		}
	}
	return false
}

// busiest returns the most repetitions that a window held.
func busiest(times []time.Time) (most int) {
	var repeats Repeats
	for _, at := range times {
		repeats.Add(at)
		most = max(most, repeats.Count())
	}
	return most
}

func spaced(count int, gap time.Duration) (times []time.Time) {
	for i := range count {
		times = append(times, time.Unix(1_800_000_007, 0).Add(time.Duration(i)*gap))
	}
	return times
}

// endingAfter returns 50 times, of which the last comes the given span after the first.
func endingAfter(span time.Duration) []time.Time {
	times := spaced(49, time.Millisecond)
	return append(times, times[0].Add(span))
}

var loopCases = map[string]struct {
	times []time.Time
	hot   bool
}{
	"burst of retries":             {spaced(49, time.Millisecond), false},
	"tight loop":                   {spaced(50, time.Millisecond), true},
	"get and update at 5 a second": {spaced(50, 400*time.Millisecond), true},
	"poll twice a second":          {spaced(1000, 500*time.Millisecond), false},
	"just within the window":       {endingAfter(20 * time.Second), true},
	"just outside the window":      {endingAfter(20*time.Second + 1), false},
}

func TestHotLoopDefinition(t *testing.T) {
	for name, c := range loopCases {
		if got := isHot(c.times); got != c.hot {
			t.Errorf("%s: hot is %t", name, got)
		}
	}
}

// randomTimes returns requests whose number and rate lie around those of a hot loop, with occasional pauses.
func randomTimes(random *rand.Rand) (times []time.Time) {
	upTo := func(limit time.Duration) time.Duration { return time.Duration(random.Int64N(int64(limit))) }
	longestGap := 1 + upTo(3*HotWindow/HotRepeats)
	at := time.Unix(1_800_000_000, 0).Add(upTo(HotWindow))
	for range HotRepeats/2 + random.IntN(2*HotRepeats) {
		at = at.Add(upTo(longestGap))
		if random.IntN(HotRepeats) == 0 {
			at = at.Add(upTo(HotWindow))
		}
		times = append(times, at)
	}
	return times
}

func TestViewAgreesWithRepeats(t *testing.T) {
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	schema, err := os.ReadFile("../../schema.sql")
	must(err)
	db := sqlx.MustConnect("sqlite", filepath.Join(t.TempDir(), "cluster.db")+"?_pragma=synchronous(off)")
	defer func() { must(db.Close()) }()
	db.MustExec(string(schema))
	must(tables.Install(t.Context(), db))

	requests := map[string][]time.Time{} // by the object's name
	for name, c := range loopCases {
		requests[name] = c.times
	}
	const seeds = 100
	for seed := range uint64(seeds) {
		requests[fmt.Sprint("seed ", seed)] = randomTimes(rand.New(rand.NewPCG(seed, 0)))
	}
	tx := db.MustBegin()
	for name, times := range requests {
		for _, at := range slices.Backward(times) { // rows need not be in the order of arrival
			tx.MustExec(`INSERT INTO api_request
				VALUES (NULL, ?, 'op', '[]', '', 'update', '', 'pods', 'default', ?, '', 200, 0, 0, '')`,
				at.UnixNano(), name)
		}
	}
	must(tx.Commit())

	var listed []string
	must(db.Select(&listed, "SELECT name FROM hot_loops"))
	for name, times := range requests {
		if inView := slices.Contains(listed, name); inView != isHot(times) {
			t.Errorf("%s: the view says %t, and Repeats the opposite", name, inView)
		}
	}
	var rows []struct {
		Name     string
		Requests int
	}
	must(db.Select(&rows, "SELECT name, requests FROM hot_loops"))
	for _, row := range rows {
		if want := busiest(requests[row.Name]); row.Requests != want {
			t.Errorf("%s: the view counts %d requests, and Repeats %d", row.Name, row.Requests, want)
		}
	}
	if len(listed) < seeds/4 || len(listed) > seeds*3/4 {
		t.Errorf("%d of %d cases are hot, so one side is hardly tested", len(listed), len(requests))
	}
}
