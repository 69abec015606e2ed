package coreutils

import (
	"strconv"
	"strings"

	"kuberow/simulator/internal/kernel"
)

// Each program has its own backslash escapes, and BusyBox, GNU and Bash disagree about many of them.

// isGNU reports whether the real image has GNU's programs, as Debian does, and not those of BusyBox.
func (c *command) isGNU() bool { return IsDebian(c.Process) }

// IsDebian reports whether the real image is based on Debian, whose sh is dash.
func IsDebian(p *kernel.Process) bool {
	files := p.FS().As(p.FS().User) // a view without OnMissing, because no script has asked for this file
	return files.Access("/usr/bin/apt-get", 0) == nil
}

// controlCharacters are the escapes of one letter. Most programs know only some of them.
var controlCharacters = map[byte]byte{
	'a': '\a', 'b': '\b', 'e': '\x1b', 'E': '\x1b', 'f': '\f', 'n': '\n', 'r': '\r', 't': '\t', 'v': '\v', '\\': '\\',
}

func startsWithAny(text, chars string) bool {
	return text != "" && strings.IndexByte(chars, text[0]) >= 0
}

// cutNumber reads as many digits as it can, up to a limit. Without any, it returns 0 and all of text.
func cutNumber(text string, base, digits int) (value uint64, rest string, found bool) {
	for n := min(len(text), digits); n > 0; n-- {
		if value, err := strconv.ParseUint(text[:n], base, 32); err == nil {
			return value, text[n:], true
		}
	}
	return 0, text, false
}

// escapeContext is where echo or printf finds an escape.
type escapeContext int

const (
	inEcho escapeContext = iota
	inFormat
	inArgument // of %b
)

// unescape replaces the escapes of echo and printf, up to \c.
func (c *command) unescape(text string, context escapeContext) (result string, stopped bool) {
	canStop := !c.inBash && !c.inDash || context != inFormat
	var out strings.Builder
	for {
		before, after, found := strings.Cut(text, `\`)
		out.WriteString(before)
		if !found || canStop && strings.HasPrefix(after, "c") {
			return out.String(), found
		}
		var decoded string
		switch {
		case c.inBash:
			decoded, text = bashEscape(after, context)
		case c.inDash:
			decoded, text = dashEscape(after, context)
		default:
			decoded, text = c.printEscape(after, context)
		}
		out.WriteString(decoded)
	}
}

// printEscape decodes what follows a backslash in echo and printf outside Bash and dash.
func (c *command) printEscape(text string, context escapeContext) (decoded, rest string) {
	if context != inEcho && startsWithAny(text, `"uU`) && c.isGNU() {
		c.unsupported(`with \` + text[:1] + " outside a shell")
	}
	if context != inFormat && strings.HasPrefix(text, "0") && startsWithAny(text[1:], "01234567") {
		text = text[1:]
	}
	b, rest := busyBoxEscape(text)
	return string([]byte{b}), rest
}

// busyBoxEscape decodes what follows a backslash. An unknown escape is the backslash itself.
func busyBoxEscape(text string) (b byte, rest string) {
	if startsWithAny(text, `abefnrtv\`) {
		return controlCharacters[text[0]], text[1:]
	}
	digits, hex := strings.CutPrefix(text, "x")
	value, rest, found := cutNumber(digits, choose(hex, 16, 8), choose(hex, 2, 3))
	if value > 0xff {
		value, rest, found = cutNumber(digits, 8, 2)
	}
	if !found {
		return '\\', text
	}
	return byte(value), rest
}

// dashEscape decodes what follows a backslash in dash's builtins, which have no hexadecimal escapes.
func dashEscape(text string, context escapeContext) (decoded, rest string) {
	if startsWithAny(text, `abefnrtv\`) {
		return string(controlCharacters[text[0]]), text[1:]
	}
	hasPrefix := context != inFormat && startsWithAny(text, "0")
	value, rest, found := cutNumber(text, 8, choose(hasPrefix, 4, 3))
	if !found {
		return `\`, text
	}
	return string([]byte{byte(value)}), rest
}

// bashEscape decodes what follows a backslash in Bash's builtins.
func bashEscape(text string, context escapeContext) (decoded, rest string) {
	var value uint64
	found := false
	switch {
	case startsWithAny(text, `abeEfnrtv\`):
		return string(controlCharacters[text[0]]), text[1:]
	case startsWithAny(text, `"'?`) && context == inFormat:
		return text[:1], text[1:]
	case startsWithAny(text, "uU"):
		if code, rest, ok := cutNumber(text[1:], 16, choose(text[0] == 'u', 4, 8)); ok {
			return string(rune(code)), rest
		}
	case startsWithAny(text, "x"):
		value, rest, found = cutNumber(text[1:], 16, 2)
	case startsWithAny(text, "0") && context != inFormat:
		value, rest, found = cutNumber(text, 8, 4)
	case context != inEcho:
		value, rest, found = cutNumber(text, 8, 3)
	}
	if !found {
		return `\`, text
	}
	return string([]byte{byte(value)}), rest
}

// trEscape decodes what follows a backslash in a set of tr.
func (c *command) trEscape(text string) (b byte, rest string) {
	common := text == "" || startsWithAny(text, `abfnrtv\01234567`)
	if !common && c.isGNU() {
		return text[0], text[1:]
	}
	return busyBoxEscape(text)
}

// checkDelimiter rejects a delimiter such as '\t', which GNU's cut and sort do not decode.
func (c *command) checkDelimiter(flag string) {
	switch delimiter := c.String(flag, ""); {
	case len(delimiter) <= 1 || !c.isGNU():
	case delimiter == `\0`:
		c.unsupported(`with the delimiter \0`)
	default:
		c.fatal("the delimiter must be a single character")
	}
}
