package markup

import (
	"regexp"
	"strings"

	"kuberow/internal/base/screen"
)

// lookahead bounds the search for the end of a code span or tag, so that parsing takes linear time.
const lookahead = 2048

var (
	controls     = regexp.MustCompile(`[\x00-\x08\x0b-\x1f\x7f-\x9f\x{202a}-\x{202e}\x{2066}-\x{2069}\x{fffd}]+`)
	openingFence = regexp.MustCompile("^([ \t>]*)(```+|~~~+)[ \t]*([\\w+-]*)[^`]*$")
	closingFence = regexp.MustCompile("(```+|~~~+)[ \t]*(\\{\\{[^{}]*\\}\\})?[ \t]*$")
	actionMarker = regexp.MustCompile(`^ ?\{\{ *(?:(exec|copy|open)[\w -]*)?\}\}`)
	trafficLink  = regexp.MustCompile(`\{\{TRAFFIC_HOST([12])_(\d+)\}\}`)
)

type parser struct {
	text Text
	rest string

	prose  strings.Builder
	inline []Block    // the actions in that prose
	indent string     // of the last fence, until the list item around it ends
	open   []*Section // the innermost last
}

// Parse accepts any text. It escapes control characters, so that the result is safe to print.
func Parse(source string) Text {
	p := &parser{rest: trafficLink.ReplaceAllStringFunc(printable(source), nodeURL)}
	for p.rest != "" {
		if !p.fencedBlock() {
			p.proseLine()
		}
	}
	p.endProse()
	return p.text
}

func printable(text string) string { return controls.ReplaceAllStringFunc(text, screen.Plain) }

// nodeURL replaces the public address of a node's port with one that works in the node's shell.
func nodeURL(variable string) string {
	match := trafficLink.FindStringSubmatch(variable)
	if match[1] == "2" {
		return "http://node01:" + match[2]
	}
	return "http://controlplane:" + match[2]
}

func (p *parser) section() *Section {
	if len(p.open) == 0 {
		return nil
	}
	return p.open[len(p.open)-1]
}

func (p *parser) add(b Block) {
	b.In = p.section()
	p.text.Blocks = append(p.text.Blocks, b)
}

func (p *parser) endProse() {
	prose := strings.TrimSpace(p.prose.String())
	onlyCommand := len(p.inline) == 1 && strings.Trim(prose, "` ") == p.inline[0].Content
	if onlyCommand {
		p.inline[0].Kind = Code
	} else if prose != "" {
		p.add(Block{Kind: Prose, Content: prose})
	}
	for _, b := range p.inline {
		p.add(b)
	}
	p.prose.Reset()
	p.inline = nil
}

// fencedBlock reads a block if one starts on this line. Without a closing fence, it extends to the end of the text.
func (p *parser) fencedBlock() bool {
	line, rest, _ := strings.Cut(p.rest, "\n")
	opening := openingFence.FindStringSubmatch(line)
	if opening == nil {
		return false
	}
	p.endProse()
	p.rest = rest
	p.indent = opening[1]
	block := Block{Kind: Code, Language: strings.ToLower(opening[3])}
	var lines []string
	for closed := false; !closed && p.rest != ""; {
		line, p.rest, _ = strings.Cut(p.rest, "\n")
		line, block.Action, closed = cutFence(dedent(line, p.indent), opening[2])
		lines = append(lines, line)
	}
	block.Content = strings.TrimLeft(strings.TrimRight(strings.Join(lines, "\n"), " \t\n"), "\n")
	p.add(block)
	return true
}

// cutFence removes a closing fence from a line. One with an action may follow the last line of code directly.
func cutFence(line, opening string) (code, action string, closed bool) {
	match := closingFence.FindStringSubmatch(line)
	if match == nil || !strings.HasPrefix(match[1], opening) {
		return line, "", false
	}
	code = strings.TrimSuffix(line, match[0])
	if match[2] == "" && strings.TrimSpace(code) != "" {
		return line, "", false
	}
	action, _ = cutAction(match[2])
	return code, action, true
}

// cutAction reads a marker such as {{exec interrupt}}, or Katacoda's {{execute T2}}.
func cutAction(text string) (action, rest string) {
	match := actionMarker.FindStringSubmatch(text[:min(len(text), lookahead)])
	switch {
	case match == nil:
		return "", text
	case match[1] == "open": // there is no IDE
		return "", text[len(match[0]):]
	}
	return match[1], text[len(match[0]):]
}

// dedent removes as much of an indentation as the line has.
func dedent(line, indent string) string {
	n := 0
	for n < len(line) && n < len(indent) && line[n] == indent[n] {
		n++
	}
	return line[n:]
}

func (p *parser) proseLine() {
	line, _, _ := strings.Cut(p.rest, "\n")
	blank := strings.TrimSpace(line) == ""
	if !blank && !strings.HasPrefix(line, p.indent) {
		p.indent = ""
	}
	if blank && !strings.HasPrefix(p.rest[len(line):], "\n ") { // an indented line continues a list item
		p.endParagraph()
	}
	p.rest = dedent(p.rest, p.indent)
	for p.rest != "" {
		switch {
		case p.rest[0] == '\n':
			p.keep(1)
			return
		case p.rest[0] == '`':
			p.codeSpan()
		case p.rest[0] == '<':
			p.tag()
		case p.rest[0] == '\\' && len(p.rest) > 1 && p.rest[1] != '\n':
			p.keep(2)
		default:
			p.keep(1)
		}
	}
}

// endParagraph starts a new block if that puts an inline command next to its prose, or in a block of its own.
func (p *parser) endParagraph() {
	next := strings.TrimLeft(p.ahead(), " \t\n")
	if len(p.inline) > 0 || strings.HasPrefix(next, "`") {
		p.endProse()
	}
}

// keep moves n bytes to the prose.
func (p *parser) keep(n int) {
	p.prose.WriteString(p.rest[:n])
	p.rest = p.rest[n:]
}

func (p *parser) ahead() string { return p.rest[:min(len(p.rest), lookahead)] }

func (p *parser) codeSpan() {
	ticks := p.rest[:len(p.rest)-len(strings.TrimLeft(p.rest, "`"))]
	p.keep(len(ticks))
	code, _, closed := strings.Cut(p.ahead(), ticks)
	if !closed {
		return
	}
	action, rest := cutAction(p.rest[len(code)+len(ticks):])
	if action == "" && strings.Contains(code, "\n") { // more likely a stray backtick
		return
	}
	p.prose.WriteString(code + ticks)
	p.rest = rest
	if action != "" {
		p.inline = append(p.inline, Block{Kind: InlineCode, Content: strings.TrimSpace(code), Action: action})
	}
}
