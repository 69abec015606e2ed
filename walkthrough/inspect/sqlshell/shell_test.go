package sqlshell_test

import (
	"context"
	"strings"
	"testing"

	"github.com/jmoiron/sqlx"

	"kuberow/sqlstore/storetest"
	"kuberow/tables"
	"kuberow/walkthrough/inspect/sqlshell"
)

// open gives a shell on the file of a running store.
func open(t *testing.T) (*sqlshell.Shell, *strings.Builder) {
	t.Helper()
	store := storetest.Open(t)
	if err := store.WithWriter(t.Context(), func(ctx context.Context, db *sqlx.Conn) error { return tables.Install(ctx, db) }); err != nil {
		t.Fatal(err)
	}
	var out strings.Builder
	s, err := sqlshell.Open(store.Path(), &out)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := s.Close(); err != nil {
			t.Error(err)
		}
	})
	return s, &out
}

func TestEveryQuestionHasAnAnswer(t *testing.T) {
	s, _ := open(t)
	for _, q := range sqlshell.Questions() {
		if err := s.Run(t.Context(), q.SQL); err != nil {
			t.Errorf("%s\n%s: %v", q.Asks, q.SQL, err)
		}
	}
}

func TestBoxesAreThoseOfSqlite3(t *testing.T) {
	s, out := open(t)
	if err := s.Run(t.Context(), "SELECT 1 AS a, 'two' || char(10) || 'lines' AS column2, NULL AS c"); err != nil {
		t.Fatal(err)
	}
	const want = `
┌───┬─────────┬───┐
│ a │ column2 │ c │
├───┼─────────┼───┤
│ 1 │ two     │   │
│   │ lines   │   │
└───┴─────────┴───┘
`
	if got := "\n" + out.String(); got != want {
		t.Errorf("got%swant%s", got, want)
	}
}

func TestRowsThatAreWiderThanTheScreen(t *testing.T) {
	s, out := open(t)
	s.Width = 20
	if err := s.Run(t.Context(), "SELECT 1 AS a, 'as wide as a screen' AS text UNION ALL SELECT 2, ''"); err != nil {
		t.Fatal(err)
	}
	if got, want := out.String(), "   a = 1\ntext = as wide as a screen\n\n   a = 2\ntext = \n"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestTablesAreInOrder(t *testing.T) {
	s, out := open(t)
	if err := s.Run(t.Context(), ".tables"); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{" client_compaction ", " why why_deleted workload_", " pods "} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("no %q in\n%s", want, out)
		}
	}
}

func TestErrorsSayWhatToDo(t *testing.T) {
	s, _ := open(t)
	for statement, want := range map[string]string{".nonsense": ".help", "SELECT * FROM nowhere": ".tables"} {
		if err := s.Run(t.Context(), statement); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %q", statement, err, want)
		}
	}
}

func TestOnlyTheSpreadsheetFormatGuardsFormulas(t *testing.T) {
	const query = `SELECT '=1+1' AS "=a", ' @x' AS b, -1.5e30 AS c, '-1+1' AS d, x'fb' AS e, NULL AS f, 'a=1' AS g`
	for format, want := range map[string]string{
		"csv":         "=a,b,c,d,e,f,g\n=1+1,\" @x\",-1.5e+30,-1+1,+w==,,a=1\n",
		"spreadsheet": "'=a,b,c,d,e,f,g\n'=1+1,' @x,-1.5e+30,'-1+1,fb,,a=1\n",
	} {
		s, out := open(t)
		s.Format = format
		if err := s.Run(t.Context(), query); err != nil || out.String() != want {
			t.Errorf("%s: got %q, %v; want %q", format, out, err, want)
		}
	}
}
