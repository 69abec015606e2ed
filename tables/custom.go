package tables

// The table of a custom resource, made when its definition is established: the
// name, then the definition's printer columns. Their cells have the type that
// the column declares; a value of another type shows nothing, as upstream.

import (
	"cmp"
	"fmt"
	"strings"
	"unicode"
)

// Definition is what a CustomResourceDefinition says about one version's table.
type Definition struct {
	Group      string
	Resource   string // plural
	Prefix     string // of its keys, with the last slash: /registry/stable.example.com/crontabs/
	Namespaced bool
	View       string // the view's name; "" for the plural. A version that is not the stored one needs another
	Columns    []CustomColumn
}

// CustomColumn is one of spec.versions[].additionalPrinterColumns.
type CustomColumn struct {
	Name        string
	Type        string // string, integer, number, boolean or date
	Format      string
	Description string
	Priority    int32
	JSONPath    string
}

// Custom makes the table of a custom resource. Without columns it has an age,
// as upstream.
func Custom(d Definition) Table {
	t := Table{
		Name: d.View, Group: d.Group, Resource: d.Resource, Resources: []Resource{{d.Group, d.Resource}},
		Prefix: d.Prefix, Namespaced: d.Namespaced, Columns: nameColumn(), IsCustom: true,
	}
	if t.Name == "" {
		t.Name = d.Resource
	}
	if reserved(t.Name) {
		t.Name = d.Resource + "." + d.Group
	}
	columns := d.Columns
	if len(columns) == 0 {
		columns = []CustomColumn{{Name: "Age", Type: "date", Description: ageDescription(), JSONPath: ".metadata.creationTimestamp"}}
	}
	taken := map[string]bool{"id": true, "namespace": true, "name": true}
	for _, name := range []string{"namespace", "name"} {
		if t.Namespaced || name == "name" {
			t.described = append(t.described, description{name, lookup(objectColumns(), name)})
		}
	}
	var cells []string
	for _, c := range columns {
		column := Column{
			SQL: freeName(c.Name, taken), Name: c.Name, Type: c.Type, Format: c.Format,
			Priority: c.Priority, Description: c.Description, Bool: c.Type == "boolean",
		}
		if column.Description == "" {
			column.Description = "Custom resource definition column (in JSONPath format): " + c.JSONPath
		}
		t.Columns = append(t.Columns, column)
		t.described = append(t.described, description{column.SQL, c.describe()})
		cells = append(cells, customCell(c)+" AS "+quote(column.SQL))
	}
	// These are named last, so that they never take the name of a printer column.
	var numeric []string
	add := func(name, sql, about string) {
		name = freeName(name, taken)
		numeric, cells = append(numeric, name), append(cells, sql+" AS "+quote(name))
		t.described = append(t.described, description{name, about})
	}
	add("age_seconds", "o.age_seconds", lookup(objectColumns(), "age_seconds"))
	for i, c := range columns {
		if c.Type == "date" && c.JSONPath != ".metadata.creationTimestamp" {
			c.Type = "elapsed"
			add(t.Columns[i+1].SQL+"_seconds", customCell(c), t.Columns[i+1].SQL+" in seconds")
		}
	}
	return t.withViews(cells, numeric)
}

// describe returns the column's description as one short line, because it is installed in a comment.
func (c CustomColumn) describe() string {
	if c.Type == "date" && c.JSONPath == ".metadata.creationTimestamp" {
		return lookup(objectColumns(), "age")
	}
	about := cmp.Or(strings.TrimSpace(c.Description), "the field "+c.JSONPath)
	words := strings.FieldsFunc(about, func(r rune) bool { return r == ' ' || !unicode.IsPrint(r) })
	line := []rune(strings.Join(words, " "))
	if len(line) > 200 {
		return string(line[:200]) + "..."
	}
	return string(line)
}

// CustomScale are the columns of a custom resource's Scale; they have other words than those of the built-in kinds.
func CustomScale() Table {
	return Custom(Definition{Columns: []CustomColumn{
		{Name: "Desired", Type: "integer", Description: "Number of desired replicas"},
		{Name: "Available", Type: "integer", Description: "Number of actual replicas"},
		{Name: "Age", Type: "date", Description: ageDescription()},
	}})
}

