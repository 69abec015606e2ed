//go:build linux

package class

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"testing"
	"unicode"

	"github.com/chromedp/chromedp"
)

// tab is a page in Chromium, with cookies of its own.
type tab struct {
	t   *testing.T
	ctx context.Context
}

// openTab fails the test for any exception, and for anything that the content security policy blocks.
func openTab(t *testing.T, url string) *tab {
	t.Helper()
	path, err := exec.LookPath("chromium")
	if err != nil && os.Getenv("KUBEROW_REQUIRE_CHROMIUM") == "" {
		t.Skip("needs Chromium")
	}
	options := append(chromedp.DefaultExecAllocatorOptions[:], chromedp.ExecPath(path), chromedp.WSURLReadTimeout(patience))
	if os.Geteuid() == 0 {
		options = append(options, chromedp.NoSandbox)
	}
	ctx, cancel := chromedp.NewExecAllocator(t.Context(), options...)
	t.Cleanup(cancel)
	ctx, cancel = chromedp.NewContext(ctx)
	messages := chromedp.Console(ctx)
	read := make(chan struct{})
	go func() {
		defer close(read)
		for m, err := range messages {
			if err == nil && (m.IsException() || strings.Contains(m.String(), "Content Security Policy")) {
				t.Errorf("the page: %s", m)
			}
		}
	}()
	t.Cleanup(func() { cancel(); <-read })
	check(t, chromedp.Do(ctx, chromedp.EmulateViewport(1366, 768), chromedp.Navigate(url)))
	return &tab{t, ctx}
}

func (b *tab) do(actions ...chromedp.Action[chromedp.Void]) {
	b.t.Helper()
	ctx, cancel := context.WithTimeout(b.ctx, patience)
	defer cancel()
	check(b.t, chromedp.Do(ctx, actions...))
}

// eval returns an expression's value as text, or the error.
func (b *tab) eval(expression string) string {
	value, err := chromedp.Run(b.ctx, chromedp.Evaluate[string](`String(`+expression+`)`))
	if err != nil {
		return err.Error()
	}
	return value
}

func (b *tab) await(expression, want string) {
	b.t.Helper()
	eventually(b.t, fmt.Sprintf("%s to contain %q", expression, want), func() (bool, any) {
		value := b.eval(expression)
		return strings.Contains(value, want), value
	})
}

func (b *tab) see(selector, want string) {
	b.t.Helper()
	b.await(fmt.Sprintf(`(e => e.checkVisibility() && e.innerText)(document.querySelector(%q))`, selector), want)
}

// click clicks the button or link with a text, inside what a selector matches.
func (b *tab) click(selector, text string) {
	b.t.Helper()
	b.await(fmt.Sprintf(`[...document.querySelectorAll('%s :is(button:enabled, a)')]`+
		`.find(e => e.innerText === %q).click() ?? 'was clicked'`, selector, text), "was clicked")
}

func screenOf(screen string) string {
	return `(b => Array.from({length: b.length}, (_, y) => b.getLine(y).translateToString(true)).join('\n'))(` +
		screen + `.terminal.buffer.active)`
}

// typeKeys sends what a keyboard does. chromedp's own keys would reach the terminal twice.
func (b *tab) typeKeys(keys string) {
	b.t.Helper()
	for _, key := range keys {
		event := map[string]any{"type": "keyDown", "key": string(key), "text": string(key)}
		event["windowsVirtualKeyCode"] = unicode.ToUpper(key)
		check(b.t, chromedp.FromContext(b.ctx).Target.Call(b.ctx, "Input.dispatchKeyEvent", event, nil))
	}
}

// enter presses Enter in the terminal, and waits for the next prompt.
func (b *tab) enter() {
	b.t.Helper()
	prompts := screenOf("room.screen") + `.split(' $ ').length`
	before, _ := strconv.Atoi(b.eval(prompts))
	b.typeKeys("\r")
	b.await(fmt.Sprint(prompts, " > ", before), "true")
}

// followSteps clicks each command of the lesson.
func (b *tab) followSteps(from, to int) {
	b.t.Helper()
	for step := from; step <= to; step++ {
		b.see("#position", fmt.Sprint("Step ", step))
		b.eval(`[...document.querySelectorAll('.command')].at(-1).click()`)
		b.enter()
	}
}

// usePlayground opens a student's personal link, as on another device, and uses each pane.
func usePlayground(t *testing.T, link string) {
	b := openTab(t, link)
	b.see("#text", "This cluster is yours")
	b.await(`document.activeElement === room.screen.terminal.textarea`, "true")
	b.eval(`room.screen.terminal.paste("k create deploy web --image ")`)
	b.typeKeys("nginx")
	b.enter()
	b.await(screenOf("room.screen"), "deployment.apps/web created")
	b.do(chromedp.Navigate(b.eval(`document.querySelector('#ripple').dataset.address`))) // scripts cannot reach into the frame
	b.see("#title", "kubectl create deployment")
	b.await(`origin`, "null")
	b.eval(`document.querySelector('#question').value = 'SELECT upper(name) FROM deployments'`)
	b.click("#sql", "Run")
	b.see("#answer", "WEB")
}

func allowDownloads(b *tab, dir string) {
	parameters := map[string]string{"behavior": "allow", "downloadPath": dir}
	check(b.t, chromedp.FromContext(b.ctx).Browser.Call(b.ctx, "Browser.setDownloadBehavior", parameters, nil))
}

func (b *tab) choose(id, value string) {
	b.t.Helper()
	b.await(fmt.Sprintf(`(e => (e.value = %q, e.value && e.dispatchEvent(new Event('change'))))`+
		`(document.getElementById(%q))`, value, id), "true")
}
