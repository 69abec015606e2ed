package tables

// The JSONPath of a printer column, as SQL over the row o of the view object. client-go parses the path, so the syntax
// is upstream's. This file translates the two shapes that nearly all CRDs use into short SQL, because every connection
// keeps every view parsed. jsonpath_steps.go translates the rest.

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"k8s.io/client-go/util/jsonpath"
)

// maxPathBytes bounds the recursion of client-go's parser.
const maxPathBytes = 1024

// plainText needs no escaping in JSON, in an SQL string or in a quoted label of an SQLite path.
var plainText = regexp.MustCompile(`^[\w ./:@-]+$`)

// jsonPath returns a query for the first value that path selects, as the columns v and type: the results of
// json_extract and json_type. ok is false for a path that is invalid or too long.
func jsonPath(path string) (query string, ok bool) {
	if len(path) > maxPathBytes {
		return "", false
	}
	parsed, err := jsonpath.Parse("column", "{"+path+"}")
	if err != nil {
		return "", false
	}
	action, ok := parsed.Root.Nodes[0].(*jsonpath.ListNode) // a cell shows only the first action of a template
	if !ok || len(action.Nodes) == 0 {
		return "", false
	}
	at, rest := sqlitePath(action.Nodes, true)
	if len(rest) == 0 {
		return selectValue("o.value", at), true
	}
	if query, ok := conditionQuery(at, rest); ok {
		return query, true
	}
	return pipelineQuery(action.Nodes)
}

func selectValue(doc, path string) string {
	return fmt.Sprintf("SELECT json_extract(%[1]s, %[2]s) AS v, json_type(%[1]s, %[2]s) AS type", doc, path)
}

// sqlitePath translates the leading fields, and optionally single indexes, into an SQL literal with an SQLite path.
func sqlitePath(nodes []jsonpath.Node, indexes bool) (path string, rest []jsonpath.Node) {
	const maxIndex = 1 << 24 // SQLite lets larger ones overflow
	path = "$"
	for i, node := range nodes {
		field, isField := node.(*jsonpath.FieldNode)
		array, isArray := node.(*jsonpath.ArrayNode)
		switch {
		case isField && plainText.MatchString(field.Value):
			path += `."` + field.Value + `"`
		case isArray && indexes && array.Params[1].Derived && !array.Params[2].Known &&
			array.Params[0].Value > -maxIndex && array.Params[0].Value < maxIndex:
			path += strings.Replace(fmt.Sprintf("[%d]", array.Params[0].Value), "-", "#-", 1)
		default:
			return text(path), nodes[i:]
		}
	}
	return text(path), nil
}

// conditionQuery translates [?(@.FIELD=="TEXT")].FIELD on the array at a path. If an element's field is not a string,
// upstream's comparison fails and the cell is empty, so such an element sorts first and yields NULL.
func conditionQuery(array string, nodes []jsonpath.Node) (query string, ok bool) {
	filter, ok := nodes[0].(*jsonpath.FilterNode)
	if !ok || filter.Operator != "==" || len(filter.Left.Nodes) == 0 || len(filter.Right.Nodes) != 1 {
		return "", false
	}
	want, ok := filter.Right.Nodes[0].(*jsonpath.TextNode)
	field, afterField := sqlitePath(filter.Left.Nodes, false)
	result, afterResult := sqlitePath(nodes[1:], false)
	if !ok || len(slices.Concat(afterField, afterResult)) > 0 {
		return "", false
	}
	return selectValue("e", result) + fmt.Sprintf(` FROM (SELECT iif(t='text', value, NULL) AS e`+
		` FROM (SELECT key, value, iif(type = 'object', json_type(value, %[2]s), NULL) AS t`+
		` FROM json_each(o.value, %[1]s) WHERE key < '')`+ // integers sort before text, and only arrays have them
		` WHERE iif(t='text', json_extract(value, %[2]s) = %[3]s AND json_type(value, %[4]s) NOT NULL, t NOT NULL)`+
		` ORDER BY t='text', key LIMIT 1)`, array, field, literal(want.Text), result), true
}

// literal returns an SQL expression for text from a path. Anything unusual is written in hexadecimal, so that neither
// SQLite nor this package's own rewriting of views can mistake it for SQL.
func literal(s string) string {
	if plainText.MatchString(s) {
		return text(s)
	}
	return fmt.Sprintf("(x'%x' || '')", s)
}

// text makes an SQL literal.
func text(s string) string { return "'" + strings.ReplaceAll(s, "'", "''") + "'" }
