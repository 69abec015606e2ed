package lms

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"

	"kuberow/internal/base/textfile"
)

// A sheet is a CSV file that is written back byte for byte, except for the cells that were set.
// encoding/csv would normalize quotes and line endings, and drop empty lines.
type sheet struct {
	encoding  encoding.Encoding
	legacy    bool // the cells are in an unknown code page, and are kept as bytes
	bom       []byte
	separator string
	rows      []row
}

type row struct {
	cells  []string // with their quotes and padding
	ending string
}

const saveAsUTF8 = "save it as CSV UTF-8"

// decode returns a sheet without rows, and the text to split.
func decode(raw []byte) (sheet, string, error) {
	text, _, _ := transform.Bytes(unicode.BOMOverride(transform.Nop), raw) // it replaces what it cannot decode
	text = bytes.TrimLeft(text, "\uFEFF")
	s := sheet{legacy: !utf8.Valid(text)}
	s.encoding, s.bom = textfile.EncodingOf(text, raw)
	switch {
	case bytes.HasPrefix(raw, []byte("PK\x03\x04")), bytes.HasPrefix(raw, []byte("\xd0\xcf\x11\xe0")):
		return s, "", errors.New("this is a workbook or zip file; export the gradebook as CSV")
	case len(raw) < 2:
		return s, "", errors.New("the file is empty")
	case bytes.IndexByte(text, 0) >= 0:
		return s, "", errors.New("the file has a NUL, as in UTF-16 without a byte order mark; " + saveAsUTF8)
	case s.encoding == nil:
		return s, "", errors.New("the file is damaged UTF-16; export it again, or " + saveAsUTF8)
	}
	return s, string(text), nil
}

// split parses text. After an error, the sheet has the rows before it.
func (s *sheet) split(text string) error {
	for text != "" {
		var r row
		for more := true; more; {
			n := cellLength(text, s.separator)
			if n < 0 {
				return fmt.Errorf("row %d has an unmatched quote", len(s.rows)+1)
			}
			r.cells = append(r.cells, text[:n])
			text, more = strings.CutPrefix(text[n:], s.separator)
		}
		rest := strings.TrimPrefix(strings.TrimPrefix(text, "\r"), "\n")
		r.ending = text[:len(text)-len(rest)]
		text = rest
		s.rows = append(s.rows, r)
	}
	return nil
}

// cellLength returns the length of the cell at the start of text, or -1 if its quotes do not match.
func cellLength(text, separator string) int {
	rest := strings.TrimLeft(text, " ")
	quoted := strings.HasPrefix(rest, `"`)
	for strings.HasPrefix(rest, `"`) { // a doubled quote closes the string and reopens it
		var closed bool
		if _, rest, closed = strings.Cut(rest[1:], `"`); !closed {
			return -1
		}
	}
	end := strings.IndexAny(rest, separator+"\r\n")
	if end < 0 {
		end = len(rest)
	}
	length := len(text) - len(rest) + end
	if quoted && strings.TrimSpace(rest[:end]) != "" && strings.ContainsAny(text[:length], "\r\n") {
		return -1 // the opening quote of a later row was taken for the closing one
	}
	return length
}

// value returns the text of a cell, with U+FFFD for each byte that is not UTF-8.
func (r row) value(column int) string {
	if column < 0 || column >= len(r.cells) {
		return ""
	}
	text := strings.TrimSpace(r.cells[column])
	if len(text) >= 2 && text[0] == '"' && text[len(text)-1] == '"' {
		text = strings.TrimSpace(strings.ReplaceAll(text[1:len(text)-1], `""`, `"`))
	}
	return string([]rune(text))
}

func (s *sheet) set(index, column int, value string) {
	r := &s.rows[index]
	for len(r.cells) <= column {
		r.cells = append(r.cells, "")
	}
	if strings.ContainsAny(value, s.separator+`"`) || strings.HasPrefix(r.cells[column], `"`) {
		value = `"` + strings.ReplaceAll(value, `"`, `""`) + `"`
	}
	r.cells[column] = value
}

// Bytes returns the file in its original encoding.
func (s *sheet) Bytes() ([]byte, error) {
	var b bytes.Buffer
	for _, r := range s.rows {
		b.WriteString(strings.Join(r.cells, s.separator) + r.ending)
	}
	encoded, err := s.encoding.NewEncoder().Bytes(b.Bytes())
	return slices.Concat(s.bom, encoded), err
}
