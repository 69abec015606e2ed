package tables

import (
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"

	apiextensionsv1 "k8s.io/apiextensions-api/pkg/apis/apiextensions/v1"
	"k8s.io/apiextensions-apiserver/pkg/registry/customresource/tableconvertor"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/util/jsonpath"
)

// pathGenerator draws objects and paths from the same few names and values, so that paths often select something.
type pathGenerator struct{ *rand.Rand }

func pick[T any](g pathGenerator, from ...T) T { return from[g.IntN(len(from))] }

func (g pathGenerator) scalar() any {
	return pick[any](g, "x", "y", "", "it's", "<é>\n", int64(0), int64(1), int64(-7), 1.5, true, false, nil)
}

func (g pathGenerator) value(depth int) any {
	switch n := g.IntN(10); {
	case depth == 0 || n == 0:
		return g.scalar()
	case n < 5:
		return g.object(depth)
	}
	// Lists are usually uniform, as in real objects. Otherwise nearly every comparison would fail.
	list := make([]any, g.IntN(5))
	shape := g.IntN(4)
	for i := range list {
		list[i] = g.value(depth - 1)
		if shape > 0 {
			item := g.object(depth)
			item["t"] = pick(g, "x", "y", "it's")
			item["n"] = int64(g.IntN(3))
			delete(item, pick(g, "t", "n", "", "", "", ""))
			list[i] = item
		}
	}
	return list
}

func (g pathGenerator) object(depth int) map[string]any {
	object := map[string]any{}
	for range g.IntN(5) {
		object[pick(g, "a", "a", "b", "b", "t", "x.y/z", `q'"<`)] = g.value(depth - 1)
	}
	return object
}

func (g pathGenerator) step() string {
	switch g.IntN(10) {
	case 0, 1, 2, 3:
		return pick(g, ".a", ".a", ".b", ".b", ".t", ".n", "['a']", `['x\.y/z']`, `.x\.y/z`, "['a.b']", `.q'"<`)
	case 4:
		return pick(g, "[0]", "[1]", "[-1]", "[-2]", "[4294967296]", "[*]", "[*]")
	case 5:
		bound := func() string { return pick(g, "", "", "", "0", "1", "2", "-1", "-2", "9") }
		return "[" + bound() + ":" + bound() + pick(g, "", "", "", ":2", ":0") + "]"
	case 6:
		return pick(g, "..a", "..t", "..b", "..['n']", ".*", "[0,1]", "[1,-1:]", "['b','a']", "['a.a', 't']")
	case 7:
		return "[?(@.t" + pick(g, "==", " == ") + pick(g, `"x"`, "'y'", `"it's"`) + ")]"
	}
	return "[?(" + pick(g,
		"@.n"+pick(g, "==", "!=", "<", "<=", ">", ">=", "=")+pick(g, "1", "1", "0", "1.5", "@.n", "@.a"),
		"@.t"+pick(g, "==", "!=", "<", ">=")+pick(g, "'x'", "'y'", "x", "@.b", "true"),
		pick(g, "@", "@.a", "@.a[0]", "@.b[*].n", "@..n", "@['a','n']")+
			pick(g, "", "", "==1", "!=true", "<2.5", "=='x'"),
	) + ")]"
}

// path draws steps until a few have selected something in object. The last one may select nothing or fail.
func (g pathGenerator) path(object map[string]any) string {
	path := pick(g, ".spec", ".spec.a", ".spec.b")
	for steps, tries := g.IntN(4), 0; steps > 0 && tries < 50; tries++ {
		if next := path + g.step(); len(find(next, object)) > 0 {
			path = next
			steps = steps - 1
		}
	}
	return path + pick(g, "", g.step(), pick(g, ".t", ".a", ".n"))
}

func find(path string, data any) []reflect.Value {
	p := jsonpath.New("").AllowMissingKeys(true)
	if p.Parse("{"+path+"}") != nil {
		return nil
	}
	results, err := p.FindResults(data)
	if err != nil {
		return nil
	}
	return results[0]
}

// ordered replaces maps with structs. client-go visits a map's values in random order, but a struct's in the order
// of its fields, which here is that of the stored JSON. names receives the map of each struct.
func ordered(v any, names map[any]any) any {
	switch v := v.(type) {
	case []any:
		list := make([]any, len(v))
		for i := range v {
			list[i] = ordered(v[i], names)
		}
		return list
	case map[string]any:
		keys := slices.Sorted(maps.Keys(v))
		fields := make([]reflect.StructField, len(keys))
		for i, key := range keys {
			tag := reflect.StructTag(fmt.Sprintf("json:%q", key))
			fields[i] = reflect.StructField{Name: fmt.Sprint("F", i), Type: reflect.TypeFor[any](), Tag: tag}
		}
		s := reflect.New(reflect.StructOf(fields))
		for i, key := range keys {
			s.Elem().Field(i).Set(reflect.ValueOf(new(ordered(v[key], names))).Elem())
		}
		names[s.Interface()] = v
		return s.Interface()
	}
	return v
}

