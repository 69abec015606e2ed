package screen

import (
	"io"
	"strings"
	"unicode/utf8"
)

// The characters of ECMA-48 that the filter knows.
const (
	escape = '\x1b'

	drawingEscapes = "[()78=>DEMc" // after ESC: colors, movements and character sets
	stringEscapes  = "]PX^_k"      // after ESC: OSC, DCS, SOS, PM, APC, and the title in screen and tmux
	stringStarts   = "\u009d\u0090\u0098\u009e\u009f"
	stringEnds     = "\a\x18\x1a\u009c"
)

// DropControlStrings returns a writer that passes text, colors and cursor movements to a terminal. It drops control
// strings such as OSC and DCS, which can set the clipboard, redefine keys or transfer files.
func DropControlStrings(terminal io.Writer) io.Writer { return &stringFilter{out: terminal} }

// stringFilter writes only valid UTF-8 without C1 controls, and ESC only together with one of drawingEscapes. So no
// string can start, even if the terminal disagrees on where one ends, or another filter writes to it too.
type stringFilter struct {
	out         io.Writer
	partial     []byte // the start of a character
	afterEscape bool
	inString    bool
}

func (f *stringFilter) Write(data []byte) (int, error) {
	var passed []byte
	rest := append(f.partial, data...)
	for utf8.FullRune(rest) {
		r, size := utf8.DecodeRune(rest)
		passed = f.appendRune(passed, r)
		rest = rest[size:]
	}
	f.partial = rest
	if _, err := f.out.Write(passed); err != nil {
		return 0, err
	}
	return len(data), nil
}

func (f *stringFilter) appendRune(passed []byte, r rune) []byte {
	afterEscape := f.afterEscape
	f.afterEscape = r == escape
	switch {
	case r == escape:
		f.inString = false
	case r == '\r' || r == '\n': // a string without an end must not hide all later output
		f.inString = false
		return append(passed, byte(r))
	case afterEscape && strings.ContainsRune(drawingEscapes, r):
		return append(passed, escape, byte(r))
	case afterEscape:
		f.inString = strings.ContainsRune(stringEscapes, r)
	case f.inString:
		f.inString = !strings.ContainsRune(stringEnds, r)
	case r >= '\u0080' && r <= '\u009f':
		f.inString = strings.ContainsRune(stringStarts, r)
	default:
		return utf8.AppendRune(passed, r)
	}
	return passed
}
