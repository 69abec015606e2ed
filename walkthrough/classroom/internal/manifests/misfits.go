package manifests

// A definition of a built-in kind is compared with the kind's Go type, to find all its unknown fields and wrong types.

import (
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	utiljson "k8s.io/apimachinery/pkg/util/json"
	"k8s.io/client-go/kubernetes/scheme"

	"kuberow/internal/base/fielddiff"
	"kuberow/walkthrough/classroom/internal/typo"
)

// A level is a value of a definition, with the type that it must have.
type level struct {
	at     fielddiff.Path
	value  any
	goType reflect.Type
	parent *level
}

func (o Object) misfits() []*mistake {
	if t, isBuiltIn := scheme.Scheme.AllKnownTypes()[o.GroupVersionKind()]; isBuiltIn {
		return (&level{value: o.Object, goType: t}).misfits()
	}
	return nil
}

func (l *level) inner(at fielddiff.Path, value any, t reflect.Type) *level {
	if t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	return &level{at, value, t, l}
}

func (l *level) misfits() (all []*mistake) {
	fields, isMap := l.value.(map[string]any)
	list, isList := l.value.([]any)
	switch kind := l.goType.Kind(); {
	case decodesItself(l.goType):
	case isMap && (kind == reflect.Struct || kind == reflect.Map):
		for _, name := range slices.Sorted(maps.Keys(fields)) {
			all = append(all, l.misfitsOfField(name, fields[name])...)
		}
		return all
	case isList && kind == reflect.Slice:
		for i, item := range list {
			all = append(all, l.inner(withItem(l.at, i), item, l.goType.Elem()).misfits()...)
		}
		return all
	}
	text, _ := json.Marshal(l.value) // it was decoded from JSON
	if err := utiljson.Unmarshal(text, reflect.New(l.goType).Interface()); err != nil {
		return []*mistake{{l.at, l.value, l.at.String() + l.complaint(err)}}
	}
	return nil
}

func (l *level) misfitsOfField(name string, value any) []*mistake {
	at := withField(l.at, name)
	if l.goType.Kind() == reflect.Map {
		return l.inner(at, value, l.goType.Elem()).misfits()
	}
	known := fieldsOf(l.goType)
	if t, isKnown := known[name]; isKnown {
		return l.inner(at, value, t).misfits()
	}
	suggestion := typo.Suggest(name, slices.Sorted(maps.Keys(known)))
	if home := l.homeOf(name); suggestion == "" && home != nil {
		suggestion = fmt.Sprintf("; did you mean %s? Check the indentation.", home)
	}
	return []*mistake{{at, value, fmt.Sprintf("unknown field %q%s", at, suggestion)}}
}

// homeOf returns the path of a field with the name in an enclosing object, or in one up to two levels below.
func (l *level) homeOf(name string) fielddiff.Path {
	near := l.below()
	for _, child := range l.below() {
		near = append(near, child.below()...)
	}
	var enclosing []*level
	for outer := l.parent; outer != nil; outer = outer.parent {
		enclosing = append(enclosing, outer)
	}
	for _, other := range append(enclosing, near...) {
		if fieldsOf(other.goType)[name] != nil {
			return withField(other.at, name)
		}
	}
	return nil
}

// below returns the objects that a struct can contain. The first item stands for a list.
func (l *level) below() (children []*level) {
	fields := fieldsOf(l.goType)
	delete(fields, "status")
	for _, name := range slices.Sorted(maps.Keys(fields)) {
		child := l.inner(withField(l.at, name), nil, fields[name])
		if child.goType.Kind() == reflect.Slice {
			child = child.inner(withItem(child.at, 0), nil, child.goType.Elem())
		}
		children = append(children, child)
	}
	return children
}

func decodesItself(t reflect.Type) bool {
	return reflect.PointerTo(t).Implements(reflect.TypeFor[json.Unmarshaler]())
}

// fieldsOf returns the fields of a struct by their names in JSON.
func fieldsOf(t reflect.Type) map[string]reflect.Type {
	if t.Kind() != reflect.Struct || decodesItself(t) {
		return nil
	}
	fields := map[string]reflect.Type{}
	for f := range t.Fields() {
		name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
		if name == "" && f.Anonymous {
			maps.Copy(fields, fieldsOf(f.Type))
		} else if name != "" && name != "-" {
			fields[name] = f.Type
		}
	}
	return fields
}

var kindNames = map[reflect.Kind]string{
	reflect.Struct: "a map", reflect.Map: "a map", reflect.Slice: "a list", reflect.String: "a string",
	reflect.Bool: "a boolean", reflect.Int32: "an integer", reflect.Int64: "an integer", reflect.Float64: "a decimal",
}

// complaint completes a sentence about a value that cannot be decoded. It never quotes the value, which may be secret.
func (l *level) complaint(err error) string {
	want := kindNames[l.goType.Kind()]
	got := kindNames[reflect.ValueOf(l.value).Kind()]
	switch {
	case l.goType == reflect.TypeFor[[]byte]():
		return " must be a string in base64"
	case decodesItself(l.goType) || want == "" || want == got:
		return " is invalid: " + err.Error()
	}
	text := " must be " + want + ", not " + got
	switch {
	case want == "a list":
		return text + `; start each item with "- "`
	case want == "a string" && got != "a list" && got != "a map":
		return text + "; put it in quotes"
	}
	return text
}
