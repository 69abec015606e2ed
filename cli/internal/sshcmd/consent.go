package sshcmd

import (
	"regexp"
	"sync"
	"sync/atomic"
)

// editorCommand matches a command line that asks for an editor, including kubectl edit.
var editorCommand = regexp.MustCompile(`(^|[\s;&|(])(vim?|nano|edit|edit-last-applied)\s`)

// editConsent watches the keys to tell whether the user asked for an editor. The node is not trusted with that,
// because a script can run vi from .bashrc, an alias or a background job.
type editConsent struct {
	mu   sync.Mutex // guards line
	line []byte

	asked   atomic.Bool // by the last line, and no editor has opened since
	refused atomic.Bool // since the last line
}

func (c *editConsent) Write(keys []byte) (int, error) {
	const interrupt, eraseLine, backspace = 0x03, 0x15, 0x7f
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, key := range keys {
		switch key {
		case '\r', '\n':
			c.asked.Store(editorCommand.Match(c.line))
			c.refused.Store(false)
			c.line = nil
		case interrupt, eraseLine:
			c.line = nil
		case backspace, '\b':
			c.line = c.line[:max(0, len(c.line)-1)]
		default:
			c.line = append(c.line, key)
		}
	}
	return len(keys), nil
}

// allows reports whether an editor may open. A refusal lasts until the next line, so that a loop cannot keep asking.
func (c *editConsent) allows(confirm func() bool) bool {
	if c.asked.Swap(false) {
		return true
	}
	allowed := !c.refused.Load() && confirm()
	c.refused.Store(!allowed)
	return allowed
}
