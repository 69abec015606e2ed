package sqlstore

import (
	"context"
	"database/sql"
	"fmt"

	"github.com/jmoiron/sqlx"
	"k8s.io/apimachinery/pkg/util/json"
)

// The tables live, label, owner and field can be recomputed from kv. Forks, imported histories and repairs do so.
// Values are parsed in Go, because SQLite's JSON functions abort the whole statement on a value that is not JSON
// or is nested more than 1,000 levels deep.

// FieldsOf computes the rows of the table field for an object. No file keeps them for more than its newest row.
type FieldsOf func(o ObjectRef, value []byte) ([]Pair, error)

// Derive fills live, label, owner and field, which are empty, from kv, request and resource.
func Derive(ctx context.Context, tx *sqlx.Tx, fields FieldsOf) error {
	return wrap("derive tables from kv", derive(ctx, tx, fields, `true`))
}

// liveRow is a key that exists, with the resource that its prefix belongs to.
type liveRow struct {
	Key, Group, Resource string
	ID, Request, Lease   int64
}

// Files before schema version 3 may have swept the request that created a key, hence the fallback.
const newestOfEachKey = `
	SELECT kv.key, kv.id, coalesce(r.api_group, '') AS "group", coalesce(r.resource, '') AS resource,
		coalesce(q.id, kv.request_id) AS request, kv.lease
	FROM main.kv AS kv LEFT JOIN main.request AS q ON q.revision = kv.create_revision
	LEFT JOIN main.resource AS r
		ON r.prefix = (SELECT max(prefix) FROM main.resource
			WHERE prefix <= kv.key AND prefix = substr(kv.key, 1, length(prefix)))
	WHERE kv.version > 0
	AND NOT EXISTS (SELECT 1 FROM main.kv AS newer WHERE newer.key = kv.key AND newer.mod_revision > kv.mod_revision)`

// derive adds the missing derived rows of the keys that match a condition on kv. fields may be nil.
func derive(ctx context.Context, tx *sqlx.Tx, fields FieldsOf, where string) error {
	var rows []liveRow
	err := tx.SelectContext(ctx, &rows, newestOfEachKey+` AND `+where)
	if err != nil {
		return err
	}
	d := deriver{fields: fields}
	for statement, query := range map[**sql.Stmt]string{
		&d.value: `SELECT value FROM main.kv WHERE id = ?`,
		&d.label: labelRows.insert,
		&d.field: fieldRows.insert,
		&d.owner: `INSERT INTO owner (uid, key) VALUES (?, ?) ON CONFLICT DO NOTHING`,
		&d.live: `INSERT INTO live (key, id, api_group, resource, namespace, name, uid, create_request_id, lease)
			VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?) ON CONFLICT DO NOTHING`,
	} {
		if *statement, err = tx.PrepareContext(ctx, query); err != nil { // closed with the transaction
			return err
		}
	}
	for _, row := range rows {
		if err := d.insert(row); err != nil {
			return fmt.Errorf("key %q: %w", row.Key, err)
		}
	}
	return nil
}

type deriver struct {
	fields                           FieldsOf
	value, live, label, field, owner *sql.Stmt
}

func (d *deriver) insert(row liveRow) error {
	var value []byte
	if err := d.value.QueryRow(row.ID).Scan(&value); err != nil {
		return err
	}
	var object struct {
		Metadata struct {
			Namespace string            `json:"namespace"`
			Name      string            `json:"name"`
			UID       string            `json:"uid"`
			Labels    map[string]string `json:"labels"`
			Owners    []struct {
				UID string `json:"uid"`
			} `json:"ownerReferences"`
		} `json:"metadata"`
	}
	meta := &object.Metadata
	var o ObjectRef // stays empty unless the value is an object: an etcd client can put anything under any key
	if row.Resource != "" && json.Unmarshal(value, &object) == nil && meta.Name != "" {
		o.Group, o.Resource, o.Namespace, o.Name, o.UID = row.Group, row.Resource, meta.Namespace, meta.Name, meta.UID
	}
	_, err := d.live.Exec(row.Key, row.ID, o.Group, o.Resource, o.Namespace, o.Name, o.UID, row.Request, row.Lease)
	if err != nil || o.Resource == "" {
		return err
	}
	for name, value := range meta.Labels {
		if _, err := d.label.Exec(name, value, row.Key); err != nil {
			return err
		}
	}
	for _, owner := range meta.Owners {
		if _, err := d.owner.Exec(owner.UID, row.Key); err != nil {
			return err
		}
	}
	if d.fields == nil {
		return nil
	}
	pairs, err := d.fields(o, value)
	if err != nil {
		return err
	}
	for _, p := range pairs {
		if _, err := d.field.Exec(p.Name, p.Value, row.Key); err != nil {
			return err
		}
	}
	return nil
}
