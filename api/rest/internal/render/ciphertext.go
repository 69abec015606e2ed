package render

import (
	"context"
	"encoding/json"
)

// mayBeEncrypted reports whether a row's Value, which has been decrypted, can differ from kv.value.
func (t *tableWriter) mayBeEncrypted() bool { return t.res.Name == "secrets" && t.res.Group == "" }

// storedAsCiphertext returns those of the rows that are Secrets in upstream's encrypted form. The views cannot read
// them, so their cells are computed from the decrypted value.
func (t *tableWriter) storedAsCiphertext(ctx context.Context, ids []int64) (found []int64, err error) {
	if !t.mayBeEncrypted() || len(ids) == 0 {
		return nil, nil
	}
	list, err := json.Marshal(ids)
	if err != nil {
		return nil, err
	}
	err = t.store.TableReader().SelectContext(ctx, &found, `SELECT id FROM kv WHERE id IN (SELECT value FROM json_each(?))
		AND substr(CAST(value AS BLOB), 1, 1) <> CAST('{' AS BLOB)`, string(list))
	return found, err
}
