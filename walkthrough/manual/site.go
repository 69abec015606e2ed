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

	"github.com/yuin/goldmark/v2/ast"
	"github.com/yuin/goldmark/v2/extension"
	"github.com/yuin/goldmark/v2/renderer/html"
	"github.com/yuin/goldmark/v2/text"

	"kuberow/walkthrough/manual/book"
	"kuberow/walkthrough/manual/passage"
)

var (
	//go:embed static
	static embed.FS
	//go:embed page.html
	pageTemplate string
)

const previewImage = "page-wide.png"

// OpenStatic opens one of the site's scripts or style sheets, for the web UI to share it.
func OpenStatic(name string) (fs.File, error) { return static.Open("static/" + name) }

// Edition says what surrounds a copy of the site. With the zero value, the pages stand alone.
type Edition struct {
	// SourceURL is where the repository's files are. Without it, a link to one becomes text that names the file.
	SourceURL string
	// SQLBox is set if the web UI is in the parent directory, and can run the book's queries.
	SQLBox bool
	// Hosted selects the words for a class; see package passage.
	Hosted bool
	// Databases has the file for each query of each chapter, by page name. The caller adds these files and sql.js.
	Databases map[string][]string
	// Timelines names a saved page of the web UI for README and some chapters, by page name. The caller adds them.
	Timelines map[string]string
	// URL is where the site is published. Most link previews need it to find their image.
	URL string
}

// Site returns the site's files by name. Its links are relative, so it works under any prefix and from a disk.
func (m *Manual) Site(edition Edition) (map[string][]byte, error) {
	index, err := json.Marshal(m.index())
	if err != nil {
		return nil, err
	}
	// A script, because a page that was opened from a disk cannot fetch JSON.
	site := map[string][]byte{"search-index.js": fmt.Appendf(nil, "useIndex(%s);\n", index)}
	for _, files := range []fs.FS{static, m.root} {
		for _, name := range glob(files, "static/*", "docs/*.png", "docs/*.svg", book.Dir+"/*.svg") {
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
		if site[p.File()], err = m.render(layout, p, edition); err != nil {
			return nil, fmt.Errorf("render %s: %w", p.path, err)
		}
	}
	return site, nil
}

// pageData is what page.html shows.
type pageData struct {
	Page         *Page
	Groups       []Group
	OpenGroup    int
	Body         template.HTML // goldmark escapes text and omits raw HTML
	Next         *Entry
	Runnable     bool
	Mystery      bool
	Timeline     string
	PreviewImage string
}

func (m *Manual) render(layout *template.Template, p *Page, edition Edition) ([]byte, error) {
	source := p.source
	if edition.Hosted {
		source = []byte(passage.Hosted(p.Source()))
	}
	document := parsePage(p.path, source).document // a copy, whose links can be changed
	for _, link := range linksIn(document) {
		m.relink(link, edition.SourceURL)
	}
	data := pageData{Page: p, Groups: m.Groups, Runnable: len(edition.Databases[p.Name]) > 0}
	data.OpenGroup = max(0, slices.IndexFunc(m.Groups, func(g Group) bool { return g.Has(p) }))
	data.Mystery = p.Name == book.Mystery
	data.Timeline = edition.Timelines[p.Name]
	data.PreviewImage = previewImage
	if edition.URL != "" {
		data.PreviewImage = strings.TrimSuffix(edition.URL, "/") + "/" + previewImage
	}
	options := []html.Option{html.WithExtensions(extension.NewTableHTMLRenderer())}
	if p.InBook() {
		data.Next = m.Groups[data.OpenGroup].after(p)
		chapter := &chapterRenderer{
			layout: layout, sqlBox: edition.SQLBox, databases: edition.Databases[p.Name], timeline: data.Timeline,
		}
		options = append(options, chapter.option())
	}
	var body, out bytes.Buffer
	if err := html.New(options...).Render(&body, source, document); err != nil {
		return nil, err
	}
	data.Body = template.HTML(focusable.Replace(body.String()))
	err := layout.Execute(&out, data)
	return out.Bytes(), err
}

// focusable lets a keyboard scroll wide blocks.
var focusable = strings.NewReplacer("<pre>", `<pre tabindex="0">`, "<table>", `<table tabindex="0">`)

// relink makes a link between the repository's files work in the site.
func (m *Manual) relink(link *ast.Link, sourceURL string) {
	page, anchor := m.target(link)
	file, outside := strings.CutPrefix(destination(link), "/")
	switch {
	case page != nil:
		setDestination(link, page.File()+anchor)
	case outside && sourceURL != "":
		setDestination(link, strings.TrimSuffix(sourceURL, "/")+"/"+file)
	case outside:
		label := ast.NewEmphasis()
		label.SetAttribute("title", text.NewMultiLineValue(file+" in kuberow's source", text.IdentityDecoder))
		for link.HasChildren() {
			label.AppendChild(link.FirstChild())
		}
		link.Parent().ReplaceChild(link, label)
	}
}
