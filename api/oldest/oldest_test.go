package oldest

import (
	"fmt"
	"reflect"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/client-go/kubernetes/scheme"
)

func TestParse(t *testing.T) {
	for text, want := range map[string]Version{"1.30": 30, "v1.32": 32, "1.37.2": 37, "1.38": 38} {
		if got, err := Parse(text); got != want || err != nil {
			t.Errorf("%s: got %s, %v", text, got, err)
		}
	}
	for _, text := range []string{"", "1.29", "1.39", "32", "2.32", "1.32x", "1.99999999999999999999"} {
		if _, err := Parse(text); err == nil || !strings.Contains(err.Error(), "from 1.30 to 1.38") {
			t.Errorf("%q: got %v", text, err)
		}
	}
}

func TestFactsCoverTheRange(t *testing.T) {
	header := firstLine(factsFile)
	for v := Version(first - 1); v <= served+1; v++ {
		supported := first <= v && v <= served
		if strings.Contains(header, fmt.Sprintf(" %s.", v)) != supported {
			t.Errorf("%s is supported: %v, but the facts are %q", v, supported, header)
		}
	}
}

// A misspelled name would silently match nothing.
func TestRulesNameRealFieldsAndGates(t *testing.T) {
	exists := map[string]bool{}
	var visit func(reflect.Type)
	visit = func(t reflect.Type) {
		switch t.Kind() {
		case reflect.Pointer, reflect.Slice, reflect.Map:
			visit(t.Elem())
		case reflect.Struct:
			if exists[typeName(t)] {
				return
			}
			exists[typeName(t)] = true
			for field := range t.Fields() {
				name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
				exists[typeName(t)+"."+name] = true
				visit(field.Type)
			}
		}
	}
	for _, kind := range scheme.Scheme.AllKnownTypes() {
		visit(kind)
	}
	for id, rule := range valueRules {
		if !exists[id] || loadFacts().gates[rule.gate].enabled == 0 {
			t.Errorf("the field %s or the gate %s is unknown", id, rule.gate)
		}
	}
	for id := range neutralValues {
		if _, ok := loadFacts().fields[id]; !ok {
			t.Errorf("%s is not a gated field", id)
		}
	}
}

func TestSummarize(t *testing.T) {
	findings := []Finding{
		{"pods/b/web", "spec.volumes[x].image", "needs 1.35"},
		{"pods/a/web", "spec.volumes[y].image", "needs 1.35"},
		{"pods/a/web", "spec.volumes[y].image", "needs 1.35"},
		{"pods/a/web", "spec.hostUsers", "needs 1.33"},
		{"pods/ignored/web", "spec.hostUsers", "needs 1.33"},
		{"patch pods/resize", "", "needs 1.33"},
	}
	got := Summarize(findings, func(subject string) bool { return subject == "pods/ignored/web spec.hostUsers" })
	want := []string{
		"patch pods/resize: needs 1.33",
		"pods/a/web spec.hostUsers: needs 1.33",
		"pods/a/web spec.volumes[y].image: needs 1.35 (and 1 more like it)",
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
}
