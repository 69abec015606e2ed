package sqlquery

import "strings"

// WithoutRows returns a script whose SELECT statements are compiled but compute no row. The other statements stay,
// because a later one may need what they create.
func WithoutRows(script string) string {
	statements := Split(script)
	for i, statement := range statements {
		if IsSelect(statement) {
			statements[i] = "SELECT * FROM (" + statement + ") LIMIT 0"
		}
	}
	return strings.Join(statements, ";\n")
}
