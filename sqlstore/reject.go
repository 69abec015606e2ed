package sqlstore

// RAISE(ABORT) leaves no trace, and sqlite3 continues with the next statement, so the DELETE of a failed rename would
// commit. A trigger therefore first inserts a proposal with the error and without a key, and then uses RAISE(FAIL),
// which keeps that row. The triggers of proposal.sql withdraw the statement's other rows, and hold back deletions.

import (
	"fmt"
	"regexp"
	"strings"
)

var raiseFail = regexp.MustCompile(`RAISE\(FAIL,\s*('(?:[^']|'')*')\)`)

// Reject returns a trigger's statements that record and raise the first error of some checks. A check is an expression,
// or a SELECT of one value, that is NULL or RAISE(FAIL, 'message'). command is an expression for the column command.
func Reject(command string, checks ...string) string {
	var reasons []string
	for _, check := range checks {
		reasons = append(reasons, "("+strings.Trim(check, "; \n")+")")
	}
	reason := reasons[0]
	if len(reasons) > 1 {
		reason = "coalesce(\n  " + strings.Join(reasons, ",\n  ") + ")"
	}
	// Before SQLite 3.47, the message of RAISE must be a literal.
	raises := raiseFail.FindAllStringSubmatch(reason, -1)
	raise := raises[0][0]
	if len(raises) > 1 {
		raise = "CASE (SELECT error FROM proposal WHERE id = last_insert_rowid())"
		for _, r := range raises {
			raise += fmt.Sprintf("\n    WHEN %s THEN %s", r[1], r[0])
		}
		raise += " END"
	}
	// Without the LIMIT, SQLite would compile the checks twice.
	return fmt.Sprintf("INSERT INTO proposal (command, key, error) SELECT %s, '', e FROM (SELECT %s AS e LIMIT 1)"+
		" WHERE e NOT NULL; SELECT %s WHERE changes();", command, raiseFail.ReplaceAllString(reason, "$1"), raise)
}

// AbortOnReject creates the temporary trigger abort_on_reject, with which a rejected statement leaves no row. It is for
// a client that knows where its transactions end, and holds back their deletions itself.
const AbortOnReject = `CREATE TEMP TRIGGER abort_on_reject BEFORE INSERT ON main.proposal
	WHEN NEW.key = '' AND NEW.error IS NOT NULL BEGIN SELECT RAISE(ABORT, NEW.error); END`
