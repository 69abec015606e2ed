// Package gradeviews defines the temporary views that a lab's grader can use, such as a workload's pods and the values
// that a container received. They are computed from the history, so they work on any submission and add nothing to it.
package gradeviews

import (
	_ "embed"
	"regexp"
	"slices"
	"strings"
	"sync"

	"kuberow/internal/base/sqltoken"
	"kuberow/walkthrough/internal/sqlquery"
)

var (
	//go:embed objects.sql
	objectsSQL string
	//go:embed pods.sql
	podsSQL string
	//go:embed containers.sql
	containersSQL string
	//go:embed selectors.sql
	selectorsSQL string
	//go:embed templates.sql
	templatesSQL string
)

// A definition is a statement that creates a view, or an index on a stored one.
type definition struct {
	view string
	kind string // TABLE or VIEW; empty for an index
	sql  string
}

// definitions returns the statements in an order in which each needs only earlier ones.
var definitions = sync.OnceValue(func() (all []definition) {
	head := regexp.MustCompile(`^CREATE (?:TEMP (TABLE|VIEW)|INDEX \w+ ON) (\w+)`)
	for _, statement := range sqlquery.Split(objectsSQL + podsSQL + containersSQL + selectorsSQL + templatesSQL) {
		match := head.FindStringSubmatch(statement)
		all = append(all, definition{view: match[2], kind: match[1], sql: statement})
	}
	return all
})

// Names returns the views that graders can rely on.
func Names() (names []string) {
	for _, d := range definitions() {
		if d.kind != "" && !strings.HasPrefix(d.view, "kuberow_") {
			names = append(names, d.view)
		}
	}
	return names
}

// Prepend returns a script that first creates the views that it mentions. A name that the script defines stays its own.
func Prepend(script string) string {
	words := sqltoken.Names(script)
	create, _ := Scripts(words, definedIn(words))
	return create + script
}

// Scripts returns the SQL that creates and drops the wanted views and those that they need. If the name of a needed
// view is taken, it gets another, so that the views that are built on it still work.
func Scripts(wanted, taken []string) (create, drop string) {
	needed := map[string]bool{}
	for _, name := range Names() {
		needed[name] = slices.Contains(wanted, name) && !slices.Contains(taken, name)
	}
	for _, d := range slices.Backward(definitions()) {
		if !needed[d.view] {
			continue
		}
		for _, word := range sqltoken.Names(d.sql) {
			needed[word] = true
		}
		create = d.sql + ";\n" + create
		if d.kind == "" {
			continue
		}
		drop += "DROP " + d.kind + " IF EXISTS temp." + d.view + ";\n"
		if slices.Contains(taken, d.view) {
			name := regexp.MustCompile(`\b` + d.view + `\b`)
			create = name.ReplaceAllString(create, "kuberow_$0")
			drop = name.ReplaceAllString(drop, "kuberow_$0")
		}
	}
	return create, drop
}

// definedIn returns the names that CREATE and RENAME TO introduce. A common table expression hides a view by itself.
func definedIn(words []string) (names []string) {
	for i, word := range words {
		if !slices.Contains([]string{"table", "view", "index", "exists", "to"}, word) {
			continue
		}
		rest := words[i+1:]
		if len(rest) > 2 && rest[1] == "." { // a schema's name
			rest = rest[2:]
		}
		if len(rest) > 0 {
			names = append(names, rest[0])
		}
	}
	return names
}
