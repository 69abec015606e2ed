package dump

import (
	"fmt"
	"strings"
	"testing"
)

func summary(text string) (string, error) {
	var found []string
	err := Read("in", strings.NewReader(text), func(o Object) error {
		found = append(found, o.Kind+"/"+o.Metadata.Name)
		return nil
	})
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
		"CR":      "---\r" + a + "\r---\r" + b + "\r",
		"UTF-16":  "\xff\xfe" + strings.Join(strings.Split(typed, ""), "\x00") + "\x00",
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
	err := Read("in", strings.NewReader(text), func(o Object) error { got += string(o.JSON); return nil })
	if err != nil || got != want {
		t.Errorf("got %s, %v; want %s", got, err, want)
	}
}

func TestObjectThatResemblesAList(t *testing.T) {
	const text = "apiVersion: a.io/v1\nitems:\n- milk\n- 2\nkind: ShoppingList\nmetadata:\n  name: a\n"
	var got string
	err := Read("in", strings.NewReader(text), func(o Object) error { got += string(o.JSON); return nil })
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
	text, want := "apiVersion: v1\nkind: PodList\nitems:\n", []string{}
	for i := range 25 {
		text += fmt.Sprintf("- metadata: {name: p%d}\n  x: %s\n", i, strings.Repeat("x", batchBytes/10))
		want = append(want, fmt.Sprint("Pod/p", i))
	}
	if got, err := summary(text); got != strings.Join(want, " ") || err != nil {
		t.Errorf("got %q, %v", got, err)
	}
}
