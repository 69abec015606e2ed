package runner

import (
	"archive/zip"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"kuberow/walkthrough/classroom/hub/workspace"
)

func TestCommandsBecomeClickable(t *testing.T) {
	short := strings.NewReplacer(`<pre class="command">`, "[", "<pre><code>", "(", "</code></pre>", ")", "</pre>", "]")
	for block, want := range map[string]string{
		"console\n$ a <b\nout\nput\n\n$ c":       "[a &lt;b](out\nput)[c]",
		"console\n$ a \\\n>   b\nout":            "[a \\\n  b](out)",
		"console\n$ a <<EOF\nx: 1\nEOF\ncreated": "[a &lt;&lt;EOF\nx: 1\nEOF](created)",
		"console\n$ a <<<b\nout":                 "[a &lt;&lt;&lt;b](out)",
		"console\n$ a 'b\n  c'\nout":             "[a &#39;b\n  c&#39;](out)",
		"console\n$ a <NAME>\nout":               "[a &lt;NAME&gt;](out)",
		"sh\nkubectl get pods":                   "[kubectl get pods]",
		"\n$ 5":                                  "($ 5\n)",
	} {
		if got := short.Replace(toHTML(browser.Markdown("```" + block + "\n```"))); got != want+"\n" {
			t.Errorf("%q: got %q, want %q", block, got, want)
		}
	}
}

func TestTransfersLoseNothing(t *testing.T) {
	dir := t.TempDir()
	mux := http.NewServeMux()
	addFileRoutes(mux, func(*http.Request) string { return dir })
	send := func(line, body string) string {
		method, path, _ := strings.Cut(line, " ")
		w := httptest.NewRecorder()
		mux.ServeHTTP(w, httptest.NewRequest(method, path, strings.NewReader(body)))
		return fmt.Sprint(w.Code, " ", w.Body)
	}
	for _, c := range [][3]string{
		{"POST /upload?name=a/b", "\x00\xff", "200"},
		{"POST /upload?name=a/b", "new", "412 the file a/b already exists"},
		{"GET /download?name=a/b", "", "200 \x00\xff"},
		{"POST /upload?name=a/b&replace", "new", "200"},
		{"POST /upload?name=a&replace", "", "409 the name a belongs to a folder"},
		{"POST /upload?name=../b", "", "not a name in the working directory"},
		{"POST /upload?name=.hidden/b", "", "200"},
		{"GET /download?name=a", "", "409 the name a is not that of a regular file"},
		{"GET /download?name=gone", "", "409"},
	} {
		if got := send(c[0], c[1]); !strings.Contains(got, c[2]) {
			t.Errorf("%s: got %q, want %q", c[0], got, c[2])
		}
	}
	packed := strings.NewReader(strings.TrimPrefix(send("GET /download", ""), "200 "))
	archive, err := zip.NewReader(packed, packed.Size())
	if err != nil {
		t.Fatal(err)
	}
	if text, err := fs.ReadFile(archive, "a/b"); string(text) != "new" || len(archive.File) != 1 {
		t.Errorf("the zip file has %d files, and a/b has %q, %v", len(archive.File), text, err)
	}
}

func TestPagesWorkUnderAPrefix(t *testing.T) {
	const untouched = `<A HREF=b>&amp;</A><img src="//other.test/c"><script>'<a href="/d">'</script><unfinished`
	site := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if to := r.FormValue("to"); to != "" {
			w.Header().Set("Location", to)
		}
		_, _ = fmt.Fprint(w, `<a href="/a">`+untouched)
	}))
	defer site.Close()
	page, err := fetchPage(t.Context(), site.URL, workspace.AppRequest{URI: "/shop/cart?to=pay/now"})
	if err != nil {
		t.Fatal(err)
	}
	if string(page.Body) != `<a href="./../a">`+untouched || page.Location != "/shop/pay/now" {
		t.Errorf("got %s, and the location %s", page.Body, page.Location)
	}
	_, err = fetchPage(t.Context(), site.URL, workspace.AppRequest{URI: "/?to=http://other.test/"})
	if !strings.Contains(fmt.Sprint(err), "redirects to http://other.test/") {
		t.Errorf("got %v", err)
	}
}

func TestClosedConnectionSuggestsTheTargetPort(t *testing.T) {
	site := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) }))
	defer site.Close()
	if _, err := fetchPage(t.Context(), site.URL, workspace.AppRequest{URI: "/"}); !errors.Is(err, errNoResponse) {
		t.Errorf("got %v", err)
	}
}

func TestOnlyDocumentsPassOnF6(t *testing.T) {
	for page, want := range map[string]string{
		"\n<!DOCTYPE html><html>a": "\n<!DOCTYPE html>" + paneKeysScript + "<html>a",
		`<html lang="en">a`:        `<html lang="en">` + paneKeysScript + "a",
		"<li>a</li>":               "<li>a</li>",
	} {
		if got := string(withPaneKeys([]byte(page))); got != want {
			t.Errorf("%q: got %q, want %q", page, got, want)
		}
	}
}
