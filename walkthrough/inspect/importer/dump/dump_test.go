package dump

import (
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"
)

func summary(text string) (string, error) {
	var found []string
	err := Read("in", strings.NewReader(text), Options{Visit: func(o Object) error {
		found = append(found, o.Kind+"/"+o.Metadata.Name)
		return nil
	}})
	return strings.Join(found, " "), err
}

func TestFormats(t *testing.T) {
	const (
		a     = `{"apiVersion":"v1","kind":"Pod","metadata":{"name":"a"}}`
		b     = `{"apiVersion":"v1","kind":"Pod","metadata":{"name":"b"}}`
		typed = "apiVersion: v1\nitems:\n- metadata:\n    name: a\n  x: |\n    - no\n\n    ---\n# note\n" +
			"- metadata:\n    name: b\nkind: PodList\n"
		log = "==== START logs for container c of pod d/a ====\n{\xff\x00\n---\n" +
			"cut==== END logs for container c of pod d/a ====\n"
	)
	for name, text := range map[string]string{
		"JSON list": `{"apiVersion":"v1","items":[` + a + "," + b + `],"kind":"List"}`,
		"array":     "[" + a + "," + b + "]",
		"JSON dump": `{"kind":"EventList","apiVersion":"v1","items":null}` +
			`{"kind":"PodList","apiVersion":"v1","items":[{"metadata":{"name":"a"}}]}` + "\n" + log + b,
		"YAML dump":        "apiVersion: v1\nitems: []\nkind: EventList\n---\n" + typed + log + "---\n",
		"indented":         "kind: List\napiVersion: v1\nitems:\n  - " + a + "\n  - " + b,
		"documents":        "---\n" + a + "\n--- # next\n" + b,
		"inline documents": "--- " + a + "\n--- " + b,
		"appended": "apiVersion: v1\nitems:\n- " + a + "\nkind: List\n" +
			"apiVersion: v1\nkind: Pod\nmetadata: {name: b}\n",
		"Windows": "\ufeff" + strings.ReplaceAll(typed, "\n", "\r\n"),
		"joined": "\ufeffapiVersion: v1\nkind: Pod\nmetadata: {name: a}\n---\n" +
			"\ufeffapiVersion: v1\nkind: Pod\nmetadata: {name: b}\n",
		"CR":     "---\r" + a + "\r---\r" + b + "\r",
		"UTF-16": "\xff\xfe" + strings.Join(strings.Split(typed, ""), "\x00") + "\x00",
	} {
		if got, err := summary(text); got != "Pod/a Pod/b" || err != nil {
			t.Errorf("%s: got %q, %v", name, got, err)
		}
	}
}

func TestAppendedObjectsKeepTheirFirstKeys(t *testing.T) {
	const text = "# note\naction: a\napiVersion: v1\nkind: A\n" + "apiVersion: v1\nkind: B\n" +
		"action: c\nallowed:\n- x\napiVersion: v1\nkind: C\n"
	const want = `{"action":"a","apiVersion":"v1","kind":"A"}{"apiVersion":"v1","kind":"B"}` +
		`{"action":"c","allowed":["x"],"apiVersion":"v1","kind":"C"}`
	var got string
	visit := func(o Object) error { got += string(o.JSON); return nil }
	err := Read("in", strings.NewReader(text), Options{Visit: visit})
	if err != nil || got != want {
		t.Errorf("got %s, %v; want %s", got, err, want)
	}
}

func TestObjectThatResemblesAList(t *testing.T) {
	const text = "apiVersion: a.io/v1\nitems:\n- milk\n- 2\nkind: ShoppingList\nmetadata:\n  name: a\n"
	var got string
	visit := func(o Object) error { got += string(o.JSON); return nil }
	err := Read("in", strings.NewReader(text), Options{Visit: visit})
	if err != nil || !strings.Contains(got, `"items":["milk",2],"kind":"ShoppingList"`) {
		t.Errorf("got %s, %v", got, err)
	}
}

func TestDamagedFiles(t *testing.T) {
	for text, want := range map[string]string{
		`{"kind":"List","items":[{}`:       "truncated",
		`[{}`:                              "truncated",
		`{"kind":"List",}`:                 "invalid JSON",
		"apiVersion: v1\nitems:\n- a: 1\n": "truncated",
		"items:\n- a: 1\n- a: b: c\n":      "line 3",
		"kind: Pod\nkind: Pod\n":           "already set",
		"==== START logs for c ====\nx":    "truncated",
	} {
		if _, err := summary(text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want %q", text, err, want)
		}
	}
}

