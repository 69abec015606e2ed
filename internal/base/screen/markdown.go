package screen

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/yuin/goldmark/v2/ast"
	"github.com/yuin/goldmark/v2/extension"
	tableast "github.com/yuin/goldmark/v2/extension/ast"
	"github.com/yuin/goldmark/v2/parser"
	mdtext "github.com/yuin/goldmark/v2/text"
)

// The texts of lessons and labs are CommonMark with tables. Here they become lines of a terminal.

const widest = 80 // longer lines are hard to read

// Colours of Paint.
const (
	Strong  = "\x1b[1m"
	Typed   = "\x1b[36m"
	Good    = "\x1b[32m"
	Missing = "\x1b[33m"
	usual   = "\x1b[0m"
)

// Paint gives text a colour where there are colours.
func (s Screen) Paint(colour, text string) string {
	if !s.Color || text == "" {
		return text
	}
	return colour + text + usual
}

func (s Screen) prose() int {
	if s.Width == 0 {
		return widest
	}
	return min(s.Width, widest)
}

// Markdown lays out a text; it begins without an empty line and ends with one.
func (s Screen) Markdown(text string) string {
	if s.Browser {
		return MarkdownStart + text + MarkdownEnd
	}
	var b strings.Builder
	l, document := s.parse(text)
	for n := document.FirstChild(); n != nil; n = n.NextSibling() {
		l.addresses = nil
		if block := l.block(n, s.prose()); block != "" {
			b.WriteString(strings.Join(append([]string{block}, l.addresses...), "\n") + "\n\n")
		}
	}
	return b.String()
}

// layout renders one Markdown document.
type layout struct {
	Screen
	source    []byte
	addresses []string // the block's web links: each gets its own line, so that a terminal can open it
}

func (s Screen) parse(text string) (*layout, ast.Node) {
	l := &layout{Screen: s, source: []byte(text)}
	return l, parser.New(parser.WithExtensions(extension.NewTableParser())).Parse(l.source)
}

// block returns the lines of a block, without the last line break.
func (l *layout) block(n ast.Node, width int) string {
	switch n := n.(type) {
	case *ast.Heading:
		return l.Paint(Strong, l.inline(n))
	case *ast.CodeBlock:
		return strings.TrimSuffix(l.code(l.lines(n.Value)), "\n")
	case *ast.HTMLBlock:
		if n.HTMLBlockKind == ast.HTMLBlockKind2 { // a comment
			return ""
		}
		return l.lines(n.Value)
	case *ast.ThematicBreak:
		return "---"
	case *ast.Blockquote:
		return prefixed(l.children(n, width-2, "\n\n"), "> ", "> ")
	case *ast.List:
		return l.list(n, width)
	case *tableast.Table:
		return l.table(n, width)
	case *ast.Paragraph:
		return l.paragraph(n, width)
	}
	return ""
}

func (l *layout) paragraph(n *ast.Paragraph, width int) string {
	if rows := l.lines(mdtext.NewLines(n.Source())); strings.HasPrefix(rows, "|") { // a table without a header, as earlier releases accepted
		first, _, _ := strings.Cut(rows, "\n")
		columns := max(1, strings.Count(strings.TrimRight(first, "| "), "|"))
		again, document := l.parse(strings.Repeat("| ", columns) + "|\n" + strings.Repeat("|-", columns) + "|\n" + rows)
		if table, ok := document.FirstChild().(*tableast.Table); ok && table.NextSibling() == nil {
			return again.table(table, width)
		}
	}
	return fill(l.inline(n), width)
}

func (l *layout) lines(text mdtext.Lines) string {
	return strings.TrimSuffix(text.Str(l.source), "\n")
}

func (l *layout) children(parent ast.Node, width int, separator string) string {
	var blocks []string
	for n := parent.FirstChild(); n != nil; n = n.NextSibling() {
		if block := l.block(n, width); block != "" {
			blocks = append(blocks, block)
		}
	}
	return strings.Join(blocks, separator)
}

func (l *layout) list(list *ast.List, width int) string {
	var items []string
	separator := "\n\n"
	if list.IsTight {
		separator = "\n"
	}
	for n := list.FirstChild(); n != nil; n = n.NextSibling() {
		mark := "- "
		if list.IsOrdered() {
			mark = fmt.Sprint(list.Start+len(items), ". ")
		}
		items = append(items, prefixed(l.children(n, width-len(mark), separator), mark, strings.Repeat(" ", len(mark))))
	}
	return strings.Join(items, separator)
}

// prefixed puts first before the first line of a text, and rest before the others.
func prefixed(text, first, rest string) string {
	lines := strings.Split(text, "\n")
	for i, line := range lines {
		lines[i] = strings.TrimRight(first+line, " ")
		first = rest
	}
	return strings.Join(lines, "\n")
}

// code indents what stands in a block. A command stays whole, so that it can be copied; what it printed is cut where the terminal ends.
func (s Screen) code(text string) string {
	const indent, prompt = "    ", "$ "
	var b strings.Builder
	printed := strings.HasPrefix(text, prompt)
	for line := range strings.SplitSeq(text, "\n") {
		if s.Width > 0 && printed && !strings.HasPrefix(line, prompt) {
			line = Cut(line, s.Width-len(indent))
		}
		b.WriteString(indent + s.Paint(Typed, line) + "\n")
	}
	return b.String()
}

// TableRows returns a table's header, and then the rows of its body.
func TableRows(table *tableast.Table) []ast.Node {
	header := table.FirstChild()
	rows := []ast.Node{header}
	if body := header.NextSibling(); body != nil {
		rows = slices.AppendSeq(rows, body.Children())
	}
	return rows
}

// table sets cells in columns, of which the last takes as many lines as it needs. It omits an empty header.
func (l *layout) table(table *tableast.Table, width int) string {
	var rows [][]string
	widths := make([]int, table.FirstChild().ChildCount())
	for _, row := range TableRows(table) {
		var cells []string
		for cell := row.FirstChild(); cell != nil && len(cells) < len(widths); cell = cell.NextSibling() {
			text := l.inline(cell)
			widths[len(cells)] = max(widths[len(cells)], visibleLength(text))
			cells = append(cells, text)
		}
		if strings.Join(cells, "") != "" {
			rows = append(rows, cells)
		}
	}
	var lines []string
	for _, cells := range rows {
		line := ""
		for i, cell := range cells[:len(cells)-1] {
			line += cell + strings.Repeat(" ", widths[i]-visibleLength(cell)+gap)
		}
		indent := visibleLength(line)
		lines = append(lines, prefixed(fill(cells[len(cells)-1], width-indent), line, strings.Repeat(" ", indent)))
	}
	return strings.Join(lines, "\n")
}

var colorCode = regexp.MustCompile(`\x1b\[\d+m`)

func visibleLength(text string) int {
	return utf8.RuneCountInString(colorCode.ReplaceAllString(text, ""))
}

// fill is Wrap for text with colors and line breaks. It never shortens a word, which could be an address.
func fill(text string, width int) string {
	var lines []string
	for part := range strings.SplitSeq(text, "\n") {
		line := ""
		length := 0
		for _, word := range strings.Fields(part) {
			n := visibleLength(word)
			if line != "" && length+1+n > width {
				lines = append(lines, line)
				line = ""
				length = 0
			}
			if line != "" {
				line = line + " "
				length = length + 1
			}
			line = line + word
			length = length + n
		}
		lines = append(lines, line)
	}
	return strings.Join(lines, "\n")
}
