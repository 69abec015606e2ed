package tables

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/rogpeppe/go-internal/txtar"

	"kuberow/internal/base/sqltoken"
)

// A mutator changes objects at random. It draws labels and strings from a view's SQL, so that it reaches the view's
// cases without knowing the analysis.
type mutator struct {
	pathGenerator
	paths   [][]string
	strings []string
}

func newMutator(seed uint64, sql string) mutator {
	m := mutator{pathGenerator: pathGenerator{rand.New(rand.NewPCG(seed, 1))}}
	sql += `'$.metadata.name' '$.metadata.creationTimestamp' ''`
	labels := regexp.MustCompile(`"[^"]*"|\[|\w+`)
	for _, token := range sqltoken.Words(sql) {
		switch text := strings.Trim(token, "'"); {
		case text == token:
		case strings.HasPrefix(text, "$."):
			m.paths = append(m.paths, labels.FindAllString(strings.ReplaceAll(text, "0]", ""), -1))
		default:
			m.strings = append(m.strings, strings.Trim(text, "*"))
		}
	}
	return m
}

func (m mutator) anyValue() any {
	switch m.IntN(10) {
	case 0:
		return m.value(2)
	case 1:
		return m.scalar()
	case 2:
		return m.IntN(3)
	case 3:
		return []any{m.mutate(map[string]any{}), m.mutate(map[string]any{})}
	case 4:
		return m.mutate(map[string]any{"unread": m.IntN(100)})
	case 5:
		at := time.Unix(m.Int64N(1<<33)-1<<31, m.Int64N(2)*999_900_000).In(pick(m.pathGenerator, time.UTC, time.FixedZone("", 3600)))
		return pick(m.pathGenerator, at.Format(time.RFC3339Nano), "2026-02-30T00:00:00Z", "2026-01-01T24:00:00Z", "0000-01-01T00:00:00Z")
	}
	return pick(m.pathGenerator, m.strings...)
}

// mutate changes one place in a value.
func (m mutator) mutate(value any) any {
	switch value := value.(type) {
	case map[string]any:
		if len(value) == 0 || m.IntN(4) == 0 {
			return m.set(value, pick(m.pathGenerator, m.paths...))
		}
		key := pick(m.pathGenerator, slices.Sorted(maps.Keys(value))...)
		value[key] = m.mutate(value[key])
		if m.IntN(10) == 0 {
			delete(value, key)
		}
		return value
	case []any:
		if len(value) == 0 || m.IntN(4) == 0 {
			return slices.Insert(value, m.IntN(len(value)+1), m.mutate(map[string]any{}))
		}
		i := m.IntN(len(value))
		value[i] = m.mutate(value[i])
		return value
	}
	return m.anyValue()
}

func (m mutator) set(value any, path []string) any {
	if len(path) == 0 {
		return m.anyValue()
	}
	if path[0] == "[" {
		return []any{m.set(nil, path[1:]), m.set(nil, path[1:])}
	}
	members, ok := value.(map[string]any)
	if !ok {
		members = map[string]any{}
	}
	label := strings.Trim(path[0], `"`)
	members[label] = m.set(members[label], path[1:])
	return members
}

