package manual

import (
	"bytes"
	"cmp"
	"net/http"
	"net/http/httptest"
	"os"
	"path"
	"regexp"
	"strings"
	"testing"
	"testing/fstest"

	"kuberow/internal/base/screen"
)

const docsDir = "../../docs"

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func load(t *testing.T) *Manual {
	t.Helper()
	m, err := Load(os.DirFS(path.Dir(docsDir)))
	check(t, err)
	return m
}

var sample = fstest.MapFS{
	"docs/README.md": {Data: []byte("# Index\n\n## Guides\n\n- [First](a.md): unlike [B](b.md).\n\n## Prose\n")},
	"docs/a.md":      {Data: []byte("# A\n\nSee [B](b.md#b) and [the code](../main.go).\n\n<script>x</script>\n")},
	"docs/b.md": {Data: []byte("# B\n\n| Flag | Effect | Default |\n|---|---|---|\n" +
		"| `a\\|b` | Does a lot of things | on |\n| c | | off |\n\nSee [A](a.md).\n")},
}

func TestEveryPageRendersWithWorkingLinks(t *testing.T) {
	m := load(t)
	site, err := m.Site(Edition{})
	check(t, err)
	relative := regexp.MustCompile(` (?:href|src)="([^":#]*)#?([^":]*)"`)
	for _, p := range m.Pages {
		for _, link := range relative.FindAllStringSubmatch(string(site[p.File()]), -1) {
			target, found := site[cmp.Or(link[1], p.File())]
			if !found || link[2] != "" && !bytes.Contains(target, []byte(` id="`+link[2]+`"`)) {
				t.Errorf("%s has the broken link%s", p.File(), link[0])
			}
		}
		text := strings.ReplaceAll(m.Text(p, screen.Screen{Width: 40}), "`", "")
		for _, s := range p.Sections {
			if !strings.Contains(text, s.Heading+"\n") {
				t.Errorf("%s lacks the heading %q in a terminal", p.Name, s.Heading)
			}
		}
	}
}

func TestTerminalLayout(t *testing.T) {
	m, err := Load(sample)
	check(t, err)
	want := "\nGuides\n  a                     A\n\nOther pages\n  b                     B\n"
	if got := m.Contents(screen.Screen{}); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	want = "B\n\n- Flag: `a|b`\n  - Effect: Does a lot of things\n  - Default: on\n- Flag: c\n  - Default: off\n\n" +
		"See A.\n\nRelated pages: a\n"
	if got := m.Text(m.Page("docs/b.md"), screen.Screen{Width: 40}); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestTerminalShowsThePathOfALinkToTheRepository(t *testing.T) {
	m, err := Load(sample)
	check(t, err)
	if got := m.Text(m.Page("a"), screen.Screen{}); !strings.Contains(got, "See B and the code (`main.go`).") {
		t.Errorf("got %q", got)
	}
}

func TestTerminalNamesThePageOfALink(t *testing.T) {
	m := load(t)
	if got := m.Text(m.Page(indexPage), screen.Screen{}); !strings.Contains(got, "Glossary (`vocabulary`): ") {
		t.Errorf("got %s", got)
	}
}

func TestPublishedSiteLinksToTheSource(t *testing.T) {
	m, err := Load(sample)
	check(t, err)
	site, err := m.Site(Edition{SourceURL: "https://example.com/tree/"})
	check(t, err)
	if !bytes.Contains(site["a.html"], []byte(`<a href="https://example.com/tree/main.go">the code</a>`)) {
		t.Errorf("got %s", site["a.html"])
	}
}

func TestRoutes(t *testing.T) {
	Register(sample)
	mux := http.NewServeMux()
	AddRoutes(mux, false)
	for _, c := range []struct {
		path   string
		status int
		text   string
	}{
		{"/docs", http.StatusSeeOther, ""},
		{"/docs/", http.StatusOK, `<h1 id="index">`},
		{"/docs/a.html", http.StatusOK, `<a href="b.html#b">B</a> and <em title="main.go in`},
		{"/docs/a.html", http.StatusOK, `aria-current="page">First<`},
		{"/docs/a.html", http.StatusOK, "raw HTML omitted"},
		{"/docs/c.html", http.StatusNotFound, "no such page"},
	} {
		w := httptest.NewRecorder()
		mux.ServeHTTP(w, httptest.NewRequest(http.MethodGet, c.path, nil))
		if w.Code != c.status || !strings.Contains(w.Body.String(), c.text) {
			t.Errorf("GET %s: %d %s; want %d with %q", c.path, w.Code, w.Body, c.status, c.text)
		}
	}
}
