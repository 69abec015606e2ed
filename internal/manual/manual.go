// Package manual presents the Markdown pages in docs/ in a terminal, and as a site with navigation and search.
// The web UI, the hub and make site all use the same static files. Nothing is parsed until it is first needed.
package manual

import (
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strings"
	"sync"
)

// indexPage lists the other pages, and so defines the navigation.
const indexPage = "README"

// Manual is a parsed docs directory.
type Manual struct {
	Pages  []*Page
	Groups []Group

	root  fs.FS
	files fs.FS // its docs directory
	index func() *index
}

var builtin = func() (*Manual, error) { return nil, errors.New("this program was built without the manual") }

// Register sets the files of the built-in manual. Only main calls it, before it runs a command.
func Register(root fs.FS) {
	builtin = sync.OnceValues(func() (*Manual, error) { return Load(root) })
}

// Builtin returns the manual that is part of the binary.
func Builtin() (*Manual, error) { return builtin() }

// Load parses the docs directory of root.
func Load(root fs.FS) (*Manual, error) {
	files, err := fs.Sub(root, "docs")
	if err != nil {
		return nil, err
	}
	names, err := fs.Glob(files, "*.md")
	if err != nil {
		return nil, err
	}
	m := &Manual{root: root, files: files}
	for _, name := range names {
		source, err := fs.ReadFile(files, name)
		if err != nil {
			return nil, err
		}
		m.Pages = append(m.Pages, parsePage(strings.TrimSuffix(name, ".md"), source))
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
		names, _ := fs.Glob(m.root, "examples/*.yaml") // the pattern is valid
		return "", fmt.Errorf("%s is not in the binary, which has %s", name, strings.Join(names, ", "))
	}
	return string(text), nil
}

// Page returns the page with a name such as sql or docs/sql.md, or nil.
func (m *Manual) Page(name string) *Page {
	name = strings.TrimSuffix(strings.TrimPrefix(name, "docs/"), ".md")
	if i := slices.IndexFunc(m.Pages, func(p *Page) bool { return strings.EqualFold(p.Name, name) }); i >= 0 {
		return m.Pages[i]
	}
	return nil
}
