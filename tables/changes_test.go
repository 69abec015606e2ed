package tables

import (
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"

	"kuberow/internal/base/fielddiff"
)

// addChangesByPosition installs the released view under the name changes_by_position.
func (s *store) addChangesByPosition(t testing.TB) {
	t.Helper()
	file, err := os.ReadFile("testdata/changes_by_position.sql")
	if err != nil {
		t.Fatal(err)
	}
	view, err := expand(string(file))
	if err != nil {
		t.Fatal(err)
	}
	s.MustExec(view)
}

func TestChangesPairListItems(t *testing.T) {
	s := openStore(t)
	for name, c := range map[string]struct {
		was, now string
		rows     []string
	}{
		"swapped": {
			`{"c":[{"type":"Progressing","status":"True"},{"type":"Available","status":"False"}]}`,
			`{"c":[{"type":"Available","status":"True"},{"type":"Progressing","status":"True"}]}`,
			[]string{"c[0]: (position 1) > (position 0)", "c[0].status: False > True", "c[1]: (position 0) > (position 1)"},
		},
		"inserted": {
			`{"e":[{"name":"a","v":1}]}`, `{"e":[{"name":"b"},{"name":"a","v":2}]}`,
			[]string{"e[0].name:  > b", "e[1].v: 1 > 2"},
		},
		"removed": {`{"e":[{"ip":"a"},{"ip":"b"},{"ip":"c"}]}`, `{"e":[{"ip":"a"},{"ip":"c"}]}`, []string{"e[1].ip: b > "}},
		"repeated": {
			`{"e":[{"name":"a","v":1},{"name":"a","v":2}]}`, `{"e":[{"name":"a","v":2}]}`,
			[]string{"e[0].name: a > ", "e[0].v: 1 > "},
		},
		"keyless": {
			`{"args":["a","b"]}`, `{"args":["b","a"]}`,
			[]string{"args[0]: (position 1) > (position 0)", "args[1]: (position 0) > (position 1)"},
		},
		"shifted":    {`{"c":["sleep","1000"]}`, `{"c":["env","sleep","1000"]}`, []string{"c[0]:  > env"}},
		"to-equal":   {`["a","b"]`, `["b","b"]`, []string{"[0]: a > b"}},
		"from-equal": {`["b","b"]`, `["a","b"]`, []string{"[0]: b > a"}},
		"two-edits":  {`["a","b","a","b"]`, `["b","b","a","c"]`, []string{"[0]: a > b", "[3]: b > c"}},
		"flags": {
			`["-v","a","-v","b"]`, `["-v","b","-v","c"]`, []string{"[2]:  > -v", "[3]:  > c", "[1]: a > ", "[2]: -v > "},
		},
		"alternating": {`["a","b","a","b"]`, `["b","a","b","a"]`, []string{"[3]:  > a", "[0]: a > "}},
		"types":       {`[1,"1",null]`, `[true,1,"1","null",null]`, []string{"[0]:  > 1", "[3]:  > null"}},
		"passed": { // c keeps its index, so the order is known only if b has a row
			`["a","b","c"]`, `["x","y","c","b","a"]`,
			[]string{"[0]:  > x", "[1]:  > y", "[3]: (position 1) > (position 3)", "[4]: (position 0) > (position 4)"},
		},
		"ports": {
			`[{"port":1},{"port":2,"to":3}]`, `[{"port":0},{"port":1},{"port":2,"to":4}]`,
			[]string{"[0].port:  > 0", "[2].to: 3 > 4"},
		},
		"mixed":      {`{"t":[{"v":1}]}`, `{"t":[{"key":"k"},{"v":2}]}`, []string{"t[0].key:  > k", "t[1].v: 1 > 2"}},
		"finalizers": {`{"finalizers":["a","b"]}`, `{"finalizers":["b"]}`, []string{"finalizers[0]: a > "}},
	} {
		key := "/registry/pods/default/" + name
		s.put(t, write{key: key, value: c.was})
		s.put(t, write{key: key, value: c.now})
		s.expect(t, "SELECT printf('%s: %s > %s', field, was, now) FROM changes WHERE key = "+text(key), c.rows...)
	}
}

