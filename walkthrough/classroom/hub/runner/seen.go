package runner

// Checks often report a part of an object, which SQL returns as JSON. The page's column is too narrow for that.

import (
	"cmp"
	"encoding/json"
	"fmt"
	"strings"

	"kuberow/internal/base/screen"
)

// maxSeenLength bounds what one check reports.
const maxSeenLength = 1000

// readable rewrites the JSON in the first line of what a check saw. The other lines are advice, which may be typed.
func readable(seen string) string {
	rest, advice, _ := strings.Cut(seen, "\n")
	rest = screen.Cut(rest, 4*maxSeenLength)
	var b strings.Builder
	for rest != "" {
		// JSON counts only as a word of its own, unlike the index in containers[0] or output in quotes.
		if rest[0] == '{' || rest[0] == '[' {
			decoder := json.NewDecoder(strings.NewReader(rest))
			decoder.UseNumber()
			if text, err := inWords(decoder, false); err == nil {
				b.WriteString(text)
				rest = rest[decoder.InputOffset():]
				continue
			}
		}
		end := cmp.Or(strings.IndexAny(rest, " =(")+1, len(rest))
		b.WriteString(rest[:end])
		rest = rest[end:]
	}
	return screen.Cut(strings.TrimSuffix(b.String()+"\n"+advice, "\n"), maxSeenLength)
}

// inWords reads one value, and writes it as kubectl writes labels: {"a":1,"b":["x","y"]} becomes a=1, b=(x, y).
func inWords(d *json.Decoder, nested bool) (string, error) {
	token, err := d.Token()
	if text, ok := token.(string); ok && (text == "" || strings.ContainsAny(text, " ,\n")) {
		token = `"` + strings.ReplaceAll(text, "\n", "↵") + `"`
	}
	if _, opens := token.(json.Delim); !opens {
		return screen.Plain(fmt.Sprint(cmp.Or[any](token, "null"))), err
	}
	var parts []string
	for d.More() {
		part, err := inWords(d, true)
		if err == nil && token == json.Delim('{') {
			var value string
			value, err = inWords(d, true)
			part += "=" + value
		}
		if err != nil {
			return "", err
		}
		parts = append(parts, part)
	}
	_, err = d.Token()
	if nested || parts == nil {
		return "(" + cmp.Or(strings.Join(parts, ", "), "empty") + ")", err
	}
	return strings.Join(parts, ", "), err
}
