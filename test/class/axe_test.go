//go:build linux && class

package class

import (
	"os"

	"github.com/chromedp/chromedp"
)

const axeScript = "../../walkthrough/classroom/hub/web/node_modules/axe-core/axe.min.js"

// audit fails the test for each violation that axe-core finds in the page as it is now. It does not enter frames.
func (b *tab) audit(name string) {
	b.t.Helper()
	if b.eval(`typeof axe`) == "undefined" {
		source, err := os.ReadFile(axeScript)
		if err != nil {
			b.t.Fatalf("%v; make test-class installs axe-core", err)
		}
		_, err = chromedp.Run(b.ctx, chromedp.Evaluate[bool](string(source)+"\n;true"))
		check(b.t, err)
	}
	b.eval(`(window.violations = null, axe.run({ iframes: false, preload: false }).then(
		result => result.violations.flatMap(v => v.nodes.map(n => v.id + ' ' + n.target + ': ' + n.failureSummary)),
		error => [String(error)]).then(found => window.violations = found))`)
	b.await(`Array.isArray(violations)`, "true")
	if found := b.eval(`violations.join('\n')`); found != "" {
		b.t.Errorf("axe-core on the page %q:\n%s", name, found)
	}
}

// inspect audits and photographs the page on a tablet, held both ways, and on a laptop. It must not scroll sideways.
func (b *tab) inspect(name string) {
	b.t.Helper()
	for _, screen := range []struct {
		suffix        string
		width, height int64
	}{{"-portrait", 820, 1100}, {"-tablet", 1180, 740}, {"", 1366, 768}} {
		b.do(chromedp.EmulateViewport(screen.width, screen.height))
		b.await(`document.documentElement.scrollWidth <= innerWidth`, "true")
		// The pane makes its wide blocks focusable a frame after it is resized.
		b.await(`[...document.querySelectorAll('#text :is(pre, .scroll)')]
			.every(block => block.scrollWidth <= block.clientWidth || block.tabIndex === 0)`, "true")
		b.shoot(name + screen.suffix)
		b.audit(name + screen.suffix)
	}
}
