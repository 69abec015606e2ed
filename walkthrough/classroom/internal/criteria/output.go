package criteria

import (
	"encoding/json"
	"fmt"
	"regexp"
	"strings"
	"unicode"
	"unicode/utf8"

	"kuberow/internal/base/lazyregexp"
	"kuberow/internal/base/screen"
)

// An Output is what a criterion's last command must print. The zero value accepts anything.
type Output struct {
	text      string
	isPattern bool
}

func parseOutput(n *node) (Output, error) {
	if n.form != mapping {
		text, err := n.asText("output")
		return Output{text: text}, err
	}
	pattern := n.at("matches").literal()
	if pattern == "" || len(n.fields) > 1 {
		return Output{}, n.errorf("output must be text or {matches: PATTERN}; quote text that contains a colon")
	}
	if _, err := regexp.Compile(pattern); err != nil {
		return Output{}, n.at("matches").errorf("output: %v", err)
	}
	return Output{pattern, true}, nil
}

// MarshalJSON implements json.Marshaler.
func (o Output) MarshalJSON() ([]byte, error) {
	if o.isPattern {
		return json.Marshal(map[string]string{"matches": o.text})
	}
	return json.Marshal(o.text)
}

// Problem returns "" if a command printed what it must, or else the words that follow the command in the feedback.
func (o Output) Problem(printed string) string {
	if o.isPattern {
		if found, err := regexp.MatchString(o.text, strings.TrimSpace(printed)); err != nil || !found {
			return "printed no match for " + o.text
		}
		return ""
	}
	found, longer := findWords(printed, o.text)
	switch {
	case found:
		return ""
	case longer != "":
		const format = "printed %q only as part of a longer word or number, %q"
		return fmt.Sprintf(format, o.text, screen.Cut(longer, maxShown))
	}
	return fmt.Sprintf("did not print %q", o.text)
}

// findWords looks for words that no word or number continues. Any white space equals any other.
// If every occurrence is continued, longer is the first one with its continuation.
func findWords(output, words string) (found bool, longer string) {
	output = strings.Join(strings.Fields(output), " ")
	words = strings.Join(strings.Fields(words), " ")
	isInside := insideWords(output)
	for start := range len(output) + 1 {
		if !strings.HasPrefix(output[start:], words) {
			continue
		}
		end := start + len(words)
		if !isInside[start] && !isInside[end] {
			return true, ""
		}
		if longer == "" {
			for isInside[start] {
				start--
			}
			for isInside[end] {
				end++
			}
			longer = output[start:end]
		}
	}
	return false, longer
}

var (
	wordSyntax = lazyregexp.New(`[\pL\p{Nd}]+`)
	// A number includes a version or an address. A comma ends it, because kubectl separates ports with commas.
	numberSyntax = lazyregexp.New(`(-?\.?)\d+(?:\.\d+)*(?:[eE][-+]\d+)?`)
)

// insideWords reports for each offset in a text, including its end, whether a cut there splits a word or a number.
func insideWords(text string) []bool {
	isInside := make([]bool, len(text)+1)
	mark := func(start, end int) {
		for i := start + 1; i < end; i++ {
			isInside[i] = true
		}
	}
	for _, m := range wordSyntax().FindAllStringIndex(text, -1) {
		mark(m[0], m[1])
	}
	for _, m := range numberSyntax().FindAllStringSubmatchIndex(text, -1) {
		start := m[0]
		before, _ := utf8.DecodeLastRuneInString(text[:start])
		if unicode.IsLetter(before) || unicode.IsDigit(before) || before == '.' || before == '-' {
			start = m[3] // the hyphen of node-3 is not a sign
		}
		mark(start, m[1])
	}
	return isInside
}
