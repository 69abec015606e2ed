package passage

import "testing"

func TestHosted(t *testing.T) {
	for name, c := range map[string]struct{ text, want string }{
		"both":        {"Use <!-- local -->`vi`<!-- hosted: the `page` -->.", "Use the `page`."},
		"only local":  {"A.<!-- local --> B.<!-- hosted: --> C.", "A. C."},
		"only hosted": {"A. <!-- hosted: B.\nC. --> <!-- local -->D<!-- hosted: E -->", "A. B.\nC. E"},
		"blocks":      {"<!-- local -->\n```sh\nvi\n```\n<!-- hosted:\nA\n\nB\n-->\n", "A\n\nB\n"},
		"comment":     {"<!-- answer -->\nA", "<!-- answer -->\nA"},
		"code span":   {"`<!-- hosted: A -->`", "`<!-- hosted: A -->`"},
		"code block":  {"```\n<!-- hosted: B -->\n```", "```\n<!-- hosted: B -->\n```"},
		"unfinished":  {"A <!-- local -->B", "A <!-- local -->B"},
	} {
		t.Run(name, func(t *testing.T) {
			if got := Hosted(c.text); got != c.want {
				t.Errorf("got %q, want %q", got, c.want)
			}
		})
	}
}
