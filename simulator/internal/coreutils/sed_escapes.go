package coreutils

import (
	"strings"
	"unicode/utf8"
)

// cutCharacter decodes what follows a backslash, if that stands for one character.
func (e *streamEditor) cutCharacter(text string) (char byte, rest string, found bool) {
	var value uint64
	switch {
	case startsWithAny(text, choose(e.gnu, "afnrtv", "nrt")):
		return controlCharacters[text[0]], text[1:], true
	case !e.gnu:
	case text[0] == 'c':
		if len(text) == 1 || !isLetter(text[1]) {
			e.unsupported(`with \c before anything but a letter`)
		}
		return text[1] & 0x1f, text[2:], true
	case startsWithAny(text, "dox"):
		base := map[byte]int{'d': 10, 'o': 8, 'x': 16}[text[0]]
		if value, rest, found = cutNumber(text[1:], base, choose(base == 16, 2, 3)); !found {
			return text[0], rest, true
		}
	}
	return byte(value), rest, found
}

// replaceEscapes calls replace for each escape, with the character that it stands for if it was decoded, and otherwise
// with the one after the backslash.
func (e *streamEditor) replaceEscapes(text string, replace func(char string, decoded bool) string) string {
	var out strings.Builder
	for {
		before, after, _ := strings.Cut(text, `\`)
		if after == "" {
			return out.String() + text
		}
		char, rest, decoded := e.cutCharacter(after)
		if !decoded {
			char = after[0]
			rest = after[1:]
		}
		out.WriteString(before + replace(string([]byte{char}), decoded))
		text = rest
	}
}

// decodeText decodes the text of a, i or c, where any other character stands for itself after a backslash.
func (e *streamEditor) decodeText(text string) string {
	return e.replaceEscapes(text, func(char string, _ bool) string { return char })
}

// decodePattern leaves only the escapes of regular expressions.
func (e *streamEditor) decodePattern(expr string) string {
	return e.replaceEscapes(expr, func(char string, decoded bool) string {
		if decoded && char[0] >= utf8.RuneSelf {
			e.unsupported("with a byte beyond ASCII in a pattern")
		}
		return choose(decoded, char, `\`+char)
	})
}

// decodeReplacement leaves only the escapes that expandReplacement knows.
func (e *streamEditor) decodeReplacement(text string, groups int) string {
	return e.replaceEscapes(text, func(char string, decoded bool) string {
		switch {
		case decoded && !startsWithAny(char, `&\`):
			return char
		case startsWithAny(char, choose(e.gnu, "ULulE", "ULul")):
			e.unsupported(`with \` + char)
		case e.gnu && isDigit(char[0]) && int(char[0]-'0') > groups:
			e.fatal(`invalid reference \%s on 's' command's RHS`, char)
		}
		return `\` + char
	})
}
