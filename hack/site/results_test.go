package main

import (
	"bytes"
	"encoding/json"
	"strings"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
)

// openCell presses keys in the result's first long cell, and returns the text of the dialog that opens.
func (b *browser) openCell(keys string) string {
	b.eval(`part('.cell[tabindex="0"]').focus()`)
	check(b.t, chromedp.Do(b.ctx, chromedp.KeyEvent(keys)))
	b.await(`document.querySelector('dialog[open]') !== null`)
	return b.eval(`document.querySelector('dialog pre').textContent`)
}

func (b *browser) closeCell() {
	check(b.t, chromedp.Do(b.ctx, chromedp.KeyEvent(kb.Escape)))
	b.await(`!document.querySelector('dialog') && document.activeElement.matches('.cell')`)
}

func (b *browser) exploreResults() {
	b.open("1-keys.html")
	b.choose(0)
	b.enter("SELECT * FROM kv")
	b.press()
	if b.eval(`[...part('tbody').rows].every(row => row.offsetHeight < 30)`) != "true" {
		b.t.Error("a row of kv takes several lines")
	}

	const object = `{"b":1767225600000000001,"1":[{},[],"<img src=x>, \"{\\"],"":{"a: b":null}}`
	var indented bytes.Buffer
	check(b.t, json.Indent(&indented, []byte(object), "", "  "))
	b.enter("VALUES ('a,' || char(10) || ' b', '[1]'), ('short', '" + object + "')")
	b.press()
	if got := b.openCell(kb.Enter); got != "a,\n b" {
		b.t.Errorf("the text opened as %q", got)
	}
	b.closeCell()
	if got := b.openCell(kb.ArrowRight + kb.ArrowDown + kb.Enter); got != indented.String() {
		b.t.Errorf("the object opened as\n%s\nwant\n%s", got, &indented)
	}
	b.audit("light")
	b.closeCell()

	b.eval(`part('.show-columns').click()`)
	b.await(`part('.columns')?.children.length === 8`)
	if got := b.eval(`part('.columns').textContent`); !strings.Contains(got, "raft_logidx, term, type") {
		b.t.Errorf("the columns are %q", got)
	}
	b.audit("light")
}

// watchTimeline waits until the page's frame shows a text, with nothing cut off or behind the timeline.
func (b *browser) watchTimeline(file, text string) {
	b.open(file)
	b.eval(`document.querySelector('iframe').scrollIntoView()`)
	b.await(`(page => page.querySelector('#lanes')?.textContent.includes('` + text + `')
		&& page.documentElement.scrollHeight <= frames[0].innerHeight)(frames[0].document)`)
}
