package tables

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"kuberow/internal/base/fielddiff"
)

// A listUpdate is two versions of a list of strings, and the rows that the view changes has for them.
type listUpdate struct {
	was, now []any
	rows     []listRow
}

type listRow struct {
	index    int
	was, now string // empty for NULL
}

func (r listRow) isMove() bool { return strings.HasPrefix(r.now, "(position ") }

// putUpdate writes two versions of a list, and returns the id of the second.
func (s *store) putUpdate(t testing.TB, was, now []any) (id int64) {
	t.Helper()
	key := fmt.Sprint("/registry/pods/default/p", s.nextID)
	for _, version := range [][]any{was, now} {
		value, err := json.Marshal(version)
		if err != nil {
			t.Fatal(err)
		}
		id = s.put(t, write{key: key, value: string(value)})
	}
	return id
}

// randomUpdates edits seeded lists, whose items range from all equal to mostly distinct. It checks that the rows
// turn each old list into the new one, and that every SQLite returns the same rows.
func randomUpdates(t *testing.T, edit func(random *rand.Rand, list []any, word func() any) []any) []listUpdate {
	t.Helper()
	s := openStore(t)
	updates := make([]listUpdate, 300)
	byID := map[int64]*listUpdate{}
	for seed := range updates {
		random := rand.New(rand.NewPCG(uint64(seed), 0))
		words := 1 + random.IntN(1+seed%30)
		word := func() any { return fmt.Sprint("w", random.IntN(words)) }
		u := &updates[seed]
		for range 1 + random.IntN(10) {
			u.was = append(u.was, word())
		}
		u.now = edit(random, slices.Clone(u.was), word)
		byID[s.putUpdate(t, u.was, u.now)] = u
	}
	var rows []struct {
		ID       int64
		Position int
		Was, Now string
	}
	if err := s.Select(&rows, `SELECT id, trim(field, '[]') AS position, coalesce(was, '') AS was,
		coalesce(now, '') AS now FROM changes`); err != nil {
		t.Fatal(err)
	}
	for _, r := range rows {
		byID[r.ID].rows = append(byID[r.ID].rows, listRow{r.Position, r.Was, r.Now})
	}
	for _, u := range updates {
		if got := u.apply(); !slices.Equal(got, u.now) {
			t.Errorf("%v: the rows turn the old list into %v", u, got)
		}
	}
	const query = "SELECT printf('%d %s %s %s', id, field, was, now) FROM changes"
	if stock := s.stock(t, query); stock != nil {
		s.expect(t, query, slices.Concat(stock...)...)
	}
	return updates
}

// apply returns the list that the rows make of the old one, or nil if they do not fit it.
func (u listUpdate) apply() []any {
	rest := slices.Clone(u.was)
	list := make([]any, len(u.now))
	for _, r := range u.rows {
		switch {
		case r.isMove():
			var from int
			if _, err := fmt.Sscanf(r.was, "(position %d)", &from); err != nil {
				return nil
			}
			list[r.index] = rest[from]
			rest[from] = nil
		case r.was == "":
			list[r.index] = r.now
		case r.now == "" && rest[r.index] == r.was:
			rest[r.index] = nil
		}
	}
	rest = slices.DeleteFunc(rest, func(item any) bool { return item == nil })
	for i := range list {
		if list[i] == nil && len(rest) > 0 {
			list[i] = rest[0]
			rest = rest[1:]
		}
	}
	for _, r := range u.rows {
		if r.was != "" && r.now != "" && !r.isMove() {
			if list[r.index] != r.was {
				return nil
			}
			list[r.index] = r.now
		}
	}
	return append(list, rest...)
}

func TestChangesOmitShiftedItems(t *testing.T) {
	for _, u := range randomUpdates(t, func(random *rand.Rand, list []any, word func() any) []any {
		inserts := random.IntN(2) == 0
		for range 1 + random.IntN(4) {
			if inserts {
				list = slices.Insert(list, random.IntN(len(list)+1), word())
			} else if len(list) > 0 {
				i := random.IntN(len(list))
				list = slices.Delete(list, i, i+1)
			}
		}
		return list
	}) {
		if want := max(len(u.was)-len(u.now), len(u.now)-len(u.was)); len(u.rows) != want {
			t.Errorf("%v: want %d rows", u, want)
		}
	}
}

func TestChangesOfOneItemAgreeWithDiff(t *testing.T) {
	for _, u := range randomUpdates(t, editOnce) {
		var want []listRow
		for _, c := range fielddiff.Compare(u.was, u.now, fielddiff.Options{}) {
			was, _ := c.Was.(string)
			now, _ := c.Now.(string)
			want = append(want, listRow{was: was, now: now})
		}
		// Any of several equal neighbors can be called the new or the removed one, so the index may differ.
		if !slices.EqualFunc(u.rows, want, func(a, b listRow) bool { return a.was == b.was && a.now == b.now }) {
			t.Errorf("%v: want %v", u, want)
		}
	}
}

// editOnce inserts, removes or replaces an item.
func editOnce(random *rand.Rand, list []any, word func() any) []any {
	i := random.IntN(len(list))
	switch choice := random.IntN(3); {
	case choice == 0:
		return slices.Insert(list, random.IntN(len(list)+1), word())
	case choice == 1 && len(list) > 1:
		return slices.Delete(list, i, i+1)
	default:
		list[i] = word()
		return list
	}
}

func TestChangesInventNoMoves(t *testing.T) {
	for _, u := range randomUpdates(t, func(random *rand.Rand, list []any, word func() any) []any {
		for range 2 + random.IntN(3) {
			list = editOnce(random, list, word)
		}
		return list
	}) {
		diff := fielddiff.Compare(u.was, u.now, fielddiff.Options{})
		reordered := slices.ContainsFunc(diff, func(c fielddiff.Change) bool { return c.Moved })
		if slices.ContainsFunc(u.rows, listRow.isMove) && !reordered {
			t.Errorf("%v: want no move", u)
		}
	}
}

func TestChangesOfShuffledListsAreComplete(t *testing.T) {
	randomUpdates(t, func(random *rand.Rand, list []any, word func() any) []any {
		random.Shuffle(len(list), func(i, j int) { list[i], list[j] = list[j], list[i] })
		return editOnce(random, list, word)
	})
}

// BenchmarkChangesOfLongLists inserts an item near each end of a list, or replaces all of them.
func BenchmarkChangesOfLongLists(b *testing.B) {
	for _, shape := range []string{"keyed", "distinct", "flags", "repeated", "replaced"} {
		for _, length := range []int{2000, 8000} {
			b.Run(fmt.Sprint(shape, "/", length), func(b *testing.B) {
				var was, others []any
				for i := range length {
					var item any = fmt.Sprint("item", i)
					switch {
					case shape == "keyed":
						item = map[string]any{"name": item}
					case shape == "flags" && i%2 == 0:
						item = "-v"
					case shape == "repeated":
						item = fmt.Sprint("item", i%7)
					}
					was = append(was, item)
					others = append(others, fmt.Sprint("other", i))
				}
				now := slices.Concat([]any{"first"}, was, []any{"last"})
				if shape == "replaced" {
					now = others
				}
				s := openStore(b)
				s.putUpdate(b, was, now)
				start := cpuTime(b)
				for b.Loop() {
					s.MustExec("SELECT max(field), max(was), max(now) FROM changes")
				}
				b.ReportMetric((cpuTime(b)-start).Seconds()*1000/float64(b.N), "cpu-ms/op")
			})
		}
	}
}
