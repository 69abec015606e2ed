package cli_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"strings"
	"testing"
)

// Like the binary of go install, a test binary has no version from linker flags.
func TestKubectlVersionWithoutLinkerFlags(t *testing.T) {
	api := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !strings.HasPrefix(r.UserAgent(), "kubectl/v1.38.0 ") {
			t.Errorf("User-Agent is %q", r.UserAgent())
		}
		fmt.Fprint(w, `{"gitVersion": "v1.38.0"}`)
	}))
	defer api.Close()
	for format, want := range map[string][2]string{
		"":     {"Client Version: v1.38.0\n", "Server Version: v1.38.0\n"},
		"json": {`"gitVersion": "v1.38.0"`, `"gitVersion": "v1.38.0"`},
		"yaml": {"gitVersion: v1.38.0\n", `minor: "38"`},
	} {
		c := exec.CommandContext(t.Context(), os.Args[0], "version", "--output="+format,
			"--kubeconfig="+os.DevNull, "--server="+api.URL, "--cache-dir="+t.TempDir())
		c.Args[0] = "kubectl"
		out, err := c.CombinedOutput()
		if err != nil || !strings.Contains(string(out), want[0]) || !strings.Contains(string(out), want[1]) {
			t.Errorf("--output=%s: %v; want %q in:\n%s", format, err, want, out)
		}
	}
}
