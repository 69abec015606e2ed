//go:build linux && class

package class

import (
	"fmt"
	"net"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
)

func (b *tab) dispatch(method string, event map[string]any) {
	b.t.Helper()
	check(b.t, chromedp.FromContext(b.ctx).Target.Call(b.ctx, method, event, nil))
}

// hit presses a key that types nothing.
func (b *tab) hit(key string) {
	b.t.Helper()
	codes := map[string]int{"Tab": 9, "Enter": 13, "Home": 36, "F6": 117}
	for _, phase := range []string{"rawKeyDown", "keyUp"} {
		event := map[string]any{"type": phase, "key": key, "windowsVirtualKeyCode": codes[key]}
		b.dispatch("Input.dispatchKeyEvent", event)
	}
}

// reach presses a key until the focus is on an element that matches a selector.
func (b *tab) reach(key, selector string) {
	b.t.Helper()
	for range 20 {
		b.hit(key)
		if b.eval(fmt.Sprintf(`document.activeElement.matches(%q)`, selector)) == "true" {
			return
		}
	}
	b.t.Fatalf("%s does not lead to %s", key, selector)
}

func (b *tab) awaitShell(prompt string) {
	b.t.Helper()
	b.await(screenOf("room.screen"), prompt+" $")
	b.await(`document.querySelector('#overlay').hidden`, "true")
}

func openWorkbench(t *testing.T, address, code, prompt string) *tab {
	b := openTab(t, address)
	b.await(`document.activeElement.id`, "code")
	b.press(code + kb.Tab + "Ada Lovelace" + kb.Enter)
	if prompt != "playground" {
		b.click("#home", "Start")
	}
	b.awaitShell(prompt)
	return b
}

func TestWorkbenchFromTheKeyboard(t *testing.T) {
	h := newHub(t, "2", "repair").start()
	b := joinTab(t, h, "Ada Lovelace")
	b.reach("F6", "#assignment")
	b.press(kb.ArrowDown) // if this opened the lab, the lesson could not continue below
	b.see("#open", "Open")
	b.reach("Tab", "#account")
	b.press(kb.Enter)
	b.reach("Tab", "#reader")
	b.press(" ")
	b.inspect("settings")
	b.press(kb.Escape)
	b.reach("Tab", "#record-notice button")
	b.press(" ")

	for step := 1; step <= 7; step++ {
		b.see("#position", fmt.Sprint("Step ", step))
		b.reach("F6", "article")
		b.reach("Tab", ".command")
		b.press(" ")
		b.enter()
	}
	b.see("#reading", "Continue")
	b.inspect("explanation")
	b.reach("F6", "article")
	b.reach("Tab", "#continue")
	b.press(" ")
	b.see("#position", "2 of 4 checks")
	b.inspect("exercise")
	const answer = "kubectl label $(kubectl get pods -o name | head -1) app-"
	for _, key := range answer { // typeKeys would send the codes of Home and the arrows for $ and (
		b.dispatch("Input.dispatchKeyEvent", map[string]any{"type": "keyDown", "key": string(key), "text": string(key)})
	}
	b.await(screenOf("room.screen"), answer)
	b.enter()
	b.see("#position", "Solved")
	b.await(`document.querySelector('.xterm-accessibility-tree').textContent`, "unlabeled")

	b.reach("F6", "#assignment")
	b.press(kb.ArrowDown + kb.Enter)
	b.awaitShell("repair")
	b.do(chromedp.Reload())
	b.await(`document.querySelector('.xterm-accessibility-tree').textContent`, "repair $")
}

