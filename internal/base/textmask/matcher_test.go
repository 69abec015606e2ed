package textmask_test

import (
	"bytes"
	"compress/gzip"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"html"
	"maps"
	"math/rand/v2"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"testing"

	"kuberow/internal/base/textmask"
)

// The reference is strings.Replacer, which prefers its earlier arguments.
func TestTheLongestValueIsReplaced(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 1))
	word := func(longest int) (text string) {
		for range 1 + random.IntN(longest) {
			text += string("abc"[random.IntN(3)])
		}
		return text
	}
	for range 2000 {
		var m textmask.Matcher
		var values, pairs []string
		for range random.IntN(12) {
			value := word(6)
			values = append(values, value)
			m.Add(textmask.Entry{Value: value, With: "<" + value + ">", InWords: true})
		}
		slices.SortFunc(values, func(a, b string) int { return len(b) - len(a) })
		for _, value := range values {
			pairs = append(pairs, value, "<"+value+">")
		}
		text := word(30)
		if got, want := m.Replace(text), strings.NewReplacer(pairs...).Replace(text); got != want {
			t.Fatalf("with %q: got %s, want %s", values, got, want)
		}
		if value := word(4); m.Has(value) != slices.Contains(values, value) {
			t.Fatalf("with %q: Has(%q) is wrong", values, value)
		}
	}
}

func encode(text string) string { return base64.StdEncoding.EncodeToString([]byte(text)) }

func TestEverySpellingIsHidden(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	escapes := []func(string) string{
		strings.Clone, url.PathEscape, url.QueryEscape, html.EscapeString, strconv.QuoteToASCII,
		strings.NewReplacer("'", `'\''`).Replace, strings.NewReplacer(`"`, `""`).Replace,
		strings.NewReplacer("$", "$$").Replace,
	}
	characters := []rune(`@!'"\/%+&<$ =é😀`)
	special := func() string { return string(characters[random.IntN(len(characters))]) }
	unquote := strings.NewReplacer(`"`, "", `\`, "", "%22", "", "&#34;", "").Replace
	for range 1000 {
		value := "Quince" + special() + special() + "Tart"
		var m textmask.Matcher
		m.AddSecret(value, "(x)")
		m.AddSecret("Quin", "(x)")
		text := value
		for range 2 {
			text = escapes[random.IntN(len(escapes))](text)
		}
		if random.IntN(4) == 0 {
			text = encode("user:"[random.IntN(3):] + text)
		}
		got := m.Hide("a%20b " + text + " c")
		if unquote(got) != "a%20b (x) c" || m.Hide(got) != got {
			t.Fatalf("%s, written as %s, became %s", value, text, got)
		}
	}
}

func TestAValueThatAShellHasSplitIsHidden(t *testing.T) {
	var m textmask.Matcher
	for _, part := range textmask.Parts("line one\n\tline two\n") {
		m.AddSecret(part, "(x)")
	}
	if got := m.Hide("got line one line two."); got != "got (x)." {
		t.Errorf("got %q", got)
	}
}

func TestKeptWordsStay(t *testing.T) {
	var m textmask.Matcher
	m.AddSecret("test", "(x)")
	m.AddSecret("abc", "(x)")
	m.Keep("nginx:latest")
	if got := m.Hide(`pull \"nginx:latest\" -ptest abc`); got != `pull \"nginx:latest\" -p(x) abc` {
		t.Errorf("got %s", got)
	}
}

func TestReleaseValues(t *testing.T) {
	var packed bytes.Buffer
	w := gzip.NewWriter(&packed)
	err := json.NewEncoder(w).Encode(map[string]any{
		"config":   json.RawMessage(`{"key": "unused", "db": [{"pw": "stored"}], "tag": "1.29", "log": "debug"}`),
		"manifest": "---\nkind: Secret\nstringData: {pw: stored}\n---\nkind: Pod\nimage: nginx:1.29\n",
	})
	if err != nil || w.Close() != nil {
		t.Fatal("cannot pack the release")
	}
	want := map[string]string{"unused": "key", "stored": "pw"}
	if got := textmask.ReleaseValues(encode(packed.String())); !maps.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func BenchmarkHide(b *testing.B) {
	text := strings.Repeat(`10.0.0.7 level=info msg="GET /password-reset?next=%2Fshop" status=200`+"\n", 10000)
	for _, values := range []int{1, 10000} {
		var m textmask.Matcher
		for i := range values {
			m.AddSecret(fmt.Sprint("password-", i), "(x)")
		}
		b.Run(fmt.Sprint(values), func(b *testing.B) {
			b.SetBytes(int64(len(text)))
			for b.Loop() {
				m.Hide(text)
			}
		})
	}
}
