package recording

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"

	"kuberow/golden/internal/varying"
	"kuberow/internal/base/lazyregexp"
	"kuberow/internal/base/screen"
)

// A leaf is a field with its place in the text.
type leaf struct {
	line
	last   int  // the number of its last line, unless it is folded
	folded bool // it may continue on further lines
	margin int  // the indentation of its map or list
}

// readYAML returns a request's fields, and the comments after the last one. above is the number of the request's line.
func readYAML(text []string, above int) (fields []line, comments []string, err error) {
	leaves, err := decodeYAML(text, above)
	if err != nil {
		return nil, nil, err
	}
	fields = make([]line, 0, len(leaves))
	var previous leaf
	for i, raw := range text {
		number := above + 1 + i
		for len(leaves) > 0 && (leaves[0].number <= number || i == len(text)-1) {
			previous = leaves[0]
			previous.comments = slices.Concat(comments, previous.comments)
			fields = append(fields, previous.line)
			leaves = leaves[1:]
			comments = nil
		}
		comment := strings.TrimLeft(raw, " \t")
		if !strings.HasPrefix(comment, "#") || previous.includes(number, raw) {
			continue
		}
		trait, isTrait := strings.CutPrefix(comment, traitComment)
		switch {
		case !isTrait:
			comments = append(comments, strings.Repeat(" ", indentation(raw))+comment)
		case len(fields) == 0:
			return nil, nil, fmt.Errorf(`line %d: a "# ~" line must be below a field of a request`, number)
		default:
			fields[len(fields)-1].traits = append(fields[len(fields)-1].traits, trait)
		}
	}
	return fields, comments, nil
}

// includes reports whether a line that looks like a comment is a part of the value.
func (l leaf) includes(number int, text string) bool {
	return number <= l.last || l.folded && indentation(text) > l.margin && strings.Contains(l.text, squeeze(text))
}

// asComment returns a text as a comment that is valid within YAML, and is not a trait.
func asComment(text string) string {
	comment := strings.TrimSpace(printableInYAML(text))
	if strings.HasPrefix(comment, traitComment) {
		comment = "#" + comment
	}
	return strings.Repeat(" ", indentation(text)) + comment
}

func printableInYAML(text string) string {
	return strings.Map(func(r rune) rune {
		if strconv.IsGraphic(r) {
			return r
		}
		return ' '
	}, text)
}

var yamlError = lazyregexp.New(`^yaml: (?:line (\d+): )?`)

func decodeYAML(text []string, above int) ([]leaf, error) {
	joined := strings.Join(text, "\n") + "\n"
	for _, lineBreak := range []string{"\r", "\u0085", "\u2028", "\u2029", "\uFEFF"} { // they would shift positions
		if before, _, found := strings.Cut(joined, lineBreak); found {
			number := above + 1 + strings.Count(before, "\n")
			return nil, fmt.Errorf("line %d: write the invisible character as <%U>", number, []rune(lineBreak)[0])
		}
	}
	decoder := yaml.NewDecoder(strings.NewReader(joined))
	var document yaml.Node
	err := decoder.Decode(&document)
	if err == nil {
		err = decoder.Decode(new(yaml.Node)) // a line with too little indentation ends the first document
	}
	if !errors.Is(err, io.EOF) {
		return nil, errYAML(err, above)
	}
	if len(document.Content) == 0 {
		return nil, nil
	}
	root := document.Content[0]
	r := &yamlReader{above: above, budget: 1<<20 + 100*len(joined)}
	if root.Kind != yaml.MappingNode || len(root.Content) == 0 {
		return nil, r.errorAt(root, `expected "FIELD: VALUE"; put any other body below "`+bodyKey+`:"`)
	}
	err = r.read(root, "", 0)
	return r.leaves, err
}

func errYAML(err error, above int) error {
	reason := fmt.Sprint(err)
	number := 0
	if m := yamlError().FindStringSubmatch(reason); m != nil {
		number, _ = strconv.Atoi(m[1]) // the library omits the first line's number
		reason = reason[len(m[0]):]
	}
	return fmt.Errorf("line %d: invalid YAML here or below: %s", above+max(number, 1), screen.Plain(reason))
}

type yamlReader struct {
	above   int
	budget  int      // bytes of keys; each repeats those of its parents, so a small file could need gigabytes
	remarks []string // comments at the ends of lines, which move above the next field
	leaves  []leaf
}

func (r *yamlReader) errorAt(n *yaml.Node, reason string) error {
	return fmt.Errorf("line %d: %s", r.above+n.Line, reason)
}

// visit takes each key and value.
func (r *yamlReader) visit(n *yaml.Node, margin int) error {
	if n.Kind == yaml.AliasNode || n.Anchor != "" || n.Style&yaml.TaggedStyle != 0 {
		return r.errorAt(n, "YAML anchors, aliases and tags are not supported; quote the value")
	}
	if n.LineComment != "" {
		r.remarks = append(r.remarks, asComment(strings.Repeat(" ", margin)+n.LineComment))
	}
	return nil
}

func (r *yamlReader) read(n *yaml.Node, key string, margin int) error {
	if err := r.visit(n, margin); err != nil {
		return err
	}
	r.budget -= len(key)
	switch {
	case r.budget < 0:
		return r.errorAt(n, "the paths of the fields are too long")
	case len(n.Content) == 0:
		r.addLeaf(n, key, margin)
		return nil
	case strings.HasPrefix(key, "(") && (key != bodyKey || n.Kind != yaml.SequenceNode):
		return r.errorAt(n, "expected a single value for "+key)
	case n.Kind == yaml.MappingNode:
		return r.readMembers(n, key)
	}
	for i, item := range n.Content {
		if item.Style == 0 && item.Value == ignoredItem {
			continue
		}
		if err := r.read(item, segment{kind: itemSegment, index: i}.below(key), n.Column-1); err != nil {
			return err
		}
	}
	return nil
}

func (r *yamlReader) readMembers(n *yaml.Node, key string) error {
	for pair := range slices.Chunk(n.Content, 2) {
		name := pair[0]
		if err := r.visit(name, n.Column-1); err != nil {
			return err
		}
		if name.Kind != yaml.ScalarNode {
			return r.errorAt(name, "expected the name of a field")
		}
		s := segment{name: decodeCharacters(name.Value)}
		if key == "" && name.Style == 0 && noteKey().MatchString(name.Value) {
			s = segment{kind: noteSegment, name: name.Value}
		}
		if err := r.read(pair[1], s.below(key), n.Column-1); err != nil {
			return err
		}
	}
	return nil
}

func (r *yamlReader) addLeaf(n *yaml.Node, key string, margin int) {
	l := line{key: key, text: decodeCharacters(n.Value), typed: true, number: r.above + n.Line, comments: r.remarks}
	r.remarks = nil
	switch {
	case n.Kind == yaml.MappingNode:
		l.text = "{}"
	case n.Kind == yaml.SequenceNode:
		l.text = "[]"
	case n.Tag == "!!null":
		l.text = "null"
	case n.Tag == "!!bool":
		l.text = strings.ToLower(l.text)
	default:
		l.typed = n.Style == 0 && typedValue().MatchString(n.Value)
	}
	if m := partsSyntax().FindStringSubmatch(l.text); m != nil {
		l.text = m[1]
		l.parts = varying.Pattern(m[2])
	}
	placed := leaf{line: l, last: l.number, margin: margin, folded: n.Style != yaml.LiteralStyle}
	if content := strings.TrimRight(n.Value, "\n"); !placed.folded && content != "" {
		placed.last += 1 + strings.Count(content, "\n")
	}
	r.leaves = append(r.leaves, placed)
}
