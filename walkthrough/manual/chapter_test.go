package manual

import (
	"regexp"
	"strings"
	"testing"
	"testing/fstest"

	"kuberow/internal/base/screen"
)

var sampleBook = fstest.MapFS{
	"docs/README.md": {Data: []byte("# Index\n\n- [One](../walkthrough/book/1-a.md)\n")},
	"walkthrough/book/1-a.md": {Data: []byte("# One\n\n<details><summary>Answer</summary>\n\n" +
		"```sql\nSELECT '<b>' & 1+1;\n```\n\n```text\na\n---\n<b>\n```\n\n</details>\n\n" +
		"<div onclick=x>\n\nSee [five](../lessons/05-x/README.md#five).\n")},
	"walkthrough/lessons/05-x/README.md": {Data: []byte("# Five\n")},
}

func TestChapterInEachEdition(t *testing.T) {
	m, err := Load(sampleBook)
	check(t, err)
	for _, c := range []struct {
		edition    Edition
		has, lacks string
	}{
		{Edition{}, "<td>&lt;b&gt;</td>", "#sql="},
		{Edition{}, "<details><summary>Answer</summary>", "onclick"},
		{Edition{}, `href="lesson-5.html#five"`, "queries.js"},
		{Edition{SQLBox: true}, `href="../#sql=SELECT%20%27%3cb%3e%27%20%26%201%2b1%3b`, "queries.js"},
		{Edition{Databases: map[string][]string{"1-a": {"a.db"}}}, `href="a.db" download`, "#sql="},
	} {
		site, err := m.Site(c.edition)
		check(t, err)
		if html := string(site["1-a.html"]); !strings.Contains(html, c.has) || strings.Contains(html, c.lacks) {
			t.Errorf("%+v: want %q and no %q in\n%s", c.edition, c.has, c.lacks, html)
		}
	}
}

func TestTerminalKeepsCommandsWhole(t *testing.T) {
	m := load(t)
	if text := m.Text(m.Page("7-leases"), screen.Screen{Width: 40}); !strings.Contains(text, "-o yaml > lease.yaml\n") {
		t.Errorf("got\n%s", text)
	}
}

func TestTerminalShowsAnswersOnRequest(t *testing.T) {
	m, err := Load(sampleBook)
	check(t, err)
	page := m.Page("1-a")
	text := m.Text(page, screen.Screen{})
	if strings.Contains(text, "SELECT") || !strings.Contains(text, "kuberow docs 1-a 1") {
		t.Errorf("got\n%s", text)
	}
	for number, exists := range []bool{false, true, false} {
		text, err := page.HiddenText(number, screen.Screen{})
		if (err == nil) != exists || strings.Contains(text, "SELECT") != exists {
			t.Errorf("answer %d: got %v\n%s", number, err, text)
		}
	}
}

func TestEveryPageHasAPreview(t *testing.T) {
	m := load(t)
	site, err := m.Site(Edition{URL: "https://example.com/k/"})
	check(t, err)
	preview := regexp.MustCompile(`(?s)name="description" content="[^"]{10,}".*content="https://example.com/k/([^"]+)"`)
	for _, p := range m.Pages {
		if match := preview.FindSubmatch(site[p.File()]); match == nil || site[string(match[1])] == nil {
			t.Errorf("%s lacks a description or an image", p.File())
		}
	}
}
