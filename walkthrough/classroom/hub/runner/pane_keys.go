package runner

import (
	"regexp"
	"slices"
)

// paneKeysScript passes F6 to the student's page, which cannot see the keys that are pressed in a sandboxed frame.
// It removes its element, so that the application's scripts and selectors find the document that they expect.
const paneKeysScript = `<script>document.currentScript.remove(); addEventListener('keydown', event => {
  if (event.key !== 'F6') return;
  event.preventDefault();
  parent.postMessage(event.shiftKey ? 'previous pane' : 'next pane', '*');
})</script>`

var documentStart = regexp.MustCompile(`(?i)^\s*<(!doctype|html)\b[^>]*>`)

// withPaneKeys adds the script to a complete HTML document. A fragment may be data for a script, so it stays as it is.
func withPaneKeys(page []byte) []byte {
	start := documentStart.Find(page)
	if start == nil {
		return page
	}
	return slices.Concat(start, []byte(paneKeysScript), page[len(start):])
}
