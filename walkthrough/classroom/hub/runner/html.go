package runner

import (
	"html"
	"regexp"
	"strings"

	"github.com/yuin/goldmark/v2/extension"
	"github.com/yuin/goldmark/v2/parser"
	mdhtml "github.com/yuin/goldmark/v2/renderer/html"

	"kuberow/internal/base/screen"
	"kuberow/walkthrough/manual/passage"
)

// browser makes an exercise keep its Markdown. The rest of its text is laid out for a terminal, with colors.
var browser = screen.Screen{Browser: true, Color: true}

var (
	markdownParser   = parser.New(parser.WithExtensions(extension.NewTableParser()))
	markdownRenderer = mdhtml.New(mdhtml.WithExtensions(extension.NewTableHTMLRenderer()))
	// headless matches the first row of a table of commands, which has no header.
	headless = regexp.MustCompile("(^|\n\n)(\\|[^|\n]*\\|[^|\n]*\\|\n\\| *`)")

	painted = regexp.MustCompile(`\x1b\[([0-9;]+)m([^\x1b]*)\x1b\[0m`)
	escapes = regexp.MustCompile(`\x1b\[[0-9;]*m`)
	aligned = regexp.MustCompile(`[─│●○]|\S {3,}\S`)
	classes = map[string]string{screen.Strong: "strong", screen.Good: "good", screen.Missing: "missing"}
)

// toHTML converts the text of a reply.
func toHTML(text string) string {
	var b strings.Builder
	for text != "" {
		var plain, source string
		plain, text, _ = strings.Cut(text, screen.MarkdownStart)
		source, text, _ = strings.Cut(text, screen.MarkdownEnd)
		for paragraph := range strings.SplitSeq(plain, "\n\n") {
			b.WriteString(paragraphHTML(strings.Trim(paragraph, "\n")))
		}
		markdown := []byte(headless.ReplaceAllString(passage.Hosted(source), "$1| | |\n|-|-|\n$2"))
		_ = markdownRenderer.Render(&b, markdown, markdownParser.Parse(markdown)) // writing to a Builder cannot fail
	}
	return markCommands(b.String())
}

func paragraphHTML(text string) string {
	bare := html.EscapeString(escapes.ReplaceAllString(text, ""))
	whole := painted.FindString(text) == text
	switch {
	case strings.TrimSpace(bare) == "":
		return ""
	case whole && strings.HasPrefix(text, screen.Strong):
		return "<h1>" + bare + "</h1>"
	case whole && strings.HasPrefix(text, screen.Typed):
		return `<pre class="command">` + bare + "</pre>"
	case aligned.MatchString(bare), strings.Contains(text, screen.Typed):
		return "<pre>" + bare + "</pre>"
	}
	spans := painted.ReplaceAllStringFunc(html.EscapeString(text), func(span string) string {
		return `<span class="` + classes[escapes.FindString(span)] + `">` + span + "</span>"
	})
	return `<p class="lines">` + escapes.ReplaceAllString(spans, "") + "</p>"
}
