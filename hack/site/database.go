package main

import (
	"bytes"
	"compress/gzip"
	"context"
	"database/sql"
	"errors"
	"slices"

	_ "modernc.org/sqlite"

	"kuberow/internal/base/dbfile"
	"kuberow/walkthrough/manual/book"
)

func openDatabase(file string) (*sql.DB, error) {
	return sql.Open("sqlite", dbfile.URI(file, "mode=ro&_pragma=busy_timeout(60000)"))
}

// copyDatabase writes a copy that needs no WAL, and has no deleted rows in free pages.
func copyDatabase(ctx context.Context, from, to string) error {
	db, err := openDatabase(from)
	if err != nil {
		return err
	}
	_, err = db.ExecContext(ctx, "VACUUM INTO ?", to)
	return errors.Join(err, db.Close())
}

// queryFile returns a query's result as a chapter prints it.
func queryFile(ctx context.Context, file, query string) (string, error) {
	db, err := openDatabase(file)
	if err != nil {
		return "", err
	}
	defer db.Close()
	rows, err := db.QueryContext(ctx, query)
	if err != nil {
		return "", err
	}
	defer rows.Close()
	header, err := rows.Columns()
	if err != nil {
		return "", err
	}
	cells := make([]sql.NullString, len(header))
	var targets []any
	for i := range cells {
		targets = append(targets, &cells[i])
	}
	table := [][]string{header}
	for rows.Next() {
		if err := rows.Scan(targets...); err != nil {
			return "", err
		}
		var row []string
		for _, cell := range cells {
			row = append(row, cell.String)
		}
		table = append(table, row)
	}
	return book.FormatTable(table), rows.Err()
}

// A cluster's own keys are in files beside its database. These marks find those that a chapter's commands stored.
var credentialMarks = []string{
	"PRIVATE KEY-----",
	"LS0tLS1CRUdJTi",  // any PEM block in a Secret
	"eyJhbGciOi",      // a JSON Web Token
	"ZXlKaGJHY2lP",    // the same in a Secret
	`"token-secret":`, // a bootstrap token
}

var errCredential = errors.New("the database holds a private key or a token, and must not be published")

func holdsCredential(database []byte) bool {
	found := func(mark string) bool { return bytes.Contains(database, []byte(mark)) }
	return slices.ContainsFunc(credentialMarks, found)
}

func compress(content []byte) ([]byte, error) {
	var out bytes.Buffer
	w := gzip.NewWriter(&out)
	if _, err := w.Write(content); err != nil {
		return nil, err
	}
	err := w.Close()
	return out.Bytes(), err
}
