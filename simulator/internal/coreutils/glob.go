package coreutils

import (
	"regexp"
	"strings"
	"unicode/utf8"

	"kuberow/simulator/internal/kernel"
)

var (
	namedClass = regexp.MustCompile(
		`^\[:(alnum|alpha|ascii|blank|cntrl|x?digit|graph|lower|print|punct|space|upper|word):]`)
	otherClass = regexp.MustCompile(`^\[(:\w{1,16}:|\..\.|=.=)]`)
)

// NormalizeGlob rewrites a shell pattern so that package pattern reads it as a shell does. That package rejects a final
// backslash, and takes most hyphens in brackets for ranges. Its callers then match nothing, without an error.
func NormalizeGlob(p *kernel.Process, glob string) string {
	var out strings.Builder
	closed := true // once a bracket is unclosed, so are all later ones
	for glob != "" {
		token := glob[:1]
		glob = glob[1:]
		switch {
		case token == `\` && glob == "":
			token = `\\`
		case token == `\`:
			token += glob[:1]
			glob = glob[1:]
		case token == "[" && closed:
			token, glob, closed = normalizeBracket(p, glob)
		case token == "[":
			token = `\[`
		}
		out.WriteString(token)
	}
	return out.String()
}

// normalizeBracket consumes the bracket expression that follows a "[".
func normalizeBracket(p *kernel.Process, text string) (bracket, rest string, closed bool) {
	opening := "["
	rest = text
	if strings.HasPrefix(rest, "!") || strings.HasPrefix(rest, "^") {
		opening = "[!"
		rest = rest[1:]
	}
	var members strings.Builder
	for first := true; rest != ""; first = false {
		p.Work(1)
		if rest[0] == ']' && !first {
			if members.Len() == 0 {
				members.WriteRune(utf8.MaxRune) // not a character; the syntax has no empty set
			}
			return opening + members.String() + "]", rest[1:], true
		}
		if class := namedClass.FindString(rest); class != "" {
			members.WriteString(class)
			rest = rest[len(class):]
			continue
		}
		if class := otherClass.FindString(rest); class != "" {
			p.NotSimulated("%s in a pattern", class)
		}
		var low rune
		low, rest = cutGlobCharacter(rest)
		high := low
		if len(rest) > 1 && rest[0] == '-' && rest[1] != ']' {
			high, rest = cutGlobCharacter(rest[1:])
		}
		members.WriteString(globRange(low, high))
	}
	return `\[`, text, false
}

func cutGlobCharacter(text string) (char rune, rest string) {
	if len(text) > 1 {
		text = strings.TrimPrefix(text, `\`)
	}
	char, size := utf8.DecodeRuneInString(text)
	return char, text[size:]
}

func globRange(low, high rune) string {
	switch {
	case low > high:
		return ""
	case low == high:
		return QuoteGlob(string(low))
	case strings.ContainsRune(`[\]-`, high): // package pattern cannot end a range with an escape
		return globRange(low, high-1) + globRange(high, high)
	}
	return globRange(low, low) + "-" + string(high)
}

var globQuoter = strings.NewReplacer(
	`\`, `\\`, `*`, `\*`, `?`, `\?`, `[`, `\[`, `]`, `\]`, `-`, `\-`, `!`, `\!`, `^`, `\^`)

// QuoteGlob makes text literal in a shell pattern, even between brackets.
func QuoteGlob(text string) string { return globQuoter.Replace(text) }

func unquoteGlob(glob string) string {
	text := make([]byte, 0, len(glob))
	for i := 0; i < len(glob); i++ {
		if glob[i] == '\\' && i+1 < len(glob) {
			i++
		}
		text = append(text, glob[i])
	}
	return string(text)
}