// history --diff prints what package fielddiff finds.
func TestChangesAgreeWithDiff(t *testing.T) {
	s := openStore(t)
	var values, reordered []string
	for seed := range 200 {
		random := rand.New(rand.NewPCG(uint64(seed), 0))
		was := map[string]any{"list": randomList(random, 2)}
		now := map[string]any{"list": editList(random, was["list"].([]any))}
		var id int64
		for _, version := range []any{was, now} {
			value, err := json.Marshal(version)
			if err != nil {
				t.Fatal(err)
			}
			id = s.put(t, write{key: fmt.Sprint("/registry/pods/default/p", seed), value: string(value)})
		}
		for _, c := range fielddiff.Compare(was, now, fielddiff.Options{Leaves: true}) {
			path := indexedPath(c.Path)
			switch {
			case c.Moved:
				reordered = append(reordered, fmt.Sprint(id, " ", strings.TrimRight(path, "[0123456789]")))
			case !c.IsHeading:
				values = append(values, fmt.Sprintf("%d %s: %v > %v", id, path, c.Was, c.Now))
			}
		}
	}
	slices.Sort(values)
	slices.Sort(reordered)
	s.expect(t, `SELECT printf('%d %s: %s > %s', id, field, coalesce(was, '<nil>'), coalesce(now, '<nil>'))
		FROM changes WHERE now IS NULL OR now NOT GLOB '(position *' ORDER BY 1`, values...)
	// Either of two items that swap places can be called the one that moved, so this compares only their lists.
	s.expect(t, `SELECT DISTINCT id || ' ' || rtrim(field, '[0123456789]') FROM changes WHERE now GLOB '(position *'
		ORDER BY 1`, slices.Compact(reordered)...)
	t.Logf("%d values and %d moves", len(values), len(reordered))
}

func randomList(random *rand.Rand, depth int) (list []any) {
	for range 1 + random.IntN(4) {
		list = append(list, randomItem(random, depth))
	}
	return list
}

func randomItem(random *rand.Rand, depth int) any {
	item := map[string]any{"value": fmt.Sprint(random.IntN(9))}
	for range 1 + random.IntN(2) { // with two keys, both sides must prefer the same one
		item[[]string{"name", "type", "uid", "ip", "key"}[random.IntN(5)]] = fmt.Sprint("k", random.Uint64())
	}
	if depth > 1 {
		item["list"] = randomList(random, depth-1)
	}
	return item
}

// editList returns a copy in which items were inserted, removed, reordered or changed.
func editList(random *rand.Rand, list []any) []any {
	list = slices.Clone(list)
	for range 1 + random.IntN(4) {
		i := random.IntN(len(list))
		item := maps.Clone(list[i].(map[string]any))
		list[i] = item
		inner, hasList := item["list"].([]any)
		switch choice := random.IntN(6); {
		case choice == 0 && len(list) > 1:
			list = slices.Delete(list, i, i+1)
		case choice == 1:
			list = slices.Insert(list, i, randomItem(random, 1))
		case choice == 2:
			random.Shuffle(len(list), reflect.Swapper(list))
		case choice == 3 && hasList:
			item["list"] = editList(random, inner)
		case choice == 4:
			item[[]string{"value", "name", "key"}[random.IntN(3)]] = fmt.Sprint("v", random.Uint64())
		}
	}
	return list
}

func indexedPath(path fielddiff.Path) (text string) {
	for _, step := range path {
		if step.Item != nil {
			text += fmt.Sprintf("[%d]", step.Item.Position())
		} else {
			text += "." + step.Name
		}
	}
	return text[1:]
}

const mystery = "../walkthrough/book/mystery.db.gz"

func TestChangesOutsideListsAreAsReleased(t *testing.T) {
	s := openWithTriggers(t, unpack(t, mystery))
	s.addChangesByPosition(t)
	const query = `SELECT printf('%d %s %s %s', id, field, quote(was), quote(now)) FROM changes
		WHERE NOT instr(field, '[')`
	var want []string
	if err := s.Select(&want, strings.Replace(query, "changes", "changes_by_position", 1)); err != nil || want == nil {
		t.Fatal(want, err)
	}
	s.expect(t, query, want...)
}

func TestWritersThatFightOverAnOrder(t *testing.T) {
	s := openStore(t)
	for i := range 5 {
		value := []string{`{"e":[{"name":"a"},{"name":"b"}]}`, `{"e":[{"name":"b"},{"name":"a"}]}`}[i%2]
		s.put(t, write{key: "/registry/pods/default/p", value: value, user: fmt.Sprint("user", i%2)})
	}
	s.expect(t, "SELECT field || ' ' || reversals FROM field_fights ORDER BY 1", "e[0] 3", "e[1] 3")
}
