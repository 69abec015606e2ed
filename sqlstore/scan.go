package sqlstore

import (
	"database/sql"
	"fmt"
)

// kvColumns are the columns in the order of KV's fields. Most queries write them out, to stand whole.
const kvColumns = `kv.id, kv.mod_revision, kv.sub, kv.key, kv.create_revision, kv.version, kv.lease, kv.value, kv.managed_fields, kv.prev_id, kv.request_id`

// listColumns are those that Range reads, and listColumnsKeysOnly the same without what is long: each column of each row costs.
const (
	listColumns         = `kv.id, kv.mod_revision, kv.key, kv.create_revision, kv.version, kv.lease, kv.value, kv.managed_fields`
	listColumnsKeysOnly = `kv.id, kv.mod_revision, kv.key, kv.create_revision, kv.version, kv.lease, NULL, NULL`
)

// scanListed reads a row in the order of listColumns.
func scanListed(rows *sql.Rows, kv *KV) error {
	return rows.Scan((*number)(&kv.ID), (*number)(&kv.ModRevision), &kv.Key, (*number)(&kv.CreateRevision), (*number)(&kv.Version), (*number)(&kv.Lease),
		(*content)(&kv.Value), (*content)(&kv.ManagedFields))
}

// scanKV reads a row in the order of kvColumns.
func scanKV(rows *sql.Rows, kv *KV) error {
	return rows.Scan(&kv.ID, &kv.ModRevision, &kv.Sub, &kv.Key, &kv.CreateRevision, &kv.Version, &kv.Lease,
		(*content)(&kv.Value), (*content)(&kv.ManagedFields), &kv.PrevID, &kv.RequestID)
}

// scanMore is scanKV with more columns behind.
func scanMore(rows *sql.Rows, kv *KV, more ...any) error {
	return rows.Scan(append([]any{&kv.ID, &kv.ModRevision, &kv.Sub, &kv.Key, &kv.CreateRevision, &kv.Version, &kv.Lease,
		(*content)(&kv.Value), (*content)(&kv.ManagedFields), &kv.PrevID, &kv.RequestID}, more...)...)
}

// content scans text or a blob. The driver allocates a new buffer for each blob, so that needs no copy.
type content []byte

// Scan is sql.Scanner's.
func (c *content) Scan(src any) error {
	switch v := src.(type) {
	case nil:
		*c = nil
	case string:
		*c = []byte(v)
	case []byte:
		*c = v
	default:
		return fmt.Errorf("column holds a %T, not text or a blob", src)
	}
	return nil
}

// number scans an integer without the reflection that an int64 takes.
type number int64

// Scan is sql.Scanner's.
func (n *number) Scan(src any) error {
	v, ok := src.(int64)
	if !ok {
		return fmt.Errorf("column holds a %T, not an integer", src)
	}
	*n = number(v)
	return nil
}
