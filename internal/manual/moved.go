package manual

import (
	"bytes"
	"fmt"
	"slices"
)

// movedPrefix starts a file that has only a link to the page into which it was merged. The file keeps links to the
// repository working, and makes its name an alias in the terminal and the site.
const movedPrefix = "This page has moved to "

// resolveMoved replaces each moved page with an alias.
func (m *Manual) resolveMoved() error {
	hasMoved := func(p *Page) bool { return bytes.HasPrefix(p.source, []byte(movedPrefix)) }
	m.aliases = map[string]*Page{}
	for _, p := range m.Pages {
		if !hasMoved(p) {
			continue
		}
		var target *Page
		if links := linksIn(p.document); len(links) == 1 {
			target, _ = m.target(links[0])
		}
		if target == nil || hasMoved(target) {
			return fmt.Errorf("%s has moved, so it must have one link, to a current page", p.path)
		}
		m.aliases[p.Name] = target
	}
	m.Pages = slices.DeleteFunc(m.Pages, hasMoved)
	return nil
}
