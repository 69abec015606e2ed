package textmask

import (
	"encoding/json"
	"html"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"kuberow/internal/base/lazyregexp"
)

// Clients disagree on which characters of a password to escape, and how. But all of their spellings decode to the
// same text, so this file decodes a line before it looks for values.

// An escaping is one language's way to write special characters.
type escaping struct {
	starts   string // the characters with which a sequence can start
	sequence func() *regexp.Regexp
	decode   func(sequence string) string
}

var knownEscapings = []escaping{
	{"%", lazyregexp.New(`^%[[:xdigit:]]{2}`), decodePercent},
	{"%+", lazyregexp.New(`^(%[[:xdigit:]]{2}|\+)`), decodePercent},
	{`\`, backslashSequence, decodeBackslash},
	{`\`, backslashSequence, decodeCodePoint},                                      // YAML and Python
	{"%", lazyregexp.New(`^%(u[[:xdigit:]]{2})?[[:xdigit:]]{2}`), decodeCodePoint}, // JavaScript's escape
	{"\n\\", lazyregexp.New(`^\\?\n +`), unfold},
	{"&", lazyregexp.New(`^&#?\w+;`), html.UnescapeString},
	{"'", lazyregexp.New(`^'(\\''|"'"'|')`), firstByte}, // shells, YAML and SQL
	{`"`, lazyregexp.New(`^""`), firstByte},             // CSV
	{"$", lazyregexp.New(`^\$\$`), firstByte},           // a container's env and command
}

var backslashSequence = lazyregexp.New(`^\\(u[dD][89abAB]..\\u....|u....|U........|x..|[0-3][0-7]{2}|.)`)

// maxLayers allows for a URL in a JSON string, for example.
const maxLayers = 2

func firstByte(sequence string) string { return sequence[:1] }

func decodePercent(sequence string) string {
	plain, _ := url.QueryUnescape(sequence) // the pattern admits only valid ones
	return plain
}

func decodeBackslash(sequence string) string {
	plain, err := strconv.Unquote(`"` + sequence + `"`)
	if err == nil || json.Unmarshal([]byte(`"`+sequence+`"`), &plain) == nil { // only JSON has surrogate pairs
		return plain
	}
	if strings.EqualFold(sequence, `\e`) {
		return "\x1b"
	}
	return sequence[1:]
}

// decodeCodePoint reads a hexadecimal number as a character instead of a byte.
func decodeCodePoint(sequence string) string {
	n, err := strconv.ParseUint(strings.TrimLeft(sequence, `%\xu`), 16, 16)
	if isOtherEscape := sequence[0] == '\\' && sequence[1] != 'x'; err != nil || isOtherEscape {
		return decodeBackslash(sequence)
	}
	return string(rune(n))
}

// unfold joins the lines of a long YAML string.
func unfold(sequence string) string {
	if sequence[0] == '\n' {
		return " "
	}
	return ""
}

// foldedLength returns the length of a text's first line, with the indented lines that may continue it.
func foldedLength(text string) (n int) {
	const shortestFolded, longest = 40, 64 << 10
	for line := range strings.Lines(text) {
		n += len(line)
		if len(line) < shortestFolded || n > longest || !strings.HasPrefix(text[n:], " ") {
			break
		}
	}
	return n
}

// apply decodes a text. offsets has the position in text of each decoded byte and of the end; it is nil if text has
// nothing to decode.
func (e escaping) apply(text string) (decoded string, offsets []int) {
	var out strings.Builder
	done := 0
	copyUpTo := func(end int) {
		out.WriteString(text[done:end])
		for ; done < end; done++ {
			offsets = append(offsets, done)
		}
	}
	for i := 0; ; i = max(i+1, done) {
		skipped := strings.IndexAny(text[i:], e.starts)
		if skipped < 0 {
			break
		}
		i += skipped
		if sequence := e.sequence().FindString(text[i:]); sequence != "" {
			if done == 0 {
				out.Grow(len(text))
				offsets = make([]int, 0, len(text)+1)
			}
			copyUpTo(i)
			plain := e.decode(sequence)
			out.WriteString(plain)
			offsets = append(offsets, slices.Repeat([]int{i}, len(plain))...)
			done += len(sequence)
		}
	}
	if done == 0 {
		return text, nil
	}
	copyUpTo(len(text))
	return out.String(), append(offsets, len(text))
}

// FindEscaped returns the places where a text has a value in an escaped form. They are in order, but may overlap.
func (m *Matcher) FindEscaped(text string) (found []Match) {
	for start := 0; start < len(text) && m.used; {
		line := text[start : start+foldedLength(text[start:])]
		for _, f := range m.FindEscapedInLine(line) {
			found = append(found, Match{f.Entry, start + f.Start, start + f.End})
		}
		start += len(line)
	}
	slices.SortStableFunc(found, byPlace)
	return found
}

// FindEscapedInLine is like FindEscaped, but decodes the text as a whole, and returns the places in no order.
func (m *Matcher) FindEscapedInLine(text string) []Match { return m.findEscaped(text, maxLayers) }

func (m *Matcher) findEscaped(text string, layers int) (found []Match) {
	if layers == 0 {
		return nil
	}
	var tried []string
	for _, e := range knownEscapings {
		decoded, offsets := e.apply(text)
		if offsets == nil || slices.Contains(tried, decoded) {
			continue
		}
		tried = append(tried, decoded)
		for _, f := range append(m.Find(decoded), m.findEscaped(decoded, layers-1)...) {
			f.Start = offsets[f.Start]
			f.End = offsets[f.End]
			if text[f.Start:f.End] != f.Value {
				found = append(found, f)
			}
		}
	}
	return found
}
