package markup

import (
	"slices"
	"strings"
	"testing"

	"kuberow/internal/base/screen"
)

// parse lets a test write ´ for a backtick.
func parse(source string) Text { return Parse(strings.ReplaceAll(source, "´", "`")) }

var commandCases = map[string][]string{
	"Run ´ls´{{exec}}, not ´rm´ or ´cp´{{}}.":                  {"ls"},
	"´a´{{exec interrupt}} ´´´b´´´{{execute T2}}":              {"a", "b"},
	"´´´\na\nb\n´´´{{exec}}\ntext\n´´´\noutput\n´´´":           {"a\nb"},
	"´´´plain\na´´´{{exec}}":                                   {"a"},
	"1. Run\n   ´´´\n   cat <<E\n     x\n   E\n   ´´´{{exec}}": {"cat <<E\n  x\nE"},
	"> ´´´bash\n> a\n> ´´´":                                    {"a"},
	"´´´yaml{2,5}\nkind: Pod\n´´´{{copy}}":                     nil,
	"´´´\nkubectl get po\n´´´{{copy}}":                         {"kubectl get po"},
	"´´´console\n$ a \\\n b\noutput\n$ c\n´´´":                 {"a \\\n b\nc"},
	"<pre><code>a &amp;&amp; b</code></pre>{{exec}}":           {"a && b"},
	"´´´bash\n# a.yaml\napiVersion: v1\n´´´":                   nil,
	"<!--\n´a´{{exec}}\n-->":                                   nil,
	"´curl {{TRAFFIC_HOST2_30080}}´{{exec}}":                   {"curl http://node01:30080"},
	"<details>´a´{{exec}}</details>":                           {"a"},

	"<details>´a´{{exec}}</details><details><summary>Answer</summary>´b´{{exec}}": {"b"},

	"´´´bash\nNAME   READY\nweb    1/1\n´´´":              nil,
	"´´´bash\nName: web\nStart Time: now\n´´´":            nil,
	"´´´bash\nError from server (Forbidden): no\n´´´":     nil,
	"´´´\nk run a\npod/a created\nk get po\n´´´":          {"k run a\nk get po"},
	"´´´sh\na\nNAME  AGE\nweb   1s\n\nb\n´´´":             {"a\n\nb"},
	"´´´sh\nroot@node01:~# a\nout\ncontrolplane $ b\n´´´": {"a\nb"},
	"´´´sh\ncat <<E\nkind: Pod\nE\n´´´":                   {"cat <<E\nkind: Pod\nE"},
	"´´´sh\nk patch -p '\nspec: {}'\n´´´":                 {"k patch -p '\nspec: {}'"},
	"´´´\nNAME  AGE\n´´´{{exec}}":                         {"NAME  AGE"},
}

func TestCommands(t *testing.T) {
	for source, want := range commandCases {
		if got := parse(source).Commands(); !slices.Equal(got, want) {
			t.Errorf("%q: got %q, want %q", source, got, want)
		}
	}
}

var renderCases = map[string]string{
	"Run ´ls´{{exec}} now":                   "Run `ls` now",
	"Run\n\n´ls´{{exec}}\n\nnow":             "Run\n\nls\n\nnow",
	"´´´\ncat <<E\n<b>\nE\n´´´{{exec}}":      "cat <<E\n<b>\nE",
	"<b>a</b><br>get <name> ´<i>´ {{.kind}}": "a\nget <name> `<i>` {{.kind}}",
	"a<SCRIPT>alert(1)</script><img src=x>b": "ab",
	"<a href='https://k8s.io'>docs</a>":      "https://k8s.io docs",
	"\x1b]0;x\a\x03<pre>&#27;</pre>":         `\x1b]0;x\a\x03` + "\n\n" + `\x1b`,
	"<details><summary>Tip</summary>secret":  "Tip (hidden; run `kuberow lesson hint`)",
}

func TestRender(t *testing.T) {
	for source, want := range renderCases {
		if got := strings.TrimSpace(parse(source).Render(screen.Screen{}, nil)); got != want {
			t.Errorf("%q: got %q, want %q", source, got, want)
		}
	}
}

func TestSectionInSolutionIsNoHint(t *testing.T) {
	text := parse("<details>\n<summary><b>Solution</b></summary>\n" +
		"a<details><summary>Why</summary>b</details>c</details>d")
	if len(text.Hints()) != 0 || len(text.Solutions()) != 2 {
		t.Fatalf("got the hints %v and the solutions %v", text.Hints(), text.Solutions())
	}
	if got := text.Render(screen.Screen{}, text.Sections[0]); got != "Solution\n\na\n\nc\n\n" {
		t.Errorf("got %q", got)
	}
}

func FuzzParse(f *testing.F) {
	for source := range commandCases {
		f.Add(source)
	}
	for source := range renderCases {
		f.Add(source)
	}
	isControl := func(r rune) bool { return r < ' ' && r != '\n' && r != '\t' || r >= 0x7f && r <= 0x9f }
	f.Fuzz(func(t *testing.T, source string) {
		text := parse(source)
		// A control character could drive the terminal, or end the Markdown that a class hub converts.
		for _, b := range text.Blocks {
			if strings.ContainsFunc(b.Content+b.Command(), isControl) {
				t.Fatalf("a block has a control character: %q", b.Content)
			}
		}
		for _, section := range append(text.Sections, nil) {
			text.Render(screen.Screen{Browser: true}, section)
			if shown := text.Render(screen.Screen{Width: 40}, section); strings.ContainsFunc(shown, isControl) {
				t.Fatalf("the terminal gets a control character: %q", shown)
			}
		}
	})
}