func TestOnlyIndentationIsRemoved(t *testing.T) {
	got := Parse([]byte("{\r\n    \"a\": [\n\t\"  b\\n  c \",\n  1\n  ]\n}")).JSON
	if want := `{"a": ["  b\n  c ",1]}`; string(got) != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestLongYAMLListKeepsItsOrder(t *testing.T) {
	text := "apiVersion: v1\nkind: PodList\nitems:\n"
	want := []string{}
	for i := range 25 {
		text += fmt.Sprintf("- metadata: {name: p%d}\n  x: %s\n", i, strings.Repeat("x", batchBytes/10))
		want = append(want, fmt.Sprint("Pod/p", i))
	}
	if got, err := summary(text); got != strings.Join(want, " ") || err != nil {
		t.Errorf("got %q, %v", got, err)
	}
}

func TestSkippedParts(t *testing.T) {
	const (
		a    = "apiVersion: v1\nkind: Pod\nmetadata: {name: a}\n"
		list = "apiVersion: v1\nitems:\n- metadata: {name: a}\nkind: PodList\n"
		json = `{"apiVersion":"v1","kind":"Pod","metadata":{"name":"a"}}` + "\n"
	)
	for text, want := range map[string]string{
		json + "Cluster info dumped to standard output":                                "line 2 is a message",
		"Warning: v1 Endpoints is deprecated\n" + json:                                 "line 1 is a message",
		list + "Cluster info dumped to standard output\n":                              "line 5 is a message",
		list + "me@host:~$ \n\n":                                                       "line 5 is not YAML",
		"a: b: c\n---\n" + a:                                                           "invalid YAML",
		strings.Replace(list, "items:\n", "items:\n- a: b: c\n", 1):                    "line 3",
		"==== START logs for d/a ====\nx\ny\n==== END logs for d/a ====\n" + a + "bye": "line 8 is not YAML",
	} {
		var got, skipped string
		err := Read("in", strings.NewReader(text), Options{
			Visit: func(o Object) error { got += o.Kind + "/" + o.Metadata.Name; return nil },
			Skip:  func(problem error) { skipped += problem.Error() },
		})
		if err != nil || got != "Pod/a" || !strings.Contains(skipped, want) {
			t.Errorf("%q: got %q, %v, and skipped %q; want %q", text, got, err, skipped, want)
		}
	}
}

func TestObjectsBeforeATruncatedLogAreKept(t *testing.T) {
	for _, list := range []string{
		"apiVersion: v1\nitems:\n- metadata: {name: a}\nkind: PodList\n",
		`{"apiVersion":"v1","items":[{"metadata":{"name":"a"}}],"kind":"PodList"}` + "\n",
	} {
		got, err := summary(list + "==== START logs for d/a ====\nx")
		if got != "Pod/a" || !errors.Is(err, errTruncatedLog) {
			t.Errorf("%q: got %q, %v", list, got, err)
		}
	}
}

func TestLogMarkerAcrossABufferBoundary(t *testing.T) {
	for size := 4060; size < 4100; size++ {
		want := strings.Repeat("x", size)
		got := []byte{}
		text := "==== START logs for d/a ====\n" + want + "==== END logs for d/a ====\n"
		err := Read("in", strings.NewReader(text), Options{Log: func(_, _, _ string, log io.Reader) (err error) {
			got, err = io.ReadAll(log)
			return err
		}})
		if err != nil || string(got) != want {
			t.Errorf("a line of %d bytes became %d: %v", size, len(got), err)
		}
	}
}

func TestObjectSizeLimit(t *testing.T) {
	o := Options{Visit: func(Object) error { return nil }, MaxObjectBytes: 1 << 20}
	item := `{"a":"` + strings.Repeat("x", 600<<10) + `"}`
	if err := Read("in", strings.NewReader("["+item+","+item+","+item+"]"), o); err != nil {
		t.Errorf("a long list: %v", err)
	}
	err := Read("in", strings.NewReader(`{"a":[`+item+","+item+"]}"), o)
	if !strings.Contains(fmt.Sprint(err), "no complete object in 1 MiB") {
		t.Errorf("a large object: %v", err)
	}
}
