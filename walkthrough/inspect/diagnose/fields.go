package diagnose

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"kuberow/internal/base/fielddiff"
	"kuberow/internal/base/lazyregexp"
	"kuberow/walkthrough/inspect/redact"
)

// A fieldPath names a field in every version of an object. It has the name of a list's item in place of its position,
// so that inserting one variable does not appear to change all that follow.
type fieldPath []string

func (p fieldPath) contains(inner fieldPath) bool {
	return len(p) <= len(inner) && slices.Equal(p, inner[:len(p)])
}

func (p fieldPath) overlaps(other fieldPath) bool { return p.contains(other) || other.contains(p) }

// has reports whether the path leads through a field with one of the names.
func (p fieldPath) has(names ...string) bool {
	return slices.ContainsFunc(p, func(name string) bool { return slices.Contains(names, name) })
}

var pathStep = lazyregexp.New(`\."([^"]*)"|\.([^.\[]+)|\[(\d+)\]`)

// resolvePath converts a path of SQLite, such as $.spec.containers[0], whose positions refer to the given object.
func resolvePath(text string, value any) (path fieldPath) {
	for _, step := range pathStep().FindAllStringSubmatch(text, -1) {
		object, _ := value.(map[string]any)
		list, _ := value.([]any)
		i, err := strconv.Atoi(step[3])
		switch {
		case err != nil:
			path = append(path, step[1]+step[2])
			value = object[step[1]+step[2]]
		case i < len(list):
			path = append(path, nameAt(list, i))
			value = list[i]
		default:
			return path
		}
	}
	return path
}

// nameAt identifies an item by its key, and by how many items before it have the same one.
func nameAt(list []any, i int) string {
	key := fielddiff.Key(list[i])
	earlier := 0
	for _, item := range list[:i] {
		if fielddiff.Key(item) == key {
			earlier++
		}
	}
	return itemName(key, earlier)
}

func itemName(key string, earlier int) string { return key + "#" + strconv.Itoa(earlier) }

// A difference is a field with its values in two versions of an object. A value is nil if the field is absent.
type difference struct {
	path         fieldPath
	field        string // as it is printed, such as spec.containers[0].image
	was, now     any
	isCredential bool
	isMove       bool
}

// name returns the last part of the path.
func (d difference) name() string {
	if len(d.path) == 0 {
		return ""
	}
	return d.path[len(d.path)-1]
}

// The outermost fields that a write added or removed are printed. Each value inside them is weighed.
var (
	outermost = fielddiff.Options{Renames: true, WholeLists: true}
	innermost = fielddiff.Options{Renames: true, WholeLists: true, Leaves: true}
)

func differences(was, now any, depth fielddiff.Options) (found []difference) {
	for _, c := range fielddiff.Compare(was, now, depth) {
		if !c.IsHeading {
			found = append(found, locate(c, was, now))
		}
	}
	return found
}

// locate follows a change's path through the two versions.
func locate(c fielddiff.Change, was, now any) difference {
	d := difference{was: c.Was, now: c.Now, isMove: c.Moved}
	for _, step := range c.Path {
		name := step.Name
		if step.Item == nil {
			wasObject, _ := was.(map[string]any)
			nowObject, _ := now.(map[string]any)
			d.field = strings.TrimPrefix(d.field+"."+name, ".")
			d.isCredential = redact.IsCredential(wasObject, name) || redact.IsCredential(nowObject, name)
			was = wasObject[name]
			now = nowObject[name]
		} else {
			d.field += fmt.Sprintf("[%d]", step.Item.Position())
			was, name = itemAt(was, step.Item.Was, "")
			now, name = itemAt(now, step.Item.Now, name)
		}
		d.path = append(d.path, name)
	}
	return d
}

// itemAt returns an item and its name, or nil and the fallback if this version lacks it.
func itemAt(value any, i int, fallback string) (item any, name string) {
	if i < 0 {
		return nil, fallback
	}
	list, _ := value.([]any)
	return list[i], nameAt(list, i)
}
