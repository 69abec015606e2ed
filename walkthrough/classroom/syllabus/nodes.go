package syllabus

import (
	"fmt"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
)

// parser reads YAML nodes, because decoding into structs would lose the lines. It keeps the first mistake, and returns
// empty values after that. A nil node is a field that the file omits.
type parser struct {
	err    error
	oneDay bool // the file has sessions instead of weeks
	visits int  // of nodes; aliases can make a small file stand for millions
}

func (p *parser) fail(n *yaml.Node, format string, args ...any) {
	if p.err == nil {
		p.err = fmt.Errorf("line %d: %s", n.Line, fmt.Sprintf(format, args...))
	}
}

// resolve follows an alias. It returns nil for an empty value.
func resolve(n *yaml.Node) *yaml.Node {
	if n != nil && n.Kind == yaml.AliasNode {
		n = n.Alias
	}
	if n == nil || n.Tag == "!!null" {
		return nil
	}
	return n
}

func isScalar(n *yaml.Node) bool {
	n = resolve(n)
	return n != nil && n.Kind == yaml.ScalarNode
}

// expect returns an empty node unless n has the kind.
func (p *parser) expect(n *yaml.Node, kind yaml.Kind, description string) *yaml.Node {
	value := resolve(n)
	if value != nil && value.Kind != kind {
		p.fail(n, "expected %s", description)
	}
	if p.visits++; value != nil && p.visits > maxVisits {
		p.fail(n, "the schedule is too long once its aliases are expanded")
	}
	if value == nil || p.err != nil {
		return new(yaml.Node)
	}
	return value
}

func (p *parser) text(n *yaml.Node) string {
	return strings.TrimSpace(p.expect(n, yaml.ScalarNode, "a single value").Value)
}

func (p *parser) list(n *yaml.Node) []*yaml.Node {
	return p.expect(n, yaml.SequenceNode, "a list, in brackets or with a dash before each item").Content
}

// fields rejects unknown and repeated names.
func (p *parser) fields(n *yaml.Node, known ...string) map[string]*yaml.Node {
	expected := "the fields " + strings.Join(known, ", ")
	fields := map[string]*yaml.Node{}
	for pair := range slices.Chunk(p.expect(n, yaml.MappingNode, expected).Content, 2) {
		name := p.text(pair[0])
		if !slices.Contains(known, name) {
			p.fail(pair[0], "unknown field %q; expected %s", name, expected)
		}
		if fields[name] != nil {
			p.fail(pair[0], "the field %q is repeated; is a dash missing before it?", name)
		}
		fields[name] = pair[1]
	}
	return fields
}
