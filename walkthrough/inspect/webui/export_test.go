package webui

import "time"

// LimitSave replaces the limits of a saved page.
func (p *Page) LimitSave(rows, bytes int, each time.Duration) {
	p.limits = saveLimits{rows, bytes, each}
}
