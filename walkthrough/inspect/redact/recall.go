package redact

// Compaction removes a deleted Secret, but not the messages that quote it or its copies. A Git export that continues
// afterwards must still hide them. It stores no values, so it compares its earlier files with the stored objects.

import (
	"context"
	"encoding/json"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/jmoiron/sqlx"

	"kuberow/internal/base/textmask"
)

// A Recollection is what earlier output shows about the values that were hidden in it. The zero value is empty.
type Recollection struct {
	values []string
	copies []string // are hidden only in copyFields
	// opaque has the fields that had a value which cannot be told any more, by the object's key.
	opaque map[string][]string
}

// Compare notes what is hidden in shown, a redacted version of the object that is now stored, if known does not hide
// it anyway. Both are JSON. It also tells known which messages are already published.
func (r *Recollection) Compare(known *Known, key string, shown, stored []byte) {
	inEvent := isEvent(stored)
	texts := map[string][]string{}
	rewriteMessages(stored, inEvent, func(field, text string) string {
		texts[field] = append(texts[field], text)
		return text
	})
	rewriteMessages(shown, inEvent, func(field, text string) string {
		isExplained := func(plain string) bool {
			hidden := known.Text(plain)
			return hidden == text || (&credentialWalker{replace: Hide}).text(hidden, "", "") == text
		}
		if i := slices.IndexFunc(texts[field], isExplained); i >= 0 {
			known.notePublished(texts[field][i])
		} else if strings.Contains(text, Hidden) {
			r.note(known, key, field, text, texts[field])
		}
		return text
	})
}

func (r *Recollection) note(known *Known, key, field, shown string, stored []string) {
	before := len(r.values)
	if shown != Hidden { // a placeholder alone fits any text
		for _, text := range stored {
			if values := hiddenIn(shown, text); values != nil {
				r.values = append(r.values, values...)
				known.notePublished(text)
			}
		}
	}
	if len(r.values) > before {
		return
	}
	if r.opaque == nil {
		r.opaque = map[string][]string{}
	}
	r.opaque[key] = append(r.opaque[key], field)
}

// CompareCopies notes the copies of values that shown hides, and that current would reveal.
// Both are redacted versions of one object, as JSON.
func (r *Recollection) CompareCopies(shown, current []byte) {
	before := copyTexts(shown)
	for place, text := range copyTexts(current) {
		if strings.Count(text, Hidden) >= strings.Count(before[place], Hidden) {
			continue
		}
		values := hiddenIn(before[place], text)
		if values == nil { // the text has changed too, so any part may be the value
			values = []string{text}
		}
		r.copies = append(r.copies, values...)
	}
}

// copyTexts returns the strings in an object's copyFields, by their paths.
func copyTexts(value []byte) map[string]string {
	texts := map[string]string{}
	var walk func(v any, place, field, parent string)
	walk = func(v any, place, field, parent string) {
		switch v := v.(type) {
		case map[string]any:
			for name, inner := range v {
				walk(inner, place+"/"+name, name, field)
			}
		case []any:
			for i, item := range v {
				walk(item, place+"/"+strconv.Itoa(i), field, field)
			}
		case string:
			if slices.Contains(copyFields, parent) && field != lastApplied { // which repeats the other fields
				texts[place] = v
			}
		}
	}
	var object any
	_ = json.Unmarshal(value, &object) // other text has no fields
	walk(object, "", "", "")
	return texts
}

// hiddenIn returns the parts of plain that shown has placeholders for, or nil if the texts differ otherwise.
func hiddenIn(shown, plain string) []string {
	value := `(.{` + strconv.Itoa(textmask.ShortestSecret) + `,}?)`
	expression := strings.ReplaceAll(regexp.QuoteMeta(shown), regexp.QuoteMeta(Hidden), value)
	pattern, err := regexp.Compile(`(?s)^` + expression + `$`)
	if err != nil { // too large
		return nil
	}
	if match := pattern.FindStringSubmatch(plain); match != nil {
		return match[1:]
	}
	return nil
}

// Messages is like known.Messages, but hides all text of a field in which an unknown value was hidden before.
func (r *Recollection) Messages(known *Known, key string, value []byte) []byte {
	if len(r.opaque[key]) == 0 {
		return known.Messages(value)
	}
	return rewriteMessages(value, isEvent(value), func(field, text string) string {
		if text != "" && slices.Contains(r.opaque[key], field) {
			return Hidden
		}
		return known.Message(text)
	})
}

// Extend returns known with the recalled values, so that they are also hidden in other objects and later messages.
func (r *Recollection) Extend(ctx context.Context, db sqlx.QueryerContext, known *Known) (*Known, error) {
	if len(r.values)+len(r.copies) == 0 {
		return known, nil
	}
	if known == nil {
		known = &Known{}
	}
	for _, value := range r.values {
		known.values.AddSecret(value, Hidden)
	}
	for _, value := range slices.Concat(r.values, r.copies) {
		known.AddSecret("", value)
	}
	return known, known.keepNames(ctx, db, nil)
}
