package tables

// Terms are SQL text as a tree of parentheses. That is all the syntax that reads.go and direct.go need.

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"kuberow/internal/base/sqltoken"
)

// A term is a word in lower case, a quoted text, a punctuation character, or the terms in a pair of parentheses.
type term struct {
	table string // the o of o.value
	text  string // "(" for a group
	group []term
}

// is reports whether t is one of the given keywords or punctuation characters.
func (t term) is(texts ...string) bool { return t.table == "" && slices.Contains(texts, t.text) }

func (t term) isString() bool { return t.text[0] == '\'' }

func parseTerms(sql string) []term {
	terms, _ := parseGroup(sql)
	return terms
}

// parseGroup parses sql up to the first parenthesis that it did not open, and returns the text after that.
func parseGroup(sql string) (terms []term, rest string) {
	for {
		var t term
		t.text, sql = sqltoken.Cut(sql)
		switch {
		case sqltoken.IsComment(t.text):
			continue
		case t.text == ")" || t.text == "":
			return terms, sql
		case t.text == "(":
			t.group, sql = parseGroup(sql)
		case !t.isString():
			t.text = strings.ToLower(t.text)
		}
		if last := len(terms) - 1; last > 0 && terms[last].is(".") {
			t.table = sqltoken.Name(terms[last-1].text)
			terms = terms[:last-1]
		}
		terms = append(terms, t)
	}
}

// cutTerms cuts terms before the first of the keywords, or at their end.
func cutTerms(terms []term, keywords ...string) (before, from []term) {
	for i, t := range terms {
		if t.is(keywords...) {
			return terms[:i], terms[i:]
		}
	}
	return terms, nil
}

func hasTerm(terms []term, keywords ...string) bool {
	_, from := cutTerms(terms, keywords...)
	return len(from) > 0
}

func splitTerms(terms []term, separators ...string) (parts [][]term) {
	for {
		part, from := cutTerms(terms, separators...)
		parts = append(parts, part)
		if len(from) == 0 {
			return parts
		}
		terms = from[1:]
	}
}

// trimTerms removes the keywords from the start of terms, if all of them are there.
func trimTerms(terms []term, keywords ...string) (rest []term, found bool) {
	for i, keyword := range keywords {
		if i >= len(terms) || !terms[i].is(keyword) {
			return terms, false
		}
	}
	return terms[len(keywords):], true
}

// matchTerms compares terms with a pattern. Each ? in the pattern stands for one argument, which is returned.
func matchTerms(pattern, terms []term) (args [][]term, ok bool) {
	for _, want := range pattern {
		if want.is("?") {
			var arg []term
			arg, terms = cutTerms(terms, ",")
			args = append(args, arg)
			continue
		}
		if len(terms) == 0 || terms[0].table != want.table || terms[0].text != want.text {
			return nil, false
		}
		inner, ok := matchTerms(want.group, terms[0].group)
		if !ok {
			return nil, false
		}
		args = append(args, inner...)
		terms = terms[1:]
	}
	return args, len(terms) == 0
}

// resultColumn splits an item of a select list. The name is empty for an expression without an alias.
func resultColumn(item []term) (name string, expression []term) {
	switch n := len(item); {
	case n > 2 && item[n-2].is("as"):
		return sqltoken.Name(item[n-1].text), item[:n-2]
	case n == 1 && !item[0].isString():
		return sqltoken.Name(item[0].text), item
	}
	return "", item
}

// stringLiteral returns the text of an expression that is a single string.
func stringLiteral(terms []term) (string, bool) {
	if len(terms) != 1 || !terms[0].isString() {
		return "", false
	}
	return strings.Trim(terms[0].text, "'"), true
}

// A pathStep selects the member of an object that has a label, or else the element of an array at an index.
type pathStep struct {
	label string
	index int
}

var pathStepSyntax = regexp.MustCompile(`^(?:\.(\w+)|\."([^"\\]+)"|\[(\d{1,6})\])`)

// literalPath parses an expression that is a constant JSON path, such as '$.status.podIPs[0].ip'.
func literalPath(terms []term) (steps []pathStep, ok bool) {
	path, _ := stringLiteral(terms)
	path, ok = strings.CutPrefix(path, "$")
	for ok && path != "" {
		match := pathStepSyntax.FindStringSubmatch(path)
		if match == nil {
			return nil, false
		}
		index, _ := strconv.Atoi(match[3]) // 0 for a label
		steps = append(steps, pathStep{match[1] + match[2], index})
		path = path[len(match[0]):]
	}
	return steps, ok
}
