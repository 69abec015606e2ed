package recording

import (
	"encoding/json"
	"fmt"
	"html"
	"math/rand/v2"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"testing"
	"text/template"
	"time"
)

func printsWithSecret(value, output string) *Run {
	run := NewRun(time.Now())
	run.Begin()
	run.Observe(Exchange{
		Method: http.MethodPut, Path: "/api/v1/namespaces/default/secrets/db", Status: http.StatusOK,
		Sent: object{"stringData": object{"key": value}}, Answered: object{},
	}, true)
	run.End(output, 0)
	return run
}

func TestEscapedPasswordsAreMasked(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	encoders := []func(string) string{
		unchanged, url.PathEscape, url.QueryEscape, html.EscapeString, template.JSEscapeString, strconv.QuoteToASCII,
		func(text string) string { return url.UserPassword("app", text).String() },
		func(text string) string { quoted, _ := json.Marshal(text); return string(quoted) },
		strings.NewReplacer("'", "''").Replace, strings.NewReplacer("'", `'\''`).Replace,
		strings.NewReplacer("$", "$$").Replace, strings.NewReplacer("%", "%25", "/", "%2f").Replace,
	}
	special := []rune(`@!'"\/%+&<$ =é😀`)
	for range 1000 {
		password := "Marmalade"
		for range 1 + random.IntN(4) {
			password += string(special[random.IntN(len(special))])
		}
		password += "2031"
		text := password
		for range 2 {
			text = encoders[random.IntN(len(encoders))](text)
		}
		got := printsWithSecret(password, "").Hide("a%20b " + text + ` c\n`)
		if strings.Contains(got, "Marmalade") || !strings.HasPrefix(got, "a%20b ") || !strings.HasSuffix(got, ` c\n`) {
			t.Errorf("%s, written as %s, became %s", password, text, got)
		}
	}
	if got := printsWithSecret("postgres://app:Marmalade%402031@db", "").Hide("Marmalade@2031"); got != "<secret>" {
		t.Errorf("the password of a Secret's URL became %s", got)
	}
}

func TestFileWithAReadablePasswordStillPasses(t *testing.T) {
	for host, want := range map[string]bool{"db": true, "other": false} {
		f := parse(t, "# kuberow recording, format 4\nignore request * *\n$ client\n| app:Marmalade%402031!@db\n| ok")
		run := printsWithSecret("Marmalade@2031!", "app:Marmalade%402031!@"+host+"\nok")
		if !f.MaskEscaped(run) || (len(f.Compare(run)) == 0) != want {
			t.Errorf("with the host %s, passing must be %t, and an update must change the file", host, want)
		}
	}
}

func TestAnotherEscapingIsADifference(t *testing.T) {
	script := func(spelling string) string {
		return fmt.Sprintf(`%s; PUT configmaps/c 200 {"url":"%s"}`, putSecrets("Marmalade@2031!"), spelling)
	}
	f := record(t, "# kuberow recording, format 4\n$ client\n", script("Marmalade%402031!"))
	for spelling, want := range map[string]int{"Marmalade%402031!": 0, "Marmalade@2031!": 1, "Marmalade%25402031!": 1} {
		if report := f.Compare(play(t, script(spelling))); len(report) != want {
			t.Errorf("%s: got %d differences, want %d", spelling, len(report), want)
		}
	}
}

// The texts are spelled as kubectl, PyYAML and JavaScript's escape spell them.
func TestFoldedAndLatinPasswordsAreMasked(t *testing.T) {
	long := strings.Repeat("x", 70)
	for _, text := range []string{
		long + " Otterä\n    Melon", long + ` Otter\xE4\` + "\n  \\ Melon", `"Otter\xE4 Melon"`, "Otter%E4%20Melon",
	} {
		if got := printsWithSecret("Otterä Melon", "").Hide(text); strings.Contains(got, "Otter") {
			t.Errorf("got %q", got)
		}
	}
}
