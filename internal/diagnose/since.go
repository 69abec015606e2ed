package diagnose

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"time"

	"kuberow/internal/redact"
)

// maxValueLength is the length of the longest value that a change quotes.
const maxValueLength = 60

// Write is the write that introduced a problem.
type Write struct {
	Revision   int64     `json:"revision"`
	Time       time.Time `json:"time"`
	AgeSeconds int64     `json:"ageSeconds"`
	Author     string    `json:"author"`
	Object     string    `json:"object"` // such as configmap/settings
	Namespace  string    `json:"namespace,omitempty"`
	Action     string    `json:"action"`            // created, updated or deleted
	Changes    []Change  `json:"changes,omitempty"` // of an update, within the fields that the problem depends on
	ID         int64     `json:"-"`                 // of its row in kv
}

// Change is a field that a write changed. The values are empty if they are long, belong to a Secret, or
// have the name of a credential.
type Change struct {
	Field  string `json:"field"`
	Action string `json:"action"` // added, changed or removed
	Was    string `json:"was,omitempty"`
	Now    string `json:"now,omitempty"`
}

// An origin is what problem_origins adds to a problem.
type origin struct {
	ChangeID     int64  `db:"change_id"` // 0 if the history does not show the write
	ChangedKey   string `db:"changed_key"`
	ChangedField string `db:"changed_field"`
}

// originOf runs the query of problem_origins on one problem, which takes the place of object_problems. Selecting from
// the view would compile and run all rules again.
func (r *reader) originOf(ctx context.Context, p problem) (origin, error) {
	_, query, exists := strings.Cut(r.views["problem_origins"], "\n")
	if !exists {
		return origin{}, nil
	}
	var found []origin
	err := r.query(ctx, &found, `WITH object_problems AS (SELECT ? AS key, nullif(?, '') AS suspects)
		SELECT change_id, changed_key, changed_field FROM (`+query+`) WHERE change_id IS NOT NULL`, p.Key, p.Suspects)
	if len(found) == 0 {
		return origin{}, err
	}
	return found[0], err
}

// since describes the write of a problem, and returns nil if it has none.
func (r *reader) since(ctx context.Context, p problem) (*Write, error) {
	if p.ChangeID == 0 {
		return nil, nil
	}
	var found []struct {
		Revision, At, Now                               int64
		Change, User, Agent, Command, Object, Namespace string
		Before, After                                   []byte
	}
	err := r.query(ctx, &found, `
		SELECT h.revision, r.at, (SELECT now FROM clock) AS now, change, r.user, r.agent, r.command,
			lower(printf('%s', json_extract(o.value, '$.kind'))) || '/' || o.name AS object,
			printf('%s', o.namespace) AS namespace,
			CAST(prev.value AS BLOB) AS "before", CAST(kv.value AS BLOB) AS "after"
		FROM history AS h JOIN kv USING (id) JOIN object AS o USING (id) JOIN request AS r ON r.id = kv.request_id
			LEFT JOIN kv AS prev ON prev.id = kv.prev_id
		WHERE h.id = ?`, p.ChangeID)
	if err != nil || len(found) == 0 {
		return nil, err
	}
	row := found[0]
	w := &Write{Revision: row.Revision, Time: time.Unix(0, row.At).UTC(), Action: row.Change, ID: p.ChangeID}
	w.AgeSeconds = max(0, row.Now-w.Time.Unix())
	w.Author = author(row.User, row.Agent, row.Command)
	w.Object = row.Object
	w.Namespace = row.Namespace
	if row.Change == "updated" {
		w.Changes = changesIn(p.ChangedKey, p.ChangedField, row.Before, row.After)
	}
	return w, nil
}

func author(user, agent, command string) string {
	program, _, isClient := strings.Cut(agent, "/") // built-in controllers send no version
	isBuiltIn := strings.HasPrefix(user, "system:") && !isClient && command == ""
	if isBuiltIn || user == "" || user == program {
		return cmp.Or(program, user)
	}
	return strings.TrimSuffix(user+" with "+cmp.Or(command, program), " with ")
}

// changesIn returns the differences between two versions of an object that are inside a field or contain it.
func changesIn(key, field string, before, after []byte) []Change {
	isSecret := redact.IsSecret(key)
	decode := func(text []byte) (value any) {
		if !isSecret { // another object can embed one
			text = redact.Value(key, text)
		}
		_ = json.Unmarshal(text, &value) // what is not JSON has no fields
		return value
	}
	changes := slices.DeleteFunc(compare("", decode(before), decode(after)), func(c Change) bool {
		return !contains(field, c.Field) && !contains(c.Field, field)
	})
	if isSecret {
		dropValues(changes)
	}
	return changes
}

func dropValues(changes []Change) {
	for i := range changes {
		changes[i].Was = ""
		changes[i].Now = ""
	}
}

func contains(outer, inner string) bool {
	return inner == outer || strings.HasPrefix(inner, outer+".") || strings.HasPrefix(inner, outer+"[")
}

// compare returns the outermost fields that were added or removed, and the values that were changed.
func compare(path string, was, now any) (changes []Change) {
	wasMap, wasIsMap := was.(map[string]any)
	nowMap, nowIsMap := now.(map[string]any)
	wasList, _ := was.([]any)
	nowList, _ := now.([]any)
	switch {
	case reflect.DeepEqual(was, now):
	case was == nil:
		changes = []Change{{Field: path, Action: "added", Now: quote(now)}}
	case now == nil:
		changes = []Change{{Field: path, Action: "removed", Was: quote(was)}}
	case wasIsMap && nowIsMap:
		names := slices.AppendSeq(slices.Collect(maps.Keys(wasMap)), maps.Keys(nowMap))
		slices.Sort(names)
		for _, name := range slices.Compact(names) {
			field := strings.TrimPrefix(path+"."+name, ".")
			inner := compare(field, wasMap[name], nowMap[name])
			if isCredential(wasMap, name) || isCredential(nowMap, name) {
				dropValues(inner)
			}
			changes = append(changes, inner...)
		}
	case holdsObjects(wasList) && holdsObjects(nowList):
		for i := range max(len(wasList), len(nowList)) {
			changes = append(changes, compare(fmt.Sprintf("%s[%d]", path, i), item(wasList, i), item(nowList, i))...)
		}
	default:
		changes = []Change{{Field: path, Action: "changed", Was: quote(was), Now: quote(now)}}
	}
	return changes
}

func holdsObjects(list []any) bool {
	_, isObject := item(list, 0).(map[string]any)
	return isObject
}

func item(list []any, i int) any {
	if i < len(list) {
		return list[i]
	}
	return nil
}

// quote returns a value as JSON, or "" if that is too long or has a field that is a credential.
func quote(value any) string {
	var text strings.Builder
	encoder := json.NewEncoder(&text)
	encoder.SetEscapeHTML(false)
	if encoder.Encode(value) != nil || text.Len() > maxValueLength || hasCredential(value) {
		return ""
	}
	return hideCredentials(strings.TrimSpace(text.String()))
}
