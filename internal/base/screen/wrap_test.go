package screen_test

import (
	"strings"
	"testing"

	"kuberow/internal/base/screen"
)

func TestWrapCountsWideCharacters(t *testing.T) {
	for sentence, want := range map[string]string{
		"日本 語の 文章": " 日本\n 語の\n 文章",
		"日本語の文章":   " 日本語\n の文章",
	} {
		if got := screen.Wrap(sentence, " ", 8); got != want {
			t.Errorf("%s: got %q, want %q", sentence, got, want)
		}
	}
}

func TestFoldKeepsAllText(t *testing.T) {
	const line = "a:  b one,two,three"
	for width, want := range map[int]string{
		0:  line,
		11: "a:  b|  one,two,|  three",
		5:  "a:  b|  one|  ,tw|  o,|  thr|  ee",
	} {
		if got := strings.Join(screen.Fold(line, "  ", ",", width), "|"); got != want {
			t.Errorf("width %d: got %q, want %q", width, got, want)
		}
	}
}
