package ripple

// A deletion can take several writes, by different users. The request only sets deletionTimestamp. Finalizers and a
// pod's grace period then hold the object, and the write that releases the last of them removes it.
// tables/why_deleted.sql follows the same rules.

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/jmoiron/sqlx"
)

// Deletion explains a deletion that did not take effect at once.
type Deletion struct {
	// Request is the write that requested it, followed by its causes. It is empty if the history does not reach back
	// that far.
	Request []Row
	Holds   []Hold // in the order of their release
}

// Hold is something that delayed a deletion.
type Hold struct {
	Name string // a finalizer, gracePeriod or unknownHold
	// Release is the write that ended the hold, followed by its causes up to the request. It is empty while the hold
	// lasts.
	Release []Row

	inUse string // such as "pod/web uses it"; only Explain sets it, because it describes the present
}

const (
	gracePeriod = "grace period"
	unknownHold = "unknown finalizer" // of an encrypted object
)

// String names the hold in a sentence.
func (h Hold) String() string {
	switch h.Name {
	case gracePeriod:
		return "its grace period"
	case unknownHold:
		return "an " + unknownHold
	}
	return "the finalizer " + h.Name
}

// version is the part of a kv row that concerns deletion.
type version struct {
	id        int64
	tombstone bool
	opaque    bool // its value is not a readable object

	Kind     string
	Metadata struct {
		DeletionTimestamp          string
		DeletionGracePeriodSeconds int64
		Finalizers                 []string
	}
	Spec json.RawMessage
}

func parseVersion(value []byte) (v version) {
	v.tombstone = value == nil
	if !v.tombstone && json.Unmarshal(value, &v) != nil {
		return version{opaque: true}
	}
	return v
}

// holds lists what keeps a terminating object.
func (v version) holds() []string {
	if v.opaque {
		return []string{unknownHold}
	}
	holds := slices.Clone(v.Metadata.Finalizers)
	var spec struct{ Finalizers []string }
	if v.Kind == "Namespace" && json.Unmarshal(v.Spec, &spec) == nil {
		holds = append(holds, spec.Finalizers...)
	}
	if v.Metadata.DeletionGracePeriodSeconds > 0 {
		holds = append(holds, gracePeriod)
	}
	slices.Sort(holds)
	return slices.Compact(holds)
}

// terminatingVersions returns an object's versions from the first terminating one up to a row, and whether the first
// is known to be the request.
func terminatingVersions(ctx context.Context, db sqlx.QueryerContext, id int64) ([]version, bool, error) {
	var rows []struct {
		ID        int64
		Key, Verb string
		Value     []byte
		HasPrev   bool `db:"has_prev"`
	}
	// The walk ends at the first readable version that is not terminating.
	err := sqlx.SelectContext(ctx, db, &rows, `
		WITH RECURSIVE back (id) AS (
			SELECT ?
			UNION ALL
			SELECT kv.prev_id FROM back JOIN kv USING (id)
			WHERE kv.prev_id < kv.id
				AND iif(json_valid(kv.value), kv.value ->> '$.metadata.deletionTimestamp' IS NOT NULL, 1)
		)
		SELECT kv.id, kv.key, q.verb, CAST(kv.value AS TEXT) AS value,
			EXISTS (SELECT 1 FROM kv AS prev WHERE prev.id = kv.prev_id) AS has_prev
		FROM back JOIN kv USING (id) JOIN request AS q ON q.id = kv.request_id ORDER BY kv.id`, id)
	if err != nil {
		return nil, false, fmt.Errorf("read the versions before row %d: %w", id, err)
	}
	var versions []version
	requested := false
	for _, row := range rows {
		v := parseVersion(row.Value)
		v.id = row.ID
		if versions == nil {
			if v.Metadata.DeletionTimestamp == "" && (!v.opaque || row.Verb != "delete") {
				continue
			}
			// A pod is deleted again to end its grace period, so the verb proves nothing.
			requested = row.HasPrev || row.Verb == "delete" && !strings.HasPrefix(row.Key, "/registry/pods/")
		}
		versions = append(versions, v)
	}
	return versions, requested, nil
}

// deletionRequest returns the earlier write that requested a deletion, or nil if none is known.
func deletionRequest(ctx context.Context, db sqlx.QueryerContext, tombstone int64) (*Row, error) {
	versions, requested, err := terminatingVersions(ctx, db, tombstone)
	if err != nil || !requested {
		return nil, err
	}
	var request Row
	err = sqlx.GetContext(ctx, db, &request, `
		SELECT kv.id, q.revision, q.user, q.agent, q.command, q.step, q.origin
		FROM kv JOIN request AS q ON q.id = kv.request_id WHERE kv.id = ?`, versions[0].id)
	if err != nil {
		return nil, fmt.Errorf("read the request of row %d: %w", versions[0].id, err)
	}
	return &request, nil
}

// RequestedBy names who requested the deletion at chain[i], if the rest of the chain leads elsewhere. Without it, the
// user who only released an object would seem to have deleted it.
func RequestedBy(ctx context.Context, db sqlx.QueryerContext, chain []Row, i int) (string, error) {
	sameObject := func(cause Row) bool { return cause.Key == chain[i].Key && cause.word() == "terminating" }
	if chain[i].Version != 0 || slices.ContainsFunc(chain[i+1:], sameObject) {
		return "", nil
	}
	request, err := deletionRequest(ctx, db, chain[i].ID)
	if err != nil || request == nil {
		return "", err
	}
	return fmt.Sprintf("requested by %s at revision %d", request.requester(), request.Revision), nil
}

// DeletionAt explains an object's deletion as of one of its rows. It returns nil if the object was not terminating by
// then, or was deleted at once.
func DeletionAt(ctx context.Context, db sqlx.QueryerContext, id int64) (*Deletion, error) {
	return (&Tracer{DB: db}).DeletionAt(ctx, id)
}

// DeletionAt is the function [DeletionAt], and takes its chains from the loaded rows.
func (t *Tracer) DeletionAt(ctx context.Context, id int64) (*Deletion, error) {
	versions, requested, err := terminatingVersions(ctx, t.DB, id)
	if err != nil || versions == nil {
		return nil, err
	}
	d := &Deletion{}
	request := versions[0]
	if requested {
		if d.Request, err = t.causesOf(ctx, request.id); err != nil {
			return nil, err
		}
	}
	waiting := request.holds()
	for i, v := range versions {
		holds := v.holds()
		removedNext := len(holds) == 0 && i+1 < len(versions) && versions[i+1].tombstone
		if v.opaque || removedNext { // the same request then writes the tombstone
			continue
		}
		var still []string
		for _, name := range waiting {
			if slices.Contains(holds, name) {
				still = append(still, name)
				continue
			}
			chain, err := t.causesOf(ctx, v.id)
			if err != nil {
				return nil, err
			}
			if end := slices.IndexFunc(chain, func(r Row) bool { return r.ID == request.id }); end >= 0 {
				chain = chain[:end+1]
			}
			d.Holds = append(d.Holds, Hold{Name: name, Release: chain})
		}
		waiting = still
	}
	for _, name := range waiting {
		d.Holds = append(d.Holds, Hold{Name: name})
	}
	return d, nil
}
