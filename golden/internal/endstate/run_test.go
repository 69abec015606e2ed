package endstate

import (
	"encoding/json"
	"fmt"
	"path"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

var today = time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)

// play returns the snapshot after writes of the form AUTHOR OBJECT [JSON]. Without JSON, the write deletes the object.
// It fills in names, and the UIDs uid-1, uid-2 and so on. The key managedFields becomes the row's column.
func play(t *testing.T, writes ...string) *Snapshot {
	t.Helper()
	authors := map[string]Author{"setup": Script, "script": Script, "operator": Operator, "server": Server}
	uids := map[string]string{}
	created := 0
	var rows []Row
	for _, write := range writes {
		author, rest, _ := strings.Cut(write, " ")
		name, text, _ := strings.Cut(rest, " ")
		row := Row{Key: name, Object: name, Author: authors[author], At: today, Setup: author == "setup"}
		if text == "" {
			delete(uids, name)
			rows = append(rows, row)
			continue
		}
		if uids[name] == "" {
			created++
			uids[name] = fmt.Sprint("uid-", created)
		}
		var value map[string]json.RawMessage
		must(t, json.Unmarshal([]byte(text), &value))
		metadata := map[string]any{"name": path.Base(name), "uid": uids[name]}
		if value["metadata"] != nil {
			must(t, json.Unmarshal(value["metadata"], &metadata))
		}
		value["metadata"] = encode(t, metadata)
		row.ManagedFields = value["managedFields"]
		delete(value, "managedFields")
		row.Value = encode(t, value)
		rows = append(rows, row)
	}
	history, err := Decode(rows)
	must(t, err)
	return New(history)
}

func encode(t *testing.T, value any) []byte {
	t.Helper()
	text, err := json.Marshal(value)
	must(t, err)
	return text
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// playWith puts a value in the place of each $.
func playWith(t *testing.T, value string, writes ...string) *Snapshot {
	t.Helper()
	var filled []string
	for _, write := range writes {
		filled = append(filled, strings.ReplaceAll(write, "$", value))
	}
	return play(t, filled...)
}

// referenceOf has three clean runs, in which $ differs.
func referenceOf(t *testing.T, writes ...string) *Reference {
	t.Helper()
	return NewReference([]*Snapshot{
		playWith(t, "bbbbb", writes...), playWith(t, "ccccc", writes...), playWith(t, "ddddd", writes...),
	})
}

func goldenOf(ref *Reference) *Golden { return ref.Golden(func(string) bool { return false }) }

// savedGolden goes through the text of the file.
func savedGolden(t *testing.T, ref *Reference) *Golden {
	t.Helper()
	text, err := goldenOf(ref).Marshal()
	must(t, err)
	golden, err := ParseGolden(text)
	must(t, err)
	return golden
}

func lines(differences []Difference) (all []string) {
	for _, d := range differences {
		all = append(all, strings.TrimSpace(d.Object+" "+d.Field)+": "+d.Text)
	}
	return all
}

func wantLines(t *testing.T, differences []Difference, want ...string) {
	t.Helper()
	if diff := cmp.Diff(want, lines(differences)); diff != "" {
		t.Error(diff)
	}
}
