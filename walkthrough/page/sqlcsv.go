package page

import (
	"bytes"
	"database/sql"
	"encoding/csv"
	"encoding/hex"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"unicode/utf8"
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
	record, err := rows.Columns()
	if err != nil {
		return err
	}
	w := csv.NewWriter(out)
	_ = w.Write(record) // writes to a buffer do not fail
	values, targets := make([]sql.NullString, len(record)), make([]any, len(record))
	for i := range values {
		targets[i] = &values[i]
	}
	record = make([]string, len(values))
	for n := 0; rows.Next(); n++ {
		if n == maxCSVRows || out.Len() > maxCSVBytes {
			return fmt.Errorf("the result exceeds %d rows or %d MiB; export it with kuberow sql",
				maxCSVRows, maxCSVBytes>>20)
		}
		if err := rows.Scan(targets...); err != nil {
			return err
		}
		for i, value := range values {
			record[i] = csvField(value.String)
		}
		_ = w.Write(record)
	}
	w.Flush()
	return rows.Err()
}

// csvField writes binary data in hex, and keeps a spreadsheet from running stored text as a formula.
func csvField(text string) string {
	if !utf8.ValidString(text) {
		return hex.EncodeToString([]byte(text))
	}
	if _, err := strconv.ParseFloat(text, 64); err != nil && strings.IndexAny(text, "=+-@\t\r") == 0 {
		return "'" + text
	}
	return text
}
