package main

import (
	"fmt"
	"strings"
	"testing"
)

func TestCheck(t *testing.T) {
	const config = `{"config": {"scan_level": "symbol"}}`
	found := func(id, fixed, function string) string {
		const format = `{"finding": {"osv": %q, "fixed_version": %q, "trace": [{"package": "p", "function": %q}]}}`
		return config + fmt.Sprintf(format, id, fixed, function)
	}
	for _, c := range []struct{ name, report, want string }{
		{"no finding", config, "<nil>"},
		{"only imported", found("GO-1", "", ""), "<nil>"},
		{"called", found("GO-1", "", "F"), "GO-1"},
		{"an exception", found(exceptions[0], "", "F"), "<nil>"},
		{"an exception that has a fix", found(exceptions[0], "v2.0.0", "F"), exceptions[0]},
		{"no output", "", "did not report"},
		{"cut off", config + `{"finding":`, "unexpected EOF"},
	} {
		if got := fmt.Sprint(check([]byte(c.report))); !strings.Contains(got, c.want) {
			t.Errorf("%s: got %s, want %s", c.name, got, c.want)
		}
	}
}
