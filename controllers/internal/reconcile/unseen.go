package reconcile

// Causes that a loop has not seen as changes, because they precede its start or it does not watch their resource.
// They are read from the history. A cause that the history does not prove is marked as inferred, or left out.

import (
	"database/sql"
	"errors"
	"fmt"
	"slices"

	"kuberow/sqlstore"
)

// markListed makes a key due because an object exists. If any of the key's objects was ever updated, it is unknown
// which write left work to do, and the newest is only a guess. newest holds that write for each key of the listing.
func (l *loop) markListed(v *storeView, k Key, o Object, newest map[Key]sqlstore.Cause) {
	l.noteLatest(k, o, false, false)
	l.again(k)
	cause := newest[k]
	uncertain := cause.Inferred || !v.neverUpdated[o.Cause.ID]
	if o.Cause.Revision > cause.Revision {
		cause = o.Cause
	}
	cause.Inferred = uncertain
	newest[k] = cause
	c := l.causes[k]
	c.significant = sqlstore.Cause{}
	c.latest.Inferred = false
	if uncertain {
		c.latest = cause
		c.resumed = true
	}
}

const (
	labelPaths = `'$.metadata.labels', '$.metadata.annotations', '$.metadata.generation',
		'$.metadata.resourceVersion', '$.metadata.managedFields'`

	selectIsRelabeling = `SELECT EXISTS (SELECT 1 FROM kv JOIN kv AS prev ON prev.id = kv.prev_id
		WHERE kv.id = ? AND iif(json_valid(kv.value) AND json_valid(prev.value),
			json_remove(kv.value, ` + labelPaths + `) = json_remove(prev.value, ` + labelPaths + `), 0))`
)

// dropRelabelings removes the guesses from a listing that only changed labels or annotations.
func (v *storeView) dropRelabelings(listedAt int64, writes []Write) error {
	relabelings := map[int64]bool{} // by kv.id
	for i := range writes {
		w := &writes[i]
		if !w.Cause.Inferred || w.Cause.Revision > listedAt {
			continue
		}
		relabeling, known := relabelings[w.Cause.ID]
		if !known {
			if err := v.tx.Get(&relabeling, selectIsRelabeling, w.Cause.ID); err != nil {
				return fmt.Errorf("read the change at revision %d: %w", w.Cause.Revision, err)
			}
			relabelings[w.Cause.ID] = relabeling
		}
		if relabeling {
			w.Cause = sqlstore.Cause{Reason: w.Cause.Reason}
		}
	}
	return nil
}

// restoreEdits reads the edits of a key's spec that precede the listing, once. A schedule can depend on one for as long
// as the object exists. They may have had effects already, so what they explain is a guess.
func (l *loop) restoreEdits(v *storeView, k Key) {
	c := l.causes[k]
	obj, _ := Lookup(v, l.c.For, k.Namespace, k.Name)
	if c.restored || obj == nil {
		return
	}
	var rows []struct{ Revision, ID, Origin, Prev int64 }
	err := v.tx.Select(&rows, `
		SELECT q.revision, kv.id, q.origin, kv.prev_id AS prev
		FROM live CROSS JOIN kv USING (key) CROSS JOIN request AS q ON q.id = kv.request_id
			CROSS JOIN kv AS prev ON prev.id = kv.prev_id
		WHERE live.key = ? AND q.id > live.create_request_id AND kv.mod_revision <= ? AND q.path NOT GLOB '*/status'
			AND iif(json_valid(kv.value) AND json_valid(prev.value), kv.value -> '$.spec' <> prev.value -> '$.spec', 0)
		ORDER BY kv.mod_revision DESC LIMIT ?`,
		v.Registry().Get(l.c.For).Key(k.Namespace, k.Name), l.listedAt, mostEdits-len(c.edits))
	if err != nil {
		v.fail(fmt.Errorf("read the edits of %s %s/%s: %w", l.c.For, k.Namespace, k.Name, err))
		return
	}
	c.restored = true
	for _, row := range rows {
		e := edit{object: ObjectKey(l.c.For, obj), prevID: row.Prev, applied: true}
		e.object.UID = Meta(obj).GetUID()
		e.cause = sqlstore.Cause{Revision: row.Revision, ID: row.ID, Origin: row.Origin}
		if len(c.edits) == 0 || row.Revision < c.edits[0].cause.Revision {
			c.edits = slices.Insert(c.edits, 0, e)
		}
	}
}

