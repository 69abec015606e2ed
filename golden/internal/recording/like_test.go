package recording

import (
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"
)

// sendEach makes a run with one command per body, all for the same object.
func sendEach(path string, bodies ...any) *Run {
	run := NewRun(time.Now())
	for _, body := range bodies {
		run.Begin()
		run.Observe(Exchange{Method: "PUT", Path: path, Status: 200, Sent: body}, true)
		run.End("", 0)
	}
	return run
}

// mutated returns a copy of a value with one random edit, which may by chance change nothing.
func mutated(r *rand.Rand, v any) any {
	members, _ := v.(object)
	items, _ := v.([]any)
	switch edit := r.IntN(12); {
	case len(members) > 0 && edit > 0:
		members = maps.Clone(members)
		key := slices.Sorted(maps.Keys(members))[r.IntN(len(members))]
		switch edit {
		case 1:
			delete(members, key)
		case 2:
			members[generateText(r)] = generateBody(r, 1)
		default:
			members[key] = mutated(r, members[key])
		}
		return members
	case len(items) > 0 && edit > 0:
		items = slices.Clone(items)
		i := r.IntN(len(items))
		switch edit {
		case 1, 2:
			return slices.Delete(items, i, i+1)
		case 3, 4:
			return slices.Insert(items, i, generateBody(r, 1))
		case 5:
			slices.Reverse(items)
		default:
			items[i] = mutated(r, items[i])
		}
		return items
	}
	return generateBody(r, 1)
}

// The reference is reflect.DeepEqual on the bodies that were sent.
func TestPlantedChangeInADifferenceFails(t *testing.T) {
	const path = "/api/v1/pods/a"
	differences := 0
	for seed := range uint64(100) {
		r := rand.New(rand.NewPCG(seed, 1))
		list := each(make([]any, 12), func(any) any { return generateBody(r, 2) })
		bodies := []any{object{"list": list, "a": generateBody(r, 3), "b": generateBody(r, 3)}}
		for i := range 2 {
			bodies = append(bodies, mutated(r, mutated(r, bodies[i])))
		}
		text := merge(t, "$ a\n$ b\n$ c", sendEach(path, bodies...)).String()
		differences += strings.Count(text, likeKey)
		f := parse(t, text)
		if f.String() != text {
			t.Fatalf("seed %d: the file\n%s\nis written as\n%s", seed, text, f)
		}
		for trial := range 6 {
			now := slices.Clone(bodies)
			if trial > 0 {
				now[trial%3] = mutated(r, now[trial%3])
			}
			if report := f.Compare(sendEach(path, now...)); (len(report) == 0) != reflect.DeepEqual(now, bodies) {
				t.Fatalf("seed %d: wrong verdict on %#v\n%s\n%s", seed, now, text, report.Text("f", false))
			}
		}
	}
	if differences < 120 {
		t.Errorf("only %d of 200 bodies are differences", differences)
	}
}

func deployment(t *testing.T, image string, variables ...string) (body any) {
	t.Helper()
	env := each(variables, func(name string) string { return fmt.Sprintf(`{"name":%q,"value":"on"}`, name) })
	text := fmt.Sprintf(`{"kind":"Deployment","metadata":{"name":"web","labels":{"a":"1","b":"2","c":"3"}},`+
		`"spec":{"env":[%s],"image":%q}}`, strings.Join(env, ","), image)
	if err := json.Unmarshal([]byte(text), &body); err != nil {
		t.Fatal(err)
	}
	return body
}

const webPath = "/apis/apps/v1/namespaces/default/deployments/web"

func TestUpgradeShowsOnlyWhatItChanges(t *testing.T) {
	run := func() *Run {
		return sendEach(webPath, deployment(t, "v1", "A", "B", "C", "D"), deployment(t, "v2", "N", "A", "B", "C"))
	}
	text := merge(t, "$ install\n$ upgrade", run()).String()
	const want = `    (like): deployments/web
    + spec.env[0]
    spec.env[0].name: N
    spec.env[0].value: on
    - spec.env[4]
    spec.image: v2
< 200 OK
`
	if !strings.HasSuffix(text, want) {
		t.Fatalf("got\n%s", text)
	}
	edited := strings.Replace(text, "    spec.image: v2", "    # Mine.\n    spec.image: <varies>", 1)
	if got := merge(t, edited, run()).String(); got != edited {
		t.Errorf("an update loses the user's edits:\n%s", got)
	}
}

func TestUpdateRepairsADeletedBody(t *testing.T) {
	bodies := []any{deployment(t, "v1", "A"), deployment(t, "v1", "A"), deployment(t, "v2", "A")}
	text := merge(t, "$ install\n$ again\n$ upgrade", sendEach(webPath, bodies...)).String()
	text = text[strings.Index(text, "$ again"):]
	for _, f := range []*File{parse(t, text), parse(t, parse(t, text).String())} {
		wantPart(t, f.Compare(sendEach(webPath, bodies[1:]...)).Text("f", false), "no earlier body of deployments/web")
	}
	repaired := merge(t, text, sendEach(webPath, bodies[1:]...))
	if report := repaired.Compare(sendEach(webPath, bodies[1:]...)); len(report) > 0 {
		t.Errorf("%s%s", repaired, report.Text("f", false))
	}
}

func TestDifferenceKeepsARandomValueTied(t *testing.T) {
	put := func(value string) string { return `PUT pods/a 200 {"a":1,"b":2,"c":3,"key":"` + value + `"}` }
	f := record(t, "$ client", put("$A")+"; "+put("$A"))
	wantPart(t, f.String(), "(like): pods/a < 200")
	wantPart(t, f.Compare(play(t, put("$A")+"; "+put("$B"))).Text("f", false), "no longer has the same value")
}

func TestInvalidDifferenceIsNamed(t *testing.T) {
	for _, edit := range []string{"spec:", "# ~ a", `a: "b`, "- a: 1", "a[b]: 1"} {
		_, err := Parse(putFile("(like): pods/a", edit))
		wantPart(t, fmt.Sprint(err), "line 4:")
	}
	full := bodies{inherited: mostInherited}
	_, err := full.read(&request{}, []string{"(like): pods/a"})
	wantPart(t, fmt.Sprint(err), "split the recording")
}
