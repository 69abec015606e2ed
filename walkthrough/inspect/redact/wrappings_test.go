package redact_test

import (
	"compress/gzip"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"io"
	"math/rand/v2"
	"regexp"
	"strings"
	"testing"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func quote(text string) string {
	quoted, _ := json.Marshal(text) // a string always encodes
	return string(quoted)
}

func base64Of(text string) string { return base64.StdEncoding.EncodeToString([]byte(text)) }

func crlf(text string) string {
	return strings.ReplaceAll(strings.ReplaceAll(text, "\r\n", "\n"), "\n", "\r\n")
}

func gzipOf(text string) string {
	var out strings.Builder
	w := gzip.NewWriter(&out)
	_, _ = io.WriteString(w, text) // a Builder does not fail
	_ = w.Close()
	return out.String()
}

func utf16Of(text string, bigEndian bool) string {
	var out []byte
	for _, c := range text {
		if bigEndian {
			out = append(out, byte(c>>8), byte(c))
		} else {
			out = append(out, byte(c), byte(c>>8))
		}
	}
	return string(out)
}

func pick[T any](r *rand.Rand, choices ...T) T { return choices[r.IntN(len(choices))] }

// planter wraps a Secret in random layers, next to other documents.
type planter struct {
	*rand.Rand
	neighbors []string // names that must survive
}

func (p *planter) neighbor() string {
	name := fmt.Sprintf("neighbor%08x", p.Uint32())
	p.neighbors = append(p.neighbors, name)
	return `{"kind": "Namespace", "metadata": {"name": "` + name + `"}}`
}

// plant returns the contents of a file that holds value in a Secret.
func (p *planter) plant(value string) string {
	field := "stringData"
	if p.IntN(2) == 0 {
		field = "data"
		value = base64Of(value)
	}
	text := fmt.Sprintf(pick(p.Rand,
		`{"apiVersion":"v1","kind":"Secret",%q:{"p":%q}}`,
		"{\n\t%q: {\"p\": %q},\n\t\"kind\": \"Secret\"\n}\n",
		`{"kind":"SecretList","items":[{%q:{"p":%q}}]}`,
		"apiVersion: v1\n%s:\n  p: %s\nkind: Secret\n",
		"\"kind\": 'Secret' # quoted\n%q:\n  'p': |\n    %s\n",
		"{kind: Secret, %s: {p: %q}}\n",
		"kind: SecretList\nitems:\n- %s: {p: %q}\n",
		"kind: Secret\nmetadata:\n  name: {{ .Name }}\n%s:\n  p: %s\n",
		"kubectl apply -f - <<EOF\nkind: Secret\n%s:\n  p: %s\nEOF\n",
	), field, value)
	for range p.IntN(5) {
		text = p.wrap(text)
	}
	return p.encode(text)
}

func (p *planter) wrap(text string) string {
	isJSON := json.Valid([]byte(text))
	switch p.IntN(8) {
	case 0:
		if isJSON {
			return p.neighbor() + pick(p.Rand, "", "\n") + text + "\n" + p.neighbor()
		}
	case 1:
		if isJSON {
			return `{"kind":"List","items":[` + p.neighbor() + "," + text + "]}"
		}
	case 2:
		return `{"a":` + p.neighbor() + `,"manifest":` + quote(text) + "}"
	case 3:
		return "manifest: |\n  " + strings.ReplaceAll(text, "\n", "\n  ") + "\nz: " + p.neighbor() + "\n"
	case 4:
		return "- " + p.neighbor() + "\n- " + quote(text) + "\n"
	case 5:
		return `{"binaryData":{"a":"` + base64Of(p.encode(text)) + `"}}`
	case 6:
		lines := regexp.MustCompile(`.{1,76}`).FindAllString(base64Of(p.encode(text)), -1)
		return "base64 -d <<EOF\n" + strings.Join(lines, "\n") + "\nEOF\n"
	}
	return pick(p.Rand, "", "---\n", "z: {}\n--- # next\n") + text + "\n---\n" + p.neighbor() + "\n"
}

func (p *planter) encode(text string) string {
	text = pick(p.Rand, text, text, crlf(text))
	text = pick(p.Rand, text, text, text, "\ufeff"+text,
		utf16Of("\ufeff"+text, false), utf16Of("\ufeff"+text, true), utf16Of(text, false))
	return pick(p.Rand, text, text, text, gzipOf(text))
}

var (
	filler    = regexp.MustCompile(`\\+(u0000|[nrt0])?|[\s\x00]`)
	hexEscape = regexp.MustCompile(`\\+x[0-9A-F]{2}`)
	run       = regexp.MustCompile(`[A-Za-z0-9+/]{16,}`)
)

// expose returns all that trying every decoding can read in text. Unlike the redactor, it knows no structure.
func expose(text string) string {
	out := strings.NewReplacer("\x00", "", `\\\u0000`, `\`).Replace(text) // rejoins the escapes in UTF-16
	out = hexEscape.ReplaceAllStringFunc(out, func(escape string) string {
		c, _ := hex.DecodeString(escape[len(escape)-2:])
		return string(c)
	})
	out = filler.ReplaceAllString(out, "")
	runs := run.FindAllString(out, -1)
	for _, after := range strings.Split(text, "\x1f\x8b\x08")[1:] {
		if in, err := gzip.NewReader(strings.NewReader("\x1f\x8b\x08" + after)); err == nil {
			unpacked, _ := io.ReadAll(in) // other bytes may follow the stream
			out += "|" + expose(string(unpacked))
		}
	}
	parts := []string{out}
	for _, run := range runs {
		for skip := range 4 {
			decoded, _ := base64.RawStdEncoding.DecodeString(run[skip:]) // the end may be cut off
			parts = append(parts, expose(string(decoded)))
		}
	}
	return strings.Join(parts, "|")
}
