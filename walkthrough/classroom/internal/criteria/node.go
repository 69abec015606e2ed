package criteria

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	yamlv2 "go.yaml.in/yaml/v2"
	yamlv3 "go.yaml.in/yaml/v3"
)

type form int

const (
	null form = iota
	scalar
	sequence
	mapping
)

// A node is a value in lab.yaml.
type node struct {
	form form
	line int // for a field, that of its key

	text   string // of a scalar, as it was written
	value  any    // of a scalar: a string, a bool or a json.Number
	items  []*node
	fields map[string]*node

	isPort bool // it is a word's port, in a field that takes a number
}

func parseYAML(text []byte) (*node, error) {
	var document yamlv3.Node
	if err := yamlv3.Unmarshal(text, &document); err != nil {
		return nil, err
	}
	return newNode(&document), nil
}

func newNode(y *yamlv3.Node) *node {
	n := &node{line: y.Line}
	switch {
	case y.Kind == yamlv3.DocumentNode:
		return newNode(y.Content[0])
	case y.Kind == yamlv3.AliasNode:
		return newNode(y.Alias)
	case y.Kind == yamlv3.SequenceNode:
		n.form = sequence
		for _, item := range y.Content {
			n.items = append(n.items, newNode(item))
		}
	case y.Kind == yamlv3.MappingNode:
		n.form = mapping
		n.fields = newFields(y)
	case y.Kind == yamlv3.ScalarNode && y.ShortTag() != "!!null":
		n.form = scalar
		n.text = y.Value
		n.value = scalarValue(y)
	}
	return n
}

func newFields(y *yamlv3.Node) map[string]*node {
	fields := map[string]*node{}
	var merged []*node
	for pair := range slices.Chunk(y.Content, 2) {
		value := newNode(pair[1])
		value.line = pair[0].Line
		if pair[0].ShortTag() == "!!merge" {
			merged = append(value.items, value)
		} else {
			fields[pair[0].Value] = value
		}
	}
	for _, other := range merged {
		for key, value := range other.fields {
			if fields[key] == nil {
				fields[key] = value
			}
		}
	}
	return fields
}

// scalarValue follows YAML 1.1, as kubectl does, so that an unquoted no is false here too.
func scalarValue(y *yamlv3.Node) any {
	var value any
	if y.Style != 0 || yamlv2.Unmarshal([]byte(y.Value), &value) != nil {
		return y.Value
	}
	switch value.(type) {
	case bool:
		return value
	case int, int64, uint64, float64:
		return json.Number(fmt.Sprint(value))
	}
	return y.Value
}

func numberOf(value any) (float64, bool) {
	text, _ := value.(json.Number)
	number, err := text.Float64()
	return number, err == nil
}

func (n *node) errorf(format string, args ...any) error {
	return fmt.Errorf("line %d: %s", n.line, fmt.Sprintf(format, args...))
}

// keys are sorted, so that a packed lab gives the same feedback as its source.
func (n *node) keys() []string { return slices.Sorted(maps.Keys(n.fields)) }

// at returns a nested field, or nil.
func (n *node) at(keys ...string) *node {
	for _, key := range keys {
		if n != nil {
			n = n.fields[key]
		}
	}
	return n
}

// literal returns the text of a scalar, and "" for anything else.
func (n *node) literal() string {
	if n == nil {
		return ""
	}
	return n.text
}

func (n *node) asText(what string) (string, error) {
	if strings.TrimSpace(n.text) == "" {
		return "", n.errorf("%s must be text; quote it if it contains a colon or starts with a bracket", what)
	}
	return strings.TrimSpace(n.text), nil
}

func (n *node) asBool(what string) (bool, error) {
	value, isBool := n.value.(bool)
	if !isBool {
		return false, n.errorf("%s must be true or false", what)
	}
	return value, nil
}

// decoded returns the node as encoding/json would decode it.
func (n *node) decoded() any {
	switch n.form {
	case sequence:
		items := []any{}
		for _, item := range n.items {
			items = append(items, item.decoded())
		}
		return items
	case mapping:
		fields := map[string]any{}
		for key, field := range n.fields {
			fields[key] = field.decoded()
		}
		return fields
	}
	return n.value
}

// with returns a mapping in which one field is set, or removed if value is nil. It shares the other fields.
func (n *node) with(key string, value *node) *node {
	c := *n
	c.fields = maps.Clone(n.fields)
	c.fields[key] = value
	if value == nil {
		delete(c.fields, key)
	}
	return &c
}

// replaced returns a copy in which replace has changed each key and string.
func (n *node) replaced(replace func(text string, isPattern bool) string, isPattern bool) *node {
	c := &node{form: n.form, line: n.line, text: n.text, value: n.value, fields: map[string]*node{}}
	if text, isString := n.value.(string); isString {
		c.text = replace(text, isPattern)
		c.value = c.text
		if _, err := strconv.Atoi(c.text); err == nil && portSyntax().MatchString(text) {
			c.value = json.Number(c.text)
		}
	}
	for _, item := range n.items {
		c.items = append(c.items, item.replaced(replace, false))
	}
	for key, field := range n.fields {
		c.fields[replace(key, false)] = field.replaced(replace, key == "matches")
	}
	return c
}
