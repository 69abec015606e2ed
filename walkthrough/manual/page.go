package manual

import (
	"bytes"
	"cmp"
	"fmt"
	"path"
	"regexp"
	"strings"
	"unicode"

	"github.com/yuin/goldmark/v2/ast"
	"github.com/yuin/goldmark/v2/extension"
	"github.com/yuin/goldmark/v2/parser"
	"github.com/yuin/goldmark/v2/text"

	"kuberow/internal/base/screen"
	"kuberow/walkthrough/manual/book"
)

// Page is one Markdown file.
type Page struct {
	Name     string // the file's name without .md, or book, or lesson-N
	Title    string
	Sections []Section

	path     string // in the repository
	source   []byte
	document ast.Node
	summary  string // what the index page says about it
	inGuide  bool   // whether the index page lists it under guideHeading
}

// Section is a heading and the text up to the next one.
type Section struct {
	Level           int
	Heading, Anchor string

	text   string
	lead   string // the first paragraph
	offset int    // of the heading's line in the page's source
}

var markdownParser = parser.New(parser.WithExtensions(extension.NewTableParser()))

const lessonsDir = "walkthrough/lessons"

func pageName(file string) string {
	if folder, isLesson := strings.CutPrefix(file, lessonsDir+"/"); isLesson {
		number, _, _ := strings.Cut(folder, "-")
		return "lesson-" + strings.TrimLeft(number, "0")
	}
	if file == book.Dir+"/README.md" {
		return "book"
	}
	return strings.TrimSuffix(path.Base(file), ".md")
}

// failMark ends a lesson's command that is meant to fail. It is not for students, whose zsh would pass it as arguments.
var failMark = regexp.MustCompile(`(?m) +# fails$`)

func parsePage(file string, source []byte) *Page {
	if strings.HasPrefix(file, lessonsDir+"/") {
		source = failMark.ReplaceAll(source, nil)
	}
	p := &Page{Name: pageName(file), Title: pageName(file), path: file, source: source}
	p.document = markdownParser.Parse(source)
	for _, link := range linksIn(p.document) {
		setDestination(link, p.resolve(link.Destination.Value(source)))
	}
	used := map[string]bool{}
	for n := p.document.FirstChild(); n != nil; n = n.NextSibling() {
		content := p.textOf(n)
		if heading, ok := n.(*ast.Heading); ok {
			anchor := newAnchor(content, used)
			heading.SetAttribute("id", text.NewMultiLineValue(anchor, text.IdentityDecoder))
			offset := bytes.LastIndexByte(source[:heading.Pos()], '\n') + 1
			p.Sections = append(p.Sections, Section{Level: heading.Level, Heading: content, Anchor: anchor, offset: offset})
			p.Title = p.Sections[0].Heading
		} else if len(p.Sections) > 0 {
			last := &p.Sections[len(p.Sections)-1]
			last.text += content + " "
			if last.lead == "" && n.Kind() == ast.KindParagraph {
				last.lead = content
			}
		}
	}
	return p
}

// resolve rewrites a link to a file as a path from the root of the repository, with a leading slash.
func (p *Page) resolve(link string) string {
	if strings.HasPrefix(link, "#") || strings.Contains(link, ":") {
		return link
	}
	return path.Join("/", path.Dir(p.path), link)
}

// Path returns the page's file in the repository.
func (p *Page) Path() string { return p.path }

// Source returns the page's Markdown.
func (p *Page) Source() string { return string(p.source) }

// Description returns what a search engine or a link preview says about the page.
func (p *Page) Description() string {
	const length = 200
	if p.Name == indexPage {
		return "kuberow is a Kubernetes cluster in one SQLite file. " +
			"See the writes that one kubectl command causes, and query them in your browser."
	}
	opening := ""
	if len(p.Sections) > 0 {
		opening = p.Sections[0].lead
		if p.InBook() { // a chapter opens with a question and its answer
			opening = p.Sections[0].text
		}
	}
	text := screen.Cut(cmp.Or(opening, p.summary, p.Title), length)
	if end := strings.LastIndex(text+" ", ". "); end > 0 {
		return text[:end+1]
	}
	return text
}

// InBook reports whether the page is part of the book.
func (p *Page) InBook() bool { return path.Dir(p.path) == book.Dir }

func (p *Page) isLesson() bool { return strings.HasPrefix(p.path, lessonsDir+"/") }

// File returns the page's name in the site.
func (p *Page) File() string {
	if p.Name == indexPage {
		return "index.html"
	}
	return p.Name + ".html"
}

// newAnchor follows GitHub's rules, so that one link works there and in the site.
func newAnchor(heading string, used map[string]bool) string {
	base := strings.Map(func(r rune) rune {
		switch {
		case r == ' ':
			return '-'
		case r == '-', r == '_', unicode.IsLetter(r), unicode.IsNumber(r):
			return unicode.ToLower(r)
		}
		return -1
	}, heading)
	anchor := base
	for n := 1; used[anchor]; n++ {
		anchor = fmt.Sprintf("%s-%d", base, n)
	}
	used[anchor] = true
	return anchor
}

// descendants returns a node and all nodes below it, in reading order.
func descendants(root ast.Node) []ast.Node {
	all := []ast.Node{root}
	for n := root.FirstChild(); n != nil; n = n.NextSibling() {
		all = append(all, descendants(n)...)
	}
	return all
}

// textOf returns a node's text on one line, without markup.
func (p *Page) textOf(root ast.Node) string {
	var b strings.Builder
	for _, n := range descendants(root) {
		if _, isBlock := n.(ast.BlockNode); isBlock {
			b.WriteByte(' ')
		}
		switch n := n.(type) {
		case *ast.Text:
			b.WriteString(n.Value.Value(p.source))
			if n.SoftLineBreak() {
				b.WriteByte(' ')
			}
		case *ast.CodeSpan:
			b.WriteString(n.Value.Value(p.source))
		case *ast.CodeBlock:
			b.WriteString(n.Value.Str(p.source))
		}
	}
	return strings.Join(strings.Fields(b.String()), " ")
}

func linksIn(root ast.Node) (links []*ast.Link) {
	for _, n := range descendants(root) {
		if link, ok := n.(*ast.Link); ok {
			links = append(links, link)
		}
	}
	return links
}

func setDestination(link *ast.Link, address string) {
	link.Destination = text.NewSingleLineValue(address, text.IdentityDecoder)
}

// destination needs no source, because parsePage has set the destination of every link.
func destination(link *ast.Link) string { return link.Destination.Str(nil) }

// target returns the page that a link leads to, or nil, and the link's anchor with its #.
func (m *Manual) target(link *ast.Link) (*Page, string) {
	file, _, _ := strings.Cut(destination(link), "#")
	for _, p := range m.Pages {
		if "/"+p.path == file || "/"+p.path == file+"/README.md" {
			return p, destination(link)[len(file):]
		}
	}
	return nil, ""
}
