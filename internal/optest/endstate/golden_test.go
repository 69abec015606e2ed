package endstate

import (
	"strings"
	"testing"
)

func TestGoldenFileRejectsARandomValue(t *testing.T) {
	fixed := referenceOf(t, `operator a/x {"port": "8080"}`)
	random := referenceOf(t, `operator a/x {"port": "$"}`)
	differences, _ := savedGolden(t, fixed).Compare(goldenOf(random))
	wantLines(t, differences, `a/x port: <varies> instead of "8080"`)
	differences, _ = savedGolden(t, random).Compare(goldenOf(fixed))
	wantLines(t, differences)

	sometimes := NewReference([]*Snapshot{play(t, `operator a/x {"port": "8080"}`), play(t, `operator a/x {}`)})
	differences, _ = savedGolden(t, random).Compare(goldenOf(sometimes))
	wantLines(t, differences, `a/x port: <optional> instead of <varies>`)
}

func TestGoldenFileNoticesADeletedObjectOfTheSetup(t *testing.T) {
	deleting := referenceOf(t, `setup a/x {}`, `operator a/x`)
	differences, _ := savedGolden(t, referenceOf(t, `setup a/x {}`)).Compare(goldenOf(deleting))
	wantLines(t, differences, "a/x: should not exist")
}

func TestInvalidGoldenFiles(t *testing.T) {
	for text, want := range map[string]string{
		"format: 3":                      "cannot read format 3",
		"a/x: 1":                         "a/x: expected one line per field",
		"a/x: {spec: {size: 1}}":         "a/x: spec has nested values",
		"a/x: {size: 1}\na/x: {size: 2}": "a/x",
	} {
		if _, err := ParseGolden([]byte(text)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want %q", text, err, want)
		}
	}
}