// unordered undoes ordered.
func unordered(v any, names map[any]any) any {
	if list, ok := v.([]any); ok {
		out := make([]any, len(list))
		for i := range list {
			out[i] = unordered(list[i], names)
		}
		return out
	}
	if reflect.ValueOf(v).Kind() == reflect.Struct {
		for s, m := range names {
			if reflect.DeepEqual(reflect.ValueOf(s).Elem().Interface(), v) {
				return m
			}
		}
	}
	if m, ok := names[v]; ok {
		return m
	}
	return v
}

// upstreamCell returns the cell of upstream's table convertor. ok is false if the path reaches the bytes of a string,
// which kuberow does not select.
func upstreamCell(t *testing.T, c CustomColumn, object map[string]any) (cell any, ok bool) {
	t.Helper()
	if path := c.JSONPath; strings.Contains(path, "..") || strings.Contains(path, ".*") {
		names := map[any]any{}
		data := ordered(object, names)
		for i := range path {
			isByte := func(v reflect.Value) bool { return v.Kind() == reflect.Uint8 }
			if strings.HasPrefix(path[i:], ".*") && slices.ContainsFunc(find(path[:i+2], data), isByte) {
				return nil, false
			}
		}
		c.JSONPath = ".first"
		object = map[string]any{}
		if found := find(path, data); len(found) > 0 {
			object["first"] = unordered(found[0].Interface(), names)
		}
	}
	columns := []apiextensionsv1.CustomResourceColumnDefinition{{Type: c.Type, JSONPath: c.JSONPath}}
	convertor, err := tableconvertor.New(columns)
	if err != nil {
		return nil, true
	}
	table, err := convertor.ConvertToTable(t.Context(), &unstructured.Unstructured{Object: object}, nil)
	if err != nil {
		t.Fatal(err)
	}
	return table.Rows[0].Cells[1], true
}

// checkColumns compares the cells and the view of one object with upstream's cells, and counts those that are filled.
func checkColumns(t *testing.T, s *store, object map[string]any, columns []CustomColumn) (filled int) {
	t.Helper()
	d := cronTab
	d.Columns = columns
	installed, err := InstallCustom(t.Context(), s, []Definition{d})
	if err != nil {
		t.Fatal(err)
	}
	value, err := json.Marshal(object)
	if err != nil {
		t.Fatal(err)
	}
	s.MustExec("DELETE FROM live")
	id := putCustom(t, s, d, "o", string(value))
	cells, err := Cells(t.Context(), s, installed[0], []int64{id})
	if err != nil {
		t.Fatal(err)
	}
	stock := s.stock(t, "SELECT * FROM crontabs")
	for i, c := range columns {
		want, ok := upstreamCell(t, c, object)
		if !ok {
			continue
		}
		got := cells[id][i+1]
		if (got == nil) != (want == nil) || fmt.Sprint(got) != fmt.Sprint(want) {
			t.Errorf("%s %s is %#v, want %#v, in %s", c.Type, c.JSONPath, got, want, value)
		}
		if want == nil {
			want = ""
		} else {
			filled++
		}
		if stock != nil && stock[0][i+2] != fmt.Sprint(want) {
			t.Errorf("%s %s is %q in sqlite3, want %#v, in %s", c.Type, c.JSONPath, stock[0][i+2], want, value)
		}
	}
	return filled
}

func TestJSONPathAgreesWithUpstream(t *testing.T) {
	const paths = 30
	rounds := 60
	filled := 0
	s := openStore(t)
	if testing.Short() {
		rounds = 5
	}
	for seed := range uint64(rounds) {
		g := pathGenerator{rand.New(rand.NewPCG(seed, 1))}
		object := map[string]any{"spec": map[string]any{"a": g.value(3), "b": g.value(3)}}
		columns := make([]CustomColumn, paths)
		for i := range columns {
			kind := pick(g, "string", "string", "string", "string", "string", "string", "integer", "number", "boolean")
			columns[i] = CustomColumn{Name: "c", Type: kind, JSONPath: g.path(object)}
		}
		filled += checkColumns(t, s, object, columns)
	}
	if filled < rounds*paths/5 {
		t.Errorf("only %d of %d cells have a value, so the generator tests too little", filled, rounds*paths)
	}
}

