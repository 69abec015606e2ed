package manual

import (
	"fmt"
	"html/template"
	"io"
	"regexp"
	"strings"

	"github.com/yuin/goldmark/v2/ast"
	"github.com/yuin/goldmark/v2/renderer"
	"github.com/yuin/goldmark/v2/renderer/html"

	"kuberow/internal/base/screen"
	"kuberow/walkthrough/manual/book"
)

// chapterRenderer writes the HTML of the book's commands, queries and hidden answers. It renders one page.
type chapterRenderer struct {
	layout    *template.Template
	sqlBox    bool
	databases []string // of the queries that are still to come
	timeline  string   // the file of the saved page, if the site has one
}

// queryData is what the template "query" shows.
type queryData struct {
	Text, Database string
	SQLBox         bool
	Rows           [][]string
}

// timelineData is what the template "timeline" shows.
type timelineData struct{ File, Title string }

// option makes a renderer leave code and HTML blocks to c.
func (c *chapterRenderer) option() html.Option {
	block := html.NodeRendererFunc(func(w io.Writer, source []byte, n ast.Node, entering bool, _ renderer.Context) (ast.WalkStatus, error) {
		if !entering {
			return ast.WalkContinue, nil
		}
		return ast.WalkContinue, c.block(w, source, n)
	})
	return html.WithNodeRenderers(map[ast.NodeKind]html.NodeRenderer{ast.KindCodeBlock: block, ast.KindHTMLBlock: block})
}

// detailsTag matches the only raw HTML that a chapter may use.
var detailsTag = regexp.MustCompile(`^(<details><summary>[^<]+</summary>|</details>)\s*$`)

var timelineMark = regexp.MustCompile(`^<!-- timeline: (.*) -->`)

func (c *chapterRenderer) block(w io.Writer, source []byte, n ast.Node) (err error) {
	text := blockText(n, source)
	switch {
	case n.Kind() == ast.KindHTMLBlock:
		if detailsTag.MatchString(text) {
			_, err = io.WriteString(w, text)
		} else if mark := timelineMark.FindStringSubmatch(text); mark != nil && c.timeline != "" {
			err = c.layout.ExecuteTemplate(w, "timeline", timelineData{c.timeline, mark[1]})
		}
	case language(n, source) == "console":
		err = c.layout.ExecuteTemplate(w, "console", book.Commands(text))
	case language(n, source) == "sql":
		query := queryData{Text: text, SQLBox: c.sqlBox}
		if language(n.NextSibling(), source) == "text" {
			query.Rows = book.ParseTable(blockText(n.NextSibling(), source))
		}
		if query.Rows == nil {
			return fmt.Errorf("no result follows the query %q", text)
		}
		if len(c.databases) > 0 {
			query.Database = c.databases[0]
			c.databases = c.databases[1:]
		}
		err = c.layout.ExecuteTemplate(w, "query", query)
	case language(n.PreviousSibling(), source) != "sql": // a result was written with its query
		_, err = fmt.Fprintf(w, "<pre><code>%s</code></pre>\n", template.HTMLEscapeString(text))
	}
	return err
}

func language(n ast.Node, source []byte) string {
	if code, ok := n.(*ast.CodeBlock); ok {
		name, _ := code.Language(source)
		return name
	}
	return ""
}

// blockText returns the contents of a code or HTML block.
func blockText(n ast.Node, source []byte) string {
	switch n := n.(type) {
	case *ast.CodeBlock:
		return n.Value.Str(source)
	case *ast.HTMLBlock:
		return n.Value.Str(source)
	}
	return ""
}

var (
	hiddenPart = regexp.MustCompile(`(?s)<details><summary>([^<]+)</summary>(.*?)</details>`)
	transcript = regexp.MustCompile("(?s)```console\n.*?```")
	picture    = regexp.MustCompile(`(?m)^!\[(.*)\]\(.*\)$`)
)

// forTerminal replaces each hint and answer of a chapter with the command that shows it, and describes its pictures.
// It indents transcripts, because screen.Markdown cuts long lines in a block that starts with a prompt, even those that
// continue a command.
func (p *Page) forTerminal() *Page {
	if !p.InBook() {
		return p
	}
	count := 0
	text := hiddenPart.ReplaceAllStringFunc(p.Source(), func(part string) string {
		count++
		return fmt.Sprintf("%s: `kuberow docs %s %d`", hiddenPart.FindStringSubmatch(part)[1], p.Name, count)
	})
	text = picture.ReplaceAllString(text, "Picture: $1")
	text = transcript.ReplaceAllStringFunc(text, func(block string) string {
		return strings.ReplaceAll(block, "\n", "\n ")
	})
	return parsePage(p.path, []byte(text))
}

// HiddenText lays out one of a chapter's hints and answers, which are numbered from 1.
func (p *Page) HiddenText(number int, on screen.Screen) (string, error) {
	parts := hiddenPart.FindAllStringSubmatch(p.Source(), -1)
	if number < 1 || number > len(parts) {
		return "", fmt.Errorf("%s has no hint or answer %d; it has %d in all", p.Name, number, len(parts))
	}
	return on.Markdown("## " + parts[number-1][1] + parts[number-1][2]), nil
}
