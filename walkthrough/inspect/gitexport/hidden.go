package gitexport

// Every hidden value has the same placeholder, because a hash would let a reader test guesses. So that a change still
// shows in a diff, a comment at the top of the file names the field and the revision. The comment stays until the
// field changes again, and a continued export reads it back.

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	utiljson "k8s.io/apimachinery/pkg/util/json"

	"kuberow/internal/base/lazyregexp"
	"kuberow/walkthrough/inspect/redact"
)

// hiddenFields are the fields of one version of an object that its file does not show in full, by their paths.
type hiddenFields map[string]*hiddenField

type hiddenField struct {
	values []string // the hidden parts; nil if they are unknown
	shown  []string // if the parts cannot be told from the rest, values has all of the text, and this what is shown
	lost   bool     // the values were compacted away
	note   string   // about the last change
}

// findHidden compares a stored object with what its file shows, so it does not depend on the rule that hid a value.
func findHidden(stored []byte, shown map[string]any) hiddenFields {
	var object any
	_ = utiljson.Unmarshal(stored, &object) // it is an object, because shown was made from it
	fields := hiddenFields{}
	eachDifference("", object, shown, func(path, stored, shown string) {
		quoted := strconv.QuoteToASCII(path) // a line break would end the comment
		path = strings.TrimPrefix(quoted[1:len(quoted)-1], ".")
		if fields[path] == nil {
			fields[path] = &hiddenField{}
		}
		fields[path].add(stored, shown)
	})
	return fields
}

// eachDifference visits the scalars that differ. A path has the name of a list's item and not its position, so that
// an insertion moves nothing.
func eachDifference(path string, stored, shown any, visit func(path, stored, shown string)) {
	switch shown := shown.(type) {
	case *section:
		eachDifference(path, stored, shown.members, visit)
	case map[string]any:
		object, _ := stored.(map[string]any)
		for _, key := range slices.Sorted(maps.Keys(shown)) {
			eachDifference(path+"."+key, object[key], shown[key], visit)
		}
	case []any:
		items, _ := stored.([]any)
		for i := range min(len(items), len(shown)) {
			name, _ := membersOf(shown[i])["name"].(string)
			eachDifference(path+"["+name+"]", items[i], shown[i], visit)
		}
	case string:
		if stored != shown {
			visit(path, fmt.Sprint(stored), shown)
		}
	}
}

func (f *hiddenField) add(stored, shown string) {
	var storedJSON, shownJSON any
	switch parts := hiddenParts(stored, shown); {
	case parts != nil:
		f.values = append(f.values, parts...)
	case utiljson.Unmarshal([]byte(stored), &storedJSON) == nil && utiljson.Unmarshal([]byte(shown), &shownJSON) == nil:
		eachDifference("", storedJSON, shownJSON, func(_, stored, shown string) { f.add(stored, shown) })
	default: // it was encoded again
		f.values = append(f.values, stored)
		f.shown = append(f.shown, shown)
	}
}

// hiddenParts returns what the placeholders stand for, or nil if the texts differ otherwise too.
func hiddenParts(stored, shown string) (parts []string) {
	visible := strings.Split(shown, redact.Hidden)
	rest, hasPrefix := strings.CutPrefix(stored, visible[0])
	rest, hasSuffix := strings.CutSuffix(rest, visible[len(visible)-1])
	if len(visible) == 1 || !hasPrefix || !hasSuffix {
		return nil
	}
	for _, text := range visible[1 : len(visible)-1] {
		part, after, found := strings.Cut(rest, text)
		if !found {
			return nil
		}
		parts = append(parts, part)
		rest = after
	}
	return append(parts, rest)
}

// noteChanges takes the fields of the object's previous version, and returns the comments for the file.
func (fields hiddenFields) noteChanges(previous hiddenFields, revision int64) string {
	var notes strings.Builder
	for _, path := range slices.Sorted(maps.Keys(fields)) {
		field := fields[path]
		note := func(verb string) string {
			return fmt.Sprintf("# Revision %d: a hidden value %s in %s\n", revision, verb, path)
		}
		switch was := previous[path]; {
		case was == nil: // the diff shows the placeholder
		case was.lost:
			field.note = note("may have changed")
		case was.values == nil || slices.Equal(was.values, field.values):
			field.note = was.note
		case slices.Equal(was.shown, field.shown):
			field.note = note("changed")
		default:
			field.note = note("may have changed")
		}
		notes.WriteString(field.note)
	}
	return notes.String()
}

var noteLine = lazyregexp.New(`^# Revision \d+: a hidden value (?:may have )?changed in (.*)\n`)

// cutNotes separates the comments of an exported file from its object.
func cutNotes(file string) (object string, fields hiddenFields) {
	fields = hiddenFields{}
	for {
		m := noteLine().FindStringSubmatch(file)
		if m == nil {
			return file, fields
		}
		fields[m[1]] = &hiddenField{note: m[0]}
		file = file[len(m[0]):]
	}
}

// forgetValues records that nothing is known about the earlier values of an object's current fields.
func (fields hiddenFields) forgetValues(current hiddenFields) {
	for path := range current {
		fields[path] = &hiddenField{lost: true}
	}
}