// LastSpecChange returns the write that gave an object its spec, or no cause if that is compacted or encrypted.
func LastSpecChange(view View, gr Resource, k Key) sqlstore.Cause {
	v := storeViewOf(view)
	res := view.Registry().Get(gr)
	if v == nil || res == nil {
		return sqlstore.Cause{}
	}
	return v.readCause(`
		SELECT revision, id, origin FROM (
			SELECT q.revision, kv.id, q.origin,
				kv.version = 1 OR json_valid(kv.value) AND json_valid(prev.value) AS known
			FROM kv CROSS JOIN request AS q ON q.id = kv.request_id LEFT JOIN kv AS prev ON prev.id = kv.prev_id
			WHERE kv.key = ? AND iif(json_valid(kv.value) AND json_valid(prev.value),
				kv.value -> '$.spec' IS NOT prev.value -> '$.spec', 1)
			ORDER BY kv.mod_revision DESC LIMIT 1)
		WHERE known AND revision > ?`, res.Key(k.Namespace, k.Name), v.oldest)
}

// LastChangeTo returns the newest write after which an object's JSON has a text that it lacked before, or no cause if
// that is compacted.
func LastChangeTo(view View, gr Resource, k Key, text string) sqlstore.Cause {
	const isAdded = `instr(kv.value, ?) AND NOT coalesce(instr(prev.value, ?), kv.version > 1)`
	return lastWrite(view, gr, k, isAdded, text, text)
}

// LastDeletion returns the write that removed an object, or no cause if that is compacted.
func LastDeletion(view View, gr Resource, k Key) sqlstore.Cause {
	return lastWrite(view, gr, k, `kv.version = 0`)
}

// lastWrite returns the newest write of an object that meets a condition on its rows kv and prev.
func lastWrite(view View, gr Resource, k Key, condition string, arguments ...any) sqlstore.Cause {
	v := storeViewOf(view)
	res := view.Registry().Get(gr)
	if v == nil || res == nil {
		return sqlstore.Cause{}
	}
	return v.readCause(`
		SELECT q.revision, kv.id, q.origin
		FROM kv CROSS JOIN request AS q ON q.id = kv.request_id LEFT JOIN kv AS prev ON prev.id = kv.prev_id
		WHERE `+condition+` AND kv.key = ? AND kv.mod_revision > ? ORDER BY kv.mod_revision DESC LIMIT 1`,
		append(arguments, res.Key(k.Namespace, k.Name), v.oldest)...)
}

// LastRelease returns the newest removal under some key prefixes, if that object had been held by a finalizer.
// It is the cause for a controller that polls until those objects are gone.
func LastRelease(view View, prefixes ...string) (last sqlstore.Cause) {
	v := storeViewOf(view)
	if v == nil {
		return last
	}
	for _, prefix := range prefixes {
		removal := v.readCause(`
			SELECT q.revision, kv.id, q.origin FROM kv CROSS JOIN request AS q ON q.id = kv.request_id
			WHERE kv.key >= ? AND kv.key < ? AND +kv.version = 0 ORDER BY +kv.id DESC LIMIT 1`,
			prefix, sqlstore.PrefixEnd(prefix))
		if removal.Revision > last.Revision {
			last = removal
		}
	}
	return v.readCause(`
		SELECT q.revision, kv.id, q.origin
		FROM kv JOIN request AS q ON q.id = kv.request_id JOIN kv AS prev ON prev.id = kv.prev_id
		WHERE kv.id = ? AND q.revision > ?
			AND iif(json_valid(prev.value), prev.value ->> '$.metadata.deletionTimestamp' IS NOT NULL, 1)`,
		last.ID, v.oldest)
}

// CausedBy sets the cause of the writes that plan adds. With the zero Cause, they keep their default.
func (s *Step) CausedBy(cause sqlstore.Cause, plan func()) {
	first := len(s.out.Writes)
	plan()
	for i := first; i < len(s.out.Writes); i++ {
		s.out.Writes[i].Cause = cause
	}
}

// readCause runs a query for a revision, a kv.id and an origin.
func (v *storeView) readCause(query string, arguments ...any) (c sqlstore.Cause) {
	if v.err != nil {
		return c
	}
	err := v.tx.QueryRowx(query, arguments...).Scan(&c.Revision, &c.ID, &c.Origin)
	if err != nil && !errors.Is(err, sql.ErrNoRows) {
		v.fail(fmt.Errorf("find a cause in the history: %w", err))
	}
	return c
}
