package test

import (
	"os"
	"os/exec"
	"strings"
	"testing"

	"kuberow/test/e2e"
)

// These two packages make the start cheaper only if they run before the packages that they configure.
func TestInitializationOrder(t *testing.T) {
	needBinary(t)
	cmd := exec.CommandContext(t.Context(), e2e.Kuberow(t), "version")
	cmd.Env = append(os.Environ(), "GODEBUG=inittrace=1")
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	for early, late := range map[string]string{
		"kuberow/cli/locale ": "k8s.io/kubectl/pkg/cmd",
		"kuberow/cli/heap ":   "k8s.io/api/",
	} {
		first := strings.Index(string(out), "init "+early)
		second := strings.Index(string(out), "init "+late)
		if first < 0 || first > second {
			t.Errorf("%sis not initialized before %s:\n%s", early, late, out)
		}
	}
}
