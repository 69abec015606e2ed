package submission

import (
	"encoding/json"
	"testing"
)

func TestResultOfRewordedCheck(t *testing.T) {
	rubric := &Rubric{Version: "v1", Checksums: []string{"text"}, Checks: []Check{{Fact: "new"}, {Fact: "kept"}}}
	const (
		solved    = `"results": {"old": {"passed": true}, "kept": {"passed": true}}`
		oldFails  = `"results": {"old": {"passed": false}, "kept": {"passed": true}}`
		withFacts = `"facts": ["old", "kept"], `
	)
	for _, c := range []struct {
		name, receipt       string
		same, found, passed bool
	}{
		{"passed", `"identity": "v1", ` + withFacts + solved, true, true, true},
		{"failed", `"identity": "v1", ` + withFacts + oldFails, true, true, false},
		{"facts in another order", `"identity": "v1", "facts": ["kept", "old"], ` + oldFails, true, true, true},
		{"too few facts", `"identity": "v1", "facts": ["old"], ` + solved, true, false, false},
		{"not reached", `"identity": "v1", ` + withFacts + `"results": {}`, true, false, false},
		{"another version", `"identity": "v2", "version": "text", ` + withFacts + solved, false, false, false},
		{"no version", solved, false, false, false},
		{"d4a9d98, solved", `"version": "text", ` + solved, true, true, true},
		{"d4a9d98, unsolved", `"version": "text", ` + oldFails, true, false, false},
		{"d4a9d98, not reached", `"version": "text", "results": {}`, true, false, false},
		{"d4a9d98, unknown text", `"version": "other", ` + solved, false, false, false},
	} {
		var r Receipt
		if err := json.Unmarshal([]byte("{"+c.receipt+"}"), &r); err != nil {
			t.Fatal(err)
		}
		same := r.SameVersion(rubric)
		result, found := r.ResultOf(rubric, 0)
		if same != c.same || found != c.found || result.Passed != c.passed {
			t.Errorf("%s: same version %t, found %t, passed %t", c.name, same, found, result.Passed)
		}
	}
}

// A drill has no version, so nothing shows that its checks are the same.
func TestMissingResultOfDrill(t *testing.T) {
	rubric := &Rubric{Checks: []Check{{Fact: "solved"}, {Fact: "unaided"}}}
	r := Receipt{Results: map[string]Result{"solved": {Passed: true}}}
	if !r.SameVersion(rubric) {
		t.Error("the drill has another version")
	}
	if _, found := r.ResultOf(rubric, 1); found {
		t.Error("a result that was not recorded is found")
	}
}
