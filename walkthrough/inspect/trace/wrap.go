package trace

import (
	"strings"

	"kuberow/internal/base/screen"
)

// Wrap breaks one of a result's lines at spaces and commas, and indents the rest so that the outcomes stand out.
// It never shortens a name. A width of 0 leaves the line as it is.
func Wrap(line string, width int) string {
	indent := strings.Repeat(" ", len("ingress policy  FAIL  "))
	if strings.HasPrefix(line, "Likely cause:") {
		indent = "  "
	}
	if width <= len(indent) {
		return line
	}
	return strings.Join(screen.Fold(line, indent, ",", width), "\n")
}
