package awk

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
)

const numberSyntax = `(\d+\.?\d*|\.\d+)([eE][-+]?\d+)?`

var (
	blanks      = regexp.MustCompile(`^([ \t\r]|\\\n|#.*)*`)
	tokenSyntax = regexp.MustCompile(
		`^(?s:` + numberSyntax + `|\w+|"(\\.|[^"\\\n])*"|[-+*/%^<>=!]=|\+\+|--|&&|\|\||!~|>>|.)`)
	regexpSyntax = regexp.MustCompile(`^/(\\.|\[\^?\]?[^\]\n]*\]|[^/\\\n])*/`)
	nameSyntax   = regexp.MustCompile(`^[A-Za-z_]\w*$`)
	escape       = regexp.MustCompile(`\\([0-7]{1,3}|x[0-9a-fA-F]{1,2}|.)`)

	keywords = strings.Fields(`BEGIN END BEGINFILE ENDFILE break continue delete do else exit for function getline if in
next nextfile print printf return switch while`)
)

// lexer holds the current token, which is empty at the end. Copying a lexer saves its position.
type lexer struct{ token, rest string }

func (l *lexer) advance() (previous string) {
	previous = l.token
	l.rest = l.rest[len(blanks.FindString(l.rest)):]
	l.token = tokenSyntax.FindString(l.rest)
	l.rest = l.rest[len(l.token):]
	if slices.Contains([]string{"&&", "||", ","}, previous) {
		l.skip("\n")
	}
	return previous
}

func (l *lexer) at(tokens ...string) bool { return slices.Contains(tokens, l.token) }

func (l *lexer) accept(token string) bool {
	if l.token != token {
		return false
	}
	l.advance()
	return true
}

func (l *lexer) skip(tokens ...string) {
	for l.at(tokens...) {
		l.advance()
	}
}

func (l *lexer) expect(token string) {
	if !l.accept(token) {
		l.reject()
	}
}

// reject cannot tell a mistake from another awk's extension, so it does not claim a syntax error.
func (l *lexer) reject() { lack("the syntax at %.20q", l.token+l.rest) }

func (l *lexer) atName() bool   { return nameSyntax.MatchString(l.token) && !l.at(keywords...) }
func (l *lexer) atString() bool { return len(l.token) > 1 && l.token[0] == '"' }
func (l *lexer) atNumber() bool { return leadingNumber.MatchString(l.token) }

func (l *lexer) name() string {
	if !l.atName() {
		l.reject()
	}
	return l.advance()
}

// regexpLiteral reads from a slash again. Only the parser knows that it is not a division.
func (l *lexer) regexpLiteral() string {
	source := l.token + l.rest
	literal := regexpSyntax.FindString(source)
	if literal == "" {
		l.reject()
	}
	l.rest = source[len(literal):]
	l.advance()
	return literal[1 : len(literal)-1]
}

func unescape(literal string) string {
	return escape.ReplaceAllStringFunc(literal, func(sequence string) string {
		if code, err := strconv.ParseUint(sequence[1:], 8, 16); err == nil {
			return string([]byte{byte(code)})
		}
		if code, err := strconv.ParseUint(sequence[2:], 16, 8); err == nil {
			return string([]byte{byte(code)})
		}
		if plain, err := strconv.Unquote(`"` + sequence + `"`); err == nil {
			return plain
		}
		return strings.Replace(sequence, `\/`, "/", 1)
	})
}
