//go:build linux

package class

import (
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
)

func TestLessonPageOnASmallLaptop(t *testing.T) {
	h := newHub(t, "2").start()
	h.join("Ada")
	b := openTab(t, h.columns(h.teacher.must("teacher/links.csv", nil), "link")[0])
	b.do(chromedp.EmulateViewport(1024, 520)) // too low for the opening text
	b.await(screenOf("room.screen"), "lesson 2 $")
	b.await(`document.activeElement.id`, "guess")
	b.await(`(text => [text.querySelector('h1'), text.querySelector('p:last-child')].every(part => {
		const pane = text.getBoundingClientRect(), box = part.getBoundingClientRect();
		return box.top >= pane.top && box.bottom <= pane.bottom + 1;
	}))(document.querySelector('#text'))`, "true")
	b.shoot("small-guess")
	b.audit("small-guess")
	b.do(chromedp.EmulateViewport(1024, 640))
	b.click("#guessing", "Continue")

	b.await(`document.querySelector('#overlay').hidden`, "true")
	b.see(".command", "kubectl get pods")
	b.eval(`[1, 2].map(() => document.querySelector('.command').click())`)
	b.enter()
	b.see("#position", "Step 2")
	if screen := b.eval(screenOf("room.screen")); strings.Count(screen, "kubectl get pods") != 1 {
		t.Errorf("after two clicks, the terminal shows:\n%s", screen)
	}

	b.followSteps(2, 7)
	b.beginExercise()
	b.answer(true)
	b.click("#actions", "Undo all")
	b.see("#text", "Your changes were undone")
	b.see("#text article:last-child", "Your turn")
	b.see("#text", "it was replaced")
	b.see("#to-explanation", "Last explanation")
	b.shoot("undone")
	b.audit("undone")
}

func TestBackReturnsToTheSearchResults(t *testing.T) {
	b := openTab(t, newHub(t).start().url+"docs/")
	for range 2 { // the second search starts on the page of its result
		b.eval(`(searchBox.value = 'starting over', searchBox.dispatchEvent(new Event('input')))`)
		b.see("#search-results", "Best matches")
		b.eval(`document.querySelector('#search-results a').click()`)
		b.await(`location.hash !== '' && resultPane.hidden`, "true")
		result := b.eval(`location.pathname`)
		b.eval(`history.back()`)
		b.await(`searchBox.value`, "starting over")
		b.see("#search-results", "Best matches")
		b.do(chromedp.Navigate(b.eval(`location.origin`) + result))
	}
}
