package sqlshell

import (
	"context"
	"errors"
	"fmt"
	"io"
	"regexp"
	"strconv"
	"strings"

	"kuberow/internal/base/dbfile"
	"kuberow/internal/base/screen"
	"kuberow/walkthrough/internal/sqlhelp"
)

var dotCommands = []string{
	".backup", ".describe", ".entry", ".exit", ".help", ".quit", ".schema", ".tables", ".timeout",
}

const dotHelp = `
.backup FILE      Copy the database to a new file
.describe [NAME]  Describe a table or view and its columns, or list them all
.entry [INDEX]    Decode an entry of the Raft log, by default the newest
.quit             Exit (or press Ctrl-D)
.schema NAME      Show the definition of a table or view
.tables [GROUP]   List the main tables and views, those of a group, or all
.timeout MS       Set how long to wait for a locked database (default 30000)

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
	command := words[0]
	args := words[1:]
	switch command {
	case ".help":
		Help(s.out)
		return nil
	case ".quit", ".exit":
		return nil
	case ".tables":
		return s.tables(ctx, strings.Join(args, " "))
	case ".describe":
		return s.describe(ctx, args)
	case ".entry":
		return s.entry(ctx, args)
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
		_, err = s.file.Conn.ExecContext(ctx, fmt.Sprint("PRAGMA busy_timeout = ", ms))
		return err
	case ".backup":
		if len(args) == 2 && args[0] == "main" {
			args = args[1:]
		}
		if len(args) != 1 || args[0] == "" {
			return errors.New("usage: .backup FILE")
		}
		return dbfile.Copy(ctx, s.file.Conn, args[0])
	}
	return fmt.Errorf("unsupported command %s; .help lists the commands", words[0])
}

// describe explains one table or view and its columns, or lists all of them.
func (s *Shell) describe(ctx context.Context, names []string) error {
	query := sqlhelp.Tables
	args := []any{}
	if len(names) > 1 {
		return errors.New("usage: .describe [NAME]")
	} else if len(names) == 1 {
		query = sqlhelp.Describe
		args = []any{names[0]}
	}
	r, err := s.query(ctx, query, args...)
	if err == nil && len(r.rows) == 0 {
		err = fmt.Errorf("no such table: %s", strings.Join(names, ""))
	}
	if err != nil {
		return s.explain(ctx, "", err)
	}
	if s.Format == "csv" || s.Format == "spreadsheet" || s.Format == "json" {
		return s.print(ctx, r, 0)
	}
	const column = 26 // where descriptions begin
	indent := strings.Repeat(" ", column)
	for i, line := range r.texts(tableCell)[1:] {
		name := line[0]
		text := screen.Wrap(line[1], indent, s.Width)
		if i > 0 && len(names) == 1 {
			name = "  " + name
		}
		if len(name) >= column && text != "" {
			name += "\n"
		} else if text != "" {
			text = text[len(name):]
		}
		fmt.Fprintln(s.out, name+text)
	}
	return nil
}

func (s *Shell) schema(ctx context.Context, name string) error {
	statements, err := s.column(ctx, sqlhelp.Definition, name)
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
