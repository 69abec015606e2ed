package play

import (
	"strings"
	"testing"
)

func TestAdviceNamesSHELLOnlyWhereItIsRead(t *testing.T) {
	for goos, want := range map[string]bool{"linux": true, "darwin": true, "windows": false} {
		if advice := shellAdvice(goos); strings.Contains(advice, "SHELL") != want {
			t.Errorf("%s: %s", goos, advice)
		}
	}
}
