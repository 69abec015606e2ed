package diagnose

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"
	"strings"
	"time"

	"kuberow/internal/base/fielddiff"
	"kuberow/walkthrough/inspect/redact"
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
	Action     string    `json:"action"`             // created, updated or deleted
	Changes    []Change  `json:"changes,omitempty"`  // of an update, within the fields that the problem depends on
	Certain    bool      `json:"certain"`            // the problem holds after it, and did not before
	Others     []int64   `json:"others,omitempty"`   // the revisions of other writes that could not be ruled out
	AfterGap   bool      `json:"afterGap,omitempty"` // a recording has missed the write, and stored only its result
	ID         int64     `json:"-"`                  // of its row in kv
}

// Change is a field that a write changed. The values are empty if they are long, belong to a Secret, or
// have the name of a credential.
type Change struct {
	Field  string `json:"field"`
	Action string `json:"action"` // added, changed, moved or removed
	Was    string `json:"was,omitempty"`
	Now    string `json:"now,omitempty"`
}

// since describes the write of a problem, and returns nil if it has none.
func (r *reader) since(ctx context.Context, o origin) (*Write, error) {
	if o.write == nil {
		return nil, nil
	}
	var found []struct {
		Revision, At, Now                               int64
		Change, User, Agent, Command, Object, Namespace string
		Missed                                          bool
	}
	err := r.query(ctx, &found, `
		SELECT h.revision, r.at, (SELECT now FROM clock) AS now, change, r.user, r.agent, r.command,
			lower(printf('%s', json_extract(o.value, '$.kind'))) || '/' || o.name AS object,
			printf('%s', o.namespace) AS namespace,
			EXISTS (SELECT * FROM import_gaps WHERE lost AND h.at >= started AND r.at / 1e9 < unixepoch(ended) + 60)
				AS missed -- what changed during a gap is written when it ends
		FROM history AS h JOIN kv USING (id) JOIN object AS o USING (id) JOIN request AS r ON r.id = kv.request_id
		WHERE h.id = ?`, o.write.ID)
	if err != nil || len(found) == 0 {
		return nil, err
	}
	row := found[0]
	w := &Write{Revision: row.Revision, Time: time.Unix(0, row.At).UTC(), Action: row.Change, ID: o.write.ID}
	w.AgeSeconds = max(0, row.Now-w.Time.Unix())
	w.Certain = o.isProven && !row.Missed
	w.Others = o.rivals
	w.AfterGap = row.Missed
	if !row.Missed { // the last client to write need not be the one that changed this field
		w.Author = author(row.User, row.Agent, row.Command)
	}
	w.Object = row.Object
	w.Namespace = row.Namespace
	if row.Change == "updated" {
		w.Changes = o.write.changes()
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

// changes describes what a write did to the suspects.
func (c *candidate) changes() (changes []Change) {
	isSecret := redact.IsSecret(c.Key)
	was := c.Before
	now := c.After
	if !isSecret { // another object can embed one
		was = redact.Value(c.Key, was)
		now = redact.Value(c.Key, now)
	}
	for _, d := range differences(fielddiff.Decode(was), fielddiff.Decode(now), outermost) {
		if !slices.ContainsFunc(c.paths, d.path.overlaps) {
			continue
		}
		change := Change{Field: d.field, Action: "changed"}
		switch {
		case d.isMove:
			change.Action = "moved"
		case d.was == nil:
			change.Action = "added"
		case d.now == nil:
			change.Action = "removed"
		}
		if !isSecret && !d.isCredential && !d.isMove {
			change.Was = quote(d.was)
			change.Now = quote(d.now)
		}
		changes = append(changes, change)
	}
	return changes
}

// quote returns a value as JSON, or "" if it is absent, is too long or has a field that is a credential.
func quote(value any) string {
	var text strings.Builder
	encoder := json.NewEncoder(&text)
	encoder.SetEscapeHTML(false)
	if value == nil || encoder.Encode(value) != nil || text.Len() > maxValueLength || hasCredential(value) {
		return ""
	}
	return hideCredentials(strings.TrimSpace(text.String()))
}
