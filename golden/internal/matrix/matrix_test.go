package main

import (
	"slices"
	"testing"
)

func TestParse(t *testing.T) {
	const engine = "engine: Docker 28 | Debian 13 | v2\n"
	const passes = "--- PASS: TestA (1s)\nPASS\n"
	for _, c := range []struct {
		name, output string
		succeeded    bool
		want         []string // nil for an error
	}{
		{"subtests count instead of their parents", engine + `--- FAIL: TestA (1s)
    --- PASS: TestA/group (1s)
        --- PASS: TestA/group/one (1s)
        --- SKIP: TestA/group/two (1s)
    --- FAIL: TestA/three (1s)
--- PASS: TestAB (1s)
FAIL
`, false, []string{"suite: 2 passed, 1 skipped, 1 failed"}},
		{"Windows", engine + "--- PASS: TestA (1s)\r\n", true, []string{"suite: 1 passed"}},
		{"conformance", engine + "total  458  1  2  1\n", false, []string{"suite: 458 passed, 4 failed"}},
		{"several suites", "suite: a\n" + engine + passes + "suite: b\n" + engine + passes, true,
			[]string{"a: 1 passed", "b: 1 passed"}},
		{"a parent fails", engine + "--- FAIL: TestA (1s)\n    --- PASS: TestA/one (1s)\nFAIL\n" + engine + passes,
			false, []string{"suite: 1 passed; the run failed", "suite: 1 passed"}},
		{"a timeout", engine + "--- FAIL: TestA (1s)\npanic: test timed out\n", false,
			[]string{"suite: 0 passed, 1 failed; the run failed"}},
		{"killed", engine + passes, false, []string{"suite: 1 passed; the run failed"}},
		{"no engine", passes, true, nil},
		{"no test", engine + "ok\n", true, nil},
	} {
		results, err := parse("suite", c.output, c.succeeded)
		var got []string
		for _, r := range results {
			got = append(got, r.Suite+": "+r.Summary())
		}
		if !slices.Equal(got, c.want) || (err != nil) != (c.want == nil) {
			t.Errorf("%s: got %q and error %v, want %q", c.name, got, err, c.want)
		}
	}
}
