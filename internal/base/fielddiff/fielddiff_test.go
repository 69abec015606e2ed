package fielddiff_test

import (
	"encoding/json"
	"flag"
	"maps"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/jmoiron/sqlx"

	"kuberow/internal/base/fielddiff"
	"kuberow/sqlstore"
	"kuberow/tables"
)

var viewEvery = flag.Int("view-every", 10, "compare one in this many edits with the view changes")

func TestSeededEdits(t *testing.T) {
	objects := objectsOfEveryKind(t)
	db := sqlx.MustConnect("sqlite", ":memory:")
	defer db.Close()
	db.SetMaxOpenConns(1)
	db.MustExec(sqlstore.Schema)
	if err := tables.Install(t.Context(), db); err != nil {
		t.Fatal(err)
	}
	unchanged := 0
	for seed := range 2_000 {
		random := rand.New(rand.NewPCG(uint64(seed), 0))
		was := grow(random, objects[seed%len(objects)], 2)
		now := was
		for range 1 + random.IntN(3) {
			now = edit(random, now)
		}
		options := fielddiff.Options{Renames: seed%3 == 1, WholeLists: seed%7 == 1}
		changes := fielddiff.Compare(was, now, options)
		if !reflect.DeepEqual(apply(t, was, changes, 0), now) {
			t.Fatalf("seed %d: applying %v does not give the new object", seed, changes)
		}
		options.Leaves = true
		isEmpty := len(changes) == 0
		if leaves := fielddiff.Compare(was, now, options); len(leaves) < len(changes) || isEmpty && leaves != nil {
			t.Fatalf("seed %d: the leaves of %v are %v", seed, changes, leaves)
		}
		if seed%*viewEvery == 0 && isEmpty != viewIsEmpty(t, db, was, now) {
			t.Fatalf("seed %d: the view changes disagrees with %v", seed, changes)
		}
		if isEmpty {
			unchanged++
		}
	}
	t.Logf("%d kinds and versions; %d edits changed nothing", len(objects), unchanged)
	for _, was := range oddValues {
		for _, now := range oddValues {
			if viewIsEmpty(t, db, []any{was}, []any{now}) != reflect.DeepEqual(was, now) {
				t.Errorf("the view changes is wrong from %#v to %#v", was, now)
			}
		}
	}
}

func TestAlign(t *testing.T) {
	was := fielddiff.Decode([]byte(`["a", {"name": "x"}, "b", "c"]`)).([]any)
	now := fielddiff.Decode([]byte(`["b", "new", "c", {"name": "x", "v": 1}]`)).([]any)
	want := []fielddiff.Pair{
		{Was: 0, Now: -1}, {Was: 2, Now: 0}, {Was: -1, Now: 1}, {Was: 3, Now: 2},
		{Was: 1, Now: 3, Moved: true, Key: "x", IsUnique: true},
	}
	if got := fielddiff.Align(was, now); !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

// objectsOfEveryKind reads upstream's fixtures, in which every field is set.
func objectsOfEveryKind(t *testing.T) (objects []any) {
	dir, err := exec.Command("go", "list", "-m", "-f", "{{.Dir}}", "k8s.io/api").Output()
	if err != nil {
		t.Fatal(err)
	}
	files, err := filepath.Glob(filepath.Join(strings.TrimSpace(string(dir)), "testdata/HEAD/*.json"))
	if err != nil || len(files) == 0 {
		t.Fatalf("no fixtures: %v", err)
	}
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		objects = append(objects, fielddiff.Decode(text))
	}
	return objects
}

var oddValues = fielddiff.Decode([]byte(`[null, "", {}, [], [{}], [null], {"a": null}, 0, false, 1, true, "1", "{}",
	"null", "a", "b", {"name": "a"}, {"name": "b"}, {"name": "a", "v": 1}]`)).([]any)

func pick[T any](random *rand.Rand, items []T) T { return items[random.IntN(len(items))] }

// grow adds similar items to the lists of a fixture, which have only one. It enters lists up to a depth.
func grow(random *rand.Rand, value any, depth int) any {
	switch value := value.(type) {
	case map[string]any:
		grown := map[string]any{}
		for _, name := range slices.Sorted(maps.Keys(value)) {
			grown[name] = grow(random, value[name], depth)
		}
		return grown
	case []any:
		if depth > 0 && len(value) > 0 {
			grown := []any{grow(random, value[0], depth-1)}
			for range random.IntN(2 * depth) {
				grown = append(grown, pick(random, []any{edit(random, value[0]), pick(random, oddValues)}))
			}
			return grown
		}
	}
	return value
}

