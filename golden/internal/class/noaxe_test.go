//go:build linux && !class

package class

// inspect checks only the page's width, because only make test-class installs axe-core.
func (b *tab) inspect(string) {
	b.t.Helper()
	b.await(`document.documentElement.scrollWidth <= innerWidth`, "true")
}
