package sqlshell

import (
	"bytes"
	"context"
	"encoding/base64"
	"encoding/csv"
	"encoding/json"
	"fmt"
	"math"
	"os"
	"slices"
	"strings"
	"unicode/utf8"

	"kuberow/internal/base/screen"
	"kuberow/walkthrough/internal/sqlquery"
)

// print writes a result in the shell's format.
func (s *Shell) print(ctx context.Context, r result, width int) (err error) {
	var text bytes.Buffer
	switch {
	case len(r.columns) == 0:
	case s.Format == "csv":
		err = s.writeCSV(&text, r, cellText)
	case s.Format == "spreadsheet":
		err = s.writeCSV(&text, r, spreadsheetCell)
	case s.Format == "json":
		err = writeJSON(&text, r)
	case len(r.rows) > 0:
		lines := r.texts(tableCell)
		table(&text, lines[0], lines[1:], width)
	}
	for err == nil && text.Len() > 0 { // in pieces, so that long output can be interrupted
		if _, err = s.out.Write(text.Next(16 << 10)); err == nil {
			err = ctx.Err()
		}
	}
	return err
}

// texts formats the header, followed by the rows.
func (r result) texts(format func(any) string) [][]string {
	lines := make([][]string, 1+len(r.rows))
	for i, column := range r.columns {
		lines[0] = append(lines[0], format(column))
		for n, row := range r.rows {
			lines[n+1] = append(lines[n+1], format(row[i]))
		}
	}
	return lines
}

func tableCell(v any) string {
	if blob, ok := v.([]byte); ok && !utf8.Valid(blob) {
		return fmt.Sprintf("(%d bytes)", len(blob))
	}
	return escape(cellText(v))
}

// cellText returns a value as UTF-8 text. Binary data is encoded in base64.
func cellText(v any) string {
	switch v := v.(type) {
	case nil:
		return ""
	case []byte:
		return cellText(string(v))
	case float64:
		return sqlquery.FormatReal(v)
	case string:
		if !utf8.ValidString(v) {
			return base64.StdEncoding.EncodeToString([]byte(v))
		}
	}
	return fmt.Sprint(v)
}

func spreadsheetCell(v any) string {
	switch v := v.(type) {
	case []byte:
		return screen.SpreadsheetCell(string(v))
	case string:
		return screen.SpreadsheetCell(v)
	}
	return screen.SpreadsheetCell(cellText(v))
}

// escape makes stored text safe for a terminal, keeping its line breaks.
func escape(text string) string {
	lines := strings.Split(text, "\n")
	for i := range lines {
		lines[i] = screen.Plain(lines[i])
	}
	return strings.Join(lines, "\n")
}

// writeCSV escapes control characters only on a terminal, because a CSV reader could not restore them.
func (s *Shell) writeCSV(out *bytes.Buffer, r result, cell func(any) string) error {
	format := cell
	if f, ok := s.out.(*os.File); ok && screen.Of(f).Terminal {
		format = func(v any) string { return escape(cell(v)) }
	}
	lines := r.texts(format)
	w := csv.NewWriter(out)
	if s.NoHeader || r.isContinued {
		lines = lines[1:]
	}
	for i, line := range lines {
		if len(line) == 1 && line[0] == "" {
			out.WriteString("\"\"\n") // readers skip empty lines
		} else if err := w.WriteAll(lines[i : i+1]); err != nil {
			return err
		}
	}
	return nil
}

// writeJSON writes an array with one object per row. Repeated column names get a suffix, as in "name:1".
func writeJSON(out *bytes.Buffer, r result) error {
	keys := slices.Clone(r.columns)
	for i := range keys {
		for n := 1; slices.Contains(keys[:i], keys[i]); n++ {
			keys[i] = fmt.Sprintf("%s:%d", r.columns[i], n)
		}
	}
	objects := make([]string, len(r.rows))
	fields := make([]string, len(keys))
	for n, row := range r.rows {
		for i, v := range row {
			fields[i] = jsonText(keys[i]) + ":" + jsonText(v)
		}
		objects[n] = "{" + strings.Join(fields, ",") + "}"
	}
	begin := "["
	if r.isContinued {
		begin = ",\n"
	}
	end := "]\n"
	if r.hasMore {
		end = ""
	}
	_, err := fmt.Fprint(out, begin, strings.Join(objects, ",\n"), end)
	return err
}

func jsonText(v any) string {
	switch v := v.(type) {
	case nil:
		return "null"
	case int64:
		return fmt.Sprint(v)
	case float64:
		if !math.IsInf(v, 0) { // JSON has no infinity
			return fmt.Sprint(v)
		}
	}
	var text strings.Builder
	encoder := json.NewEncoder(&text)
	encoder.SetEscapeHTML(false)
	_ = encoder.Encode(cellText(v)) // a string always encodes
	return screen.PlainJSON(strings.TrimSpace(text.String()))
}
