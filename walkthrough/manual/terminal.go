package manual

import (
	"bytes"
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/yuin/goldmark/v2/ast"
	tableast "github.com/yuin/goldmark/v2/extension/ast"
	"github.com/yuin/goldmark/v2/text"

	"kuberow/internal/base/screen"
)

const (
	textWidth     = 80
	lastColumn    = 30 // the room that a table's last column needs; it is the only one that wraps
	nameWidth     = 21
	resultsListed = 5
)

func widthOf(on screen.Screen) int { return min(cmp.Or(on.Width, textWidth), textWidth) }

// Contents lists the pages by group.
func (m *Manual) Contents(on screen.Screen) string {
	var b strings.Builder
	for _, g := range m.Groups {
		fmt.Fprintf(&b, "\n%s\n", on.Paint(screen.Strong, g.Title))
		for _, e := range g.Entries {
			b.WriteString(listing(on, e.Page, e.Page.Title))
		}
	}
	return b.String()
}

// Matches lists the best results of a search, names the words that it did not find, and shows the first result.
// It returns "" if there are no results.
func (m *Manual) Matches(query string, on screen.Screen) string {
	var b strings.Builder
	found := m.Search(query)
	isTerm := m.index().define(query) != nil
	for i, r := range found[:min(len(found), resultsListed)] {
		place := slices.Compact([]string{r.Title, r.Heading})
		b.WriteString(listing(on, m.Pages[r.Page], strings.Join(place, ": ")))
		if i == 0 && isTerm {
			b.WriteString(screen.Wrap(r.Excerpt+".", strings.Repeat(" ", nameWidth+3), widthOf(on)) + "\n")
		}
	}
	if len(found) == 0 || isTerm {
		return b.String()
	}
	page := m.Pages[found[0].Page]
	_, anchor, _ := strings.Cut(found[0].Link, "#")
	if missing := m.index().unmentioned(query); len(missing) > 0 {
		fmt.Fprintf(&b, "\nNo page mentions \"%s\".\n", strings.Join(missing, `" or "`))
		if anchor == page.Sections[0].Anchor { // the whole page would push that line off the screen
			return b.String()
		}
	}
	return b.String() + "\n" + m.sectionText(page, anchor, on)
}

// SectionText lays out the section that a page's name and a heading identify, as in "sql joins" or "sql#joins".
// It returns "" if there is none.
func (m *Manual) SectionText(topic string, on screen.Screen) string {
	name, heading, _ := strings.Cut(strings.Replace(topic, "#", " ", 1), " ")
	p := m.Page(name)
	if p == nil {
		return ""
	}
	anchor := newAnchor(heading, map[string]bool{})
	if slices.ContainsFunc(p.forTerminal().Sections, func(s Section) bool { return s.Anchor == anchor }) {
		return m.sectionText(p, anchor, on)
	}
	return ""
}

// sectionText lays out a section with its subsections.
func (m *Manual) sectionText(p *Page, anchor string, on screen.Screen) string {
	visible := p.forTerminal()
	first := slices.IndexFunc(visible.Sections, func(s Section) bool { return s.Anchor == anchor })
	if first <= 0 {
		return m.Text(p, on)
	}
	section := visible.Sections[first]
	end := len(visible.source)
	later := visible.Sections[first+1:]
	if next := slices.IndexFunc(later, func(s Section) bool { return s.Level <= section.Level }); next >= 0 {
		end = later[next].offset
	}
	return m.layOut(parsePage(p.path, visible.source[section.offset:end]), on)
}

func listing(on screen.Screen, p *Page, description string) string {
	return fmt.Sprintf("  %s %s\n", on.Paint(screen.Typed, fmt.Sprintf("%-*s", nameWidth, p.Name)), description)
}

// Text lays out a page. A terminal cannot follow links, so the text ends with the names of the linked pages.
func (m *Manual) Text(p *Page, on screen.Screen) string { return m.layOut(p.forTerminal(), on) }

