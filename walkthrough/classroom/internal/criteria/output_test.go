package criteria

import (
	"strings"
	"testing"
)

func TestOutputIsMatchedAsWholeWordsAndNumbers(t *testing.T) {
	const missing = "did not print"
	for _, c := range []struct{ printed, text, want string }{
		{"no", "no", ""},
		{"", "", ""},
		{"8080 80/TCP", "80", ""},
		{"<h1>Open  for\nall</h1>", "Open for all", ""},
		{"a/b", "/b", ""},
		{"It took 3.", "3", ""},
		{"waiting...3", "3", ""},
		{"node-3", "3", ""},
		{"80,443", "443", ""},
		{"0.3 3", "3", ""},
		{"-3", "-3", ""},
		{"web-0.web", "web-0", ""},
		{"10.96.0.9:80", "10.96.0.9", ""},
		{"", "a", missing},
		{"yes", "no", missing},
		{"node not found", "no", `word or number, "node"`},
		{"süß", "s", `"süß"`},
		{"a ReadyReady b", "Ready", `"ReadyReady"`},
		{"8080", "80", `"8080"`},
		{"0.3", "3", `"0.3"`},
		{"x=.3", "3", `".3"`},
		{"3.5s", "3", `"3.5s"`},
		{"is -3", "3", `"-3"`},
		{"1e-3", "3", `"1e-3"`},
		{"v1.10", "10", `"v1.10"`},
		{"replicas: 3.5", "replicas: 3", `"replicas: 3.5"`},
		{"10.0.0.3", "0.3", `"10.0.0.3"`},
	} {
		got := Output{text: c.text}.Problem(c.printed)
		if !strings.Contains(got, c.want) || (got == "") != (c.want == "") {
			t.Errorf("%q in %q: got %q, want %q", c.text, c.printed, got, c.want)
		}
	}
}

func TestOutputPattern(t *testing.T) {
	o := Output{`^(ok\s*){2}$`, true}
	for printed, want := range map[string]string{"okok": "", "\nok\nok\n": "", "ok": "printed no match for " + o.text} {
		if got := o.Problem(printed); got != want {
			t.Errorf("%q: got %q, want %q", printed, got, want)
		}
	}
}
