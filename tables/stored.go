package tables

// The file holds the views that people query in plain sqlite3. The NAME_row views and those of kuberow diagnose are
// temporary (temporary.go). A stored view cannot read a temporary one, so the file also holds those that a user's own
// view or trigger needs.

import (
	"context"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"sync"

	"kuberow/internal/base/sqltoken"
)

// isTemporary reports whether one of a table's views stays out of the file.
func (t Table) isTemporary(v View) bool { return v.Name == t.Name+"_row" || t.isDiagnosis() }

// temporaryIn returns the temporary views of some tables, by name.
func temporaryIn(tables []Table) map[string]View {
	views := map[string]View{}
	for _, t := range tables {
		for _, v := range t.Views {
			if t.isTemporary(v) {
				views[v.Name] = v
			}
		}
	}
	return views
}

var builtinTemporary = sync.OnceValue(func() map[string]View { return temporaryIn(all()) })

// stored returns the tables with only the views that belong in the file, and the names of the others.
func (s schema) stored(tables []Table) (kept []Table, omitted map[string]bool) {
	needed := s.neededByUser(temporaryIn(tables))
	omitted = map[string]bool{}
	for _, t := range tables {
		var views []View
		for _, v := range t.Views {
			if t.isTemporary(v) && !needed[v.Name] {
				omitted[v.Name] = true
			} else {
				views = append(views, v)
			}
		}
		t.Views = views
		kept = append(kept, t)
	}
	return kept, omitted
}

// neededByUser returns those of the views that a user's view or trigger reads, directly or through others.
func (s schema) neededByUser(views map[string]View) map[string]bool {
	var readers []string
	for name, o := range s.objects {
		if o.Type == "view" && s.taken(name) {
			readers = append(readers, o.SQL)
		}
	}
	for _, o := range s.triggers {
		readers = append(readers, o.SQL)
	}
	needed := map[string]bool{}
	for ; len(readers) > 0; readers = readers[1:] {
		for _, token := range sqltoken.Words(readers[0]) {
			name := sqltoken.Name(token)
			if v, exists := views[name]; exists && !needed[name] && !s.taken(name) {
				needed[name] = true
				readers = append(readers, v.SQL)
			}
		}
	}
	return needed
}

// storeNeeded adds the temporary views that a user's new view or trigger reads to the file.
func storeNeeded(ctx context.Context, conn Conn) error {
	have, err := installed(ctx, conn)
	if err != nil {
		return err
	}
	views := have.temporary()
	for _, name := range slices.Sorted(maps.Keys(have.neededByUser(views))) {
		if _, exists := have.objects[name]; exists {
			continue
		}
		if _, err := conn.ExecContext(ctx, withChecksum(views[name].SQL)); err != nil {
			return fmt.Errorf("store the view %s: %w", name, err)
		}
	}
	return nil
}

// temporary returns the temporary views of a file, by name. Only a cluster has any.
func (s schema) temporary() map[string]View {
	if !s.hasViews() {
		return map[string]View{}
	}
	views := maps.Clone(builtinTemporary())
	for _, o := range s.objects {
		if row, exists := o.customRow(); exists {
			views[row.Name] = row
		}
	}
	empty := func(name, columns string) {
		views[name] = View{name, "CREATE VIEW " + name + " AS\n" + builtinMark + "SELECT " + columns + " FROM problem_columns"}
	}
	_, hasRequests := s.objects["api_request"] // a copy of the past lacks it
	if !hasRequests {
		empty("request_problems", "*")
	}
	if _, hasRefusals := s.objects["refused_write"]; !hasRefusals || !hasRequests { // or an older server has the file
		empty("refusal_problems", "*")
		empty("refusal_symptoms", "key, symptom, key AS source_key")
	}
	return views
}

// The view of a kind has the query of its NAME_row between these.
const (
	beforeRow = "\nFROM live AS l JOIN ("
	afterRow  = ") AS r USING (id)\nWHERE l.key >= "
)

// foldRow puts the query of NAME_row in place of its name in the view NAME.
func (t Table) foldRow() {
	row, err := t.rowBody()
	if err != nil {
		return
	}
	row = strings.TrimPrefix(row, builtinMark)
	named := "\nFROM live AS l JOIN " + t.Name + "_row AS r USING (id)\nWHERE l.key >= "
	for i, v := range t.Views {
		t.Views[i].SQL = strings.Replace(v.SQL, named, beforeRow+row+afterRow, 1)
	}
}

// customRow derives the NAME_row of a custom resource from its view NAME, which is all that a reader of the file has.
func (o schemaObject) customRow() (row View, exists bool) {
	if o.customResource() == "" || strings.HasSuffix(o.Name, "_row") {
		return View{}, false
	}
	_, rest, _ := strings.Cut(o.SQL, "\n")
	mark, rest, _ := strings.Cut(rest, "\n")
	if strings.Contains(mark, " as ") {
		mark += "_row"
	}
	name := o.Name + "_row"
	header := "CREATE VIEW " + quote(name) + " AS\n" + mark + "\n"
	_, query, _ := strings.Cut(rest, "\n\n") // after the descriptions
	if target, isAlias := strings.CutPrefix(query, "SELECT * FROM "); isAlias {
		return View{name, header + "SELECT * FROM " + quote(sqltoken.Name(target)+"_row")}, true
	}
	_, query, _ = strings.Cut(query, beforeRow)
	end := strings.LastIndex(query, afterRow)
	if end < 0 { // an earlier release stored both views
		return View{}, false
	}
	prefix, _, _ := strings.Cut(query[end+len(afterRow):], " AND ")
	return View{name, header + query[:end] + Table{Prefix: strings.Trim(prefix, "'")}.ownKind()}, true
}

// PodsRow returns the query of pods_row in parentheses, for a statement of kuberow's own that runs often or early.
// It needs no temporary view, and parses only one file.
var PodsRow = sync.OnceValue(func() string {
	pods := parseFile("pods.sql")
	row, err := pods.rowBody()
	if err != nil {
		panic(err) // the file is part of the program
	}
	return "(" + regexp.MustCompile(`--.*`).ReplaceAllString(row, "") + pods.ownKind() + ")"
})

// OpenRefusals returns the query of open_refusals in parentheses, for a reader that may run before the views exist.
var OpenRefusals = sync.OnceValue(func() string {
	_, query, _ := strings.Cut(parseFile("open_refusals.sql").Views[0].SQL, " AS\n")
	return "(" + query + "\n)"
})

// CopyUserViews adds the user's own views of an attached database to the main one, which has no views yet. It copies
// their rows, because executing a text from someone else's file could do more than create a view.
func CopyUserViews(ctx context.Context, conn Conn, database string) error {
	source, err := readSchema(ctx, conn, database)
	if err != nil {
		return err
	}
	for _, name := range slices.Sorted(maps.Keys(source.objects)) {
		o := source.objects[name]
		if o.Type != "view" || !source.taken(name) {
			continue
		}
		_, err := conn.ExecContext(ctx, `PRAGMA writable_schema = ON;
			INSERT INTO main.sqlite_schema VALUES ('view', ?1, ?1, 0, ?2); PRAGMA writable_schema = RESET`, o.Name, o.SQL)
		if err != nil {
			return fmt.Errorf("copy the view %s: %w", o.Name, err)
		}
	}
	return nil
}
