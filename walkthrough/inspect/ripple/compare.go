package ripple

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"kuberow/internal/base/fielddiff"
	"kuberow/internal/base/screen"
)

// Field is one field of an object that differs between two of its rows.
type Field struct {
	Path string // spec.template.spec.containers[web].image
	// Was and Now are empty if the field is absent. A string has quotes only if it is empty, or if nothing else would
	// tell the two apart. {...} and [...] stand for contents that the following fields list.
	Was, Now string

	whole     string // the path of the outermost map or list element that was added or removed with it, if any
	briefPath string // see withoutOnlyItems
	isDetail  bool   // it adds nothing to a summary
	isMove    bool
	isOwners  bool // Was and Now are the field's managers
}

// wholeValue is the path of a value that has no fields.
const wholeValue = "(value)"

// Compare returns every field in which two objects differ, in the order of their paths.
// An empty argument stands for an object that does not exist.
func Compare(was, now []byte) (fields []Field) {
	return compareStored(&lazyValue{text: was}, &lazyValue{text: now})
}

func compareStored(was, now *lazyValue) []Field {
	if fields := compareReadability(was, now); fields != nil {
		return fields
	}
	shortWas, shortNow := shortenCiphertexts(was.text, now.text)
	return compareJSON(was.rewritten(shortWas), now.rewritten(shortNow))
}

func compareJSON(was, now *lazyValue) (fields []Field) {
	before := was.decoded()
	after := now.decoded()
	if (before == nil || after == nil) && len(was.text) > 0 && len(now.text) > 0 && !bytes.Equal(was.text, now.text) {
		return []Field{{
			Path: wholeValue, Was: screen.Count(len(was.text), "byte"), Now: screen.Count(len(now.text), "other byte"), isDetail: true,
		}}
	}
	for _, c := range fielddiff.Compare(before, after, fielddiff.Options{Leaves: true}) {
		f := fieldOf(c)
		f.briefPath = withoutOnlyItems(c.Path, before, after).String()
		fields = append(fields, f)
	}
	slices.SortStableFunc(fields, func(a, b Field) int { return strings.Compare(a.Path, b.Path) })
	return fields
}

func fieldOf(c fielddiff.Change) Field {
	f := Field{Path: cmp.Or(c.Path.String(), wholeValue), isDetail: c.IsHeading, isMove: c.Moved}
	if c.Moved {
		item := c.Path[len(c.Path)-1].Item
		f.Was = fmt.Sprintf("(position %d)", item.Was)
		f.Now = fmt.Sprintf("(position %d)", item.Now)
		return f
	}
	looksEqual := valueText(c.Was, false) == valueText(c.Now, false)
	f.Was = valueText(c.Was, looksEqual)
	f.Now = valueText(c.Now, looksEqual)
	f.whole = wholeOf(c, f.Path)
	return f
}

func valueText(value any, quoted bool) string {
	switch value := value.(type) {
	case nil:
		return ""
	case fielddiff.Null:
		return "null"
	case string:
		if quoted || value == "" {
			return strconv.Quote(value)
		}
	case map[string]any:
		if len(value) > 0 {
			return "{...}"
		}
		return "{}"
	case []any:
		if len(value) > 0 {
			return "[...]"
		}
	}
	return fmt.Sprint(value)
}

// wholeOf returns the outermost part of a path that one version lacks. That is never a whole list, nor a map such as
// data or metadata.labels, whose entries are unrelated.
func wholeOf(c fielddiff.Change, path string) string {
	for depth := max(c.Shared, 1); depth < len(c.Path); depth++ {
		prefix := c.Path[:depth+1].String()
		isCollection := depth == 1 && c.Path[0].Name == "metadata" || c.Path[depth].Name == "labels" ||
			strings.HasPrefix(path[len(prefix):], "[")
		if !isCollection {
			return prefix
		}
	}
	return ""
}
