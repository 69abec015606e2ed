package trace

import "strings"

// Wrap breaks one of a result's lines at spaces and commas, and indents the rest so that the outcomes stand out.
// It never shortens a name. A width of 0 leaves the line as it is.
func Wrap(line string, width int) string {
	indent := strings.Repeat(" ", len("ingress policy  FAIL  "))
	if strings.HasPrefix(line, "Likely cause:") {
		indent = "  "
	}
	var b strings.Builder
	for width > len(indent) && len(line) > width {
		at := strings.LastIndexAny(line[:width], " ,")
		if at <= len(indent) {
			break
		}
		b.WriteString(strings.TrimRight(line[:at+1], " ") + "\n")
		line = indent + strings.TrimLeft(line[at+1:], " ")
	}
	return b.String() + line
}
