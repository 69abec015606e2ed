package screen

import (
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"
)

func filterInChunks(t *testing.T, text string, size int) string {
	var out strings.Builder
	filter := DropControlStrings(&out)
	for chunk := range slices.Chunk([]byte(text), size) {
		if n, err := filter.Write(chunk); n != len(chunk) || err != nil {
			t.Fatalf("wrote %d bytes of %q: %v", n, chunk, err)
		}
	}
	return out.String()
}

func TestControlStringsAreDropped(t *testing.T) {
	const drawing = "\x1b[1;31mÝ❝\x1b(B\x1b[m\x1b7\a\b\r\n"
	for text, want := range map[string]string{
		drawing:                   drawing,
		"a\x1b]52;c;eA==\ab":      "ab",
		"a\x1bP$q\x1b\\b":         "ab",
		"a\x1b_Gf\x1b[mb":         "a\x1b[mb",
		"a\u009d0;title\u009cb":   "ab",
		"a\x1b]without an end\nb": "a\nb",
	} {
		for size := range len(text) {
			if got := filterInChunks(t, text, size+1); got != want {
				t.Errorf("%q in chunks of %d: got %q, want %q", text, size+1, got, want)
			}
		}
	}
}

func TestNoInputStartsAControlString(t *testing.T) {
	const alphabet = "\x1b\x1b\x1b]P_[\\\a\x00\n\x7f\xc2\x9d\x90\x9ca"
	unsafe := regexp.MustCompile(`\x1b([^\[]|$)|[\x{80}-\x{9f}]`)
	random := rand.New(rand.NewPCG(1, 2))
	for range 20_000 {
		text := make([]byte, 10)
		for i := range text {
			text[i] = alphabet[random.IntN(len(alphabet))]
		}
		if got := filterInChunks(t, string(text), 1+random.IntN(5)); unsafe.MatchString(got) || !utf8.ValidString(got) {
			t.Fatalf("%q: got %q", text, got)
		}
	}
}
