package optest

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"kuberow/golden/internal/endstate"
)

func TestIgnorePatterns(t *testing.T) {
	differences := []difference{
		{Object: "a/n/x", Field: "new.k"}, {Object: "a/n/x", Field: "random"},
		{Object: "a/n/x", Field: "same", Text: "2"}, {Object: "c/y"}, {Object: "b/n/*"},
		{Object: "a/n/x", Field: "copy", Other: &difference{Object: "c/y", Field: "original"}},
	}
	ignored := matcher([]string{"a/* new", "* random", "c/*", "b/n/*", "a/n/x sam"})
	if got := (&test{ignored: ignored}).relevant(differences); !slices.Equal(got, []string{"a/n/x same: 2"}) {
		t.Errorf("got %q", got)
	}
}

func TestIgnorePatternsMatchRandomNames(t *testing.T) {
	var runs []*result
	for _, random := range []string{"bbb", "ccc", "ddd"} {
		var rows []endstate.Row
		for _, name := range strings.Fields("namespaces/t-a$ namespaces/t-b$ jobs/t-a$/x pods/t-a$/x pods/t-b$/x") {
			name = strings.ReplaceAll(name, "$", random)
			value := []byte(`{"metadata": {"name": "` + filepath.Base(name) + `"}}`)
			rows = append(rows, endstate.Row{Key: name, Object: name, Value: value, Author: endstate.Script})
		}
		history, err := endstate.Decode(rows)
		if err != nil {
			t.Fatal(err)
		}
		runs = append(runs, &result{state: endstate.New(history)})
	}
	for _, c := range []struct {
		pattern, object string
		ignored         bool
	}{
		{"jobs/*/x", "jobs/<namespace>/x", true},
		{"jobs/t-a*/x status", "jobs/<namespace>/x", true},
		{"jobs/t-a*/x spec", "jobs/<namespace>/x", false},
		{"jobs/t-b*", "jobs/<namespace>/x", false},
		{"jobs/t-*", "jobs/<namespace>/new", true},
		{"jobs/t-*", "jobs/default/x", false},
		{"pods/t-*", "pods/<namespace>/x#2", true},
		{"pods/t-a*", "pods/<namespace>/x", false},
	} {
		test := &test{ignored: matcher([]string{c.pattern}), reference: newReference(runs)}
		if got := test.relevant([]difference{{Object: c.object, Field: "status.n"}}); (got == nil) != c.ignored {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}

// checkGoldenFile returns the differences and the notes for an end state of one object with the given spec.
func checkGoldenFile(t *testing.T, path string, update bool, spec string) (details []string, notes string) {
	t.Helper()
	value := []byte(`{"metadata": {"name": "x"}, "spec": ` + spec + `}`)
	history, err := endstate.Decode([]endstate.Row{{Key: "x", Object: "a/x", Value: value, Author: endstate.Operator}})
	if err != nil {
		t.Fatal(err)
	}
	var progress strings.Builder
	test := &test{
		Options:  Options{Golden: path, Update: update, Progress: &progress},
		template: &template{}, ignored: matcher(nil),
		reference: newReference([]*result{{state: endstate.New(history)}}),
	}
	if err := test.checkGolden(); err != nil {
		t.Fatal(err)
	}
	for _, res := range test.results {
		details = append(details, res.details...)
	}
	return details, progress.String()
}

func TestGoldenFileRoundTrip(t *testing.T) {
	path := filepath.Join(t.TempDir(), "new", "state.yaml")
	const awkward = `{"big": 9007199254740993, "text": "yes", "n": "1", "lines": "a\nb: c\n", "a.b/c": "", "f": 0.5}`
	checkGoldenFile(t, path, true, awkward)
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	edited := "\ufeff" + strings.ReplaceAll(string(text)+"# a note\n", "\n", "\r\n")
	if err := os.WriteFile(path, []byte(edited), 0o600); err != nil {
		t.Fatal(err)
	}
	if details, _ := checkGoldenFile(t, path, false, awkward); len(details) > 0 {
		t.Errorf("the same state differs: %q", details)
	}
	checkGoldenFile(t, path, true, awkward)
	if now, _ := os.ReadFile(path); string(now) != edited {
		t.Error("--update rewrote a file that was current")
	}
	for old, changed := range map[string]string{`"1"`: "1", "993": "992"} {
		if details, _ := checkGoldenFile(t, path, false, strings.Replace(awkward, old, changed, 1)); len(details) != 1 {
			t.Errorf("%s for %s: got %q", changed, old, details)
		}
	}
}

func writeFile(t *testing.T, path, text string) {
	t.Helper()
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
}

func hasText(path, want string) bool {
	text, err := os.ReadFile(path)
	return err == nil && string(text) == want
}

const firstFormat = goldenHeader + "\r\na/x:\r\n  spec.size: 1 # a note\r\n"

func TestFirstFormatIsConvertedOnlyIfItHolds(t *testing.T) {
	path := filepath.Join(t.TempDir(), "state.yaml")
	writeFile(t, path, firstFormat)
	details, _ := checkGoldenFile(t, path, true, `{"size": 2}`)
	if !slices.Equal(details, []string{"a/x spec.size: 2 instead of 1"}) || !hasText(path, firstFormat) {
		t.Fatalf("a file that fails was changed, or got %q", details)
	}
	const spec = `{"size": 1, "list": []}`
	_, notes := checkGoldenFile(t, path, true, spec)
	if !hasText(path+".format1", firstFormat) {
		t.Errorf("the original is not kept: %s", notes)
	}
	for spec, want := range map[string]int{spec: 0, `{"size": 1}`: 1} {
		if details, _ := checkGoldenFile(t, path, false, spec); len(details) != want {
			t.Errorf("after the conversion, %s got %q", spec, details)
		}
	}
}

func TestConversionOverwritesNoOtherFile(t *testing.T) {
	path := filepath.Join(t.TempDir(), "state.yaml")
	writeFile(t, path, firstFormat)
	writeFile(t, path+originalSuffix, "mine")
	err := (&test{Options: Options{Golden: path}}).convertGolden(&endstate.Golden{})
	if err == nil || !hasText(path, firstFormat) || !hasText(path+originalSuffix, "mine") {
		t.Errorf("got %v, or a file was changed", err)
	}
}

func TestWhichGoldenFilesCanBeUsed(t *testing.T) {
	for name, c := range map[string]struct{ text, plain, update string }{
		"format 1":        {firstFormat, "once with --update", ""},
		"broken format 1": {firstFormat + "<<<<<<<", "state.yaml", "delete it to record afresh"},
		"format 2":        {goldenHeader + "\nformat: 2\n", "", ""},
		"broken format 3": {goldenHeader + "\nformat: 3\n<<<<<<<", "state.yaml", ""},
		"empty":           {"", "is empty", ""},
		"the user's":      {"echo mine", "state.yaml", "not written by kuberow"},
	} {
		path := filepath.Join(t.TempDir(), "state.yaml")
		writeFile(t, path, c.text)
		for update, want := range map[bool]string{false: c.plain, true: c.update} {
			err := (&Options{Golden: path, Update: update}).validateGolden()
			if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
				t.Errorf("%s, with Update %t: got %v, want %q", name, update, err, want)
			}
		}
	}
}
