// Package importgaps is the record of what an imported cluster does not know: the kinds and namespaces that were not
// read, and the periods in which a recording did not watch its source.
//
// The record is stored in ordinary keys and one setting, so that snapshots and forks carry it, and so that a past
// revision has the record of that time. The views in tables/import_coverage.sql read the same rows.
package importgaps

import (
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/jmoiron/sqlx"

	"kuberow/internal/base/dbfile"
)

// Key holds a JSON array of Entry.
const Key = "/kuberow/import/coverage"

// PlaceholderLabel marks an object that imported objects need and the input lacked.
const PlaceholderLabel = "kuberow.dev/placeholder"

// All stands for every namespace that has no entry of its own, and for every resource in a Gap.
const All = "*"

// State is what became of the objects of a kind in a namespace.
type State string

// Only after Read is the absence of an object a fact.
const (
	Read       State = "read"
	Missing    State = "missing" // nothing shows that the kind was listed
	Forbidden  State = "forbidden"
	Unreadable State = "unreadable"
	Incomplete State = "incomplete" // some objects were skipped, or come from a hand-made dump
	Excluded   State = "excluded"   // by the user
)

// Reason describes a state to users.
func (s State) Reason() string {
	switch s {
	case Missing:
		return "no list in the input"
	case Incomplete:
		return "not known to be complete"
	}
	return string(s)
}

// Entry is the state of a kind in some namespaces. A cluster-scoped kind has only All.
type Entry struct {
	Group      string   `json:"group"`
	Resource   string   `json:"resource"`
	State      State    `json:"state"`
	Namespaces []string `json:"namespaces"`
	Detail     string   `json:"detail,omitempty"`
	Kind       string   `json:"kind"` // last, because readers of history take an early "kind" for the row's own
}

// Name returns the resource with its group, such as pods or deployments.apps.
func (e Entry) Name() string { return Name(e.Group, e.Resource) }

// Name joins a resource and its group.
func Name(group, resource string) string { return strings.TrimSuffix(resource+"."+group, ".") }

// Record describes a cluster at one revision. The zero value is that of a cluster that was not imported.
type Record struct {
	Imported bool
	Forked   bool // from an import, so the cluster has been running without whatever is unknown
	Entries  []Entry
	Gaps     []Gap // all that are known now, oldest first; a fork has none
}

// Load reads the record as of a revision; 0 is the newest.
func Load(ctx context.Context, db sqlx.QueryerContext, revision int64) (*Record, error) {
	const query = `SELECT forked_from <> 0,
		EXISTS (SELECT * FROM setting WHERE name = 'imported-from' AND value <> ?) FROM store`
	r := &Record{}
	err := db.QueryRowxContext(ctx, query, dbfile.RealNodesSource).Scan(&r.Forked, &r.Imported)
	if err == nil && r.Imported {
		err = r.loadEntries(ctx, db, revision)
	}
	if err == nil && r.Imported && !r.Forked {
		err = r.loadGaps(ctx, db)
	}
	if err != nil {
		return nil, fmt.Errorf("read what the import lacks: %w", err)
	}
	return r, nil
}

func (r *Record) loadEntries(ctx context.Context, db sqlx.QueryerContext, revision int64) error {
	const query = `SELECT value FROM kv WHERE key = ? AND mod_revision <= ? ORDER BY mod_revision DESC LIMIT 1`
	if revision == 0 {
		revision = math.MaxInt64
	}
	var text []byte
	err := sqlx.GetContext(ctx, db, &text, query, Key, revision)
	if errors.Is(err, sql.ErrNoRows) { // older imports stored no record, so no kind is known to be complete
		return nil
	}
	if err != nil {
		return err
	}
	return json.Unmarshal(text, &r.Entries)
}

// State returns the state of a resource, such as deployments.apps, in a namespace or in All.
func (r *Record) State(resource, namespace string) State {
	if r == nil || !r.Imported {
		return Read
	}
	state := Missing
	for _, e := range r.Entries {
		switch {
		case e.Name() != resource:
		case slices.Contains(e.Namespaces, namespace):
			return e.State
		case slices.Contains(e.Namespaces, All):
			state = e.State
		}
	}
	return state
}

// IsDumped reports whether the import has of a resource, in a namespace, only what its files happened to contain.
func (r *Record) IsDumped(resource, namespace string) bool {
	state := r.State(resource, namespace)
	return state == Missing || state == Incomplete
}

// Lacks explains why objects of a resource may be absent from a namespace or from All, or returns "".
func (r *Record) Lacks(resource, namespace string) string {
	if r.State(resource, namespace) == Read {
		return ""
	}
	plural, _, _ := strings.Cut(resource, ".")
	return "the import may lack " + plural + r.where(resource, namespace)
}

// where names the namespaces in which a resource is unknown, and the reason.
func (r *Record) where(resource, namespace string) string {
	var read []string
	for _, e := range r.Entries {
		if e.Name() == resource && e.State == Read {
			read = append(read, e.Namespaces...)
		}
	}
	reason := " (" + r.State(resource, namespace).Reason() + ")"
	switch {
	case len(read) == 0:
		return reason
	case namespace != All:
		return " in namespace " + namespace + reason
	case len(read) == 1:
		return " outside namespace " + read[0] + reason
	case len(read) > listedNames:
		return " in some namespaces" + reason
	}
	return " outside namespaces " + abridged(read) + reason
}

const listedNames = 3

// abridged joins the first few names.
func abridged(names []string) string {
	if len(names) <= listedNames {
		return strings.Join(names, ", ")
	}
	return fmt.Sprintf("%s and %d more", strings.Join(names[:listedNames], ", "), len(names)-listedNames)
}
