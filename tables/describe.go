package tables

// Descriptions have one source: the comments in schema.sql and in the views' files.
//
//	-- NAME: the first sentence above CREATE, or of the file, describes the table or view.
//	CREATE VIEW NAME AS
//	SELECT
//	  l.name, -- a comment beside a column describes it,
//	  l.key
//	    -- and so does one below it, if it is indented by more than two spaces
//
// A column without a comment keeps the description that it has in the view that it is selected from.
//
// They are installed as a block of comments at the top of each view, and the view schema_descriptions reads those
// from sqlite_schema. Every connection parses the whole schema, and a comment is the cheapest thing to parse.

import (
	"cmp"
	"slices"
	"strings"
	"sync"

	"kuberow/internal/base/sqltoken"
	"kuberow/sqlstore"
)

// description explains a table, a view or a column.
type description struct{ name, text string }

// block formats the descriptions of a table or view as schema_descriptions expects them.
func block(whole description, columns []description) string {
	var b strings.Builder
	b.WriteString("--| " + whole.name + ": " + whole.text + "\n")
	for _, c := range columns {
		b.WriteString("--|   " + c.name + ": " + c.text + "\n")
	}
	return b.String()
}

// describeViews moves the descriptions of all views into their blocks. texts are the files that defined the tables.
func describeViews(tables []Table, texts []string) {
	queries := map[string]*selection{}
	for _, t := range tables {
		for _, v := range t.Views {
			_, query, _ := strings.Cut(v.SQL, builtinMark)
			queries[v.Name] = parseSelect(query)
		}
	}
	for n, t := range tables {
		for i, v := range t.Views {
			top, _, _ := strings.Cut(v.SQL, builtinMark)
			q := queries[v.Name]
			if v.Name == t.Name+"_row" { // schema_descriptions derives its descriptions from those of NAME
				t.Views[i].SQL = top + builtinMark + q.rest + t.ownKind()
				continue
			}
			whole := description{v.Name, cmp.Or(summary(q.rest, v.Name), summary(texts[n], v.Name))}
			columns := q.inherit(queries)
			if v.Name == t.Name {
				tables[n].described = columns
			}
			text := block(whole, columns)
			if v.Name == "schema_descriptions" {
				text += describeTables(sqlstore.Schema)
			}
			t.Views[i].SQL = top + builtinMark + text + "\n" + q.rest
		}
	}
}

// selection is the outermost SELECT of a view.
type selection struct {
	columns []description
	sources []string // the tables and views that it selects from
	rest    string   // the query without the descriptions of its columns
}

// inherit expands *, and describes the columns that have no comment as the first source with such a column does.
func (q *selection) inherit(queries map[string]*selection) []description {
	sources := q.sources
	q.sources = nil // each view is resolved once
	for _, name := range sources {
		source, isView := queries[name]
		if !isView {
			continue
		}
		inherited := source.inherit(queries)
		if i := slices.Index(q.columns, description{name: "*"}); i >= 0 {
			q.columns = slices.Replace(q.columns, i, i+1, inherited...)
		}
		for i, c := range q.columns {
			q.columns[i].text = cmp.Or(c.text, lookup(inherited, c.name))
		}
	}
	return q.columns
}

var objectColumns = sync.OnceValue(func() []description {
	file, _ := files.ReadFile("object.sql") // all reports a missing file
	return parseSelect(string(file)).columns
})

func lookup(list []description, name string) string {
	if i := slices.IndexFunc(list, func(d description) bool { return d.name == name }); i >= 0 {
		return list[i].text
	}
	return ""
}

// describeTables returns the blocks of the tables in schema.sql. The text in sqlite_schema cannot be used instead:
// it lacks the comment above a table, and has the comments of the release that created the file.
func describeTables(schema string) string {
	var blocks strings.Builder
	for paragraph := range strings.SplitSeq(schema, "\n\n") {
		above, create, isTable := strings.Cut(paragraph, "\nCREATE TABLE ")
		if !isTable {
			continue
		}
		name, _, _ := strings.Cut(create, " ")
		create, _, _ = strings.Cut(create, "\n)")
		var columns []description
		for _, line := range strings.Split(create, "\n")[1:] {
			code, comment, _ := strings.Cut(line, "--")
			word, _, _ := strings.Cut(strings.TrimSpace(code), " ")
			if word != strings.ToUpper(word) { // not a constraint
				columns = append(columns, description{name: strings.Trim(word, `"`)})
			} else if word != "" || len(columns) == 0 {
				continue
			}
			columns[len(columns)-1].add(comment)
		}
		blocks.WriteString(block(description{name, summary(above, name)}, columns))
	}
	return blocks.String()
}

// add appends a line of a comment.
func (d *description) add(line string) {
	d.text = strings.TrimSpace(d.text + " " + strings.TrimSpace(line))
}

// summary returns the first sentence of a text that begins with the comment "-- NAME: ", and otherwise "".
func summary(text, name string) string {
	text, ok := strings.CutPrefix(text, "-- "+name+":")
	if !ok {
		return ""
	}
	var d description
	for line := range strings.SplitSeq("--"+text, "\n") {
		comment, ok := strings.CutPrefix(line, "--")
		if !ok || comment == "" {
			break
		}
		sentence, _, complete := strings.Cut(comment+" ", ". ")
		d.add(sentence)
		if complete {
			break
		}
	}
	return d.text
}

// parseSelect reads the outermost SELECT of a query, whose keywords must be in upper case.
func parseSelect(query string) *selection {
	var columns []description
	var from string // the query from its FROM clause on
	var kept strings.Builder
	var copied, depth, codeEnd int
	described := 0 // the end of the comments that describe the last column, which follow codeEnd
	inList := false
	separated := true
	finish := func() {
		if described > codeEnd {
			kept.WriteString(query[copied:codeEnd])
			copied = described
		}
	}
	begin := func(name string) {
		finish()
		columns = append(columns, description{name: name})
		separated = false
	}
	for at := 0; at < len(query); {
		token, rest := sqltoken.Cut(query[at:])
		if token == "" {
			break
		}
		at = len(query) - len(rest)
		start := at - len(token)
		switch c := token[0]; {
		case strings.HasPrefix(token, "--"):
			indent := start - strings.LastIndexByte(query[:start], '\n') - 1
			if depth == 0 && len(columns) > 0 && indent > 2 {
				columns[len(columns)-1].add(token[2:])
				described = at
			}
			continue
		case c == '(':
			if depth++; depth == 1 && inList && separated {
				begin("")
			}
		case c == ')':
			depth--
		case depth > 0:
		case !inList:
			inList = token == "SELECT"
		case token == "FROM" || token == "WHERE" || token == "UNION":
			from = query[start:]
			at = len(query)
			continue
		case c == ',':
			separated = true
		case separated:
			begin(columnOf(token))
		default:
			columns[len(columns)-1] = description{name: columnOf(token)} // a comment so far was not at its end
		}
		codeEnd = at
	}
	finish()
	return &selection{columns, sourcesOf(from), kept.String() + query[copied:]}
}

// sourcesOf returns the names that follow FROM or JOIN, at any depth.
func sourcesOf(query string) (names []string) {
	previous := ""
	for _, token := range sqltoken.Code(query) {
		if previous == "FROM" || previous == "JOIN" {
			names = append(names, token)
		}
		previous = token
	}
	return names
}

// columnOf returns the name of a column that ends with the token.
func columnOf(token string) string { return strings.Trim(token, `"`) }
