package wire

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"unicode/utf8"

	"kuberow/internal/base/screen"
	"kuberow/internal/base/yamllimit"
)

// Objects are shown as YAML, with a key that is alone joined to its parent, so that paths read as in error messages:
//
//	spec.template.spec:
//	  containers: [{image: nginx:1.28, name: nginx}]

// folded writes objects into lines of at most width columns.
type folded struct {
	width int
	whole bool // long strings, too
	lines []string
}

// foldObject gives the lines of an object.
func foldObject(o object, width int, whole bool) []string {
	f := &folded{width: width, whole: whole}
	f.object(o, "")
	return f.lines
}

// foldList gives the lines of a list.
func foldList(l []any, width int, whole bool) []string {
	f := &folded{width: width, whole: whole}
	f.list(l, "")
	return f.lines
}

func (f *folded) object(o object, indent string) {
	for _, name := range slices.Sorted(maps.Keys(o)) {
		if o[name] != nil {
			f.member(scalar(name), o[name], indent)
		}
	}
}

func (f *folded) member(name string, v any, indent string) {
	for o, ok := v.(object); ok && len(o) == 1; o, ok = v.(object) {
		for inner, value := range o {
			name, v = join(name, inner), value
		}
	}
	if o, ok := v.(object); ok && len(o) > 0 {
		f.lines = append(f.lines, indent+name+":")
		f.object(o, indent+"  ")
		return
	}
	value := flow(v)
	l, isList := v.([]any)
	switch {
	case f.fits(indent + name + ": " + value), f.whole && !isList:
		f.lines = append(f.lines, indent+name+": "+value)
	case f.fits(indent + "  " + value):
		f.lines = append(f.lines, indent+name+":", indent+"  "+value)
	case isList:
		f.lines = append(f.lines, indent+name+":")
		f.list(l, indent)
	default:
		f.lines = append(f.lines, indent+name+":", indent+"  "+size(v))
	}
}

func (f *folded) fits(line string) bool { return utf8.RuneCountInString(line) <= f.width }

// size stands for a string that is too long.
func size(v any) string {
	s := fmt.Sprint(v)
	if json.Valid([]byte(s)) {
		return fmt.Sprintf("%d bytes of JSON", len(s))
	}
	return fmt.Sprintf("%d bytes", len(s))
}

func (f *folded) list(l []any, indent string) {
	for _, v := range l {
		from := len(f.lines)
		if o, ok := v.(object); ok && len(o) > 0 {
			f.object(o, indent+"  ")
		}
		if len(f.lines) == from { // not an object, or one with only null fields
			value := flow(v)
			if !f.whole {
				value = screen.Cut(value, f.width-len(indent)-2)
			}
			f.lines = append(f.lines, indent+"  "+value)
		}
		f.lines[from] = indent + "- " + f.lines[from][len(indent)+2:]
	}
}

// join adds a name to a path.
func join(path, name string) string {
	switch {
	case strings.ContainsAny(name, "./"):
		return path + "[" + name + "]"
	case path == "":
		return name
	}
	return path + "." + name
}

// flow writes a value in one line.
func flow(v any) string {
	switch v := v.(type) {
	case object:
		var parts []string
		for _, name := range slices.Sorted(maps.Keys(v)) {
			parts = append(parts, scalar(name)+": "+flow(v[name]))
		}
		return "{" + strings.Join(parts, ", ") + "}"
	case []any:
		var parts []string
		for _, one := range v {
			parts = append(parts, flow(one))
		}
		return "[" + strings.Join(parts, ", ") + "]"
	case string:
		return scalar(v)
	case nil:
		return "null"
	}
	return fmt.Sprint(v)
}

// scalar writes a string as it is where YAML reads it back so, also between brackets; else in quotes.
func scalar(s string) string {
	var back []any
	if err := yamllimit.Unmarshal([]byte("["+s+"]"), &back); err == nil && len(back) == 1 && back[0] == s {
		return s
	}
	quoted, _ := json.Marshal(s) // a string always has a JSON
	return strings.NewReplacer(`\u003c`, "<", `\u003e`, ">", `\u0026`, "&").Replace(string(quoted))
}
