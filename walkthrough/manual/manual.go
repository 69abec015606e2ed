// Package manual presents the pages in docs/, the book and the lessons in a terminal, and as a site with navigation
// and search, for the web UI, the hub and make site. Nothing is parsed until it is first needed.
package manual

import (
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"slices"
	"strings"
	"sync"

	"kuberow/walkthrough/manual/book"
)

// indexPage lists the other pages, and so defines the navigation.
const indexPage = "README"

// Manual is the parsed pages.
type Manual struct {
	Pages  []*Page
	Groups []Group

	root  fs.FS
	index func() *index
}

var builtin = func() (*Manual, error) { return nil, errors.New("this program was built without the manual") }

// Register sets the files of the built-in manual. Only main calls it, before it runs a command.
func Register(root fs.FS) {
	builtin = sync.OnceValues(func() (*Manual, error) { return Load(root) })
}

// Builtin returns the manual that is part of the binary.
func Builtin() (*Manual, error) { return builtin() }

// glob returns the files that match any of some patterns, which must be valid.
func glob(root fs.FS, patterns ...string) (names []string) {
	for _, pattern := range patterns {
		matches, _ := fs.Glob(root, pattern) // fails only for an invalid pattern
		names = append(names, matches...)
	}
	return names
}

// Load parses the pages below the root of the repository.
func Load(root fs.FS) (*Manual, error) {
	m := &Manual{root: root}
	for _, file := range glob(root, "docs/*.md", book.Dir+"/*.md", lessonsDir+"/*/README.md") {
		source, err := fs.ReadFile(root, file)
		if err != nil {
			return nil, err
		}
		page := parsePage(file, source)
		if other := m.Page(page.Name); other != nil {
			return nil, fmt.Errorf("%s and %s have the same page name", other.path, file)
		}
		m.Pages = append(m.Pages, page)
	}
	if m.Page(indexPage) == nil {
		return nil, fmt.Errorf("docs/%s.md is missing", indexPage)
	}
	m.Groups = m.navigation()
	m.index = sync.OnceValue(m.buildIndex)
	return m, nil
}

// Example returns a manifest that the pages use, by a name such as examples/web.yaml.
func (m *Manual) Example(name string) (string, error) {
	text, err := fs.ReadFile(m.root, name)
	if err != nil {
		names := glob(m.root, "examples/*.yaml")
		return "", fmt.Errorf("%s is not in the binary, which has %s", name, strings.Join(names, ", "))
	}
	return string(text), nil
}

// MysteryDatabase returns the SQLite file of the book's mystery. Its schema and views may be an older build's.
func (m *Manual) MysteryDatabase() ([]byte, error) {
	file, err := m.root.Open(book.MysteryArchive)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	content, err := gzip.NewReader(file)
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", book.MysteryArchive, err)
	}
	return io.ReadAll(content)
}

// Page returns the page with a name such as sql or docs/sql.md, or nil.
func (m *Manual) Page(name string) *Page {
	name = strings.TrimSuffix(strings.TrimPrefix(name, "docs/"), ".md")
	if i := slices.IndexFunc(m.Pages, func(p *Page) bool { return strings.EqualFold(p.Name, name) }); i >= 0 {
		return m.Pages[i]
	}
	return nil
}
