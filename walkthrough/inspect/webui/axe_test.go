package webui_test

import (
	"fmt"
	"os"
)

const axeScript = "../../../hack/site/node_modules/axe-core/axe.min.js"

// audit fails the test for each violation that axe-core finds in the page as it is now, in both color schemes.
func (b *browser) audit(name string) {
	b.t.Helper()
	axe, err := os.ReadFile(axeScript)
	if err != nil {
		b.t.Fatalf("%v; make test-tools installs axe-core", err)
	}
	if b.ask(`typeof axe`) == "undefined" {
		b.ask("function () {" + string(axe) + "\n}()")
	}
	for _, colors := range []string{"dark", "light"} {
		b.ask(fmt.Sprintf(`document.documentElement.style.colorScheme = %q`, colors))
		b.until(`!document.getAnimations().length && !$('#loading').textContent`)
		b.ask(`(window.violations = null, axe.run({ preload: false }).then(
			result => result.violations.flatMap(v => v.nodes.map(n => n.target + ': ' + n.failureSummary)),
			error => [String(error)]).then(found => window.violations = found))`)
		b.until(`Array.isArray(violations)`)
		if found := b.ask(`violations.join('\n')`); found != "" {
			b.t.Errorf("axe-core on %s, %s:\n%s", name, colors, found)
		}
	}
}
