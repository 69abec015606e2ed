package runner

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"kuberow/internal/base/screen"
	"kuberow/walkthrough/classroom/play"
)

func TestRepliesBecomeHTML(t *testing.T) {
	for text, want := range map[string]string{
		browser.Markdown("1. a `<b>`\n\n<script>x</script>"):            "&lt;b&gt;</code></li></ol><!-- raw HTML",
		browser.Markdown("Text\n\n| `a` | One |\n| `b` | Two |"):        "<td><code>a</code></td><td>One</td></tr>",
		"Type this:\n\n" + browser.Paint(screen.Typed, "a <b") + "\n\n": `<pre class="command">a &lt;b</pre>`,
		browser.Paint(screen.Good, "now true:") + " <web>\n":            `<span class="good">now true:</span> &lt;web&gt;</p>`,
		"0 ms  \x1b[34m●\x1b[0m  you\n":                                 "<pre>0 ms  ●  you</pre>",
	} {
		if got := strings.ReplaceAll(toHTML(text), "\n", ""); !strings.Contains(got, want) {
			t.Errorf("%q:\ngot  %s\nwant %s", text, got, want)
		}
	}
}

func TestChecksShowNoJSON(t *testing.T) {
	for seen, want := range map[string]string{
		`it is {"get":{"port":80},"on":false,"max":1e9}; wait`: `it is get=(port=80), on=false, max=1e9; wait`,
		`it selects {"app":"web"} and {}`:                      `it selects app=web and (empty)`,
		`args=["redis-cli ping"], not ["redis-cli","ping"]`:    `args="redis-cli ping", not redis-cli, ping`,
		`[{"a":null},["x\ny",""]]`:                             `(a=null), ("x↵y", "")`,
		`containers[0] has {"a": and [::1]`:                    `containers[0] has {"a": and [::1]`,
		`the check got "{"ok":1}"`:                             `the check got "{"ok":1}"`,
		"\nuse podSelector: {}":                                "\nuse podSelector: {}",
		"":                                                     "",
	} {
		var s state
		s.show(play.Reply{Progress: play.Progress{Checks: []play.Condition{{Seen: seen}}}})
		if got := s.Checklist[0].Seen; got != want {
			t.Errorf("%s:\ngot  %s\nwant %s", seen, got, want)
		}
	}
}

func TestPaneKeepsTheLatestReplies(t *testing.T) {
	var s state
	for i := range 200 {
		reply := play.Reply{Text: fmt.Sprint(strings.Repeat("x", 1000), i)}
		s.show(reply)
		s.show(reply)
	}
	if n := len(s.Pane); n > 65 || !strings.Contains(s.Pane[n-1], "x199") || !strings.Contains(s.Pane[n-2], "x198") {
		t.Errorf("the pane has %d replies, and ends with %s", n, s.Pane[n-1])
	}
}

func TestEditorLosesNothing(t *testing.T) {
	dir := t.TempDir()
	for _, c := range []struct {
		edit
		want string
	}{
		{edit{"new/a.yaml", "one", nil}, "<nil>"},
		{edit{"new/a.yaml", "one", nil}, "<nil>"},
		{edit{"new/a.yaml", "", nil}, "the file new/a.yaml already exists"},
		{edit{"new/a.yaml", "two", new("one")}, "<nil>"},
		{edit{"new/a.yaml", "two", new("one")}, "<nil>"},
		{edit{"new/a.yaml", "three", new("one")}, "changed elsewhere"},
		{edit{"new/a.yaml", strings.Repeat("x", maxFileBytes+1), new("two")}, "limit"},
		{edit{"../a.yaml", "", nil}, "not a name in the working directory"},
	} {
		if got := fmt.Sprint(c.apply(dir)); !strings.Contains(got, c.want) {
			t.Errorf("%s, %.10q: got %s, want %s", c.Name, c.Text, got, c.want)
		}
	}
	if text, err := os.ReadFile(filepath.Join(dir, "new/a.yaml")); string(text) != "two" {
		t.Errorf("the file has %q, %v", text, err)
	}
}
