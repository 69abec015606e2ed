package main

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/chromedp/chromedp"

	"kuberow/walkthrough/manual"
	"kuberow/walkthrough/manual/book"
)

// A browser shows a site that a plain file server has below a sub-path.
type browser struct {
	t         testing.TB
	ctx       context.Context
	dir, url  string
	requested sync.Map // file names, since the page was opened
}

func newBrowser(t testing.TB, dir string) *browser {
	chromium, err := exec.LookPath("chromium")
	if err != nil {
		t.Skip("there is no chromium")
	}
	b := &browser{t: t, dir: dir}
	files := http.StripPrefix("/sub/path/", http.FileServer(http.Dir(dir)))
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		b.requested.Store(path.Base(r.URL.Path), true)
		w.Header().Set("Cache-Control", "no-store")
		// A request to another host is blocked, and logs an error.
		w.Header().Set("Content-Security-Policy", "default-src 'self' data: 'unsafe-inline' 'unsafe-eval'")
		files.ServeHTTP(w, r)
	}))
	t.Cleanup(server.Close)
	b.url = server.URL + "/sub/path/"

	options := append(chromedp.DefaultExecAllocatorOptions[:],
		chromedp.ExecPath(chromium), chromedp.WSURLReadTimeout(timeout))
	if os.Geteuid() == 0 { // it does not start otherwise
		options = append(options, chromedp.NoSandbox)
	}
	ctx, quit := chromedp.NewExecAllocator(t.Context(), options...)
	t.Cleanup(quit)
	ctx, closeTab := chromedp.NewContext(ctx)
	b.ctx = ctx
	messages := chromedp.Console(ctx)
	var reader sync.WaitGroup
	reader.Go(func() {
		for message, err := range messages {
			if err == nil && (message.IsException() || message.Type == "error") {
				t.Errorf("the page logged: %s", message)
			}
		}
	})
	t.Cleanup(reader.Wait)
	t.Cleanup(closeTab)
	check(t, chromedp.Do(ctx, chromedp.EmulateViewport(390, 844)))
	return b
}

func (b *browser) open(file string) {
	b.requested.Clear()
	check(b.t, chromedp.Do(b.ctx, chromedp.Navigate(b.url+file)))
}

func (b *browser) eval(expression string) string {
	b.t.Helper()
	text, err := chromedp.Run(b.ctx, chromedp.Evaluate[string]("String(("+expression+"))"))
	check(b.t, err)
	return text
}

func (b *browser) await(condition string) {
	b.t.Helper()
	check(b.t, chromedp.Do(b.ctx, chromedp.Poll[chromedp.Void](condition, chromedp.WithPollingTimeout(timeout))))
}

// choose selects one of the page's printed queries for the methods below.
func (b *browser) choose(position int) {
	b.eval(fmt.Sprintf(`window.part = name => [...document.querySelectorAll('textarea')]
		.filter(editor => editor.defaultValue)[%d].parentNode.querySelector(name)`, position))
}

func (b *browser) enter(sql string) { b.eval(fmt.Sprintf(`part('textarea').value = %q`, sql)) }

func (b *browser) table() string {
	return b.eval(`[...part('table').rows].map(r => [...r.cells].map(c => c.textContent).join('|') + '\n').join('')`)
}

// press clicks Run or Stop, and returns the status line.
func (b *browser) press() string {
	b.eval(`part('table').replaceChildren(), part('.run').click()`)
	b.await(`part('.run').textContent === 'Run'`)
	return b.eval(`part('output').value`)
}

// transferred returns the compressed size of all that the page has requested.
func (b *browser) transferred() (size int) {
	for name := range b.requested.Range {
		content, err := os.ReadFile(filepath.Join(b.dir, name.(string)))
		check(b.t, err)
		compressed, err := compress(content)
		check(b.t, err)
		size += len(compressed)
	}
	return size
}

func (b *browser) audit(colors string) {
	axe, err := os.ReadFile("node_modules/axe-core/axe.min.js")
	check(b.t, err)
	b.eval("function () {" + string(axe) + "\n}()")
	b.eval(fmt.Sprintf(`document.documentElement.style.colorScheme = %q`, colors))
	b.eval(`window.violations = null, axe.run({ iframes: false, preload: false }).then(
		result => result.violations.flatMap(v => v.nodes.map(n => n.target + ': ' + n.failureSummary)),
		error => [String(error)]).then(found => window.violations = found)`)
	b.await(`Array.isArray(violations)`)
	if found := b.eval(`violations.join('\n')`); found != "" {
		b.t.Errorf("axe-core on %s:\n%s", b.eval(`document.title`), found)
	}
	if b.eval(`document.documentElement.scrollWidth <= innerWidth`) != "true" {
		b.t.Errorf("%s scrolls sideways", b.eval(`document.title`))
	}
}

