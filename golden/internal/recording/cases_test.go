package recording

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
)

const casesDraft = "# cases: *.yaml\n$ client\n"

func randomCommand(random *rand.Rand) string {
	statements := []string{"print end"}
	for range random.IntN(12) {
		name := string(rune('a' + random.IntN(4)))
		items := strings.Repeat(`{"name":"x","v":1},`, random.IntN(3))
		statements = append(statements, []string{
			"GET pods/" + name, "print " + name, "print ", "DELETE pods/" + name, putSecrets("$A"),
			fmt.Sprintf(`PUT pods/%s %d {"a":%d,"b":"c","list":[%s{"name":"y"}]}`, name, 200+random.IntN(2), random.IntN(3), items),
			fmt.Sprintf(`POST services 201 {"metadata":{"name":%q},"port":%d}`, name, random.IntN(2)),
		}[random.IntN(7)])
	}
	return strings.Join(statements, "; ")
}

func withCases(t *testing.T, names []string, results []*File) *File {
	t.Helper()
	f := parse(t, casesDraft)
	for i, name := range names {
		whole, err := f.WithCase(name, results[i], names)
		if err != nil {
			t.Fatal(err)
		}
		f = parse(t, whole.String())
	}
	return f
}

func resultsOf(t *testing.T, f *File, name string) string {
	t.Helper()
	c, err := f.Case(name)
	if err != nil || c.Misfit != nil {
		t.Fatalf("case %s: %v, %+v in\n%s", name, err, c, f)
	}
	return comparedLines(c)
}

// comparedLines has each field with its path, in an order that does not depend on how the file spells a body.
func comparedLines(f *File) string {
	var text strings.Builder
	for _, r := range f.Steps[0].requests {
		fields := map[string]string{}
		for _, l := range r.sent {
			fields[l.key] = fmt.Sprint(l.text, l.typed)
		}
		fmt.Fprintln(&text, r.barrier, r.head.text, r.status, fields)
	}
	return text.String() + strings.Join(each(f.Steps[0].output, outputName), "\n")
}

func TestACaseExpandsToWhatItWouldRecordAlone(t *testing.T) {
	names := []string{"a.yaml", "b c.yaml", "d.yaml"}
	for seed := range uint64(150) {
		random := rand.New(rand.NewPCG(seed, 0))
		common := randomCommand(random)
		alone := each(names, func(string) *File {
			return record(t, casesDraft, randomCommand(random)+"; "+common+"; "+randomCommand(random))
		})
		f := withCases(t, names, alone)
		rebased, err := f.WithCase(names[0], nil, names[1:])
		if err != nil {
			t.Fatal(err)
		}
		for i, name := range names {
			want := comparedLines(alone[i])
			if got := resultsOf(t, f, name); got != want {
				t.Fatalf("seed %d, %s: got\n%s\nwant\n%s\nfrom\n%s", seed, name, got, want, f)
			}
			if i > 0 && resultsOf(t, parse(t, rebased.String()), name) != want {
				t.Fatalf("seed %d, %s: it has changed with another base case:\n%s", seed, name, rebased)
			}
		}
	}
}

func TestCasesSurviveTheUsersEdits(t *testing.T) {
	names := []string{"a.yaml", "b.yaml"}
	script := func(n int) string { return fmt.Sprintf(`PUT pods/a 200 {"n":%d,"tag":"x"} {"n":%[1]d}; print done`, n) }
	text := withCases(t, names, []*File{record(t, casesDraft, script(1)), record(t, casesDraft, script(2))}).String()
	wantPart(t, text, "case b.yaml @ command 1: client ~ PUT /api/v1/namespaces/default/pods/a n: 2 < 200 OK")

	edited := strings.NewReplacer(
		"$ client", "$ ./client", "tag: x\n< 200 OK", "tag: <varies>\n< 200 OK\n    n: 1",
		"case b.yaml", "# Two of them.\ncase b.yaml", "n: 2\n< 200 OK", "# why\n    n: 2\n< 200 OK\n    n: {atLeast: 2}",
	).Replace(text)
	f := parse(t, edited)
	b, err := f.Case("b.yaml")
	if err != nil || b.Misfit != nil {
		t.Fatal(err, b)
	}
	wantVerdicts(t, b, func(script string) *Run { return play(t, script) }, map[string]bool{
		strings.Replace(script(2), `"x"`, `"z"`, 1): true, script(1): false,
	})
	if b, err = b.Merge([]*Run{play(t, script(3))}, true); err == nil {
		f, err = f.WithCase("b.yaml", b, names)
	}
	if err != nil {
		t.Fatal(err)
	}
	wantPart(t, f.String(), "n: 1 | done # Two of them. case b.yaml @ command 1: ./client ~ PUT /api/v1/namespaces/default/pods/a "+
		"# why n: 3 < 200 OK n: {atLeast: 2}")

	if b, err := parse(t, strings.Replace(text, "> PUT /api/v1/namespaces/default/pods/a", "> PUT /b", 1)).Case("b.yaml"); err != nil || b.Misfit == nil {
		t.Errorf("a section that no longer fits was accepted: %v", err)
	}
}

func TestACaseNeverLosesItsAssertions(t *testing.T) {
	const text = `# kuberow recording, format 8
# cases: *.yaml
# base-case: a.yaml
$ inserted
$ client --edited
> PUT /api/v1/namespaces/default/configmaps/c
< 200 OK

case b.yaml

@ command 1: client
~ PUT /api/v1/namespaces/default/configmaps/c
< 200 OK
    data.n: {atLeast: 2}
`
	if _, err := parse(t, text).Case("b.yaml"); err == nil || !strings.Contains(err.Error(), "lose the assertions") {
		t.Errorf("got %v for a command that was edited and moved", err)
	}
	c, err := parse(t, strings.Replace(text, "command 1", "command 2", 1)).Case("b.yaml")
	if err != nil || !c.HasAssertions() {
		t.Errorf("got %v with the right number", err)
	}
}
