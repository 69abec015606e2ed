package tables

// This file derives from a view's SQL which parts of an object it can depend on. It follows JSON values through
// json_extract, json_each and the columns of subqueries. Wherever a value is used in any other way, all of it counts
// as read. The result may therefore be too large, which costs only time.

import (
	"regexp"
	"slices"

	"kuberow/internal/base/sqltoken"
)

// maxQueries stops the analysis of a recursive common table expression.
const maxQueries = 1000

// A relation is an item of a FROM clause. It maps a column to the parts of the object that the column can hold.
// A column may be missing only if it depends on nothing more than what already counts as read.
type relation struct {
	alias   string
	columns map[string][]*part
}

// A scope holds the names of one SELECT or WITH clause.
type scope struct {
	outer     *scope
	relations []relation
	tables    map[string][]term // common table expressions
}

// column resolves a name as SQLite does, from the innermost SELECT outward.
func (s *scope) column(t term) (parts []*part, found bool) {
	for ; s != nil && !found; s = s.outer {
		for _, r := range s.relations {
			held, has := r.columns[sqltoken.Name(t.text)]
			if t.table == "" && has || t.table != "" && t.table == r.alias {
				parts = append(parts, held...)
				found = true
			}
		}
	}
	return parts, found
}

func (s *scope) table(name string) []term {
	for ; s != nil; s = s.outer {
		if query, ok := s.tables[name]; ok {
			return query
		}
	}
	return nil
}

// A readFinder marks the parts of an object that SQL reads.
type readFinder struct {
	queries int
	unknown bool // the SQL has syntax that the analysis does not cover, so the marks are incomplete
}

// findReads returns what the expressions read of o.value. joined is the FROM clause after "object AS o".
func findReads(expressions [][]term, joined []term) (root *part, ok bool) {
	var f readFinder
	root = &part{}
	object := map[string][]*part{"value": {root}}
	s := &scope{relations: []relation{{"o", object}}}
	for _, item := range splitTerms(joined, ",")[1:] {
		f.join(item, s)
	}
	for _, expression := range expressions {
		f.expression(expression, s)
	}
	return root, !f.unknown && !root.whole
}

// query returns the result columns of a query.
func (f *readFinder) query(terms []term, outer *scope) map[string][]*part {
	f.queries++
	if f.queries > maxQueries {
		f.unknown = true
		return nil
	}
	with, terms := cutTerms(terms, "select")
	outer = f.with(with, outer)
	selects := splitTerms(terms, "union", "intersect", "except")
	if len(selects) == 1 {
		return f.selection(terms, outer)
	}
	for _, one := range selects {
		one, _ = trimTerms(one, "all")
		readColumns(f.selection(one, outer))
	}
	return nil
}

// with only records the tables of a WITH clause, because SQLite resolves their columns where they are used.
func (f *readFinder) with(clause []term, outer *scope) *scope {
	if len(clause) == 0 {
		return outer
	}
	s := &scope{outer: outer, tables: map[string][]term{}}
	for _, table := range splitTerms(clause[1:], ",") {
		if !clause[0].is("with") || len(table) < 3 || !table[1].is("as") || s.table(sqltoken.Name(table[0].text)) != nil {
			f.unknown = true
			break
		}
		s.tables[sqltoken.Name(table[0].text)] = table[len(table)-1].group
	}
	return s
}

// selection is query for a single SELECT.
func (f *readFinder) selection(terms []term, outer *scope) map[string][]*part {
	terms, isSelect := trimTerms(terms, "select")
	terms, distinct := trimTerms(terms, "distinct")
	if !isSelect || hasTerm(terms, "distinct", "natural", "using") {
		f.unknown = true
		return nil
	}
	head, clauses := cutTerms(terms, "where", "group", "having", "window", "order", "limit")
	list, from := cutTerms(head, "from")
	s := &scope{outer: outer}
	for _, item := range splitTerms(from, "from", ",", "join", "left", "cross") {
		if len(item) > 0 {
			f.join(item, s)
		}
	}
	f.expression(clauses, s)
	columns := map[string][]*part{}
	for _, item := range splitTerms(list, ",") {
		name, expression := resultColumn(item)
		if name != "*" {
			columns[name] = append(columns[name], f.value(expression, s)...)
			continue
		}
		for _, r := range s.relations {
			if item[0].table != "" && item[0].table != r.alias {
				continue
			}
			for name, parts := range r.columns {
				columns[name] = append(columns[name], parts...)
			}
		}
	}
	// These clauses can refer to result columns by alias or position.
	if distinct || hasTerm(terms, "where", "group", "having", "window", "order") {
		readColumns(columns)
	}
	return columns
}

