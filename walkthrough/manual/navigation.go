package manual

import (
	"slices"

	"github.com/yuin/goldmark/v2/ast"
	tableast "github.com/yuin/goldmark/v2/extension/ast"
)

// guideHeading begins the part of the index page that lists the pages for a newcomer.
const guideHeading = "Guide"

// Group is a heading of the index page, with the pages that are listed below it.
type Group struct {
	Title   string
	Entries []Entry
}

// Entry is a list item or table row of the index page whose first link leads to another page.
type Entry struct {
	Label string
	Page  *Page
}

// Has reports whether the group lists a page.
func (g Group) Has(p *Page) bool {
	return slices.ContainsFunc(g.Entries, func(e Entry) bool { return e.Page == p })
}

// after returns the entry that follows a page, or nil.
func (g Group) after(p *Page) *Entry {
	for i := 1; i < len(g.Entries); i++ {
		if g.Entries[i-1].Page == p {
			return &g.Entries[i]
		}
	}
	return nil
}

// navigation reads the groups, and sets each page's summary and inGuide.
// The last groups have the pages that the index omits.
func (m *Manual) navigation() []Group {
	index := m.Page(indexPage)
	groups := []Group{{Title: index.Title}}
	inGuide := false
	for _, n := range descendants(index.document) {
		switch n.Kind() {
		case ast.KindHeading:
			groups = append(groups, Group{Title: index.textOf(n)})
			if heading, ok := n.(*ast.Heading); ok && heading.Level == 2 {
				inGuide = index.textOf(n) == guideHeading
			}
		case ast.KindListItem, tableast.KindTableRow:
			links := linksIn(n)
			if len(links) == 0 {
				continue
			}
			group := &groups[len(groups)-1]
			if page, _ := m.target(links[0]); page != nil && !group.Has(page) {
				group.Entries = append(group.Entries, Entry{index.textOf(links[0]), page})
				page.summary += index.textOf(n) + " "
				page.inGuide = page.inGuide || inGuide
			}
		}
	}
	lessons := Group{Title: "Lessons"}
	others := Group{Title: "Other pages"}
	for _, page := range m.Pages {
		if page.isLesson() {
			lessons.Entries = append(lessons.Entries, Entry{page.Title, page})
		} else if page != index && page.summary == "" {
			others.Entries = append(others.Entries, Entry{page.Title, page})
		}
	}
	return slices.DeleteFunc(append(groups, lessons, others), func(g Group) bool { return len(g.Entries) == 0 })
}
