//go:build linux && !class

package class

func (b *tab) audit(string) {}
func (b *tab) shoot(string) {}

// inspect checks only the page's width, because only make test-class installs axe-core.
func (b *tab) inspect(string) {
	b.t.Helper()
	b.await(`document.documentElement.scrollWidth <= innerWidth`, "true")
}
