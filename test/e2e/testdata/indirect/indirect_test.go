package indirect

import (
	"os/exec"
	"testing"

	"kuberow/test/e2e"
)

// Go cannot see which files a shell opens.
func TestThroughAShell(t *testing.T) {
	e2e.Must(t, exec.Command("sh", e2e.Kuberow(t)).Run())
}
