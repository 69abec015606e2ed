package main

import (
	"fmt"
	"strings"
	"testing"
)

func TestReport(t *testing.T) {
	for _, tc := range []struct {
		test, output, lastAction string
		shown, fails             bool
	}{
		{"TestA", "a log line", "pass", false, false},
		{"TestA", "wrong value", "fail", true, false}, // the exit status of go test reports failures
		{"TestA", "panic: test timed out", "cont", true, false},
		{"TestA/b", "no npm", "skip", true, true},
		{"TestA", "this is the child", "skip", false, false},
		{"FuzzA/seed#1", "no URL", "skip", false, false},
		{"FuzzA", "no npm", "skip", true, true},
	} {
		events := fmt.Sprintf(`{"Action": "output", "Test": %q, "Output": %q} {"Action": %q, "Test": %[1]q}`,
			tc.test, tc.output, tc.lastAction)
		var out strings.Builder
		err := report(strings.NewReader(events), &out)
		if (err != nil) != tc.fails || (out.String() == tc.output) != tc.shown {
			t.Errorf("%+v: printed %q and returned %v", tc, out.String(), err)
		}
	}
}

func TestReasonsOmitCommentsAndEmptyLines(t *testing.T) {
	got := reasonsIn("# macOS\n\n \nno busybox\r\nno Docker")
	if strings.Join(got, "|") != "no busybox|no Docker" {
		t.Errorf("got %q", got)
	}
}
