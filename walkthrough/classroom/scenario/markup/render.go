package markup

import (
	"regexp"
	"strings"

	"kuberow/internal/base/screen"
)

// Render lays out one section, or the visible text if that is nil.
func (t Text) Render(on screen.Screen, section *Section) string {
	var out strings.Builder
	for _, b := range t.Blocks {
		switch {
		case b.Kind == Placeholder && section == nil:
			out.WriteString(on.Markdown("**" + Literal(b.In.Summary) + "** (hidden; " + howToShow(on, b.In) + ")"))
		case b.In != section:
		case b.Kind == Placeholder:
			out.WriteString(on.Markdown("## " + Literal(section.Summary)))
		case b.Kind == Prose:
			out.WriteString(on.Markdown(b.Content))
		case on.Browser && (b.Action == "exec" || b.Command() != ""):
			out.WriteString(on.Markdown(fenced("sh", b.Content))) // the page makes it clickable
		case b.Kind == Code:
			out.WriteString(Verbatim(on, b.Content))
		}
	}
	return out.String()
}

func howToShow(on screen.Screen, s *Section) string {
	action := "Hint"
	if s.Solution {
		action = "Solution"
	}
	if on.Browser {
		return "click **" + action + "**"
	}
	return "run `kuberow lesson " + strings.ToLower(action) + "`"
}

// Verbatim shows code or a program's output. It does not indent, which would break a pasted here-document.
func Verbatim(on screen.Screen, text string) string {
	text = strings.Trim(printable(text), "\n")
	switch {
	case strings.TrimSpace(text) == "":
		return ""
	case on.Browser:
		return on.Markdown(fenced("", text))
	}
	return on.Paint(screen.Typed, text) + "\n\n"
}

func fenced(language, code string) string {
	fence := "~~~~"
	for strings.Contains(code, fence) {
		fence += fence
	}
	return fence + language + "\n" + code + "\n" + fence
}

var punctuation = regexp.MustCompile("[\\\\`*_<>\\[\\]&#|]")

// Literal returns Markdown that shows one line of untrusted text as it is.
func Literal(text string) string {
	return punctuation.ReplaceAllString(printable(strings.Join(strings.Fields(text), " ")), `\$0`)
}
