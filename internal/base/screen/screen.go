// Package screen fits text to where it goes: a terminal of some width, or a pipe.
// It escapes the control characters that objects, paths and headers can contain.
package screen

import (
	"fmt"
	"io"
	"os"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/term"
)

// Screen is where text goes.
type Screen struct {
	Terminal bool
	Width    int  // columns; 0 for a pipe or a file, whose lines may be of any length
	Height   int  // lines
	Color    bool // on a terminal, unless NO_COLOR is set (https://no-color.org)
	Browser  bool // Markdown is left to a browser, between MarkdownStart and MarkdownEnd
}

// These characters enclose Markdown in the text for a browser.
const MarkdownStart, MarkdownEnd = "\x02", "\x03"

// Of looks at a stream. It prepares a Windows console for escape sequences.
func Of(stream io.Writer) Screen {
	f, _ := stream.(*os.File) // a nil file has an invalid descriptor
	width, height, err := term.GetSize(int(f.Fd()))
	if err != nil {
		return Screen{Terminal: term.IsTerminal(int(f.Fd()))} // on Windows, a console's input has no size
	}
	color := enableEscapes(f) && os.Getenv("NO_COLOR") == ""
	return Screen{Terminal: true, Width: width, Height: height, Color: color}
}

// Ask reads a line, and not a letter more: what was typed ahead is for whoever reads next.
func Ask(in io.Reader) (string, error) {
	var line strings.Builder
	for letter := make([]byte, 1); ; {
		if _, err := io.ReadFull(in, letter); err != nil || letter[0] == '\n' {
			return Plain(strings.TrimSpace(line.String())), err
		}
		line.WriteByte(letter[0])
	}
}

// Cut shortens a line to a width; 0 is any.
func Cut(line string, width int) string {
	line = strings.TrimRight(line, " ")
	if width <= 0 || utf8.RuneCountInString(line) <= width {
		return line
	}
	return string([]rune(line)[:width-1]) + "…"
}

// Fit gives the first text that is not too wide, or as much of the last as there is room for.
func Fit(width int, texts ...string) string {
	for _, text := range texts {
		if width <= 0 || utf8.RuneCountInString(text) <= width {
			return text
		}
	}
	return Cut(texts[len(texts)-1], width)
}

// Plain shows what is no text as Go writes it: \x1b. So are characters that turn the direction of what follows.
func Plain(s string) string {
	s = strings.ToValidUTF8(s, "\uFFFD")
	if strings.IndexFunc(s, acts) < 0 {
		return s
	}
	var b strings.Builder
	for _, r := range s {
		if acts(r) {
			b.WriteString(strings.Trim(strconv.QuoteRune(r), "'"))
		} else {
			b.WriteRune(r)
		}
	}
	return b.String()
}

// PlainJSON escapes the control characters that JSON allows inside strings. The result has the same value.
func PlainJSON(text string) string {
	var b strings.Builder
	for _, r := range text {
		if r > '~' && unicode.In(r, unicode.Cc, unicode.Bidi_Control) {
			fmt.Fprintf(&b, `\u%04x`, r)
		} else {
			b.WriteRune(r)
		}
	}
	return b.String()
}

func acts(r rune) bool { return !unicode.IsPrint(r) }