func TestUnusualJSONPaths(t *testing.T) {
	const attack = `'); DROP TABLE kv; --`
	conditions := []any{map[string]any{"type": "Created"}, map[string]any{"type": attack, "reason": "Started"}}
	object := map[string]any{"spec": map[string]any{
		"conditions": conditions, "mixed": []any{map[string]any{"type": "A"}, map[string]any{"type": int64(1)}},
		"map": map[string]any{"k": conditions[0]}, "a->b": "arrow", elapsedClock: "clock", "{{since}}": "macro",
		"lists": []any{[]any{}, []any{"late"}}, "exact": []any{0.30000000000000004, 0.3},
	}}
	var columns []CustomColumn
	for _, path := range []string{
		".spec.conditions[-1:].type", ".spec.conditions[:1].type", ".spec..reason", ".spec.conditions[*].reason",
		`.spec.conditions[?(@.type=="` + attack + `")].reason`, `.spec.conditions[?(@.type=="Created")]`,
		`.spec.mixed[?(@.type=="A")].type`, `.spec.map[?(@.type=="Created")].type`, ".spec.lists[*][*]",
		".spec.exact[?(@==0.3)]", ".spec.a->b", `.spec.\{\{since\}\}`, `.spec.(SELECT\ clock\.now\ FROM\ clock)`,
		".spec.a\x00b", ".spec.\xff", ".spec.a\\\nb", ".spec['" + attack + "']", `.spec["map"]`, ".spec[",
		".", "..reason",
		".spec.map.k.type}-{.spec.map", `.spec "text"`, ".spec.conditions[*] 5",
		".spec.conditions[9223372036854775807]",
		".spec.conditions[0,?(@.type)]", ".spec.conditions[0,?(@.reason)].type", ".spec.conditions[?()].type",
		".spec" + strings.Repeat("['*']", 3) + strings.Repeat("[?(@..a)]", 14),
		".spec" + strings.Repeat("[?(@.a=='b')]", 70), ".spec" + strings.Repeat("[*]", 300), strings.Repeat(".a", 1000),
	} {
		columns = append(columns, CustomColumn{Name: "c", Type: "string", JSONPath: path})
	}
	s := openStore(t)
	checkColumns(t, s, object, columns)
	// SQLite resolves the names of every view again for this, as a user's table or a migration may require.
	s.MustExec("CREATE TABLE mine (a); ALTER TABLE mine RENAME TO yours; ALTER TABLE yours RENAME a TO b")
}

// A path that multiplies its results, or an object at SQLite's depth limit, empties a cell and leaves the rest.
func TestJSONPathIsBounded(t *testing.T) {
	deep := strings.Repeat(`{"a":`, 998) + `"` + strings.Repeat("x", 20_000) + `"` + strings.Repeat("}", 998)
	d := cronTab
	d.Columns = []CustomColumn{
		{Name: "Deep", Type: "string", JSONPath: ".spec..a..a..a"},
		{Name: "Root", Type: "string", JSONPath: "..a"},
		{Name: "Union", Type: "string", JSONPath: ".spec['a'" + strings.Repeat(",'a'", 9) + "]..a"},
		{Name: "Fine", Type: "string", JSONPath: ".list[1:]"},
	}
	cells, err := CellsOf(t.Context(), openStore(t), Custom(d), `{"list":[1,2],"spec":{"a":`+deep+`}}`)
	if err != nil || !reflect.DeepEqual(cells[1:], []any{nil, nil, nil, "2"}) {
		t.Errorf("cells %.80v, error %v", cells, err)
	}
}

func TestViewOfAnEarlierReleaseIsReplaced(t *testing.T) {
	s := openStore(t)
	d := cronTab
	d.Columns = []CustomColumn{{Name: "Last", Type: "string", JSONPath: ".list[-1:]"}}
	s.MustExec("CREATE VIEW \"crontabs_row\" AS\n-- made for crontabs.stable.example.com\n" +
		"SELECT o.id,\n  o.namespace,\n  o.name,\n  NULL AS \"last\",\n" +
		"  o.age_seconds AS \"age_seconds\"\nFROM object AS o")
	putCustom(t, s, d, "o", `{"list":["a","b"]}`)
	if _, err := InstallCustom(t.Context(), s, []Definition{d}); err != nil {
		t.Fatal(err)
	}
	var last string
	if err := s.Get(&last, "SELECT last FROM crontabs"); err != nil || last != "b" {
		t.Errorf("got %q and %v, want b", last, err)
	}
}