// join adds an item of a FROM clause to s.
func (f *readFinder) join(item []term, s *scope) {
	source, alias := cutTerms(item, "as")
	if len(source) == 0 || len(alias) != 0 && len(alias) != 2 {
		f.unknown = true
		return
	}
	r := relation{alias: sqltoken.Name(source[0].text)}
	switch {
	case len(source) == 2 && source[0].is("json_each"):
		r.columns = f.jsonEach(splitTerms(source[1].group, ","), s)
	case len(source) == 1 && source[0].is("("):
		r.columns = f.query(source[0].group, s.outer)
	case len(source) == 1 && s.table(r.alias) != nil:
		r.columns = f.query(s.table(r.alias), s.outer)
	default:
		f.unknown = true
	}
	if len(alias) > 0 {
		r.alias = sqltoken.Name(alias[1].text)
	}
	s.relations = append(s.relations, r)
}

func (f *readFinder) jsonEach(args [][]term, s *scope) map[string][]*part {
	document := f.value(args[0], s)
	return map[string][]*part{"json": document, "value": eachChild(f.follow(document, args[1:], s))}
}

// follow returns the parts that the remaining arguments of a JSON function select in a document.
func (f *readFinder) follow(document []*part, args [][]term, s *scope) []*part {
	if len(args) == 0 {
		return document
	}
	steps, ok := literalPath(args[0])
	if !ok || len(args) > 1 {
		readWhole(document)
		for _, arg := range args {
			f.expression(arg, s)
		}
		return nil
	}
	selected := slices.Clone(document)
	for _, step := range steps {
		if step.label == "" {
			selected = eachChild(selected) // dropping the other elements would change the index
			continue
		}
		for i, p := range selected {
			selected[i] = p.addChild(step)
		}
	}
	return selected
}

// value returns the parts that an expression passes on unchanged.
func (f *readFinder) value(terms []term, s *scope) []*part {
	if len(terms) == 0 || operandLength(terms) < len(terms) {
		f.expression(terms, s)
		return nil
	}
	first := terms[0]
	switch {
	case len(terms) == 2:
		return f.call(first.text, terms[1].group, s)
	case first.is("(") && hasTerm(first.group, "select"):
		readColumns(f.query(first.group, s))
		return nil
	case first.is("("):
		return f.value(first.group, s)
	case first.isString():
		return nil
	}
	parts, found := s.column(first)
	// The only column of o that the analysis knows is value. The ids of json_each are positions in the document.
	if first.table != "" && !found || first.table == "o" && first.text != "value" ||
		slices.Contains([]string{"id", "parent", "rowid", "oid", "_rowid_"}, sqltoken.Name(first.text)) {
		f.unknown = true
	}
	return parts
}

// operandLength is 2 if terms start with something that call handles, and otherwise 1.
func operandLength(terms []term) int {
	if len(terms) > 1 && terms[1].is("(") && terms[0].is("exists", "json_extract", "json_type", "json_array_length") {
		return 2
	}
	return 1
}

// call is value for the functions that need less than all of their argument.
func (f *readFinder) call(name string, group []term, s *scope) []*part {
	if name == "exists" {
		if rest, ok := trimTerms(group, "select", "*", "from"); ok && !hasTerm(rest, "union", "intersect", "except", "group") {
			group = slices.Concat(parseTerms("SELECT 1 FROM"), rest)
		}
		f.query(group, s)
		return nil
	}
	args := splitTerms(group, ",")
	selected := f.follow(f.value(args[0], s), args[1:], s)
	switch name {
	case "json_extract":
		return selected
	case "json_array_length":
		eachChild(selected)
	}
	return nil
}

// expression marks what any run of terms reads. Operators and other functions read their operands whole.
func (f *readFinder) expression(terms []term, s *scope) {
	for i := 0; i < len(terms); {
		end := i + operandLength(terms[i:])
		if terms[i].is("between") || terms[i].is("in") && (end == len(terms) || !terms[end].is("(")) {
			f.unknown = true // an AND that joins no conditions, or IN with a table's name
		}
		parts := f.value(terms[i:end], s)
		if i == 0 || terms[i-1].is("when", "where", "and", "or", ",") {
			test, _ := cutTerms(terms[end:], "then", "and", "or", ",")
			readTested(parts, test)
		} else {
			readWhole(parts)
		}
		i = end
	}
}

var wordPattern = regexp.MustCompile(`^\*(\w+)\*$`)

// readTested marks what a condition reads of its first operand. test is the rest of the condition.
func readTested(parts []*part, test []term) {
	for _, keywords := range [][]string{{"is", "null"}, {"is", "not", "null"}} {
		if rest, ok := trimTerms(test, keywords...); ok && len(rest) == 0 {
			return
		}
	}
	rest, isGlob := trimTerms(test, "glob")
	pattern, _ := stringLiteral(rest)
	match := wordPattern.FindStringSubmatch(pattern)
	if !isGlob || match == nil {
		readWhole(parts)
		return
	}
	for _, p := range parts {
		p.words = append(p.words, []byte(match[1]))
	}
}

func readColumns(columns map[string][]*part) {
	for _, parts := range columns {
		readWhole(parts)
	}
}

func readWhole(parts []*part) {
	for _, p := range parts {
		p.whole = true
	}
}

func eachChild(parts []*part) (children []*part) {
	for _, p := range parts {
		if p.each == nil {
			p.each = &part{}
		}
		children = append(children, p.each)
	}
	return children
}