func TestWorkbenchText(t *testing.T) {
	h := newHub(t, "./week", "repair", "drill:7")
	h.kuberow("lesson", "new", "week")
	h.edit("week/README.md", "## Guess", "![A pod](<a pod.svg>) ![Lost](lost.png)\n\n## Guess")
	const picture = `<svg xmlns="http://www.w3.org/2000/svg" width="600" height="200" viewBox="0 0 6 2">` +
		`<rect width="6" height="2" fill="teal"/></svg>`
	check(t, os.WriteFile(filepath.Join(h.dir, "week/a pod.svg"), []byte(picture), 0o600))
	h.start()
	b := openWorkbench(t, h.url, h.code, "lesson 1")
	b.await(`document.querySelector('#text img[alt="A pod"]').naturalWidth`, "600")
	b.see("#text", `no image "lost.png"`)
	b.inspect("image")
	const wrongAdvice = `/\bexit\b|send (a|the) file|file to send/.test(document.querySelector('#text').innerText)`

	b.choose("assignment", "3")
	b.awaitShell("repair")
	b.click("#text", "kubectl get deployments")
	b.enter()
	b.await(screenOf("room.screen"), "UP-TO-DATE")
	b.await(`[...document.querySelectorAll('td .word')].every(name => name.getClientRects().length === 1)`, "true")
	b.eval(`document.querySelector('#text table').scrollIntoView()`)
	b.inspect("lab")
	b.run("kuberow lab submit; ls")
	b.see("#submitted", "Submitted")
	b.await(screenOf("room.screen")+`.includes('handin')`, "false")
	b.await(wrongAdvice, "false")

	b.choose("assignment", "4")
	b.awaitShell("drill 7")
	b.await(`document.querySelector('#ripple').hidden`, "true")
	b.run("kuberow diagnose")
	eventually(t, "the hint to be recorded", func() (bool, any) {
		status, export := h.teacher.send("api/teacher/grades.csv", nil)
		if status != http.StatusOK { // the lab is being graded
			return false, export
		}
		hints := h.columns(export, "assignment", "hints")
		return hints[len(hints)-1] == "drill-7|1", hints
	})
	b.eval(`window.confirm = () => true`)
	b.click("#actions", "Solution")
	b.see("#text", "One way to fix it")
	b.eval(`document.querySelector('.command').click()`)
	b.enter()
	b.see("#text", "Your fix")
	b.await(`document.querySelector('#ripple').hidden`, "false")
	b.await(`[...document.querySelectorAll('#text pre')].every(e => e.scrollWidth <= e.clientWidth)`, "true")
	b.await(wrongAdvice, "false")
	b.inspect("drill")

	ripple := b.eval(`document.querySelector('#ripple').dataset.address`) // scripts cannot reach into the frame
	b.do(chromedp.EmulateViewport(290, 700), chromedp.Navigate(ripple))
	b.see("#title", "kubectl")
	b.await(`(names => names.length > 3 && names.every(name => {
		const label = name.nextElementSibling.getBoundingClientRect(), writer = name.getBoundingClientRect();
		return label.right <= writer.left + 1 || label.bottom <= writer.top + 1;
	}))([...document.querySelectorAll('#lanes .by')])`, "true")
	b.await(`!document.querySelector('#lanes .future') && document.getAnimations().length === 0`, "true")
	b.await(`document.querySelector('#live').innerText + document.querySelectorAll('#lanes .more').length`, "Live0")
	b.shoot("ripple")
	b.audit("ripple")
}

func TestWorkbenchTools(t *testing.T) {
	h := newHub(t).start()
	b := openWorkbench(t, h.url, h.code, "playground")
	writeManifest(b)
	transferFiles(b)
	b.click("#tools", "Terminal 2")
	b.await(screenOf("room.terminals.second"), "playground $")
	b.eval(`room.terminals.paste('kubectl get pods --watch\n')`)
	b.run("k apply -f site.yaml; k wait --for condition=Ready pod/site")
	b.await(screenOf("room.terminals.second"), "Running")
	showApplication(b)
	resizePanes(b)
}

// writeManifest types no indentation but one Tab.
func writeManifest(b *tab) {
	b.eval(`window.prompt = () => 'app.yaml'`)
	b.click("#tools", "New")
	b.await(`document.activeElement.className`, "cm-content")
	for i, line := range []string{"spec:", "containers:", "- name: web", `image: "nginx" # quoted`, "more"} {
		if i > 0 {
			b.hit("Enter")
		}
		b.dispatch("Input.insertText", map[string]any{"text": line})
		b.see("#editor", line)
	}
	for _, key := range []string{"Tab", "Home", "Home", "Enter"} { // the last three push the line down
		b.hit(key)
	}
	b.see(".tok-propertyName", "spec")
	b.see(".tok-comment", "# quoted")
}

func transferFiles(b *tab) {
	dir := b.t.TempDir()
	allowDownloads(b, dir)
	site, err := filepath.Abs("testdata/site.yaml")
	check(b.t, err)
	b.run("echo old >site.yaml")
	b.click("#tools", "Upload, download")
	b.see("#downloads", "site.yaml")
	b.eval(`window.confirm = question => window.asked = question`)
	b.do(chromedp.SetUploadFiles("#picker", []string{site}))
	b.see("#transferred", "Uploaded site.yaml")
	b.await(`asked`, "Replace site.yaml")
	b.inspect("files")
	b.click("#downloads", "Download")
	eventually(b.t, "the manifest", func() (bool, any) {
		const want = "spec:\n  containers:\n    - name: web\n      image: \"nginx\" # quoted\n\n        more"
		got, _ := os.ReadFile(filepath.Join(dir, "app.yaml"))
		return string(got) == want, string(got)
	})
	b.click("#transfer", "Close")
}