// withViews writes the two views of a custom table.
func (t Table) withViews(cells, numeric []string) Table {
	ns := ""
	rowColumns := []string{"o.id"}
	if t.Namespaced {
		ns = "l.namespace, "
		rowColumns = append(rowColumns, "o.namespace")
	}
	rowColumns = append(rowColumns, "o.name")
	rowColumns = append(rowColumns, cells...)
	list := "l.name"
	for _, c := range t.Columns[1:] {
		list += ", r." + quote(c.SQL)
	}
	for _, name := range numeric {
		list += ", r." + quote(name)
	}
	// the end of the range: the prefix with its last slash counted up by one
	end := strings.TrimSuffix(t.Prefix, "/") + "0"
	row := "SELECT " + strings.Join(rowColumns, ",\n  ") + "\nFROM object AS o"
	t.Views = []View{
		{t.Name + "_row", t.customHeader(t.Name+"_row") + row + t.ownKind()},
		{t.Name, t.customHeader(t.Name) + "SELECT " + ns + list +
			beforeRow + row + afterRow + text(t.Prefix) + " AND l.key < " + text(end)},
	}
	return t
}

// customCell is the SQL of one cell. Every connection to the file keeps it parsed, and five hundred definitions have two
// thousand of them: so nothing stands in it twice, and the age is the view object's.
func customCell(c CustomColumn) string {
	if c.Type == "date" && c.JSONPath == ".metadata.creationTimestamp" {
		return "o.age"
	}
	query, ok := jsonPath(c.JSONPath)
	if !ok {
		return "NULL"
	}
	// v is the value and type its type in JSON; without FROM, so that they are computed once
	cell := map[string]string{
		"integer": "CASE type WHEN 'integer' THEN v WHEN 'real' THEN CAST(v AS INTEGER) END",
		"number":  "CASE WHEN type IN ('integer', 'real') THEN v END",
		"boolean": "CASE WHEN type IN ('true', 'false') THEN type END",
		"date":    "CASE WHEN type IS NOT 'text' THEN NULL WHEN v IN ('', 'null') THEN '<unknown>' WHEN NOT {{rfc3339 v}} THEN '<invalid>' ELSE {{since v}} END",
		"elapsed": "CASE WHEN type = 'text' AND {{rfc3339 v}} THEN {{elapsed v}} END",
		"string":  "CASE type WHEN 'null' THEN '<no value>' WHEN 'true' THEN type WHEN 'false' THEN type ELSE CAST(v AS TEXT) END",
	}[c.Type]
	if cell == "" {
		return "NULL"
	}
	sql, err := expand(cell)
	if err != nil {
		return "NULL"
	}
	return "(SELECT " + sql + " FROM (" + query + "))"
}

// freeName is columnName made unique: headings may differ in marks only.
func freeName(heading string, taken map[string]bool) string {
	base := columnName(heading)
	if base == "" {
		base = "column"
	}
	name := base
	for n := 2; taken[name]; n++ {
		name = fmt.Sprintf("%s_%d", base, n)
	}
	taken[name] = true
	return name
}

// reserved says whether a built-in view or a table of schema.sql has the name.
func reserved(name string) bool {
	if viewNames()[name] || viewNames()[name+"_row"] {
		return true
	}
	switch name {
	case "kv", "live", "label", "field", "owner", "resource", "lease", "request", "store", "raft_log",
		"raft_state", "raft_member", "raft_progress", "raft_overwritten", "raft_lab", "sweep", "proposal", "clock_step", "controller", "clock_pin",
		"client_compaction", "volume_file", "container_log", "setting", "api_request", "fault_rule",
		"refused_write", "proposal_pending":
		return true
	}
	return strings.HasPrefix(name, "sqlite_")
}

// nameColumn is the first column of every custom table, as configmaps.sql declares it.
func nameColumn() []Column {
	t, _ := For("", "configmaps")
	return t.Columns[:1:1]
}

// ageDescription is what upstream says of an age column.
func ageDescription() string {
	t, _ := For("", "configmaps")
	return t.Columns[len(t.Columns)-1].Description
}
