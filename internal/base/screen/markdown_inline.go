package screen

import (
	"strings"
	"unicode"

	"github.com/yuin/goldmark/v2/ast"
)

// inline returns the text within a node. Its marks become colors; without colors, code keeps its marks.
func (l *layout) inline(parent ast.Node) string {
	var b strings.Builder
	for n := parent.FirstChild(); n != nil; n = n.NextSibling() {
		b.WriteString(l.span(n))
	}
	return b.String()
}

func (l *layout) span(n ast.Node) string {
	switch n := n.(type) {
	case *ast.Text:
		text := withoutControls(n.Value.Value(l.source))
		switch {
		case n.HardLineBreak():
			return text + "\n"
		case n.SoftLineBreak():
			return text + " "
		}
		return text
	case *ast.CodeSpan:
		code := n.Value.Value(l.source)
		if !l.Color {
			return "`" + code + "`"
		}
		return l.Paint(Typed, code)
	case *ast.Strong:
		return l.Paint(Strong, l.inline(n))
	case *ast.AutoLink:
		return n.Label.Str(l.source)
	case *ast.Link:
		l.addAddress(n.Destination.Value(l.source))
	case *ast.Image:
		l.addAddress(n.Destination.Value(l.source))
		return "[image: " + l.inline(n) + "]"
	case *ast.RawHTML: // more often a placeholder such as <name> than a tag
		if text := n.Value.Str(l.source); !strings.HasPrefix(text, "<!--") {
			return strings.ReplaceAll(text, "\n", " ")
		}
	}
	return l.inline(n)
}

func (l *layout) addAddress(destination string) {
	if strings.Contains(destination, "://") {
		l.addresses = append(l.addresses, withoutControls(destination))
	}
}

// withoutControls replaces control characters. Callers have escaped those in the source, but an entity can name one.
func withoutControls(text string) string {
	return strings.Map(func(r rune) rune {
		if r != '\t' && unicode.In(r, unicode.Cc, unicode.Bidi_Control) {
			return unicode.ReplacementChar
		}
		return r
	}, text)
}
