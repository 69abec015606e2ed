package diagnose

import (
	"cmp"
	"context"
	"slices"
	"time"
)

// A controllerEvent is the last version of an Event.
type controllerEvent struct {
	Reason, Message string
	Count           int
	Time            time.Time `db:"-"`
	Seconds         int64     // Time, as the database returns it
	IsOutdated      bool      `db:"is_outdated"` // the object's spec has changed since
}

// selectEvents also reads the Events that have expired, as far as the history has them. A CronJob that can never run
// reports that only once. An Event's name begins with that of its object.
const selectEvents = `SELECT printf('%s', value ->> '$.reason') AS reason,
		replace(printf('%s', value ->> '$.message'), '(combined from similar events): ', '') AS message,
		CAST(coalesce(value ->> '$.count', value ->> '$.series.count', 1) AS INTEGER) AS count,
		coalesce(unixepoch(coalesce(value ->> '$.lastTimestamp', value ->> '$.series.lastObservedTime',
			value ->> '$.eventTime', value ->> '$.metadata.creationTimestamp')), 0) AS seconds,
		mod_revision < coalesce((
			SELECT own.mod_revision FROM kv AS own CROSS JOIN kv AS prev ON prev.id = own.prev_id
			WHERE own.key = ?3 AND iif(json_valid(own.value) AND json_valid(prev.value),
				own.value -> '$.spec' IS NOT prev.value -> '$.spec', 0)
			ORDER BY own.mod_revision DESC), 0) AS is_outdated
	FROM kv
	WHERE id IN (SELECT max(id) FROM kv WHERE key BETWEEN ?1 || '.' AND ?1 || '/' AND version > 0 GROUP BY key)
		AND iif(json_valid(value), value ->> '$.involvedObject.uid' = ?2, 0)
	ORDER BY seconds DESC, id DESC`

// eventsOf returns the Events about an object, newest first.
func (r *reader) eventsOf(ctx context.Context, o *controlled) (events []controllerEvent, err error) {
	prefix := "/registry/events/" + cmp.Or(o.symptom.Namespace, "default") + "/" + o.symptom.Name
	err = r.query(ctx, &events, selectEvents, prefix, string(o.Metadata.UID), o.symptom.Key)
	for i, e := range events {
		events[i].Time = time.Unix(e.Seconds, 0)
	}
	return events, err
}

// newestOf returns the first Event that has one of some reasons, or the zero value.
func newestOf(events []controllerEvent, reasons ...string) controllerEvent {
	for _, e := range events {
		if slices.Contains(reasons, e.Reason) {
			return e
		}
	}
	return controllerEvent{}
}
