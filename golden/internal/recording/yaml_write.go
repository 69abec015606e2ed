package recording

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"go.yaml.in/yaml/v3"

	"kuberow/internal/base/lazyregexp"
)

// A file spells the fields of a request as one indented YAML map.
const (
	ignoredItem  = "<ignored>" // holds the position of a list's item that has no line
	traitComment = "# " + traitMark
)

// writeYAML returns the text that readYAML reads.
func writeYAML(fields []line) []string {
	if len(fields) == 0 {
		return nil
	}
	w := &yamlWriter{fields: fields}
	var out strings.Builder
	encoder := yaml.NewEncoder(&out)
	encoder.SetIndent(2)
	encoder.CompactSeqIndent()
	if err := encoder.Encode(w.node(newTree(fields))); err != nil {
		return []string{err.Error()} // not a valid line, so the file is never saved
	}
	text := strings.Split(strings.TrimSuffix(out.String(), "\n"), "\n")
	for i := range text {
		if text[i] != "" {
			text[i] = indent + text[i]
		}
	}
	return withComments(text, w.written)
}

type yamlWriter struct{ fields, written []line }

func (w *yamlWriter) node(t *tree) *yaml.Node {
	if t.isLeaf() {
		w.written = append(w.written, w.fields[t.line])
		return valueNode(w.fields[t.line])
	}
	n := &yaml.Node{Kind: yaml.MappingNode}
	for _, child := range t.children {
		switch child.kind {
		case itemSegment:
			n.Kind = yaml.SequenceNode
			for len(n.Content) < child.index {
				n.Content = append(n.Content, plainNode(ignoredItem))
			}
		case noteSegment:
			n.Content = append(n.Content, plainNode(child.name))
		default:
			key := stringNode(child.name)
			if t.segment == (segment{}) && noteKey().MatchString(child.name) {
				key.Style = yaml.DoubleQuotedStyle
			}
			n.Content = append(n.Content, key)
		}
		n.Content = append(n.Content, w.node(child))
	}
	return n
}

func plainNode(text string) *yaml.Node { return &yaml.Node{Kind: yaml.ScalarNode, Value: text} }

func valueNode(l line) *yaml.Node {
	switch {
	case l.parts != "":
		return stringNode(l.text + " = " + string(l.parts))
	case l.typed && l.text == "{}":
		return &yaml.Node{Kind: yaml.MappingNode}
	case l.typed && l.text == "[]":
		return &yaml.Node{Kind: yaml.SequenceNode}
	case l.typed:
		return plainNode(l.text)
	case strings.Contains(strings.TrimLeft(l.text, "\n"), "\n"):
		return &yaml.Node{Kind: yaml.ScalarNode, Style: yaml.LiteralStyle, Value: encodeCharacters(l.text, true)}
	}
	return stringNode(l.text)
}

// olderScalar matches what only YAML 1.1, which Kubernetes uses, reads as another type.
var olderScalar = lazyregexp.New(`^((?i:y|yes|n|no|on|off)|<<|=|[-+]?\d[\d_]*(:[0-5]?\d)+(\.[\d_]*)?)$`)

// stringNode returns a string that takes one line.
func stringNode(text string) *yaml.Node {
	n := &yaml.Node{Kind: yaml.ScalarNode, Tag: "!!str", Value: encodeCharacters(text, false)}
	if text == ignoredItem || typedValue().MatchString(text) || olderScalar().MatchString(text) || !isPrintable(text) {
		n.Style = yaml.DoubleQuotedStyle
	}
	return n
}

// A YAML block has no escapes. For one trailing space, the library would put a whole configuration file on one line.
// So such a character is written as its code, which also protects it from editors.
var characterCode = lazyregexp.New(`<U\+[0-9A-F]{4,6}>|<0x[0-9A-F]{2}>`)

func encodeCharacters(text string, inBlock bool) string {
	var out strings.Builder
	for i, r := range text {
		_, size := utf8.DecodeRuneInString(text[i:])
		isLookalike := strings.HasPrefix(text[i:], "<U+") || strings.HasPrefix(text[i:], "<0x")
		switch {
		case r == utf8.RuneError && size == 1:
			fmt.Fprintf(&out, "<0x%02X>", text[i])
		case isLookalike || inBlock && !fitsBlock(r, text[:i], text[i+size:]):
			fmt.Fprintf(&out, "<%U>", r)
		default:
			out.WriteRune(r)
		}
	}
	return out.String()
}

func fitsBlock(r rune, before, rest string) bool {
	switch r {
	case ' ', '\t':
		return before != "" && rest != "" && rest[0] != '\n'
	case '\n':
		return before != "" && (rest != "" || !strings.HasSuffix(before, "\n")) // a block does not end with a blank line
	}
	return strconv.IsPrint(r) && r <= 0xFFFF // the library escapes the others
}

func decodeCharacters(text string) string {
	if !strings.Contains(text, "<") {
		return text
	}
	return characterCode().ReplaceAllStringFunc(text, func(code string) string {
		n, _ := strconv.ParseInt(code[len("<U+"):len(code)-1], 16, 32) // it has at most six digits
		if code[1] == 'U' {
			return string(rune(n))
		}
		return string([]byte{byte(n)})
	})
}

// withComments adds comments and traits by line number. The library would move them, and add blank lines.
func withComments(text []string, fields []line) (all []string) {
	if !slices.ContainsFunc(fields, func(l line) bool { return len(l.comments)+len(l.traits) > 0 }) {
		return text
	}
	leaves, err := decodeYAML(text, 0)
	if err != nil || len(leaves) != len(fields) {
		return []string{fmt.Sprint("unreadable YAML: ", err)}
	}
	next := 0
	for i, leaf := range leaves {
		for _, comment := range fields[i].comments {
			for next < leaf.number-1 && indentation(text[next]) < indentation(comment) { // it is not about this parent
				all = append(all, text[next])
				next++
			}
			all = append(all, comment[max(0, indentation(comment)-indentation(text[next])):])
		}
		all = append(all, text[next:leaf.last]...)
		all = append(all, prefixed(strings.Repeat(" ", leaf.margin)+traitComment, fields[i].traits)...)
		next = leaf.last
	}
	return append(all, text[next:]...)
}

func indentation(text string) int { return len(text) - len(strings.TrimLeft(text, " ")) }
