package webui_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
)

func TestPageUsesTheWindow(t *testing.T) {
	event := fmt.Sprintf(`{"kind":"Event","metadata":{"name":"a"},"message":%q}`, strings.Repeat("long text ", 18))
	name := strings.Repeat("n", 200)
	s := newSaver(t, storeWith(t, "kubectl apply", "/registry/events/default/a", event,
		"/registry/configmaps/default/"+name, `{"kind":"ConfigMap","metadata":{"name":"`+name+`"}}`))
	b := open(t, s.url+"#kind=events")
	b.shows("#objects", "long text")
	resize := func(width int64) {
		b.do(chromedp.EmulateViewport(width, 800))
		b.until(fmt.Sprint(`sizes.window === `, width))
		s.expectEqual(fmt.Sprint("the page fits in ", width),
			b.ask(`document.documentElement.scrollWidth <= innerWidth`), "true")
	}
	resize(1920)
	s.expectEqual("the whole table is visible", b.ask(`(e => e.scrollWidth === e.clientWidth
		&& e.getBoundingClientRect().left >= 0 && e.getBoundingClientRect().right <= innerWidth)($('#rows pre'))`), "true")
	b.audit("a wide table")
	resize(1280)
	s.expectEqual("the table fills the window", b.ask(`$('#rows pre').clientWidth >= 1200`), "true")

	b.until(`($('#rows pre').scrollLeft = 100, $('#rows pre').scrollLeft === 100)`)
	b.ask(`go({ kind: 'configmaps' })`)
	b.shows("#objects", name)
	s.expectEqual("scroll position", b.ask(`$('#rows pre').scrollLeft`), "0")

	for _, width := range []int64{600, 390, 320} {
		resize(width)
		s.expectEqual(fmt.Sprint("reachable at ", width), b.ask(`['#manual', '#save', '#theme'].filter(id => {
			const box = $(id).getBoundingClientRect();
			return document.elementFromPoint(box.right - 2, box.top + box.height / 2) === $(id);
		})`), "#manual,#save,#theme")
	}
	b.audit("a phone")
}

func TestClickOutlastsARedraw(t *testing.T) {
	const prefix = "/registry/configmaps/default/"
	s := newSaver(t, storeWith(t, "kubectl apply", prefix+"z", `{"kind":"ConfigMap","metadata":{"name":"z"}}`))
	b := open(t, s.url+"#kind=configmaps")
	b.do(chromedp.EmulateViewport(1280, 1200))
	b.until(`!!$('#objects button') && !!$('.chip') && drawn.width === $('#lanes').clientWidth
		&& sizes.height === 1200 && !document.getAnimations().length`)
	var x, y float64
	_, err := fmt.Sscan(b.ask(`(box => box.x + 20 + ' ' + (box.y + 8))($('#objects button').getBoundingClientRect())`),
		&x, &y)
	s.must(err)

	b.do(chromedp.MouseEvent("mousePressed", x, y, chromedp.ButtonLeft, chromedp.ClickCount(1)))
	writeChain(s, "deployment-controller") // its rows come first, and its ripple is taller
	b.until(`state.total === 3`)
	b.do(chromedp.MouseEvent("mouseReleased", x, y, chromedp.ButtonLeft, chromedp.ClickCount(1)))
	b.shows("#row h3", "ConfigMap z")
	b.until(`document.querySelectorAll('#objects button').length === 3`)
}

func TestOneFieldIsNotFolded(t *testing.T) {
	b := open(t, newSaver(t, storeWith(t, "kubectl apply")).url)
	b.until(`!!state`)
	got := b.ask(`[10, 11].map(n => folded(Array(n).fill('<li></li>')).match(/\d+ more fields/) ?? 'all')`)
	if got != "all,2 more fields" {
		t.Errorf("10 and 11 fields are folded as %q", got)
	}
}
