package webui_test

import (
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
)

func TestExploringOnALaptop(t *testing.T) {
	s := serve(t)
	s.apply("web", 2)
	b := open(t, s.url+"/?key="+s.links[len(s.links)-1])
	b.do(chromedp.EmulateViewport(1280, 720))
	b.until(`drawn.ripple && !playing`)
	visible := func(selector string) string {
		return `(box => box && box.top >= 0 && box.right <= innerWidth && box.bottom <= $('footer').offsetTop)` +
			`($('` + selector + `')?.getBoundingClientRect())`
	}
	// A busy machine adds pauses to the ripple, so require room for its usual seven lines above the pods.
	b.until(`$('footer').offsetTop - $('.pod')?.getBoundingClientRect().bottom + $('#lanes').offsetHeight >= 364`)

	// A link to a query shows its result.
	b.ask(`location.hash = 'sql=SELECT+42'`)
	b.until(visible("#answer td"))

	b.ask(`$('#starthere').click()`)
	b.until(visible("#answer li button") + ` && $('#answer').scrollWidth === $('#answer').clientWidth`)
	b.ask(`$('#answer li button').click()`)
	b.until(`$('#answer table')?.textContent.includes('/registry/deployments/default/web')`)
	b.ask(`history.back()`)
	b.until(visible("#answer li button"))

	b.ask(`$('#listtables').click()`)
	b.until(`document.querySelectorAll('#answer [open] dt').length === 10`)
	b.ask(`$('#answer dt button').click()`)
	b.until(`$('#answer table')?.textContent.includes('mod_revision')`)

	b.ask(`$('#columns summary').click()`)
	b.until(`$('#columns dl')?.textContent.includes('raft_logidx, term')`)

	// A long value opens whole from the keyboard, and its cell has the focus again although the result has changed.
	b.ask(`go({ sql: "SELECT count(*), json_object('a', hex(zeroblob(3000)), 'z', '<b>') FROM deployments" })`)
	b.until(visible("#answer .json"))
	b.ask(`$('#answer .json').focus()`)
	b.do(chromedp.KeyEvent(kb.ArrowLeft + kb.Enter))
	b.until(`$('dialog pre')?.textContent.endsWith('",\n  "z": "<b>"\n}') && !view.at`)
	s.apply("other", 1)
	b.until(`$('#answer td').textContent === '2'`)
	b.do(chromedp.KeyEvent(kb.Escape))
	b.until(`!$('dialog') && document.activeElement === $('#answer .json')`)

	// Hold back every request, as a busy server does.
	b.ask(`(send => {
		const held = new Promise(resolve => { window.release = resolve; });
		window.fetch = (...args) => held.then(() => send(...args));
	})(fetch)`)
	b.ask(`go({ sql: 'SELECT 43' })`)
	b.until(`$('#loading').textContent === 'Loading…' && $('#answer').textContent === 'Running…'`)
	b.ask(`release()`)
	b.until(`$('#loading').textContent === '' && $('#answer td')?.textContent === '43'`)
}
