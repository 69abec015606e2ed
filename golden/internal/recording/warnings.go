package recording

import (
	"slices"
	"strconv"
	"strings"

	"kuberow/internal/base/lazyregexp"
)

// warningFrame matches what kubectl, klog and slog print before a server's warning.
var warningFrame = lazyregexp.New(
	`(?:[IW]\d{4} [\d:.]+ +\d+ [\w-]+\.go:\d+\] |(?:time=\S+ )?level=[A-Z]+ msg=)"?(?:Warning: )?$|Warning: $`)

const besideWarningNote = "  This line also had a server's warning. Recordings before format 7 left out such a line."

// warningTexts returns the spellings of a command's warnings, longest first, because one may contain another.
func warningTexts(exchanges []*Exchange) (texts []string) {
	for _, e := range exchanges {
		for _, warning := range e.Warnings {
			quoted := strconv.Quote(warning)
			if warning != "" && !slices.Contains(texts, warning) {
				texts = append(texts, warning, quoted[1:len(quoted)-1])
			}
		}
	}
	slices.SortStableFunc(texts, func(a, b string) int { return len(b) - len(a) })
	return texts
}

// withoutWarning removes a server's warning from a line of output. If the client's line break goes with it, what the
// command printed before the warning continues on the next line.
func withoutWarning(text string, warnings []string) string {
	if len(warnings) == 0 || !strings.Contains(strings.ToLower(text), "warning") {
		return text
	}
	for _, warning := range warnings {
		at := strings.LastIndex(text, warning)
		if at < 0 {
			continue
		}
		frame := warningFrame().FindString(text[:at])
		before := text[:at-len(frame)]
		after := text[at+len(warning):]
		if strings.Contains(frame, `"`) {
			after = strings.TrimPrefix(after, `"`)
		}
		switch {
		case strings.TrimSpace(before+after) == "":
			return ""
		case frame != "" && strings.TrimSpace(after) == "":
			return before
		}
		return before + after
	}
	return text
}