func showApplication(b *tab) {
	b.eval(`addEventListener('message', event => window.report = event.data)`)
	b.click("#side", "Application")
	b.await(`report`,
		"origin=null style=rgb(0, 100, 0) own=200 cookie=blocked storage=blocked parent=blocked hub=blocked")
	b.choose("files", "site.yaml")
	b.see("#editor", "ConfigMap")
	b.inspect("application")
	b.eval(`document.documentElement.style.colorScheme = 'dark'`)
	b.shoot("dark")
	b.audit("dark")
	b.eval(`document.querySelector('#application').contentWindow.postMessage('follow the link', '*')`)
	b.await(`report`, "second page")

	b.click("#address", "Load")
	b.await(`report`, "origin=null")
	eventually(b.t, "the application to pass on F6", func() (bool, any) {
		b.eval(`document.querySelector('#application').focus()`) // the frame's process gets it a moment later
		b.pressF6(false)
		return b.eval(`report`) == "next pane", b.eval(`document.activeElement.id`)
	})
	b.await(`document.activeElement.id`, "assignment")
}

func resizePanes(b *tab) {
	const handle = `document.querySelector('[aria-controls=side]')`
	x, err := strconv.Atoi(b.eval(handle + `.offsetLeft + 2`))
	check(b.t, err)
	for _, phase := range []string{"mousePressed", "mouseMoved", "mouseReleased"} {
		if phase == "mouseMoved" {
			x -= 137 // a tenth of the page
		}
		b.dispatch("Input.dispatchMouseEvent", map[string]any{"type": phase, "x": x, "y": 300, "button": "left"})
	}
	b.await(handle+`.ariaValueNow`, "35")
	b.eval(handle + `.focus()`)
	b.press(kb.ArrowLeft)
	b.await(handle+`.ariaValueNow`, "37")
	b.await(`room.screen.terminal.cols < 70`, "true")
	b.run("echo size $(stty size)")
	b.await(screenOf("room.screen"), b.eval(`(t => ['size', t.rows, t.cols].join(' '))(room.screen.terminal)`))
	b.do(chromedp.Reload())
	b.await(handle+`.ariaValueNow`, "37")
	b.await(screenOf("room.terminals.second"), "Running")
}

// lossyProxy forwards to the hub. While dropping is set, it discards all data and closes nothing, like a dead network.
func lossyProxy(t *testing.T, h *hub, dropping *atomic.Bool) string {
	target, err := url.Parse(h.url)
	check(t, err)
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	check(t, err)
	t.Cleanup(func() { _ = listener.Close() })
	forward := func(to, from net.Conn) {
		defer func() { _ = to.Close() }()
		for buffer := make([]byte, 32<<10); ; {
			n, err := from.Read(buffer)
			if err != nil {
				return
			}
			if !dropping.Load() {
				_, _ = to.Write(buffer[:n])
			}
		}
	}
	go func() {
		for {
			browser, err := listener.Accept()
			if err != nil {
				return
			}
			if server, err := net.Dial("tcp", target.Host); err == nil {
				go forward(server, browser)
				go forward(browser, server)
			}
		}
	}()
	return strings.Replace(h.url, target.Host, listener.Addr().String(), 1)
}

func TestWorkbenchNoticesAStalledConnection(t *testing.T) {
	h := newHub(t).start()
	var dropping atomic.Bool
	b := openWorkbench(t, lossyProxy(t, h, &dropping), h.code, "playground")
	b.run("mine=kept")
	// The page counts the seconds itself, so a busy machine slows the count as much as the heartbeat.
	b.eval(`(window.seconds = 0, setInterval(() => {
		seconds++;
		if (!document.querySelector('#overlay').hidden) window.noticed ??= seconds;
	}, 1000), new MutationObserver(() => window.disturbed = true)
		.observe(document.querySelector('#overlay'), { attributes: true }))`)
	b.await(`seconds > 10`, "true")
	if b.eval(`window.disturbed`) == "true" {
		t.Fatal("an idle connection was taken for a lost one")
	}
	dropping.Store(true)
	b.eval(`seconds = 0`)
	b.see("#connection", "The connection was lost")
	b.await(`typeof noticed`, "number")
	if b.eval(`noticed <= 10`) != "true" {
		t.Errorf("the page needed %s seconds", b.eval(`noticed`))
	}
	b.inspect("lost")
	dropping.Store(false)
	b.awaitShell("playground")
	b.run("echo still $mine")
	b.await(screenOf("room.screen"), "still kept")
}
