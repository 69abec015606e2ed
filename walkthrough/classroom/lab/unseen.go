package lab

import (
	"fmt"
	"slices"
	"strings"

	"kuberow/internal/base/sqltoken"
)

// unseen maps tables and views that have rows in a running cluster to what a submission lacks for them.
var unseen = map[string]string{
	"container_log":       "logs",
	"volume_file":         "files",
	"api_request":         "record of reads or rejected requests",
	"refused_write":       "record of reads or rejected requests",
	"open_refusals":       "record of reads or rejected requests",
	"permissions_used":    "record of reads or rejected requests",
	"permissions_unused":  "record of reads or rejected requests",
	"permissions_missing": "record of reads or rejected requests",
	"raft_log":            "Raft log",
	"raft_lab":            "Raft state",
	"raft_member":         "Raft state",
	"raft_progress":       "Raft state",
	"raft_state":          "Raft state",
	"raft_status":         "Raft state",
}

// unseenNotes explains why a query that works on the author's cluster may not work on a submission. A table is
// reported even if no test failed, because a criterion that looks for the absence of a row would always pass.
func (l *Lab) unseenNotes(failed bool) string {
	var notes strings.Builder
	for _, file := range []string{"grade.sql", "check.sql"} {
		tokens := sqltoken.List(strings.ToLower(string(l.files[file])))
		for i, token := range tokens {
			if token[0] != '\'' { // a word inside a string is no table
				tokens[i] = sqltoken.Name(token)
			}
		}
		slices.Sort(tokens)
		tokens = slices.Compact(tokens)
		for _, token := range tokens {
			if missing, found := unseen[token]; found {
				fmt.Fprintf(&notes, "Note: %s reads %s, but a submission has no %s.\n", file, token, missing)
			}
		}
		if failed && slices.ContainsFunc(tokens, namesSecrets) {
			fmt.Fprintf(&notes, "Note: %s sees Secret values as hashes. Compare with a Secret from the setup.\n", file)
		}
	}
	if notes.Len() == 0 {
		return ""
	}
	return "\n" + notes.String() + "See \"What a grader can see\" in kuberow docs writing-labs.\n"
}

func namesSecrets(token string) bool {
	word := strings.Trim(token, "'")
	return word == "secret" || word == "secrets" || strings.HasPrefix(token, "'") && strings.Contains(word, "/secrets/")
}
