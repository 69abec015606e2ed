package criteria

import (
	"encoding/json"
	"maps"
	"reflect"
	"slices"
	"strings"
	"sync"

	apiextensionsv1 "k8s.io/apiextensions-api/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/utils/ptr"

	corev1 "k8s.io/api/core/v1"

	"kuberow/api/openapi"
)

// A valueType is named as it is in an error message.
type valueType string

const (
	anyType         valueType = ""
	objectType      valueType = "an object"
	mapType         valueType = "a map"
	listType        valueType = "a list"
	stringType      valueType = "a string"
	base64Type      valueType = "a string in base64"
	integerType     valueType = "an integer"
	numberType      valueType = "a number"
	boolType        valueType = "true or false"
	quantityType    valueType = "a quantity such as 500m or 1Gi"
	intOrStringType valueType = "an integer or a string"
)

// A shape describes the values of a field. The zero value allows any.
// Shapes are derived on demand, because some types contain themselves.
type shape struct {
	is valueType

	goType reflect.Type                     // of a built-in field
	schema *apiextensionsv1.JSONSchemaProps // of a custom one

	// key is the field that identifies the items of a list, if the schema has one.
	key string
	// omitsZero means that the API does not tell the zero value from a missing one, as with readOnly: false.
	omitsZero bool
	// isResource means that it is the root of a custom resource, whose metadata no CRD describes.
	isResource bool
}

func goShape(t reflect.Type) shape {
	if t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	s := shape{goType: t}
	switch kind := t.Kind(); {
	case t == reflect.TypeFor[resource.Quantity]():
		s.is = quantityType
	case t == reflect.TypeFor[intstr.IntOrString]():
		s.is = intOrStringType
	case reflect.PointerTo(t).Implements(reflect.TypeFor[json.Marshaler]()): // such as a time, or raw JSON
		return shape{}
	case kind == reflect.Slice && t.Elem().Kind() == reflect.Uint8:
		s.is = base64Type
	default:
		s.is = goTypes[kind]
	}
	return s
}

var goTypes = map[reflect.Kind]valueType{
	reflect.Struct: objectType, reflect.Map: mapType, reflect.Slice: listType, reflect.String: stringType,
	reflect.Bool: boolType, reflect.Int32: integerType, reflect.Int64: integerType, reflect.Float64: numberType,
}

var schemaTypes = map[string]valueType{
	"object": objectType, "array": listType, "string": stringType, "boolean": boolType, "integer": integerType,
	"number": numberType,
}

func schemaShape(schema *apiextensionsv1.JSONSchemaProps) shape {
	switch {
	case schema == nil:
		return shape{}
	case schema.XIntOrString: // which is how a CRD declares a quantity
		return shape{is: intOrStringType, schema: schema}
	case schema.Type == "object" && schema.AdditionalProperties != nil:
		return shape{is: mapType, schema: schema}
	case schema.Type == "array" && len(schema.XListMapKeys) > 0:
		return shape{is: listType, schema: schema, key: schema.XListMapKeys[0]}
	}
	return shape{is: schemaTypes[schema.Type], schema: schema}
}

// resourceShape accepts a nil schema, for a kind whose CRD is not known.
func resourceShape(schema *apiextensionsv1.JSONSchemaProps) shape {
	s := schemaShape(schema)
	s.isResource = true
	return s
}

func (s shape) isScalar() bool {
	return !slices.Contains([]valueType{anyType, objectType, mapType, listType}, s.is)
}

// fields returns those that an object declares. The caller must not change the map.
func (s shape) fields() map[string]shape {
	if s.is == objectType && s.goType != nil {
		return structFields(s.goType)
	}
	fields := map[string]shape{}
	if s.is == objectType {
		for name, schema := range s.schema.Properties {
			fields[name] = schemaShape(&schema)
		}
	}
	if s.isResource || s.schema != nil && s.schema.XEmbeddedResource {
		fields["apiVersion"] = shape{}
		fields["kind"] = shape{}
		fields["metadata"] = goShape(reflect.TypeFor[metav1.ObjectMeta]())
	}
	return fields
}

// knownStructs has the results of structFields, which each compared field needs.
var knownStructs sync.Map

func structFields(t reflect.Type) map[string]shape {
	if known, found := knownStructs.Load(t); found {
		return known.(map[string]shape)
	}
	fields := map[string]shape{}
	for f := range t.Fields() {
		name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
		field := goShape(f.Type)
		field.key = f.Tag.Get("patchMergeKey")
		field.omitsZero = f.Type.Kind() != reflect.Pointer
		if name == "" && f.Anonymous {
			maps.Copy(fields, field.fields())
		} else if name != "" && name != "-" {
			fields[name] = field
		}
	}
	knownStructs.Store(t, fields)
	return fields
}

// field reports whether the API can store a field of that name.
func (s shape) field(name string) (field shape, known bool) {
	if field, declared := s.fields()[name]; declared {
		return field, true
	}
	if s.is == mapType {
		return s.item(), true
	}
	return shape{}, s.is == anyType || s.schema != nil && ptr.Deref(s.schema.XPreserveUnknownFields, false)
}

// item returns the shape of a list's items, or of a map's values.
func (s shape) item() shape {
	switch {
	case s.is != listType && s.is != mapType:
		return shape{}
	case s.goType != nil:
		return goShape(s.goType.Elem())
	case s.is == mapType:
		return schemaShape(s.schema.AdditionalProperties.Schema)
	case s.schema.Items != nil:
		return schemaShape(s.schema.Items.Schema)
	}
	return shape{}
}

// enum returns the only values that a string can have, or nil.
func (s shape) enum() (values []string) {
	if s.goType != nil {
		return openapi.EnumValues(s.goType)
	}
	for _, raw := range s.schema.Enum {
		var value string
		if json.Unmarshal(raw.Raw, &value) == nil {
			values = append(values, value)
		}
	}
	return values
}

// zero returns the value that a missing field stands for, or nil.
func (s shape) zero() any {
	if !s.omitsZero {
		return nil
	}
	zeros := map[valueType]any{
		stringType: "", boolType: false, integerType: json.Number("0"), objectType: map[string]any{}, listType: []any{},
		mapType: map[string]any{},
	}
	return zeros[s.is]
}

// isUnset also holds for an empty securityContext, which the server adds to every pod.
func (s shape) isUnset(value any) bool {
	if s.goType == reflect.TypeFor[corev1.PodSecurityContext]() || s.goType == reflect.TypeFor[corev1.SecurityContext]() {
		s.omitsZero = true
	}
	return value == nil || reflect.DeepEqual(value, s.zero())
}
