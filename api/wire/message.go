package wire

import (
	"encoding/binary"
	"encoding/json"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"sync"

	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/intstr"
)

// message is a Go struct as protobuf: the tags of its fields tell which JSON member has which number.
//
//	HostNetwork bool `json:"hostNetwork,omitempty" protobuf:"varint,11,opt,name=hostNetwork"`
type message struct {
	members map[string]*member // by their JSON names, those of embedded structs too
	parts   []part             // in the order of their numbers
	slots   int
}

// member is a member of the JSON object.
type member struct {
	slot  int // where join looks for the field
	write writer
}

// part is a field of the message.
type part struct {
	number   uint64
	tag      []byte
	slot     int
	absent   []byte   // what is written when the JSON has no such member
	embedded *message // whose members stand in the same JSON object, from slot on
}

// customWriters are for the types of apimachinery with JSON of their own.
var customWriters = map[reflect.Type]writer{
	reflect.TypeFor[metav1.Time]():          writeTime,
	reflect.TypeFor[metav1.MicroTime]():     custom[metav1.MicroTime],
	reflect.TypeFor[metav1.Duration]():      custom[metav1.Duration],
	reflect.TypeFor[resource.Quantity]():    custom[resource.Quantity],
	reflect.TypeFor[intstr.IntOrString]():   custom[intstr.IntOrString],
	reflect.TypeFor[metav1.FieldsV1]():      writeRaw,
	reflect.TypeFor[runtime.RawExtension](): writeRaw,
}

var messages sync.Map // reflect.Type to *message, nil when it cannot be transcoded

func messageOf(t reflect.Type) *message {
	m, ok := messages.Load(t)
	if !ok {
		made, err := describe(t, map[reflect.Type]*message{})
		if err != nil {
			made = nil
		}
		m, _ = messages.LoadOrStore(t, made)
	}
	return m.(*message)
}

// describe reads the tags of a struct. made has the messages under way: a type may hold itself.
func describe(t reflect.Type, made map[reflect.Type]*message) (*message, error) {
	if m := made[t]; m != nil {
		return m, nil
	}
	m := &message{members: map[string]*member{}}
	made[t] = m
	for i := range t.NumField() {
		f := t.Field(i)
		_, tag, ok := strings.Cut(f.Tag.Get("protobuf"), ",")
		if !ok {
			continue // TypeMeta, which stands in the envelope
		}
		text, _, _ := strings.Cut(tag, ",")
		number, err := strconv.ParseUint(text, 10, 29)
		if err != nil {
			return nil, err
		}
		if err := m.add(f, number, made); err != nil {
			return nil, err
		}
	}
	slices.SortFunc(m.parts, func(a, b part) int { return int(a.number) - int(b.number) })
	if m.slots > maxMembers {
		return nil, errUntranscodable
	}
	return m, nil
}

// add adds a field of the struct.
func (m *message) add(f reflect.StructField, number uint64, made map[reflect.Type]*message) (err error) {
	p := part{number: number, tag: binary.AppendUvarint(nil, number<<3|wireType(f.Type)), slot: m.slots}
	name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
	if f.Anonymous && name == "" {
		if p.embedded, err = describe(f.Type, made); err != nil {
			return err
		}
		for n, inner := range p.embedded.members {
			m.members[n] = &member{m.slots + inner.slot, inner.write}
		}
		m.slots += p.embedded.slots
	} else {
		var write writer
		if write, p.absent, err = fieldWriter(p.tag, f.Type, made); err != nil {
			return err
		}
		m.members[name] = &member{m.slots, write}
		m.slots++
	}
	m.parts = append(m.parts, p)
	return nil
}

// wireType is 0 for numbers and 2 for what has a length. The tags say bytes of some numbers, too.
func wireType(t reflect.Type) uint64 {
	if t.Kind() == reflect.Pointer || t.Kind() == reflect.Slice {
		t = t.Elem()
	}
	if k := t.Kind(); k == reflect.Bool || reflect.Int <= k && k <= reflect.Int64 {
		return 0
	}
	return 2
}

// fieldWriter finds how a field of a type is written, and what when it is absent.
func fieldWriter(tag []byte, t reflect.Type, made map[reflect.Type]*message) (w writer, absent []byte, err error) {
	switch {
	case t.Kind() == reflect.Pointer:
		w, _, err = valueWriter(t.Elem(), made)
		return single(tag, w), nil, err
	case t.Kind() == reflect.Slice && t.Elem().Kind() != reflect.Uint8:
		if t.Name() != "" {
			return nil, nil, errUntranscodable // a message of its own
		}
		w, _, err = valueWriter(t.Elem(), made)
		return repeated(tag, w), nil, err
	case t.Kind() == reflect.Map:
		if wireType(t.Elem()) == 0 || t.Elem().Kind() == reflect.Slice && t.Elem().Elem().Kind() != reflect.Uint8 {
			return nil, nil, errUntranscodable
		}
		w, _, err = valueWriter(t.Elem(), made)
		return entries(tag, w), nil, err
	}
	w, zero, err := valueWriter(t, made)
	if zero != nil {
		absent = append(slices.Clone(tag), zero...)
	}
	return single(tag, w), absent, err
}

// valueWriter finds how a value of a type is written, and how its zero is: nil when it is not.
func valueWriter(t reflect.Type, made map[reflect.Type]*message) (w writer, zero []byte, err error) {
	if w = customWriters[t]; w != nil {
		zero, err = zeroOf(t)
		return sized(w), zero, err
	}
	if reflect.PointerTo(t).Implements(reflect.TypeFor[json.Unmarshaler]()) {
		return nil, nil, errUntranscodable
	}
	switch t.Kind() {
	case reflect.String:
		return writeString, []byte{0}, nil
	case reflect.Bool:
		return writeBool, []byte{0}, nil
	case reflect.Int32, reflect.Int64, reflect.Int:
		return intWriter(t.Bits()), []byte{0}, nil
	case reflect.Slice:
		if t.Elem().Kind() == reflect.Uint8 {
			return writeBytes, nil, nil
		}
	case reflect.Struct:
		m, err := describe(t, made)
		if err != nil {
			return nil, nil, err
		}
		zero, err = zeroOf(t)
		return sized(m.write), zero, err
	}
	return nil, nil, errUntranscodable
}

// zeroOf is an empty message with its length.
func zeroOf(t reflect.Type) ([]byte, error) {
	m, ok := reflect.New(t).Interface().(interface{ Marshal() ([]byte, error) })
	if !ok {
		return nil, errUntranscodable
	}
	zero, err := m.Marshal()
	return append(binary.AppendUvarint(nil, uint64(len(zero))), zero...), err
}