// damage edits JSON text in ways that an encoder would not.
func (m mutator) damage(text string) string {
	at := m.IntN(len(text))
	switch m.IntN(6) {
	case 0:
		return text[:at]
	case 1:
		return text[:at] + text[at+1:]
	case 2:
		return text[:at] + pick(m.pathGenerator, " ", ",", `"`, `\`, "0", "-", "\x00", "\n", "\xff", "<", "\u2028", "}", "]") + text[at:]
	case 3:
		return text[:at] + strings.Replace(text[at:], "a", `\u0061`, 1)
	case 4:
		depth := pick(m.pathGenerator, 400, maxJSONDepth-1, maxJSONDepth)
		return `{"deep":` + strings.Repeat("[", depth) + strings.Repeat("]", depth) + "," + text[1:]
	}
	member, _ := json.Marshal(m.mutate(map[string]any{})) // often a duplicate key
	return text[:at] + strings.Replace(text[at:], `{"`, string(member[:len(member)-1])+`,"`, 1)
}

func (m mutator) variant(t *testing.T, original string) string {
	var value any
	if err := json.Unmarshal([]byte(original), &value); err != nil {
		t.Fatal(err)
	}
	for range m.IntN(5) {
		value = m.mutate(value)
	}
	text, err := json.Marshal(value)
	if err != nil {
		t.Fatal(err)
	}
	if m.IntN(6) == 0 {
		return m.damage(string(text))
	}
	return string(text)
}

// addRows stores the objects as rows of kv only, which is all that the cells read.
func (s *store) addRows(table Table, objects []string) (ids []int64, values [][]byte) {
	for _, text := range objects {
		s.nextID++
		s.MustExec(`INSERT INTO kv (id, mod_revision, sub, key, create_revision, version, lease, value, prev_id, request_id)
			VALUES (?1, ?1, 0, ?2 || 'default/row-' || ?1, ?1, 1, 0, ?3, 0, 0)`, s.nextID, table.Prefix, text)
		ids = append(ids, s.nextID)
		values = append(values, []byte(text))
	}
	return ids, values
}

// compareShared checks SharedCells against LastingCells. Some objects make a view fail, and so must fail both.
func compareShared(t *testing.T, s *store, table Table, ids []int64, values [][]byte) {
	t.Helper()
	want, wantErr := LastingCells(t.Context(), s, table, ids)
	got, err := SharedCells(t.Context(), s, table, ids, values)
	if (err == nil) != (wantErr == nil) {
		t.Fatalf("%s: got error %v, want %v, for %s", table.Name, err, wantErr, values)
	}
	if err != nil {
		if half := len(ids) / 2; half > 0 {
			compareShared(t, s, table, ids[:half], values[:half])
			compareShared(t, s, table, ids[half:], values[half:])
		}
		return
	}
	for i, id := range ids {
		if !bytes.Equal(got[id], want[id]) {
			t.Fatalf("%s: got %s, want %s, for %s", table.Name, got[id], want[id], values[i])
		}
	}
}

// compareVariants runs compareShared on the originals and n variants of them.
func compareVariants(t *testing.T, s *store, table Table, seed uint64, originals []string, n int) {
	t.Helper()
	row, err := table.rowBody()
	if err != nil {
		t.Fatal(err)
	}
	m := newMutator(seed, row)
	objects := slices.Clone(originals)
	for range n {
		objects = append(objects, m.variant(t, pick(m.pathGenerator, originals...)))
	}
	ids, values := s.addRows(table, objects)
	compareShared(t, s, table, ids, values)
}

func TestSharedCellsOfBuiltinKinds(t *testing.T) {
	archives, err := filepath.Glob("testdata/*.txtar")
	if err != nil {
		t.Fatal(err)
	}
	originals := map[string][]string{}
	for _, name := range archives {
		archive, err := txtar.ParseFile(name)
		if err != nil {
			t.Fatal(err)
		}
		for _, f := range archive.Files {
			if strings.HasPrefix(f.Name, "/") {
				table, _, _ := owner(t, f.Name)
				originals[table.Name] = append(originals[table.Name], object(t, f.Name, string(f.Data)))
			}
		}
	}
	s := openStore(t)
	var plain []string
	for i, table := range All() {
		if table.Lasting() && table.printer() == nil {
			plain = append(plain, table.Name)
		}
		compareVariants(t, s, table, uint64(i), originals[table.Name], 40+20*len(originals[table.Name]))
	}
	// Its name column reads o.name in an expression.
	if want := []string{"ingressclasses"}; !slices.Equal(plain, want) {
		t.Errorf("the views without a printer are %q, want %q", plain, want)
	}
}

func TestSharedCellsOfCustomResources(t *testing.T) {
	s := openStore(t)
	g := pathGenerator{rand.New(rand.NewPCG(1, 2))}
	printers := 0
	for seed := range uint64(60) {
		path := pick(g, ".a", ".b", ".a.b", ".a[1]", ".b[-1].t", `.a[?(@.t=="x")].n`, `.b[?(@.t=="y")].a`, ".a"+g.step(), ".b"+g.step()+g.step())
		column := CustomColumn{Name: "Cell", Type: pick(g, "string", "string", "integer", "number", "boolean", "date"), JSONPath: path}
		table := Custom(Definition{Group: "example.com", Resource: "things", Prefix: "/registry/example.com/things/", Columns: []CustomColumn{column}})
		if table.printer() != nil {
			printers++
		}
		var originals []string
		for range 10 {
			text, err := json.Marshal(g.object(4))
			if err != nil {
				t.Fatal(err)
			}
			originals = append(originals, string(text))
		}
		compareVariants(t, s, table, seed, originals, 20)
	}
	if printers < 40 {
		t.Errorf("only %d tables have a printer", printers)
	}
}

// Each expression depends on a whole value in a way that no built-in view does yet.
func TestSharedCellsOfOtherSQL(t *testing.T) {
	const each = " FROM json_each(o.value, '$.a')"
	s := openStore(t)
	originals := []string{`{"a":[{"b":1,"c":"word"},{"b":1,"c":2},{"b":1,"c":1}],"b":{"x":{"b":1,"c":2},"y":{"b":2,"c":3}}}`}
	for seed, expression := range []string{
		"(SELECT value AS x" + each + ")",
		"(SELECT * FROM (SELECT value AS x" + each + "))",
		"(SELECT count(*) FROM (SELECT DISTINCT value" + each + "))",
		"(SELECT count(*) FROM (SELECT value" + each + " GROUP BY 1))",
		"(SELECT n FROM (SELECT value AS x, key AS n" + each + " ORDER BY 1 DESC))",
		"(SELECT count(*) FROM (SELECT value AS x" + each + " WHERE length(x) > 14))",
		"(SELECT max(x) FROM (SELECT '' AS x UNION ALL SELECT value" + each + "))",
		"(SELECT count(*) FROM (SELECT value" + each + ") JOIN (SELECT value" + each + ") USING (value))",
		"(SELECT max(id)" + each + ")",
		"(SELECT max(e.json)" + each + " AS e)",
		"(SELECT max(e.value)" + each + " e)",
		"(SELECT max((SELECT x FROM (SELECT value AS x), json_each('[1]')))" + each + ")",
		"(WITH t(x) AS (SELECT value" + each + ") SELECT max(x) FROM t)",
		"(WITH t AS (SELECT value AS x" + each + `) SELECT '{"b":1,"c":2}' IN t)`,
		"(WITH t AS (SELECT e.value AS x) SELECT max((SELECT x FROM t))" + each + " AS e)",
		"(SELECT sum(value ->> '$.b') FROM json_each(o.value, '$.b')) || (o.value ->> '$.b.x.c')",
		"(SELECT count(*) FROM json_tree(o.value, '$.b'))",
		"o.value -> '$.a' GLOB '*word*'",
		"o.value -> '$.a' GLOB '*wo*' || 'rd*'",
		"nullif(o.value -> '$.a[1]', '{}') IS NULL",
		"json_extract(o.value, '$.a[0].b', '$.b')",
		"o.value ->> ('$.' || 'b')",
		"o.kv_key || ''",
	} {
		row := "CREATE VIEW things_row AS\nSELECT o.id, " + extract(expression) + " AS cell FROM object AS o"
		table := Table{Name: "things", IsCustom: true, Columns: []Column{{SQL: "cell"}}, Views: []View{{"things_row", row}}}
		t.Run(expression, func(t *testing.T) {
			if _, err := CellsOf(t.Context(), s, table, originals[0]); err != nil {
				t.Fatal(err)
			}
			compareVariants(t, s, table, uint64(seed), originals, 20)
		})
	}
}

func TestSharedCellsOfIrregularJSON(t *testing.T) {
	objects := []string{
		``, `{}`, `[]`, `null`, `{"metadata":{"name":"a"}}x`, `{"metadata":{"name":"a",}}`,
		`{"metadata":{"name":"a","name":"b"}}`,
		`{"metadata":{},"metadata":{"name":"b"}}`,
		`{"status":{"phase":"Failed","phase":"Running"}}`,
		`{"metadata":{"n\u0061me":"a"},"status":{"ph\u0061se":"Running"}}`,
		`{"status":{"podIPs":{"":{"ip":"a"}}}}`,
		`{"status":{"podIPs":[{},{"ip":"a"}]}}`,
	}
	for _, value := range []string{
		`""`, `"<none>"`, `"\u003cnone\u003e"`, `"a\/b"`, `"\x"`, `"\u12"`, `"\ud800"`, "\"\u2028\"", "\"\t\"",
		`null`, `true`, `tru`, `7`, `07`, `-`, `-0`, `1.`, `1e400`, `[1,]`, `[,1]`, `{"a":[1]}`, `{"a"}`,
	} {
		objects = append(objects,
			`{"spec":{"nodeName":`+value+`}}`,
			`{"status":{"phase":`+value+`}}`,
			`{"metadata":{"name":"a","unread":`+value+`}}`)
	}
	s := openStore(t)
	pods, _ := For("", "pods")
	ids, values := s.addRows(pods, objects)
	compareShared(t, s, pods, ids, values)
}

// runningPods returns pods of 50 Deployments that differ in name, address, node and times. One in restartEvery has
// restarted; none has if that is 0.
func runningPods(t testing.TB, n, restartEvery int) (objects []string) {
	archive, err := txtar.ParseFile("testdata/bench.txt")
	if err != nil {
		t.Fatal(err)
	}
	pod := object(t, "/registry/pods/default/web-NUMBER", string(archive.Files[0].Data))
	for i := range n {
		at := func(seconds int) string {
			return pinned.Add(time.Duration(seconds-i*7) * time.Second).Format(time.RFC3339)
		}
		changes := []string{
			"NUMBER", fmt.Sprint(i), "web", fmt.Sprint("app", i%50), "node-1", fmt.Sprint("node-", i%100),
			"10.112.0.7", fmt.Sprintf("10.112.%d.%d", i/250, i%250), "2026-11-30T10:00:00Z", at(0), "2026-11-30T10:00:01Z", at(2),
		}
		if restartEvery > 0 && i%restartEvery == 0 {
			changes = append(changes, `"restartCount":0`, fmt.Sprintf(`"restartCount":%d`, 1+i%7),
				`"lastState":{}`, `"lastState":{"terminated":{"exitCode":1,"reason":"Error","finishedAt":"`+at(1)+`"}}`)
		}
		objects = append(objects, strings.NewReplacer(changes...).Replace(pod))
	}
	return objects
}

func TestHealthyPodsShareOneShape(t *testing.T) {
	pods, _ := For("", "pods")
	p := pods.printer()
	pruner := pruner{taken: make([][]byte, p.slots)}
	shapes := map[string]bool{}
	for _, pod := range runningPods(t, 100, 0) {
		if _, ok := p.directCells(&pruner, []byte(pod)); !ok {
			t.Fatalf("rejected %s", pod)
		}
		shapes[string(pruner.out)] = true
	}
	if len(shapes) != 1 {
		t.Errorf("got %d shapes, want 1: %v", len(shapes), shapes)
	}
}

func TestSharedCellsOfManyShapes(t *testing.T) {
	s := openStore(t)
	pods, _ := For("", "pods")
	ids, values := s.addRows(pods, runningPods(t, shapesPerQuery+10, 1))
	compareShared(t, s, pods, ids, values)
}

// BenchmarkSharedCells renders 5,000 objects with and without sharing. In the last two lists, no two shapes are equal.
func BenchmarkSharedCells(b *testing.B) {
	const n = 5000
	var configMaps []string
	for i := range n {
		configMaps = append(configMaps, strings.Replace(configMap, `"1"`, fmt.Sprintf(`"%0500d"`, i), 1))
	}
	for _, list := range []struct {
		name, resource string
		objects        []string
	}{
		{"identical", "pods", slices.Repeat(runningPods(b, 1, 0), n)},
		{"varied", "pods", runningPods(b, n, 10)},
		{"restarted", "pods", runningPods(b, n, 1)},
		{"configmaps", "configmaps", configMaps},
	} {
		s := openStore(b)
		table, _ := For("", list.resource)
		ids, values := s.addRows(table, list.objects)
		b.Run(list.name+"/plain", func(b *testing.B) {
			for b.Loop() {
				if _, err := LastingCells(b.Context(), s, table, ids); err != nil {
					b.Fatal(err)
				}
			}
		})
		b.Run(list.name+"/shared", func(b *testing.B) {
			for b.Loop() {
				if _, err := SharedCells(b.Context(), s, table, ids, values); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}