// edit returns a copy with one place changed, or by chance with none.
func edit(random *rand.Rand, value any) any {
	object, _ := value.(map[string]any)
	list, _ := value.([]any)
	switch {
	case len(object) > 0:
		return editObject(random, maps.Clone(object))
	case len(list) > 0:
		return editList(random, slices.Clone(list))
	}
	return pick(random, oddValues)
}

func editObject(random *rand.Rand, object map[string]any) any {
	names := slices.Sorted(maps.Keys(object))
	name := pick(random, names)
	for range 3 { // most fields are strings, which would keep edits shallow
		if _, isString := object[name].(string); isString {
			name = pick(random, names)
		}
	}
	switch random.IntN(12) {
	case 0:
		delete(object, name)
	case 1:
		object[pick(random, []string{name, "name", "a.b/c"})] = pick(random, oddValues)
	default:
		object[name] = edit(random, object[name])
	}
	return object
}

func editList(random *rand.Rand, list []any) any {
	for range 1 + random.IntN(3) {
		if len(list) == 0 {
			break
		}
		i := random.IntN(len(list))
		switch random.IntN(6) {
		case 0:
			list = slices.Delete(list, i, i+1)
		case 1:
			list = slices.Insert(list, i, pick(random, list))
		case 2:
			list = slices.Insert(list, i+1, pick(random, oddValues))
		case 3:
			random.Shuffle(len(list), reflect.Swapper(list))
		default:
			list[i] = edit(random, list[i])
		}
	}
	return list
}

func plain(value any) any {
	if value == (fielddiff.Null{}) {
		return nil
	}
	return value
}

// apply returns a copy of a value with the changes, whose paths all reach that value after depth steps.
func apply(t *testing.T, value any, changes []fielddiff.Change, depth int) any {
	if len(changes) == 0 {
		return value
	}
	if c := changes[0]; len(c.Path) == depth {
		if c.Moved {
			return apply(t, value, changes[1:], depth)
		}
		if !reflect.DeepEqual(plain(c.Was), value) || reflect.DeepEqual(c.Was, c.Now) {
			t.Fatalf("%v is not a change of %v", c, value)
		}
		return plain(c.Now)
	}
	byStep := map[fielddiff.Step][]fielddiff.Change{}
	for _, c := range changes {
		byStep[c.Path[depth]] = append(byStep[c.Path[depth]], c)
	}
	if list, ok := value.([]any); ok {
		return applyToList(t, list, byStep, depth)
	}
	object := maps.Clone(value.(map[string]any))
	for step, inner := range byStep {
		object[step.Name] = apply(t, object[step.Name], inner, depth+1)
		if len(inner[0].Path) == depth+1 && inner[0].Now == nil {
			delete(object, step.Name)
		}
	}
	return object
}

// applyToList uses the new position only of added and moved items. The others must keep their order.
func applyToList(t *testing.T, list []any, byStep map[fielddiff.Step][]fielddiff.Change, depth int) any {
	staying := maps.Collect(slices.All(list))
	placed := map[int]any{}
	for step, inner := range byStep {
		pair := step.Item
		item := apply(t, staying[pair.Was], inner, depth+1)
		delete(staying, pair.Was)
		if pair.Was < 0 || pair.Moved {
			placed[pair.Now] = item
		} else if pair.Now >= 0 {
			staying[pair.Was] = item
		}
	}
	result := []any{}
	for _, i := range slices.Sorted(maps.Keys(staying)) {
		result = append(result, staying[i])
	}
	for _, i := range slices.Sorted(maps.Keys(placed)) {
		result = slices.Insert(result, i, placed[i])
	}
	return result
}

func viewIsEmpty(t *testing.T, db *sqlx.DB, was, now any) (isEmpty bool) {
	tx := db.MustBegin()
	defer func() { _ = tx.Rollback() }()
	for i, value := range []any{was, now} {
		text, err := json.Marshal(value)
		if err != nil {
			t.Fatal(err)
		}
		tx.MustExec(`INSERT INTO kv VALUES (?1, ?1, 0, '/a', 1, ?1, 0, ?2, NULL, ?1 - 1, 0)`, i+1, string(text))
	}
	if err := tx.Get(&isEmpty, `SELECT count(*) = 0 FROM changes`); err != nil {
		t.Fatal(err)
	}
	return isEmpty
}
