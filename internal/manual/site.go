package manual

import (
	"bytes"
	"embed"
	"encoding/json"
	"fmt"
	"html/template"
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/yuin/goldmark/ast"
)

var (
	//go:embed static
	static embed.FS
	//go:embed page.html
	pageTemplate string
)

// Site returns the site's files by name. Its links are relative, so it works under any prefix and from a disk.
// Links to files outside docs/ lead below sourceURL; if that is empty, they become text that names the file.
func (m *Manual) Site(sourceURL string) (map[string][]byte, error) {
	index, err := json.Marshal(m.index())
	if err != nil {
		return nil, err
	}
	// A script, because a page that was opened from a disk cannot fetch JSON.
	site := map[string][]byte{"search-index.js": fmt.Appendf(nil, "useIndex(%s);\n", index)}
	for pattern, files := range map[string]fs.FS{"static/*": static, "*.png": m.files, "*.svg": m.files} {
		names, err := fs.Glob(files, pattern)
		if err != nil {
			return nil, err
		}
		for _, name := range names {
			if site[path.Base(name)], err = fs.ReadFile(files, name); err != nil {
				return nil, err
			}
		}
	}
	layout, err := template.New("page").Parse(pageTemplate)
	if err != nil {
		return nil, err
	}
	for _, p := range m.Pages {
		if site[p.File()], err = m.render(layout, p, sourceURL); err != nil {
			return nil, fmt.Errorf("render docs/%s.md: %w", p.Name, err)
		}
	}
	return site, nil
}

func (m *Manual) render(layout *template.Template, p *Page, sourceURL string) ([]byte, error) {
	document := parsePage(p.Name, p.source).document // a copy, whose links can be changed
	for _, link := range linksIn(document) {
		m.relink(link, sourceURL)
	}
	var body, out bytes.Buffer
	if err := markdown().Renderer().Render(&body, p.source, document); err != nil {
		return nil, err
	}
	err := layout.Execute(&out, struct {
		Page      *Page
		Groups    []Group
		OpenGroup int
		Body      template.HTML // goldmark escapes text and omits raw HTML
	}{
		Page: p, Groups: m.Groups, Body: template.HTML(body.String()),
		OpenGroup: max(0, slices.IndexFunc(m.Groups, func(g Group) bool { return g.Has(p) })),
	})
	return out.Bytes(), err
}

// relink makes a link between the repository's files work in the site.
func (m *Manual) relink(link *ast.Link, sourceURL string) {
	page, anchor := m.target(link)
	file, outside := strings.CutPrefix(string(link.Destination), "../")
	switch {
	case page != nil:
		link.Destination = []byte(page.File() + anchor)
	case outside && sourceURL != "":
		link.Destination = []byte(strings.TrimSuffix(sourceURL, "/") + "/" + file)
	case outside:
		label := ast.NewEmphasis(1)
		label.SetAttributeString("title", file+" in kuberow's source")
		for link.HasChildren() {
			label.AppendChild(label, link.FirstChild())
		}
		link.Parent().ReplaceChild(link.Parent(), link, label)
	}
}
