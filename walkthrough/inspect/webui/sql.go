package webui

import (
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/jmoiron/sqlx"

	"kuberow/walkthrough/internal/sqlhelp"
	"kuberow/walkthrough/internal/sqlquery"
)

// Questions in SQL, from the page's owner. The connection can only read; a question ends after a second, and its answer is
// bounded in every direction, as the cluster runs in the same process.

const (
	questionTime   = time.Second
	rowsAnswered   = 1000
	charsAnswered  = 100_000 // of a value; enough to open a whole object
	maxColumns     = 64
	maxRowBytes    = 4 << 20 // also of any value that SQLite computes
	maxResultBytes = 4 << 20
)

type result struct {
	Columns []string   `json:"columns"`
	Rows    [][]string `json:"rows"`
	More    bool       `json:"more"` // rows were omitted
	Error   string     `json:"error,omitempty"`
}

func (p *Page) serveSQL(w http.ResponseWriter, req *http.Request) {
	text, err := io.ReadAll(http.MaxBytesReader(w, req.Body, maxBodyBytes))
	if err != nil {
		rejectBody(w)
		return
	}
	if req.URL.Query().Get("format") == "csv" {
		p.serveCSV(w, req, string(text))
		return
	}
	r := result{Columns: []string{}, Rows: [][]string{}}
	if err := p.runQuery(req, string(text), rowsAnswered+1, r.scan); err != nil {
		r = result{Error: err.Error()}
	}
	w.Header().Set("Content-Type", "application/json")
	_ = json.NewEncoder(w).Encode(r)
}

// runQuery reads the current database, or the revision in the request's parameter "at".
func (p *Page) runQuery(req *http.Request, query string, rows int, scan func(*sql.Rows) error) error {
	query, args, err := dotCommand(query)
	if err != nil {
		return err
	}
	run := func(db *sqlx.DB) error {
		_, _ = db.ExecContext(req.Context(), `SELECT now FROM clock`) // loading the schema is not part of the query's time
		ctx, cancel := context.WithTimeout(req.Context(), questionTime)
		defer cancel()
		limits := sqlquery.Limits{Rows: rows, Columns: maxColumns, RowBytes: maxRowBytes}
		err := sqlquery.Read(ctx, db.DB, query, limits, scan, args...)
		if err != nil && ctx.Err() != nil {
			return errors.New("the query took longer than a second and was stopped; narrow it, or use kuberow sql")
		}
		if err != nil {
			return explain(ctx, db, query, err)
		}
		return nil
	}
	if !req.URL.Query().Has("at") {
		return run(p.sql)
	}
	at, err := number(req, "at")
	if err != nil {
		return err
	}
	return p.queryAt(req.Context(), at, run)
}

// explain adds a next step to the error of a query.
func explain(ctx context.Context, db *sqlx.DB, query string, failure error) error {
	conn, err := db.Conn(ctx)
	if err != nil {
		return failure
	}
	defer conn.Close()
	return sqlhelp.Explain(ctx, conn, query, failure)
}

// dotCommand translates the commands of kuberow sql that explore the schema into queries. It returns SQL unchanged.
func dotCommand(text string) (query string, args []any, err error) {
	words := strings.Fields(strings.TrimSuffix(strings.TrimSpace(text), ";"))
	if len(words) == 0 || words[0][0] != '.' {
		return text, nil, nil
	}
	switch command, name := words[0], strings.Trim(strings.Join(words[1:], " "), `"'`); {
	case command == ".tables":
		return sqlhelp.GroupedTables(), nil, nil
	case command == ".describe" && name == "":
		return sqlhelp.Tables, nil, nil
	case command == ".describe":
		return sqlhelp.Describe, []any{name}, nil
	case command == ".schema" && name != "":
		return sqlhelp.Definition, []any{name}, nil
	}
	return "", nil, errors.New("the SQL box supports .tables, .describe NAME and .schema NAME; " +
		"to begin, run SELECT * FROM start_here")
}

// scan replaces the result with the rows of a statement, so a script shows those of its last query.
func (r *result) scan(rows *sql.Rows) error {
	columns, err := rows.Columns()
	if err != nil {
		return err
	}
	*r = result{Columns: columns, Rows: [][]string{}}
	size := 0
	for rows.Next() {
		if len(r.Rows) == rowsAnswered || size > maxResultBytes {
			r.More = true
			return nil
		}
		values := make([]cell, len(r.Columns))
		to := make([]any, len(r.Columns))
		for i := range values {
			to[i] = &values[i]
		}
		if err := rows.Scan(to...); err != nil {
			return err
		}
		line := make([]string, len(values))
		for i, v := range values {
			line[i] = shown(v)
			size += len(line[i])
		}
		r.Rows = append(r.Rows, line)
	}
	return rows.Err()
}

// cell is a value of a result, as text.
type cell struct {
	sql.NullString
	isReal bool
}

// Scan implements sql.Scanner.
func (c *cell) Scan(value any) error {
	number, isReal := value.(float64)
	c.isReal = isReal
	if isReal {
		value = sqlquery.FormatReal(number)
	}
	return c.NullString.Scan(value)
}

// shown is a value as a person can read it.
func shown(v cell) string {
	switch {
	case !v.Valid:
		return "NULL"
	case v.isReal && strings.Trim(v.String, "-0123456789") == "": // it would pass for an integer
		return v.String + ".0"
	case !utf8.ValidString(v.String):
		return fmt.Sprintf("(%d bytes)", len(v.String))
	case utf8.RuneCountInString(v.String) > charsAnswered:
		return string([]rune(v.String)[:charsAnswered]) + "…"
	}
	return v.String
}
