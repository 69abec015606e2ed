package markup

import (
	"html"
	"regexp"
	"slices"
	"strings"
)

var (
	leadingTag = regexp.MustCompile(`^<(/?)([a-zA-Z][a-zA-Z0-9]*)(\s[^<>]*|/)?>`)
	anyTag     = regexp.MustCompile(`</?[a-zA-Z][^<>]*>`)
	codeTag    = regexp.MustCompile(`(?i)</?code(\s[^<>]*)?>`)
	autolink   = regexp.MustCompile(`^<https?://[^\s<>]+>`)
	webAddress = regexp.MustCompile(`href=["'](https?://[^\s"']+)`)

	solutionWord = regexp.MustCompile(`(?i)solu[tcçz]|answer|lösung|réponse|respuesta|решение|解答|答案|정답`)
)

// droppedTags only style or embed. An unknown tag stays as text, because it is usually a placeholder such as <name>.
var droppedTags = strings.Fields(`b center em font i iframe img kbd mark small span strong sub sup tbody thead u
	video`)

// blockTags start or end a paragraph.
var blockTags = strings.Fields("blockquote div h1 h2 h3 h4 h5 h6 hr ol p table tr ul")

// tag converts what starts with "<".
func (p *parser) tag() {
	if strings.HasPrefix(p.rest, "<!--") {
		_, p.rest, _ = strings.Cut(p.rest, "-->")
		return
	}
	if link := autolink.FindString(p.ahead()); link != "" {
		p.keep(len(link))
		return
	}
	match := leadingTag.FindStringSubmatch(p.ahead())
	if match == nil {
		p.prose.WriteByte('\\')
		p.keep(1)
		return
	}
	p.rest = p.rest[len(match[0]):]
	name := strings.ToLower(match[2])
	switch tag := match[1] + name; {
	case tag == "details":
		p.openSection()
	case tag == "/details":
		p.endProse()
		p.open = p.open[:max(0, len(p.open)-1)]
	case tag == "summary" && p.section() != nil:
		p.summary()
	case tag == "script" || tag == "style":
		p.contentOf(name)
	case tag == "pre":
		p.preformatted()
	case tag == "code":
		p.prose.WriteString("`" + printable(html.UnescapeString(p.contentOf(name))) + "`")
	case tag == "br":
		p.lineBreak()
	case tag == "li":
		p.prose.WriteString("\n- ")
	case name == "a":
		if address := webAddress.FindStringSubmatch(match[3]); address != nil {
			p.prose.WriteString("<" + address[1] + "> ")
		}
	case name == "td" || name == "th" || name == "li" || name == "br":
		p.prose.WriteByte(' ')
	case slices.Contains(blockTags, name):
		p.endProse()
	case !slices.Contains(droppedTags, name):
		p.prose.WriteString(`\` + match[0])
	}
}

// contentOf reads up to and including a closing tag, or else to the end of the text.
func (p *parser) contentOf(name string) (content string) {
	closing := "</" + name + ">"
	for i := 0; i+len(closing) <= len(p.rest); i++ {
		if strings.EqualFold(p.rest[i:i+len(closing)], closing) {
			content = p.rest[:i]
			p.rest = p.rest[i+len(closing):]
			return content
		}
	}
	content = p.rest
	p.rest = ""
	return content
}

func (p *parser) lineBreak() {
	p.prose.WriteString("  ")
	if !strings.HasPrefix(p.rest, "\n") {
		p.prose.WriteByte('\n')
	}
}

func (p *parser) preformatted() {
	p.endProse()
	code := html.UnescapeString(codeTag.ReplaceAllString(p.contentOf("pre"), ""))
	block := Block{Kind: Code, Content: strings.Trim(printable(code), "\n")}
	block.Action, p.rest = cutAction(p.rest)
	p.add(block)
}

func (p *parser) openSection() {
	p.endProse()
	outer := p.section()
	s := &Section{Summary: "Details", Solution: outer != nil && outer.Solution}
	p.open = append(p.open, s)
	p.text.Sections = append(p.text.Sections, s)
	p.add(Block{Kind: Placeholder})
}

func (p *parser) summary() {
	s := p.section()
	words := strings.Fields(anyTag.ReplaceAllString(p.contentOf("summary"), ""))
	s.Summary = printable(html.UnescapeString(strings.Join(words, " ")))
	s.Solution = s.Solution || solutionWord.MatchString(s.Summary)
}
