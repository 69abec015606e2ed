package reconcile

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"kuberow/api/encryption"
	"kuberow/api/kinds"
	"kuberow/sqlstore"
)

// A value that the etcd API cannot decode is stored without a resource, labels or owners, so no index finds it. It may
// still be readable, like a Secret that a kube-apiserver encrypted. Every read through an index therefore also
// considers the unindexed rows. There are normally none, and the Runner keeps their list current from the rows that
// were written since it was last needed.

// objectKeys restricts live, as l, to keys that may hold an object.
const objectKeys = `l.key GLOB '/registry/*' AND l.key NOT GLOB '/registry/ranges/*'`

const (
	listUnindexed = `SELECT key, id FROM live l WHERE resource = '' AND ` + objectKeys + ` ORDER BY key`

	// changedUnindexed returns the keys written after a revision that are unindexed. If the second argument is true,
	// it also returns the others, with the id 0.
	changedUnindexed = `SELECT kv.key, coalesce(l.id, 0) AS id FROM kv INDEXED BY kv_revision
		LEFT JOIN live l ON l.key = kv.key AND l.resource = '' AND ` + objectKeys + `
		WHERE kv.mod_revision > ? AND (? OR l.id IS NOT NULL)`

	// mostCatchUp is the number of revisions beyond which a scan of live is cheaper than changedUnindexed.
	mostCatchUp = 20_000
)

// unindexedRows are the unindexed rows at a revision, in key order. The value is shared, and never changes.
type unindexedRows struct {
	revision int64
	rows     []position
}

// unindexed returns the view's unindexed rows whose keys have a prefix.
func (v *storeView) unindexed(prefix string) []position {
	if v.known == nil || v.known.revision != v.rev {
		rows, err := v.findUnindexed()
		if err != nil {
			v.fail(fmt.Errorf("find unindexed rows: %w", err))
			return nil
		}
		v.known = &unindexedRows{v.rev, rows}
		v.runner.unindexed.Store(v.known) // if this replaces a newer list, the next view only has more to catch up
	}
	from, _ := slices.BinarySearchFunc(v.known.rows, position{Key: prefix}, byKey)
	to, _ := slices.BinarySearchFunc(v.known.rows, position{Key: sqlstore.PrefixEnd(prefix)}, byKey)
	rows := v.known.rows[from:to]
	for key, row := range v.undone { // the indexes describe the edited object
		if strings.HasPrefix(key, prefix) {
			rows = merge(rows, []position{row.position})
		}
	}
	return rows
}

func (v *storeView) findUnindexed() (rows []position, err error) {
	old := v.known
	if old == nil || old.revision < max(v.compact, v.rev-mostCatchUp) || old.revision > v.rev {
		err = v.tx.Select(&rows, listUnindexed)
		return rows, err
	}
	var changed []position
	//nolint:sqlclosecheck // the transaction closes its statements
	if err = v.hot(changedUnindexed).Select(&changed, old.revision, len(old.rows) > 0); err != nil {
		return nil, err
	}
	rows = merge(changed, old.rows)
	return slices.DeleteFunc(rows, func(p position) bool { return p.ID == 0 }), nil
}

func byKey(a, b position) int { return strings.Compare(a.Key, b.Key) }

// merge returns the positions of both lists in key order. For a key that both have, first wins.
func merge(first, second []position) []position {
	all := slices.Concat(first, second)
	slices.SortStableFunc(all, byKey)
	return slices.CompactFunc(all, func(a, b position) bool { return a.Key == b.Key })
}

// resourceOfKey returns the served resource whose range has a storage key, if any.
func resourceOfKey(registry *kinds.Registry, key string) (gr Resource) {
	if !strings.HasPrefix(key, "/registry/") {
		return gr
	}
	for _, res := range registry.All() {
		rest, ok := strings.CutPrefix(key, res.Prefix)
		inRange := ok && res.Prefix != "" && strings.HasPrefix(rest, "/")
		if inRange && (gr.Empty() || res.Group == "") {
			gr = res.GroupResource() // Events are in two groups, and changes name the core group
		}
	}
	return gr
}

// mostVersions limits how far back the history of an unreadable row is searched.
const mostVersions = 16

// versions returns the row of a key with an id and those before it, newest first, back to the object's creation.
func (v *storeView) versions(p position) []sqlstore.KV {
	var rows []sqlstore.KV
	err := v.tx.Select(&rows, `SELECT id, mod_revision, key, version, value FROM kv
		WHERE key = ? AND id <= ? AND version > 0 ORDER BY mod_revision DESC LIMIT ?`, p.Key, p.ID, mostVersions)
	if err != nil {
		v.fail(fmt.Errorf("read the history of %s: %w", p.Key, err))
	}
	for i := 1; i < len(rows); i++ {
		if rows[i].Version != rows[i-1].Version-1 {
			return rows[:i]
		}
	}
	return rows
}

// lastMetadata returns the labels and owners that an unreadable row had when they could last be read. They tell which
// objects the row concerns. A value that never was an object has none. The result is nil if they are unknown, because
// they are encrypted or the history is compacted.
func (v *storeView) lastMetadata(row *Unreadable) metav1.Object {
	for _, version := range v.versions(row.position) {
		if encryption.IsCiphertext(version.Value) {
			return nil
		}
		if m := metadataOf(version.Value); m.UID != "" || version.Version == 1 {
			return m
		}
	}
	return nil
}

// metadataOf returns what can be decoded of the metadata in a value, which is JSON or protobuf of any kind.
func metadataOf(value []byte) *metav1.ObjectMeta {
	var partial metav1.PartialObjectMetadata
	var envelope runtime.Unknown
	if message, isProtobuf := bytes.CutPrefix(value, []byte("k8s\x00")); !isProtobuf {
		_ = json.Unmarshal(value, &partial)
	} else if envelope.Unmarshal(message) == nil {
		_ = partial.Unmarshal(envelope.Raw)
	}
	return &partial.ObjectMeta
}
