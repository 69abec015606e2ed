package optest

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// stateOf builds a state from lines of the form NAME JSON. A name that starts with a dash is not own.
func stateOf(t *testing.T, lines ...string) state {
	t.Helper()
	s := state{}
	for _, line := range lines {
		name, text, _ := strings.Cut(line, " ")
		name, foreign := strings.CutPrefix(name, "-")
		var value map[string]any
		if err := json.Unmarshal([]byte(text), &value); err != nil {
			t.Fatal(err)
		}
		uid, _ := value["uid"].(string)
		delete(value, "uid")
		resource, _, _ := strings.Cut(name, "/")
		s[name] = object{uid: uid, own: !foreign, fields: normalize(resource, value, strings.Clone)}
	}
	return s
}

func wantLines(t *testing.T, differences []difference, ignore []string, want ...string) {
	t.Helper()
	if diff := cmp.Diff(want, (&test{ignored: matcher(ignore)}).relevant(differences)); diff != "" {
		t.Error(diff)
	}
}

func TestOnlyWhatCleanRunsShareIsCompared(t *testing.T) {
	ref := newReference([]*result{
		{state: stateOf(t, `a/n/x {"same": 1, "random": 1, "rare": 1}`, `b/n/j7k {}`, `-pods/n/p {"v": 1}`, `c/y {}`)},
		{state: stateOf(t, `a/n/x {"same": 1, "random": 2}`, `b/n/q2z {}`, `-pods/n/p {"v": 1}`, `c/y {}`)},
	})
	wantLines(t, ref.differences(stateOf(t, `a/n/x {"same": 1, "random": 3, "rare": 2}`, `b/n/w {}`, `c/y {}`)), nil)
	wrong := ref.differences(stateOf(t, `a/n/x {"same": 2, "new": {"k": true}}`, `b/n/v {}`, `b/n/w {}`, `c/z {}`))
	wantLines(t, wrong, nil,
		"a/n/x new.k: true instead of unset", `a/n/x random: unset instead of "<varies>"`, "a/n/x same: 2 instead of 1",
		"c/y: missing", "c/z: should not exist", "b/n/*: 2 with names that vary, instead of 1")
	wantLines(t, wrong, []string{"a/* new", "* random", "c/*", "b/n/*", "a/n/x sam"}, "a/n/x same: 2 instead of 1")
}

func TestHarmlessRetriesLeaveNoDifference(t *testing.T) {
	before := stateOf(t, `a/x {"metadata": {"generation": 1, "finalizers": ["f", "g"]},
		"spec": {"clusterIP": "10.0.0.1"},
		"status": {"observedGeneration": 1, "conditions": [{"type": "A", "status": "True"}, {"type": "B"}]}}`)
	after := `a/x {"metadata": {"generation": 5, "finalizers": ["g", "f"],
		"annotations": {"kuberow.dev/conflict": "true"}},
		"spec": {"clusterIP": "10.0.0.2", "list": []},
		"status": {"observedGeneration": 5, "conditions": [{"type": "B"}, {"type": "A", "status": "True"}]}}`
	wantLines(t, compare(before, stateOf(t, after)), nil)
	wantLines(t, compare(before, stateOf(t, strings.Replace(after, `dGeneration": 5`, `dGeneration": 4`, 1))), nil,
		`a/x status.observedGeneration: "<outdated>" instead of "<current>"`)
}

func TestARestartMustKeepRandomValues(t *testing.T) {
	first := stateOf(t, `secrets/s {"data": {"p": "b25l"}}`, `a/x {"uid": "1", "seen": 1}`, `a/y {"uid": "2", "v": 1}`)
	second := stateOf(t, `secrets/s {"data": {"p": "dHdv"}}`, `a/x {"uid": "1", "seen": 2}`, `a/y {"uid": "3", "v": 1}`)
	changes := newReference([]*result{{state: first}, {state: second}}).changes(first, second)
	if len(changes) != 2 || changes[0] != (difference{"a/y", "", "deleted and created again"}) ||
		changes[1].field != "data.p" || strings.Contains(changes[1].text, "dHdv") {
		t.Errorf("got %q", changes)
	}
}

func TestFaultSelection(t *testing.T) {
	ref := &reference{writes: []write{{"create", "secrets", 1}, {"update", "sites/status", 1}}}
	for only, want := range map[string]string{
		"clean":                      "",
		"restart,conflict,stale":     "restart conflict:update:sites/status:1", // no watches, so nothing can be stale
		"lose:create:secrets:2":      "lose:create:secrets:2",
		"fail,fail:create:secrets:1": "fail:create:secrets:1 fail:update:sites/status:1",
	} {
		faults, err := ref.faults(strings.Split(only, ","))
		var got []string
		for _, f := range faults {
			got = append(got, f.String())
		}
		if err != nil || strings.Join(got, " ") != want {
			t.Errorf("--only=%s: got %q, %v", only, got, err)
		}
	}
	for _, bad := range []string{"", "crsh", "crash:create", "crash:create:secrets:0", "restart:create:secrets:1"} {
		if _, err := parseFault(bad); err == nil {
			t.Errorf("--only=%s is accepted", bad)
		}
	}
}

func TestGoldenFileRoundTrip(t *testing.T) {
	path := filepath.Join(t.TempDir(), "new", "state.yaml")
	check := func(update bool, line string) []*result {
		t.Helper()
		test := &test{
			Options:  Options{Golden: path, Update: update, Progress: &strings.Builder{}},
			template: &template{}, ignored: matcher(nil), reference: &reference{state: stateOf(t, line)},
		}
		if err := test.checkGolden(); err != nil {
			t.Fatal(err)
		}
		return test.results
	}
	const awkward = `a/x {"big": 12345678901, "text": "yes", "n": "1", "lines": "a\nb: c\n", "a.b/c": "", "f": 0.5}`
	check(true, awkward)
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	edited := "\ufeff" + strings.ReplaceAll(string(text)+"# a note\n", "\n", "\r\n")
	if err := os.WriteFile(path, []byte(edited), 0o600); err != nil {
		t.Fatal(err)
	}
	if res := check(false, awkward); res[0].problem != "" {
		t.Errorf("the same state differs: %q", res[0].details)
	}
	check(true, awkward)
	if now, _ := os.ReadFile(path); string(now) != edited {
		t.Error("--update rewrote a file that was current")
	}
	if res := check(false, strings.Replace(awkward, `"1"`, "1", 1)); len(res[0].details) != 1 {
		t.Errorf("a number for a string: got %q", res[0].details)
	}
}