func (m *Manual) layOut(p *Page, on screen.Screen) string {
	text := on.Markdown(m.withTargets(p).withoutWideTables(widthOf(on)))
	var related []string
	for _, link := range linksIn(p.document) {
		if page, _ := m.target(link); page != nil && page.path != p.path && !slices.Contains(related, page.Name) {
			related = append(related, page.Name)
		}
	}
	if len(related) > 0 {
		text += screen.Wrap("Related pages: "+strings.Join(related, ", "), "", widthOf(on)) + "\n"
	}
	return text
}

var markdownLink = regexp.MustCompile(`\[([^\[\]]*)\]\(([^()\s]+)\)`)

// withTargets adds its target to each link whose text does not name it: a page's name, or a path in the repository.
func (m *Manual) withTargets(p *Page) *Page {
	targets := map[string]string{}
	for _, link := range linksIn(p.document) {
		file, _, _ := strings.Cut(destination(link), "#")
		if page, _ := m.target(link); page != nil {
			targets[destination(link)] = page.Name
		} else if path, inRepository := strings.CutPrefix(file, "/"); inRepository {
			targets[destination(link)] = path
		}
	}
	source := markdownLink.ReplaceAllStringFunc(p.Source(), func(link string) string {
		parts := markdownLink.FindStringSubmatch(link)
		target := targets[p.resolve(parts[2])]
		if strings.Contains(strings.ToLower(parts[1]), strings.ToLower(target)) { // as for any link without a target
			return link
		}
		return link + " (`" + target + "`)"
	})
	return parsePage(p.path, []byte(source))
}

// withoutWideTables returns the page's Markdown, with a list in place of each table that would not fit.
func (p *Page) withoutWideTables(width int) string {
	var b strings.Builder
	copied := 0
	for n := p.document.FirstChild(); n != nil; n = n.NextSibling() {
		table, ok := n.(*tableast.Table)
		if !ok || p.leadingWidth(table)+lastColumn <= width {
			continue
		}
		rows := screen.TableRows(table)
		firstRow := cellSource(rows[0].FirstChild())[0].Start
		lastRow := cellSource(rows[len(rows)-1].FirstChild())[0].Start
		b.Write(p.source[copied : bytes.LastIndexByte(p.source[:firstRow], '\n')+1])
		b.WriteString(p.asList(table))
		restOfLine, _, _ := bytes.Cut(p.source[lastRow:], []byte("\n"))
		copied = lastRow + len(restOfLine)
	}
	b.Write(p.source[copied:])
	return b.String()
}

// leadingWidth estimates the width of all columns but the last.
func (p *Page) leadingWidth(table *tableast.Table) (sum int) {
	const gap = 2
	widths := make([]int, table.FirstChild().ChildCount()-1)
	for _, row := range screen.TableRows(table) {
		cell := row.FirstChild()
		for i := range widths {
			widths[i] = max(widths[i], len(p.textOf(cell)))
			cell = cell.NextSibling()
		}
	}
	for _, width := range widths {
		sum += width + gap
	}
	return sum
}

func (p *Page) asList(table *tableast.Table) string {
	var b strings.Builder
	headings := p.cells(table.FirstChild())
	for _, row := range screen.TableRows(table)[1:] {
		for i, cell := range p.cells(row) {
			label := ""
			if headings[i] != "" {
				label = headings[i] + ": "
			}
			if i == 0 {
				fmt.Fprintf(&b, "- %s%s\n", label, cell)
			} else if cell != "" {
				fmt.Fprintf(&b, "  - %s%s\n", label, cell)
			}
		}
	}
	return b.String()
}

func cellSource(cell ast.Node) []text.Segment { return cell.(ast.BlockNode).Source() }

// cells returns the Markdown of a row's cells.
func (p *Page) cells(row ast.Node) (all []string) {
	for cell := row.FirstChild(); cell != nil; cell = cell.NextSibling() {
		all = append(all, strings.ReplaceAll(text.NewLines(cellSource(cell)).Str(p.source), `\|`, "|"))
	}
	return all
}
