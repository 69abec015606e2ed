package screen

import (
	"regexp"
	"strings"
	"unicode/utf8"
)

// The texts of lessons and labs are Markdown, of which they use little: paragraphs, lists, headings, tables, code, bold words. Here they
// become lines of a terminal.

const widest = 80 // longer lines are hard to read

var (
	// Bold and Code find words between these marks.
	Bold = regexp.MustCompile(`\*\*([^*]+)\*\*`)
	Code = regexp.MustCompile("`([^`]+)`")
	link = regexp.MustCompile(`\[([^\]]+)\]\(([^)]*)\)`)
	rule = regexp.MustCompile(`^[|: -]+$`)
)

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
	var b strings.Builder
	for text = strings.Trim(text, "\n"); text != ""; text = strings.TrimLeft(text, "\n") {
		var part string
		if strings.HasPrefix(text, "```") {
			_, text, _ = strings.Cut(text, "\n")
			part, text, _ = strings.Cut(text, "\n```")
			b.WriteString(s.code(part) + "\n")
			continue
		}
		part, text, _ = strings.Cut(text, "\n\n")
		b.WriteString(s.part(link.ReplaceAllString(part, "$1")) + addresses(part) + "\n\n")
	}
	return b.String()
}

// addresses lists the web links of a paragraph, each unbroken on its own line, so that a terminal can open it.
func addresses(text string) string {
	var b strings.Builder
	for _, found := range link.FindAllStringSubmatch(text, -1) {
		if strings.Contains(found[2], "://") {
			b.WriteString("\n" + found[2])
		}
	}
	return b.String()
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

func (s Screen) part(text string) string {
	switch {
	case strings.HasPrefix(text, "#"):
		return s.Paint(Strong, strings.TrimLeft(text, "# "))
	case strings.HasPrefix(text, "|"):
		return s.table(text)
	case !strings.HasPrefix(text, "- "):
		return s.inline(Wrap(text, "", s.prose()))
	}
	var items []string
	for item := range strings.SplitSeq("\n"+text, "\n- ") {
		if item != "" {
			items = append(items, "- "+s.inline(Wrap(item, "  ", s.prose()))[2:])
		}
	}
	return strings.Join(items, "\n")
}

// table sets cells in columns, of which the last takes as many lines as it needs.
func (s Screen) table(text string) string {
	var rows [][]string
	var widths []int
	for line := range strings.SplitSeq(text, "\n") {
		if rule.MatchString(line) {
			continue
		}
		cells := strings.Split(strings.Trim(line, "|"), "|")
		for i := range cells {
			cells[i] = strings.TrimSpace(cells[i])
			if i == len(widths) {
				widths = append(widths, 0)
			}
			widths[i] = max(widths[i], s.length(cells[i]))
		}
		rows = append(rows, cells)
	}
	var lines []string
	for _, cells := range rows {
		line, indent := "", 0
		for i, cell := range cells[:len(cells)-1] {
			line += s.inline(cell) + strings.Repeat(" ", widths[i]-s.length(cell)+gap)
			indent += widths[i] + gap
		}
		last := Wrap(cells[len(cells)-1], strings.Repeat(" ", indent), s.prose())
		lines = append(lines, strings.TrimRight(line+s.inline(strings.TrimLeft(last, " ")), " "))
	}
	return strings.Join(lines, "\n")
}

// inline shows the marks between words as colours. Where there are none, code keeps its marks.
func (s Screen) inline(text string) string {
	if !s.Color {
		return Bold.ReplaceAllString(text, "$1")
	}
	return Code.ReplaceAllString(Bold.ReplaceAllString(text, Strong+"$1"+usual), Typed+"$1"+usual)
}

// length is how many columns inline text takes.
func (s Screen) length(text string) int {
	plain := Screen{}.inline(text)
	if s.Color {
		plain = Code.ReplaceAllString(plain, "$1")
	}
	return utf8.RuneCountInString(plain)
}
