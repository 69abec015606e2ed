package sqlstore

import (
	"context"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/jmoiron/sqlx"
)

// schemaObject is a row of sqlite_schema: a table, index, view or trigger.
type schemaObject struct {
	Type, Name, SQL string
	Table           string `db:"tbl_name"`
}

// id identifies the object. Names are case-insensitive, and only triggers have a namespace of their own.
func (o schemaObject) id() string {
	if o.Type == "trigger" {
		return "trigger " + strings.ToLower(o.Name)
	}
	return strings.ToLower(o.Name)
}

func (o schemaObject) String() string { return o.Type + " " + o.Name }

func (o schemaObject) drop() string { return "DROP " + o.Type + " IF EXISTS " + quote(o.Name) + ";" }

// definedAs compares the object's definition with sql, ignoring comments, spacing and quotes around names.
func (o schemaObject) definedAs(sql string) bool {
	return insignificant.Replace(withoutComments(o.SQL)) == insignificant.Replace(withoutComments(sql))
}

var insignificant = strings.NewReplacer(" ", "", "\t", "", "\r", "", "\n", "", `"`, "")

// withoutComments relies on schema.sql having no string literal with two dashes.
func withoutComments(sql string) string {
	var out strings.Builder
	for line := range strings.SplitSeq(sql, "\n") {
		code, _, _ := strings.Cut(line, "--")
		out.WriteString(strings.TrimRight(code, " ") + "\n")
	}
	return out.String()
}

func quote(name string) string { return `"` + strings.ReplaceAll(name, `"`, `""`) + `"` }

// ownObjects lists the tables and indexes of schema.sql, in its order, followed by the triggers.
var ownObjects = sync.OnceValue(func() (all []schemaObject) {
	head := regexp.MustCompile(`^CREATE (?:UNIQUE )?(TABLE|INDEX) (\w+)(?: ON (\w+))?`)
	for sql := range strings.SplitSeq(withoutComments(Schema), ";") {
		sql = strings.TrimSpace(sql)
		if m := head.FindStringSubmatch(sql); m != nil {
			o := schemaObject{Type: strings.ToLower(m[1]), Name: m[2], Table: m[3], SQL: sql}
			if o.Type == "table" {
				o.Table = o.Name
			}
			all = append(all, o)
		}
	}
	return slices.Concat(all, guards(), proposalTriggers())
})

// definitions returns a script that creates those of ownObjects that match.
func definitions(match func(schemaObject) bool) string {
	var script strings.Builder
	for _, o := range ownObjects() {
		if match(o) {
			script.WriteString(o.SQL + ";\n")
		}
	}
	return script.String()
}

// definition returns a script that creates a table and its indexes.
func definition(table string) string {
	return definitions(func(o schemaObject) bool { return o.Table == table && o.Type != "trigger" })
}

// columnLine matches a column of schema.sql. The second group is set for a generated column.
var columnLine = regexp.MustCompile(`(?m)^  ([a-z_]+) +[A-Z]+( GENERATED)?`)

// columnsOf lists the stored columns that schema.sql gives a table.
func columnsOf(table string) (names []string) {
	for _, m := range columnLine.FindAllStringSubmatch(definition(table), -1) {
		if m[2] == "" {
			names = append(names, m[1])
		}
	}
	return names
}

// Columns returns the stored columns that [Schema] gives a table, separated by commas. Unlike *, the list leaves out
// those that a user has added.
func Columns(table string) string { return strings.Join(columnsOf(table), ", ") }

// copyRows returns a statement that copies a table's matching rows from an attached database. It names the
// columns, because a user may have added some on either side.
func copyRows(from, table, where string) string {
	columns := Columns(table)
	return "INSERT INTO main." + table + " (" + columns + ") SELECT " + columns +
		" FROM " + from + "." + table + " WHERE " + where + ";\n"
}

// readObjects returns the objects of the file in the order of their creation, and by id.
// The long text of views is left out.
func readObjects(ctx context.Context, db sqlx.QueryerContext) ([]schemaObject, map[string]schemaObject, error) {
	var all []schemaObject
	err := sqlx.SelectContext(ctx, db, &all, `SELECT type, name, lower(tbl_name) AS tbl_name,
		iif(type = 'view', '', sql) AS sql FROM main.sqlite_schema WHERE sql IS NOT NULL ORDER BY rowid`)
	byID := map[string]schemaObject{}
	for _, o := range all {
		byID[o.id()] = o
	}
	return all, byID, err
}
