package optest

import (
	"strings"
	"testing"
)

func TestFaultSelection(t *testing.T) {
	ref := &reference{writes: []write{{"create", "secrets", 1}, {"update", "sites/status", 1}}}
	for only, want := range map[string]string{
		"clean":                      "",
		"restart,conflict,stale":     "restart conflict:update:sites/status:1", // no watches, so nothing can be stale
		"lose:create:secrets:2":      "lose:create:secrets:2",
		"fail,fail:create:secrets:1": "fail:create:secrets:1 fail:update:sites/status:1",
	} {
		faults, err := ref.faults(strings.Split(only, ","))
		var got []string
		for _, f := range faults {
			got = append(got, f.String())
		}
		if err != nil || strings.Join(got, " ") != want {
			t.Errorf("--only=%s: got %q, %v", only, got, err)
		}
	}
	for _, bad := range []string{"", "crsh", "crash:create", "crash:create:secrets:0", "restart:create:secrets:1"} {
		if _, err := parseFault(bad); err == nil {
			t.Errorf("--only=%s is accepted", bad)
		}
	}
}
