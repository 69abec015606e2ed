package sqlquery

import (
	"regexp"
	"strings"

	"kuberow/internal/base/sqltoken"
)

// Split returns the statements of a script, without their semicolons and the comments around them.
// The last statement needs no semicolon.
func Split(script string) []string {
	statements, _ := split(script)
	return statements
}

// Complete reports whether a script ends outside of any statement or comment.
func Complete(script string) bool {
	_, complete := split(script)
	return complete
}

var createTrigger = regexp.MustCompile(`(?i)^(EXPLAIN (QUERY PLAN )?)?CREATE (TEMP |TEMPORARY )?TRIGGER `)

func split(script string) (statements []string, complete bool) {
	var words []string // of the current statement
	var start, end int
	inComment := false
	for token, rest := sqltoken.Cut(script); token != ""; token, rest = sqltoken.Cut(rest) {
		at := len(script) - len(rest) - len(token)
		switch {
		case sqltoken.IsComment(token):
			inComment = token[0] == '/' && !strings.HasSuffix(token[2:], "*/")
		case token != ";" || inTrigger(words):
			if len(words) == 0 {
				start = at
			}
			words = append(words, token)
			end = at + len(token)
		case len(words) > 0:
			statements = append(statements, script[start:end])
			words = words[:0]
		}
	}
	if len(words) > 0 {
		return append(statements, script[start:end]), false
	}
	return statements, !inComment
}

// inTrigger reports whether words are a CREATE TRIGGER whose body has not reached "; END".
func inTrigger(words []string) bool {
	n := len(words)
	return createTrigger.MatchString(strings.Join(words[:min(n, 7)], " ")) &&
		(words[n-2] != ";" || !strings.EqualFold(words[n-1], "END"))
}

// IsSelect reports whether a statement is a SELECT or VALUES, possibly after a WITH clause.
func IsSelect(statement string) bool {
	depth := 0
	with := false
	for _, token := range sqltoken.Code(statement) {
		switch word := strings.ToUpper(token); {
		case word == "(":
			depth++
		case word == ")":
			depth--
		case depth > 0:
		case word == "WITH":
			with = true
		case word == "SELECT", word == "VALUES":
			return true
		case !with, word == "INTO", word == "UPDATE", word == "DELETE":
			return false
		}
	}
	return false
}
