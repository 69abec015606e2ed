// Command sqlite337 is the part of the sqlite3 shell that our tests use, over SQLite 3.37.2: the oldest
// that opens cluster.db, as the tables are STRICT, and the one in Ubuntu 22.04.
//
//	sqlite337 [-readonly] -bail -list -separator SEPARATOR -newline NEWLINE FILE QUERY
//	sqlite337 -readonly -cmd '.stats vmstep' FILE QUERY
//
// The second form prints only the number of steps of SQLite's virtual machine.
//
// It is a module of its own, since a program has one version of a package.
package main

import (
	"database/sql"
	"flag"
	"fmt"
	"os"
	"strings"

	_ "modernc.org/sqlite"
)

func main() {
	for _, ignored := range []string{"bail", "list"} {
		flag.Bool(ignored, false, "always so")
	}
	separator, newline := flag.String("separator", "|", "between columns"), flag.String("newline", "\n", "after a row")
	readOnly := flag.Bool("readonly", false, "reject writes")
	command := flag.String("cmd", "", "only .stats vmstep")
	flag.Parse()
	var err error
	switch *command {
	case "":
		err = run(flag.Arg(0), flag.Arg(1), *separator, *newline, *readOnly)
	case ".stats vmstep":
		err = printSteps(flag.Arg(0), flag.Arg(1))
	default:
		err = fmt.Errorf("unsupported command %q", *command)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "Error:", err)
		os.Exit(1)
	}
}

func run(file, query, separator, newline string, readOnly bool) error {
	mode := "rw"
	if readOnly {
		mode = "ro"
	}
	db, err := sql.Open("sqlite", "file:"+file+"?mode="+mode)
	if err != nil {
		return err
	}
	defer db.Close()
	rows, err := db.Query(query)
	if err != nil {
		return err
	}
	defer rows.Close()
	columns, err := rows.Columns()
	if err != nil {
		return err
	}
	cells, into := make([]sql.NullString, len(columns)), make([]any, len(columns))
	texts := make([]string, len(columns))
	for i := range cells {
		into[i] = &cells[i]
	}
	for rows.Next() {
		if err := rows.Scan(into...); err != nil {
			return err
		}
		for i, c := range cells {
			texts[i] = c.String
		}
		fmt.Print(strings.Join(texts, separator), newline)
	}
	return rows.Err()
}
