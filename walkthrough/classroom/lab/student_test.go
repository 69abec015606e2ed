package lab

import (
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"testing"
)

func TestGradingRejectsNamesThatChangeTheQuery(t *testing.T) {
	l, err := Open(t.Context(), "testdata/scale")
	must(t, err)
	resume := func(names string) (*attempt, error) {
		return l.resume(&start{Student: "ada", Version: "1", Names: base64.StdEncoding.EncodeToString([]byte(names))})
	}
	if _, err := resume(`{"shop": ["x' OR 1 --"]}`); !errors.Is(err, errOtherNames) {
		t.Errorf("got %v", err)
	}
	a, err := resume(`{"shop": ["kiosk"], "AND": ["OR"], "nginx": "SELECT 1"}`)
	must(t, err)
	if got := a.names.Replace("shop AND nginx"); got != "kiosk AND nginx" {
		t.Errorf("got %q", got)
	}
}

func TestFractionsAddUp(t *testing.T) {
	var h Handin
	third := fmt.Sprintf(`{"points": %v, "passed": true},`, 1.0/3)
	must(t, json.Unmarshal([]byte(`{"results": [`+third+third+third+`{"points": 0.1}, {"points": 0.2}]}`), &h))
	if h.Score() != 1 || h.maximum() != 1.3 {
		t.Errorf("got %v of %v", h.Score(), h.maximum())
	}
}

func TestPackHandsOutOnlyTheStudentsQuery(t *testing.T) {
	dir := t.TempDir()
	must(t, New(dir))
	if New(dir) == nil {
		t.Error("New reused a folder that has files")
	}
	for _, query := range []string{"", "SELECT 1"} {
		l, err := Open(t.Context(), dir)
		must(t, err)
		if l.Check = query != ""; l.Check {
			l.files["check.sql"] = []byte(query)
		}
		t.Chdir(t.TempDir())
		name, err := l.Pack()
		must(t, err)
		packed, err := Open(t.Context(), name)
		must(t, err)
		_, omitted := l.Contents()
		if string(packed.checkQuery()) != query || packed.files["grade.sql"] != nil ||
			packed.version() != l.version() || fmt.Sprint(omitted) != "[grade.sql solution.md]" {
			t.Errorf("query %q: packed %q, omitted %q", query, packed.files, omitted)
		}
	}
}
