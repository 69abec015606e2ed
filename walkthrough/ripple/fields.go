package ripple

import (
	"bytes"
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// Field is one field of an object that differs between two of its rows.
type Field struct {
	Path     string // spec.template.spec.containers[web].image
	Was, Now string // as JSON, a string without its quotes; "" where there was none
	whole    bool   // the element of a list that it is in came or went with it
}

// Compare gives the fields in which two objects differ, in the order of their paths. Elements of a list
// are told by their name or type where they have one, as people do.
func Compare(was, now []byte) []Field { return CompareBy(elementName, was, now) }

// hasElement says whether an object has anything of the list's element that a path leads into.
func hasElement(flat map[string]string, path string) bool {
	element := path[:strings.LastIndexByte(path, ']')+1]
	for other := range flat {
		if element != "" && strings.HasPrefix(other, element) {
			return true
		}
	}
	return false
}

// Namer names an element of a list, for its path.
type Namer func(list string, i int, v any) string

// CompareBy is Compare with other names for the elements of lists.
func CompareBy(element Namer, was, now []byte) []Field {
	a, b := Flatten(element, was), Flatten(element, now)
	var changed []Field
	for path, v := range b {
		if a[path] != v {
			changed = append(changed, Field{path, a[path], v, a[path] == "" && !hasElement(a, path)})
		}
	}
	for path, v := range a {
		if _, ok := b[path]; !ok && v != "{}" && v != "[]" {
			changed = append(changed, Field{path, v, "", !hasElement(b, path)})
		}
	}
	slices.SortFunc(changed, func(x, y Field) int { return strings.Compare(x.Path, y.Path) })
	return changed
}

// Flatten gives every value of an object that holds no others, by its path.
func Flatten(element Namer, object []byte) map[string]string {
	flat := map[string]string{}
	d := json.NewDecoder(bytes.NewReader(object))
	d.UseNumber()
	var v any
	if d.Decode(&v) == nil {
		flattenInto(flat, element, "", v)
	}
	return flat
}

func flattenInto(flat map[string]string, element Namer, path string, v any) {
	switch v := v.(type) {
	case map[string]any:
		for name, value := range v {
			if strings.ContainsAny(name, "./") {
				name = "[" + name + "]"
			} else if path != "" {
				name = "." + name
			}
			flattenInto(flat, element, path+name, value)
		}
		if len(v) == 0 {
			flat[path] = "{}"
		}
	case []any:
		for i, value := range v {
			flattenInto(flat, element, path+"["+element(path, i, value)+"]", value)
		}
		if len(v) == 0 {
			flat[path] = "[]"
		}
	case nil: // as good as absent
	default:
		flat[path] = fmt.Sprint(v)
	}
}

// elementName tells an element of a list from the others.
func elementName(list string, i int, v any) string {
	if s, ok := v.(string); ok && strings.HasSuffix(list, "finalizers") { // a set, whose order says nothing
		return s
	}
	if m, ok := v.(map[string]any); ok {
		for _, key := range []string{"name", "type", "uid", "ip", "key"} {
			if s, ok := m[key].(string); ok && s != "" {
				return s
			}
		}
	}
	return strconv.Itoa(i)
}

// bookkeeping are fields that change with every other one, or say nothing to a person.
var bookkeeping = []string{"metadata.generation", "metadata.resourceVersion", "status.observedGeneration", "metadata.annotations[kubectl.kubernetes.io/last-applied-configuration]",
	"metadata.annotations[deployment.kubernetes.io/"}

// telling words a change by the one field that says most.
func telling(fields []Field) (long, short string) {
	if best := byMeaning(fields); len(best) > 0 {
		return best[0].words()
	}
	return "changed", "changed"
}

// otherWords are those of the other fields, each once: a container that came has many fields, and is one thing.
func otherWords(fields []Field) (others []string) {
	first, _ := telling(fields)
	for _, f := range byMeaning(fields) {
		if long, _ := f.words(); long != first && !slices.Contains(others, long) {
			others = append(others, long)
		}
	}
	return others
}

// byMeaning leaves out bookkeeping, and puts first what says most: what should be before what is, short paths before long ones.
func byMeaning(fields []Field) []Field {
	fields = slices.DeleteFunc(slices.Clone(fields), func(f Field) bool {
		return slices.ContainsFunc(bookkeeping, func(b string) bool { return strings.HasPrefix(f.Path, b) })
	})
	rank := func(f Field) int {
		n := strings.Count(f.Path, ".")
		if !strings.HasPrefix(f.Path, "spec.") && !strings.HasPrefix(f.Path, "data.") {
			n += 100
		}
		if number.MatchString(f.Path) {
			n += 10
		}
		return n
	}
	slices.SortStableFunc(fields, func(a, b Field) int { return rank(a) - rank(b) })
	return fields
}

// number is the place of an element that has no name: it says little.
var number = regexp.MustCompile(`\[\d+\]$`)

// element is a path into a list: what the list is called, and the element.
var element = regexp.MustCompile(`(\w+)\[([^\[\]]+)\][^\[\]]*$`)

// words names the field by its last part: replicas 2 → 5. Of an element that came or went the list says most: taints + dedicated.
func (f Field) words() (long, short string) {
	name := f.Path[strings.LastIndexByte(f.Path, '.')+1:]
	in := element.FindStringSubmatch(f.Path)
	if strings.HasSuffix(f.Path, "]") && in != nil { // a label has dots in it
		name = in[2]
	}
	last := ""
	if in != nil {
		last = in[2][strings.LastIndexByte(in[2], '/')+1:]
	}
	setting := in != nil && strings.HasSuffix(f.Path, "].value") // of an environment: its name says what it is, and true is a text there
	if setting {
		name = in[2]
	}
	switch spec := strings.HasPrefix(f.Path, "spec.") && !setting; {
	case f.Was == "" && in != nil && f.whole:
		return in[1] + " + " + in[2], in[1] + " + " + last
	case f.Now == "" && in != nil && f.whole:
		return in[1] + " − " + in[2], in[1] + " − " + last
	case spec && f.Now == "true":
		return name, name
	case spec && f.Was == "true":
		return "no longer " + name, "not " + name
	case f.Was == "":
		return name + " " + f.Now, name + " " + f.Now
	case f.Now == "":
		return name + " removed", name + " removed"
	}
	return name + " " + f.Was + " → " + f.Now, name + " " + f.Now
}
