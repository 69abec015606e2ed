package reconcile

import (
	"encoding/json"
	"slices"
)

// About twenty loops start by listing all pods with the requests that wrote them, which reads much of a large
// database. The request of a row never changes, so the loops share what they have read.

const (
	readMadeRows = `SELECT l.key, l.id, l.api_group, l.resource, q.revision, q.origin
		FROM json_each(?) wanted CROSS JOIN kv ON kv.id = wanted.value
		CROSS JOIN live l ON l.key = kv.key CROSS JOIN request q ON q.id = kv.request_id`

	madeRowBytes  = 150
	madeRowsBytes = 64 << 20
)

// madeRows returns the current rows with a prefix, in key order.
func (v *storeView) madeRows(prefix string) ([]madeRow, error) {
	positions := v.inRange(prefix)
	rows := make([]madeRow, 0, len(positions))
	for part := range slices.Chunk(positions, chunk) {
		byID, err := v.findMadeRows(part)
		if err != nil {
			return nil, err
		}
		for _, p := range part {
			if row, ok := byID[p.ID]; ok {
				rows = append(rows, row)
			}
		}
	}
	return rows, nil
}

func (v *storeView) findMadeRows(positions []position) (map[int64]madeRow, error) {
	byID := make(map[int64]madeRow, len(positions))
	var missing []int64
	for _, p := range positions {
		if row, ok := v.runner.made.Get(p.ID); ok {
			byID[p.ID] = row
		} else {
			missing = append(missing, p.ID)
		}
	}
	if missing == nil {
		return byID, nil
	}
	ids, _ := json.Marshal(missing) // numbers can be encoded
	var rows []madeRow
	//nolint:sqlclosecheck // the transaction closes its statements
	err := v.hot(readMadeRows).Select(&rows, string(ids))
	for _, row := range rows {
		byID[row.ID] = row
		v.runner.made.Put(row.ID, row, madeRowBytes)
	}
	return byID, err
}
