package shell

import (
	"context"
	"errors"
	"fmt"
	"io"
	"regexp"
	"strconv"
	"strings"

	"kuberow/internal/dbfile"
	"kuberow/internal/screen"
)

var dotCommands = []string{".backup", ".exit", ".help", ".quit", ".schema", ".tables", ".timeout"}

const dotHelp = `
.backup FILE   Copy the database to a new file
.quit          Exit (or press Ctrl-D)
.schema NAME   Show the definition of a table or view
.tables        List the tables and views
.timeout MS    Set how long to wait for a locked database (default 30000)

End each statement with a semicolon. Tab completes names. Ctrl-C clears the line or interrupts the query.
`

var dotWord = regexp.MustCompile(`'([^']*)'|"([^"]*)"|(\S+)`)

// Help prints the output of .help, which needs no database.
func Help(out io.Writer) {
	for _, q := range Questions() {
		fmt.Fprintf(out, "-- %s\n%s;\n", q.Asks, q.SQL)
	}
	fmt.Fprint(out, dotHelp)
}

// dot runs a command that starts with a dot. Its arguments may be quoted.
func (s *Shell) dot(ctx context.Context, line string) error {
	var words []string
	for _, m := range dotWord.FindAllStringSubmatch(strings.TrimSuffix(line, ";"), -1) {
		words = append(words, m[1]+m[2]+m[3])
	}
	switch command, args := words[0], words[1:]; command {
	case ".help":
		Help(s.out)
		return nil
	case ".quit", ".exit":
		return nil
	case ".tables":
		return s.tables(ctx)
	case ".schema":
		if len(args) != 1 {
			return errors.New("usage: .schema NAME")
		}
		return s.schema(ctx, args[0])
	case ".timeout":
		ms, err := strconv.ParseUint(strings.Join(args, " "), 10, 31)
		if err != nil {
			return errors.New("usage: .timeout MILLISECONDS")
		}
		_, err = s.file.conn.ExecContext(ctx, fmt.Sprint("PRAGMA busy_timeout = ", ms))
		return err
	case ".backup":
		if len(args) == 2 && args[0] == "main" {
			args = args[1:]
		}
		if len(args) != 1 || args[0] == "" {
			return errors.New("usage: .backup FILE")
		}
		return dbfile.Copy(ctx, s.file.conn, args[0])
	}
	return fmt.Errorf("unsupported command %s; .help lists the commands", words[0])
}

func (s *Shell) tables(ctx context.Context) error {
	const isResource = `name || '_row' IN (SELECT name FROM sqlite_schema)`
	for _, group := range []struct{ title, condition string }{
		{"Tables", `type = 'table' AND name NOT LIKE 'sqlite%'`},
		{"Views", `type = 'view' AND name NOT GLOB '*_row' AND NOT ` + isResource},
		{"Resource views, matching kubectl get", `type = 'view' AND ` + isResource},
	} {
		names, err := s.column(ctx, `SELECT name FROM sqlite_schema WHERE `+group.condition+` ORDER BY name`)
		if err != nil {
			return err
		}
		fmt.Fprintf(s.out, "%s:\n%s\n", group.title, screen.Wrap(strings.Join(names, " "), "  ", s.Width))
	}
	return nil
}

func (s *Shell) schema(ctx context.Context, name string) error {
	statements, err := s.column(ctx, `SELECT replace(sql, char(9), '  ') || ';' FROM sqlite_schema
		WHERE tbl_name = ? COLLATE NOCASE AND type <> 'trigger' AND sql IS NOT NULL`, name)
	for _, statement := range statements {
		fmt.Fprintln(s.out, statement)
	}
	return err
}

// column returns the first column of a query, escaped for a terminal.
func (s *Shell) column(ctx context.Context, query string, args ...any) (values []string, err error) {
	r, err := s.query(ctx, query, args...)
	for _, row := range r.rows {
		values = append(values, tableCell(row[0]))
	}
	return values, err
}
