package fields

import (
	"bytes"
	_ "embed"
	"encoding/json"
	"fmt"
	"sync"

	"sigs.k8s.io/structured-merge-diff/v7/schema"
	"sigs.k8s.io/structured-merge-diff/v7/typed"
)

// client-go keeps the schema of the built-in kinds as YAML, and parsing that takes a quarter of a cluster's start.
// builtin.jsonl holds the same schema, one type to a line.

//go:generate go test -vet=off -run TestBuiltinSchemaIsClientGos -update
//go:embed builtin.jsonl
var builtinSchema []byte

// A jsonType is a named type, a struct's field or an element type. The types of package schema embed fields with
// the same names, so they cannot be decoded from JSON.
type jsonType struct {
	Name    string `json:"name,omitempty"`
	Default any    `json:"default,omitempty"`

	Ref          *string                     `json:"ref,omitempty"`
	Relationship *schema.ElementRelationship `json:"relationship,omitempty"`
	Scalar       *schema.Scalar              `json:"scalar,omitempty"`
	List         *jsonCollection             `json:"list,omitempty"`
	Map          *jsonCollection             `json:"map,omitempty"`
}

type jsonCollection struct {
	Element      jsonType                   `json:"element,omitzero"`
	Relationship schema.ElementRelationship `json:"relationship,omitempty"`
	Keys         []string                   `json:"keys,omitempty"`
	Fields       []jsonType                 `json:"fields,omitempty"`
	Unions       []schema.Union             `json:"unions,omitempty"`
}

var builtinParser = sync.OnceValue(func() *typed.Parser {
	parser := &typed.Parser{}
	for line := range bytes.Lines(builtinSchema) {
		var t jsonType
		if err := json.Unmarshal(line, &t); err != nil {
			panic(fmt.Sprintf("builtin.jsonl is damaged: %v", err))
		}
		parser.Schema.Types = append(parser.Schema.Types, schema.TypeDef{Name: t.Name, Atom: t.typeRef().Inlined})
	}
	return parser
})

func (t jsonType) typeRef() schema.TypeRef {
	atom := schema.Atom{Scalar: t.Scalar}
	if l := t.List; l != nil {
		atom.List = &schema.List{ElementType: l.Element.typeRef(), ElementRelationship: l.Relationship, Keys: l.Keys}
	}
	if m := t.Map; m != nil {
		atom.Map = &schema.Map{ElementType: m.Element.typeRef(), ElementRelationship: m.Relationship, Unions: m.Unions}
		for _, f := range m.Fields {
			atom.Fields = append(atom.Fields, schema.StructField{Name: f.Name, Type: f.typeRef(), Default: asInYAML(f.Default)})
		}
	}
	return schema.TypeRef{NamedType: t.Ref, Inlined: atom, ElementRelationship: t.Relationship}
}

// asInYAML gives a default the Go type that client-go's parser gives it. No default is a fraction.
func asInYAML(value any) any {
	switch value := value.(type) {
	case float64:
		return int(value)
	case map[string]any:
		fields := map[any]any{}
		for name, field := range value {
			fields[name] = asInYAML(field)
		}
		return fields
	}
	return value
}
