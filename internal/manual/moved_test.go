package manual

import (
	"bytes"
	"maps"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
)

func TestMovedPagesKeepTheirNames(t *testing.T) {
	m := load(t)
	site, err := m.Site(Edition{})
	check(t, err)
	for name, anchor := range map[string]string{
		"apply":               "code-tour",
		"class-grades":        "exports",
		"class-workbench":     "images",
		"release-notes":       "downgrading",
		"class-roster":        "single-sign-on",
		"how-tested":          "tested-engines-and-systems",
		"node-addons":         "pod-network",
		"upgrading-reference": "security-notices",
		"versions":            "what-is-checked",
		"writing-rules":       "contributing",
		"suites":              "cleanups",
	} {
		page := m.Page("docs/" + name + ".md")
		if page == nil || !slices.ContainsFunc(page.Sections, func(s Section) bool { return s.Anchor == anchor }) {
			t.Errorf("%s does not lead to a page with the section %s", name, anchor)
		}
		if !bytes.Contains(site[name+".html"], []byte(` id="`+anchor+`"`)) {
			t.Errorf("the site lacks %s.html#%s", name, anchor)
		}
		if slices.ContainsFunc(m.Pages, func(p *Page) bool { return p.Name == name }) {
			t.Errorf("%s is still listed", name)
		}
	}
}

func TestMovedPageNeedsATarget(t *testing.T) {
	for _, target := range []string{"nowhere", "[a missing page](gone.md)", "[itself](old.md)"} {
		files := maps.Clone(sample)
		files["docs/old.md"] = &fstest.MapFile{Data: []byte(movedPrefix + target)}
		if _, err := Load(files); err == nil || !strings.Contains(err.Error(), "docs/old.md") {
			t.Errorf("a move to %s: got error %v", target, err)
		}
	}
}
