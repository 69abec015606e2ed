package manual

import (
	"slices"
	"strings"

	"github.com/yuin/goldmark/v2/ast"
	tableast "github.com/yuin/goldmark/v2/extension/ast"
)

// glossaryPage has tables whose rows are a term, its definition, and a link to the page that teaches it.
const glossaryPage = "vocabulary"

// definition is the first result of a search for a term of the glossary.
type definition struct {
	Result   Result   `json:"result"`
	Keys     []string `json:"keys"`     // the glossaryKey of the term, and of its possible plurals
	TaughtIn int      `json:"taughtIn"` // position in Manual.Pages; -1 if the manual lacks that page
	Section  string   `json:"section"`  // the Result.Link that teaches it, if the glossary links to a heading
}

// glossaryKey is the same for "resourceVersion" and "What is a resource version?". It does not use stems, which would
// take "generate" for "generation".
func glossaryKey(text string) string { return strings.Join(keywords(text), "") }

func (m *Manual) definitions() []definition {
	all := []definition{}
	glossary := m.Page(glossaryPage)
	if glossary == nil {
		return all
	}
	for _, n := range descendants(glossary.document) {
		if n.Kind() == tableast.KindTableRow && n.ChildCount() == 3 {
			all = append(all, m.parseDefinition(glossary, n))
		}
	}
	return all
}

func (m *Manual) parseDefinition(glossary *Page, row ast.Node) definition {
	term := glossary.textOf(row.FirstChild())
	key := glossaryKey(term)
	d := definition{
		Result: Result{
			Page: slices.Index(m.Pages, glossary), Title: glossary.Title, Link: glossary.File(),
			Heading: term, Excerpt: glossary.textOf(row.FirstChild().NextSibling()),
		},
		Keys:     []string{key, key + "s", key + "es", strings.TrimSuffix(key, "y") + "ies"},
		TaughtIn: -1,
	}
	if links := linksIn(row.LastChild()); len(links) > 0 {
		page, anchor := m.target(links[0])
		if anchor != "" {
			d.Section = page.File() + anchor
		}
		d.TaughtIn = slices.Index(m.Pages, page)
	}
	return d
}

// define returns the definition that a query asks for, or nil.
func (x *index) define(query string) *definition {
	key := glossaryKey(query)
	for i, d := range x.Definitions {
		if slices.Contains(d.Keys, key) {
			return &x.Definitions[i]
		}
	}
	return nil
}

// promote puts the definition first, and then the section or page that teaches it.
func (x *index) promote(d *definition, found []Result) []Result {
	first := []Result{d.Result}
	if i := slices.IndexFunc(x.Results, func(r Result) bool { return r.Link == d.Section }); i >= 0 {
		first = append(first, x.Results[i])
	} else if i := slices.IndexFunc(found, func(r Result) bool { return r.Page == d.TaughtIn }); i >= 0 {
		first = append(first, found[i])
	}
	promoted := func(r Result) bool { return r.Page == d.TaughtIn || r.Page == d.Result.Page }
	return append(first, slices.DeleteFunc(found, promoted)...)
}
