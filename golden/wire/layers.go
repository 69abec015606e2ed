package wire

import (
	"bytes"
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"google.golang.org/protobuf/encoding/protowire"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/kubernetes/scheme"

	"kuberow/internal/base/screen"
	"kuberow/walkthrough/inspect/redact"
)

// An object in protobuf has three layers: four bytes, an envelope named Unknown, and in its field raw the object. They are shown
// byte by byte down to one field, with the names that the Go types have in their tags:
//
//	Limits ResourceList `json:"limits" protobuf:"bytes,1,rep,name=limits"`

// magic begins every object in protobuf.
var magic = []byte("k8s\x00")

// layers writes names beside bytes.
type layers struct {
	masks *redact.Masks
	lines []string
}

// layersOf opens a body down to a field such as spec.containers.resources.
func layersOf(body []byte, field string, m *redact.Masks) *layers {
	l := &layers{masks: m}
	rest, ok := bytes.CutPrefix(body, magic)
	var envelope runtime.Unknown
	if !ok || envelope.Unmarshal(rest) != nil {
		return l
	}
	l.line(0, "k8s and a zero", magic)
	kind := schema.FromAPIVersionAndKind(envelope.APIVersion, envelope.Kind)
	for len(rest) > 0 {
		number, wireType, head, value := nextField(rest)
		if number == 0 {
			break
		}
		tag := rest[:head]
		rest = rest[head+len(value):]
		switch {
		case number == 1:
			l.line(0, "typeMeta", tag)
			l.message(reflect.TypeFor[runtime.TypeMeta](), value, 1, nil)
		case number == 2 && strings.HasPrefix(envelope.Kind, "Secret"):
			l.line(0, fmt.Sprintf("raw, %d bytes: a Secret, not shown", len(value)), tag)
		case number == 2:
			l.line(0, fmt.Sprintf("raw, %d bytes: the %s", len(value), envelope.Kind), tag)
			if o, err := scheme.Scheme.New(kind); err == nil {
				l.message(reflect.TypeOf(o).Elem(), value, 1, strings.Split(field, "."))
			}
		case len(value) > 0:
			l.value(0, "field "+strconv.Itoa(int(number)), nil, wireType, tag, value)
		}
	}
	return l
}

// nextField takes a field apart: its number, how it is written, and the bytes before its value. number 0: no field begins here.
func nextField(b []byte) (number protowire.Number, t protowire.Type, head int, value []byte) {
	number, t, n := protowire.ConsumeTag(b)
	if n < 0 {
		return 0, 0, 0, nil
	}
	length := protowire.ConsumeFieldValue(number, t, b[n:])
	if length < 0 {
		return 0, 0, 0, nil
	}
	value = b[n : n+length]
	if t == protowire.BytesType {
		inner, _ := protowire.ConsumeBytes(value)
		n, value = n+length-len(inner), inner
	}
	return number, t, n, value
}

// few is how many fields beside the one that is asked for are told one by one.
const few = 3

// message tells the fields of a message: the one that path leads to is opened.
func (l *layers) message(t reflect.Type, b []byte, depth int, path []string) {
	open := func(name string) bool { return len(path) == 0 || name == path[0] || path[0] == "" || name == "" }
	others := 0
	for rest := b; len(rest) > 0; {
		number, _, head, value := nextField(rest)
		if number == 0 {
			l.line(depth, "not protobuf", b)
			return
		}
		if name, _ := fieldOf(t, int(number)); !open(name) {
			others++
		}
		rest = rest[head+len(value):]
	}
	for len(b) > 0 {
		number, wireType, head, value := nextField(b)
		tag := b[:head]
		b = b[head+len(value):]
		switch name, inner := fieldOf(t, int(number)); {
		case name == "":
			l.line(depth, fmt.Sprintf("field %d: unknown, not read", number), value)
		case open(name) && isMessage(inner):
			l.line(depth, name+called(name, inner), tag)
			l.message(inner, value, depth+1, path[min(1, len(path)):])
		case open(name) || others <= few || depth == 1:
			l.value(depth, name, inner, wireType, tag, value)
		}
	}
	if others > few && depth > 1 {
		l.lines = append(l.lines, fmt.Sprintf("%-46s…", strings.Repeat("  ", depth)+fmt.Sprintf("%d other fields", others)))
	}
}

// value tells a field that is not opened.
func (l *layers) value(depth int, name string, t reflect.Type, wireType protowire.Type, tag, value []byte) {
	n, _ := protowire.ConsumeVarint(value)
	hidden := l.masks.Text(string(value))
	switch {
	case wireType == protowire.BytesType && hidden != string(value):
		l.line(depth, name+": "+screen.Plain(hidden), tag)
	case wireType == protowire.VarintType && t != nil && t.Kind() == reflect.Bool:
		l.line(depth, fmt.Sprintf("%s: %t", name, n != 0), slices.Concat(tag, value))
	case wireType == protowire.VarintType:
		l.line(depth, fmt.Sprintf("%s: %d", name, int64(n)), slices.Concat(tag, value))
	case t != nil && t.Kind() == reflect.String && len(value) <= longestValue:
		l.line(depth, name+": "+screen.Plain(string(value)), slices.Concat(tag, value))
	default:
		l.line(depth, fmt.Sprintf("%s, %d bytes", name, len(value)), tag)
	}
}

// longestValue is what fits beside its bytes.
const longestValue = 10

func (l *layers) line(depth int, text string, b []byte) {
	l.lines = append(l.lines, fmt.Sprintf("%-46s% x", strings.Repeat("  ", depth)+text, b))
}

// called says what a value is whose name does not: that of a map.
func called(name string, t reflect.Type) string {
	if name == "value" {
		return ": a " + t.Name()
	}
	return ""
}

// customFields are messages whose Go types look different.
var customFields = map[reflect.Type][]string{
	reflect.TypeFor[resource.Quantity](): {"string"},
	reflect.TypeFor[metav1.Time]():       {"seconds", "nanos"},
	reflect.TypeFor[metav1.MicroTime]():  {"seconds", "nanos"},
	reflect.TypeFor[metav1.Duration]():   {"duration"},
}

func isMessage(t reflect.Type) bool { return t.Kind() == reflect.Struct || t.Kind() == reflect.Map }

// fieldOf finds the name and the type of a field; name "" when the message has none of this number.
func fieldOf(t reflect.Type, number int) (name string, inner reflect.Type) {
	if t.Kind() == reflect.Map {
		return []string{"", "key", "value", ""}[min(number, 3)], []reflect.Type{nil, t.Key(), t.Elem(), nil}[min(number, 3)]
	}
	if names, ok := customFields[t]; ok {
		if number > len(names) {
			return "", nil
		}
		if names[0] == "string" {
			return names[0], reflect.TypeFor[string]()
		}
		return names[number-1], reflect.TypeFor[int64]()
	}
	for i := range t.NumField() {
		f := t.Field(i)
		parts := strings.Split(f.Tag.Get("protobuf"), ",")
		if len(parts) < 2 || parts[1] != strconv.Itoa(number) {
			continue
		}
		for _, part := range parts {
			if n, ok := strings.CutPrefix(part, "name="); ok {
				name = n
			}
		}
		inner = f.Type
		for inner.Kind() == reflect.Pointer || inner.Kind() == reflect.Slice && inner.Elem().Kind() != reflect.Uint8 {
			inner = inner.Elem()
		}
		return name, inner
	}
	return "", nil
}