func (b *browser) readChapter(page *manual.Page) {
	b.open(page.File())
	b.eval(`document.querySelectorAll('article details').forEach(answer => answer.open = true)`)
	for i, query := range queriesOf(b.t, page) {
		b.choose(i)
		want := flatten(book.ParseTable(query.Output))
		recorded := b.table()
		status := b.press()
		if got := b.table(); got != want || recorded != want {
			b.t.Errorf("%s: %s\nshowed\n%sthen %s\n%swant\n%s", page.Name, query.Text, recorded, status, got, want)
		}
	}
	b.solveExercises(page)
	if file := b.eval(`document.querySelector('iframe')?.src ?? ''`); file != "" { // it loads only when in view
		b.requested.Store(path.Base(file), true)
	}
	size := b.transferred()
	b.t.Logf("%s transfers %d bytes with all its queries", page.Name, size)
	if size > 2e6 {
		b.t.Errorf("%s transfers more than 2 MB", page.Name)
	}
	b.audit("light")
}

const endless = "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n) "

func (b *browser) editQueries() {
	b.open("1-keys.html")
	b.choose(0)
	for _, c := range []struct{ sql, status, table string }{
		{"SELECT '<img src=x>' AS \"<b>\"", "1 row", "<b>\n<img src=x>\n"},
		{"SELECT 1767225600000000001 a, NULL b, x'00ff' c", "1 row", "1767225600000000001||(blob of 2 bytes)\n"},
		{"SELECT 1 WHERE 0", "0 rows", ""},
		{"-- nothing", "Write a query", ""},
		{".tables", "Dot commands", ""},
		{"DROP VIEW pods", "readonly", ""},
		{"PRAGMA query_only = OFF; DROP VIEW pods", "0 rows", ""},
		{"SELECT count(*) AS n FROM pods", "1 row", "n\n2\n"},
		{endless + "SELECT i FROM n", "first 500 rows", "\n500\n"},
		{"SELECT randomblob(900000000)", "out of memory", ""},
		{"SELEC 1", `near "SELEC": syntax error`, ""},
		{"SELECT nope FROM kv", "no such column: nope", ""},
	} {
		b.enter(c.sql)
		status := b.press()
		if !strings.Contains(status, c.status) || !strings.HasSuffix(b.table(), c.table) {
			b.t.Errorf("%s: got %q and %q, want %q and %q", c.sql, status, b.table(), c.status, c.table)
		}
	}
	b.audit("dark")
}

func (b *browser) stopRunawayQuery() {
	b.enter(endless + "SELECT count(*) FROM n")
	b.eval(`part('.run').click()`)
	if status := b.press(); status != "Stopped." {
		b.t.Errorf("Stop gave %q", status)
	}
	b.eval(`part('.run + button').click()`) // Reset
	if status := b.press(); status != "5 rows" {
		b.t.Errorf("after Stop and Reset, the query gave %q", status)
	}
}

func (b *browser) openFrontPage() {
	b.watchTimeline("", "ReplicaSet")
	b.audit("light")
}

// searchAtOnce presses Enter in the same task as the first input, so the index cannot have loaded yet.
func (b *browser) searchAtOnce() {
	b.open("install.html")
	b.eval(`searchBox.value = 'starting over', searchBox.dispatchEvent(new Event('input')),
		searchBox.dispatchEvent(new KeyboardEvent('keydown', { key: 'Enter' }))`)
	b.await(`location.hash === '#starting-over'`)
}

// BenchmarkFirstResult opens a chapter with nothing cached, and runs its first query.
func BenchmarkFirstResult(b *testing.B) {
	tab := newBrowser(b, buildSite(b))
	for b.Loop() {
		tab.open("2-revisions.html")
		tab.choose(0)
		if status := tab.press(); status != "6 rows" {
			b.Fatal(status)
		}
	}
	b.ReportMetric(float64(tab.transferred()), "compressed-bytes")
}
