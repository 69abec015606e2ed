package webui

import (
	"bytes"
	"database/sql"
	"encoding/csv"
	"fmt"
	"net/http"

	"kuberow/internal/base/screen"
)

const (
	maxCSVRows  = 100_000
	maxCSVBytes = 32 << 20
)

// serveCSV returns a query's complete result or an error, never a truncated file.
func (p *Page) serveCSV(w http.ResponseWriter, req *http.Request, query string) {
	var out bytes.Buffer
	if err := p.runQuery(req, query, maxCSVRows+1, func(rows *sql.Rows) error { return writeCSV(&out, rows) }); err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	w.Header().Set("Content-Type", "text/csv; charset=utf-8")
	_, _ = out.WriteTo(w)
}

func writeCSV(out *bytes.Buffer, rows *sql.Rows) error {
	out.Reset() // a script exports its last query
	columns, err := rows.Columns()
	if err != nil {
		return err
	}
	record := make([]string, len(columns))
	for i, name := range columns {
		record[i] = screen.SpreadsheetCell(name)
	}
	w := csv.NewWriter(out)
	_ = w.Write(record) // writes to a buffer do not fail
	values := make([]cell, len(record))
	targets := make([]any, len(record))
	for i := range values {
		targets[i] = &values[i]
	}
	for n := 0; rows.Next(); n++ {
		if n == maxCSVRows || out.Len() > maxCSVBytes {
			return fmt.Errorf("the result exceeds %d rows or %d MiB; export it with kuberow sql -o spreadsheet",
				maxCSVRows, maxCSVBytes>>20)
		}
		if err := rows.Scan(targets...); err != nil {
			return err
		}
		for i, value := range values {
			record[i] = screen.SpreadsheetCell(value.String)
		}
		_ = w.Write(record)
	}
	w.Flush()
	return rows.Err()
}
