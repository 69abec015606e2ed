package gitexport

import (
	"bytes"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"slices"

	utiljson "k8s.io/apimachinery/pkg/util/json"

	"kuberow/walkthrough/inspect/redact"
)

// Most writes change only an object's status. Its other sections need not be decoded, searched and encoded again,
// because what is hidden in one does not depend on the rest of the object.
var sectionNames = []string{"metadata", "spec"}

// maxSectionBytes counts JSON. The decoded sections take several times as much.
const maxSectionBytes = 6 << 20

// A sectionCache decodes and encodes objects with one redact.Known. The zero value is ready to use.
type sectionCache struct {
	yaml     yamlWriter
	sections map[sectionKey]*section
	bytes    int
	spec     *section // of the object that was decoded last; nil for none
}

type sectionKey struct{ name, json string }

// A section is shared, so nothing may change its value.
type section struct {
	value any // with its credentials hidden
	hides bool
	yaml  []byte // nil until it is needed
}

// decode returns an object with its credentials hidden, and whether it has any. Other values give nil.
func (c *sectionCache) decode(value []byte, known *redact.Known) (object map[string]any, hides bool) {
	var fields map[string]jsontext.Value
	err := json.Unmarshal(value, &fields, jsontext.AllowDuplicateNames(true), jsontext.AllowInvalidUTF8(true))
	if err != nil || fields == nil {
		return nil, false
	}
	object = map[string]any{}
	sections := map[string]*section{}
	for name, text := range fields {
		if slices.Contains(sectionNames, name) && bytes.HasPrefix(text, []byte("{")) {
			sections[name], err = c.section(name, text, known)
		} else {
			var v any
			err = utiljson.Unmarshal(text, &v)
			object[name] = v
		}
		if err != nil { // a number is out of range
			return nil, false
		}
	}
	hides = redact.Credentials(object, known, redact.Hide)
	for name, s := range sections {
		object[name] = s.value
		hides = hides || s.hides
	}
	c.spec = sections["spec"]
	return object, hides
}

func (c *sectionCache) section(name string, text []byte, known *redact.Known) (*section, error) {
	if s := c.sections[sectionKey{name, string(text)}]; s != nil {
		return s, nil
	}
	s := &section{}
	if err := utiljson.Unmarshal(text, &s.value); err != nil {
		return nil, err
	}
	s.hides = redact.Credentials(map[string]any{name: s.value}, known, redact.Hide)
	if c.sections == nil || c.bytes > maxSectionBytes {
		c.sections = map[sectionKey]*section{}
		c.bytes = 0
	}
	c.sections[sectionKey{name, string(text)}] = s
	c.bytes += len(text)
	return s, nil
}

// marshal returns the YAML of the object that was decoded last, and replaces its spec.
func (c *sectionCache) marshal(object map[string]any) (text []byte, err error) {
	if c.spec != nil {
		if c.spec.yaml == nil {
			if c.spec.yaml, err = c.yaml.marshal(map[string]any{"spec": c.spec.value}); err != nil {
				return nil, err
			}
		}
		object["spec"] = encodedField(c.spec.yaml)
	}
	return c.yaml.marshal(object)
}
