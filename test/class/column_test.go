//go:build linux

package class

import (
	"encoding/json"
	"flag"
	"fmt"
	"strconv"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"kuberow/walkthrough/classroom/lesson"
)

// Lesson 14's task includes YAML. Lesson 19 is also solved. Lesson 44 has wide YAML.
var lessons = flag.String("lessons", "14,19,44", "the lessons for TestLessonColumn, or all")

// columnFaults lists what a student could not read. The newest reply must be in view from the heading that is its
// argument, or from its top, to its end. Only the closing text may be longer than the pane.
const columnFaults = `(start => {
	const $ = selector => document.querySelector(selector), box = e => e.getBoundingClientRect();
	const pane = box($('#text')), newest = $('#text article:last-child'), faults = [];
	const heading = start ? [...newest.querySelectorAll('h1, h2')].find(h => h.innerText === start)
		: newest.firstElementChild;
	if (!heading || box(heading).top < pane.top || box(heading).bottom > pane.bottom) faults.push('hidden: ' + start);
	const hidden = box(newest.lastElementChild).bottom - pane.bottom;
	if (hidden > 0 && start !== 'Solved.') faults.push('the last ' + Math.ceil(hidden) + ' pixels are hidden');
	for (const e of document.querySelectorAll('#instructions, #instructions *:not(.spoken, #checked, .block *)')) {
		const isCut = e.clientWidth > 0 && e.scrollWidth > e.clientWidth + 1;
		if (isCut) faults.push('cut off: ' + e.textContent.slice(0, 80));
	}
	for (const code of document.querySelectorAll('#text pre, #text .command:not(:has(.continued))')) {
		const range = document.createRange();
		range.selectNodeContents(code.querySelector('code') ?? code);
		const rows = new Set([...range.getClientRects()].filter(r => r.width).map(r => Math.round(r.bottom))).size;
		if (rows > code.textContent.trimEnd().split('\n').length) faults.push('wrapped: ' + code.textContent);
	}
	faults.push(...$('#checks').innerText.match(/.*(\{"|\["|\\[rnt]).*/g) ?? []);
	const [, passed, checks] = /(\d+) of (\d+) checks/.exec($('#position').innerText) ?? [0, 1, 1];
	if (Math.abs($('#progress').position - passed / checks) > .01) faults.push('the bar is wrong');
	return faults.join('\n');
})(%q)`

func (b *tab) read(heading, name string) {
	b.t.Helper()
	// A notice that appears later resizes the pane, which scrolls again a frame after that.
	eventually(b.t, name+" to be readable", func() (bool, any) {
		faults := b.eval(fmt.Sprintf(columnFaults, heading))
		return faults == "", faults
	})
	b.shoot(name)
	b.audit(name)
}

// beginExercise continues from a lesson's last explanation.
func (b *tab) beginExercise() {
	b.t.Helper()
	b.see("#reading", "Continue")
	b.click("#reading", "Continue")
	b.see("#position", "checks")
}

// TestLessonColumn reads each lesson's last explanation and its exercise on a small laptop. With the build tag "class",
// axe-core checks them too.
func TestLessonColumn(t *testing.T) {
	numbers := strings.Split(*lessons, ",")
	if *lessons == "all" {
		all, err := lesson.All()
		check(t, err)
		numbers = nil
		for _, l := range all {
			numbers = append(numbers, strconv.Itoa(l.Number))
		}
	}
	h := newHub(t, append(numbers, "--max-students", "100")...).start()
	browser := openTab(t, "about:blank")
	for i, number := range numbers {
		t.Run(number, func(t *testing.T) {
			ada := &student{client: (&hub{t: t, url: h.url}).newClient()} // which fails the subtest
			ada.must("join", map[string]string{"code": h.code, "name": "Ada " + number})
			ada.must("open", map[string]int{"assignment": i + 2})
			defer ada.must("restart", map[string]bool{"erase": true}) // which removes the container
			b := &tab{t, browser.ctx}
			defer b.do(chromedp.Navigate("about:blank")) // or the page would start another
			followLesson(b, ada)
			b.read("", "explanation-"+number)
			const early = `document.querySelector('#checks').checkVisibility() ||
				document.querySelector('#text').textContent.includes('Your turn')`
			b.await(early, "false")
			b.beginExercise()
			t.Log(b.eval(`[...document.querySelectorAll('#checks p')].map(p => p.innerText).join('\n')`))
			b.read("Your turn", "exercise-"+number)
			if number == "19" {
				solveProbes(b, ada)
			}
		})
	}
}

// followLesson types the guided commands. To save time, the page is open only for the last.
func followLesson(b *tab, s *student) {
	var me struct{ Link string }
	check(b.t, json.Unmarshal([]byte(s.must("me", nil)), &me))
	s.connect()
	s.awaitView(`"guessing":true`)
	s.must("action", map[string]string{"action": "guess"})
	s.awaitView(`"guessing":false`)
	for status := s.view().Status; status.Checks == 0; status = s.view().Status {
		if status.Step == status.Steps-1 {
			b.do(chromedp.Navigate(me.Link))
			b.see("#position", "Step")
		}
		commands := s.commands()
		out := s.runScript(commands[len(commands)-1])
		eventually(b.t, "the next step", func() (bool, any) { return s.view().Status.Step > status.Step, out })
	}
	b.see("#reading", "Continue")
}

// visit follows a link to a part of the lesson, whose first element must then be in view.
func (b *tab) visit(link, element string) {
	b.t.Helper()
	b.click("#parts", link)
	b.await(`(e => e.closest('article') === document.activeElement && e.offsetTop >= e.offsetParent.scrollTop &&
		e.offsetTop + e.offsetHeight <= e.offsetParent.scrollTop + e.offsetParent.clientHeight)(`+element+`)`, "true")
}

func solveProbes(b *tab, s *student) {
	b.await(`document.activeElement === room.screen.terminal.textarea`, "true")
	b.do(chromedp.Reload()) // the page remembers Continue
	b.see("#position", "checks")
	b.read("Your turn", "reloaded")

	patch := func(probe string) {
		s.runScript(`kubectl patch $(kubectl get deployment -o name) --type json ` +
			`-p '[{op: add, path: /spec/template/spec/containers/0/` + probe + `}]'; kuberow clock +90s`)
	}
	patch("livenessProbe/initialDelaySeconds, value: 70")
	b.click("#actions", "Hint")
	b.see("#text", "Hint for:")
	const task = `[...document.querySelectorAll('#text h2')].at(-1)`
	b.visit("Last explanation", task+`.parentElement.firstElementChild`)
	b.visit("Task", task)
	b.click("#actions", "Check")
	b.await(`document.querySelector('#actions').ariaBusy === null`, "true")
	b.see("#position", "3 of")
	b.shoot("failed-check")
	b.audit("a failed check")

	patch("readinessProbe, value: {tcpSocket: {port: 80}}")
	b.see("#position", "Solved")
	b.await(`/rows|You wrote/.test(document.querySelector('#text article:last-child').innerText)`, "false")
	b.read("Solved.", "solved")
}
