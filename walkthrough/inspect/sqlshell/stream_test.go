package sqlshell_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"

	"kuberow/sqlstore/storetest"
	"kuberow/walkthrough/inspect/sqlshell"
)

const endlessNumbers = "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n) "

func openShell(t *testing.T, format string, out io.Writer) *sqlshell.Shell {
	t.Helper()
	s, err := sqlshell.Open(storetest.Open(t).Path(), out)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = s.Close() })
	s.Format = format
	return s
}

type cancelingWriter struct{ cancel context.CancelFunc }

func (w cancelingWriter) Write(p []byte) (int, error) {
	w.cancel()
	return len(p), nil
}

func TestAnEndlessResultIsPrintedAsItIsFound(t *testing.T) {
	for _, format := range []string{"", "csv", "json"} {
		ctx, cancel := context.WithCancel(t.Context())
		s := openShell(t, format, cancelingWriter{cancel})
		if err := s.Run(ctx, endlessNumbers+"SELECT hex(zeroblob(5000)) FROM n"); !errors.Is(err, context.Canceled) {
			t.Errorf("format %q: %v", format, err)
		}
	}
}

func TestALongResultStaysOneDocument(t *testing.T) {
	const rows = 1000
	query := fmt.Sprintf("%sSELECT i, hex(zeroblob(5000)) AS pad FROM (SELECT i FROM n LIMIT %d) ORDER BY i DESC",
		endlessNumbers, rows)
	var out, want strings.Builder
	want.WriteString("i,pad\n")
	for i := rows; i > 0; i-- {
		fmt.Fprintf(&want, "%d,%s\n", i, strings.Repeat("0", 10000))
	}
	if err := openShell(t, "csv", &out).Run(t.Context(), query); err != nil || out.String() != want.String() {
		t.Errorf("got %d bytes of CSV, want %d: %v", out.Len(), want.Len(), err)
	}
	out.Reset()
	var objects []map[string]any
	err := openShell(t, "json", &out).Run(t.Context(), query)
	if err = errors.Join(err, json.Unmarshal([]byte(out.String()), &objects)); err != nil || len(objects) != rows {
		t.Errorf("got %d objects: %v", len(objects), err)
	}
}

func TestStreamedValuesAreExact(t *testing.T) {
	var out strings.Builder
	query := "SELECT 'a' || char(0) || 'b', x'', NULL, 1.5, 9007199254740993, x'ff'" + strings.Repeat(", 7", 1500)
	s := openShell(t, "csv", &out)
	s.NoHeader = true
	want := "a\x00b,,,1.5,9007199254740993,/w==" + strings.Repeat(",7", 1500) + "\n"
	if err := s.Run(t.Context(), query); err != nil || out.String() != want {
		t.Errorf("got %.80q: %v", out.String(), err)
	}
}
