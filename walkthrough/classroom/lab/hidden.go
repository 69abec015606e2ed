package lab

// A submission hides its student's Secret values, and such a value may be a word that grade.sql looks for. Nothing
// shows which text a row of the query has read. So the query runs once more, with other text in place of the hidden
// values. A row is undecided if it changes, or if it fails while the query names a field with hidden text.

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/jmoiron/sqlx"

	"kuberow/internal/base/lazyregexp"
	"kuberow/internal/base/sqltoken"
	"kuberow/internal/base/textmask"
	"kuberow/tables"
	"kuberow/walkthrough/classroom/submission"
	"kuberow/walkthrough/internal/gradeviews"
)

const hiddenReview = "the result may depend on a text in which a Secret's value is hidden"

// markChanged makes each result undecided that another run does not repeat.
func markChanged(results, other []Result) {
	for i, r := range results {
		isSame := func(o Result) bool { return o.Criterion == r.Criterion && o.Passed == r.Passed }
		if !slices.ContainsFunc(other, isSame) {
			results[i].Review = hiddenReview
		}
	}
}

// hiddenPathsSQL returns the paths of the fields that have placeholders.
const hiddenPathsSQL = `
	SELECT fullkey FROM kv, json_tree(iif(instr(kv.value, ?1), kv.value, '{}')) WHERE instr(atom, ?1)
	UNION SELECT 'command' FROM request WHERE instr(command, ?1)`

// markHiddenRows marks the results of grade.sql. It leaves the other text in the database.
func (a *attempt) markHiddenRows(ctx context.Context, db *sqlx.DB, rows []Result) error {
	if len(rows) == 0 {
		return nil
	}
	var paths []string
	if err := db.SelectContext(ctx, &paths, hiddenPathsSQL, submission.PlaceholderStart); err != nil {
		return fmt.Errorf("look for hidden text: %w", err)
	}
	if len(paths) == 0 {
		return nil
	}
	tokens, err := withViews(ctx, db, a.names.Replace(string(a.files["grade.sql"])))
	if err != nil {
		return err
	}
	isNamed := namesField(tokens, paths)
	for i, r := range rows {
		if isNamed && !r.Passed {
			rows[i].Review = hiddenReview
		}
	}
	// Any text would do for a row that fails. One that passes because a word is absent needs a text with that word.
	if err := fillPlaceholders(ctx, db, strings.Join(literalsOf(tokens), " ")); err != nil {
		return err
	}
	other, _ := a.grade(ctx, db) // a query that now fails has read the text, and repeats no row
	markChanged(rows, other)
	return ctx.Err()
}

// withViews returns the tokens of a query, and those of the views that it reads.
func withViews(ctx context.Context, db *sqlx.DB, query string) ([]string, error) {
	var views []struct{ Name, SQL string }
	if err := db.SelectContext(ctx, &views, `SELECT name, sql FROM sqlite_schema WHERE type = 'view'`); err != nil {
		return nil, fmt.Errorf("read the views: %w", err)
	}
	unread := map[string]string{}
	for _, name := range tables.DiagnosisViews() { // they are not stored, and search messages
		unread[name] = "message"
	}
	for _, v := range views {
		unread[v.Name] = v.SQL
	}
	tokens := sqltoken.List(gradeviews.Prepend(query))
	for i := 0; i < len(tokens); i++ {
		name := strings.ToLower(strings.Trim(tokens[i], "\"`[]"))
		tokens = append(tokens, sqltoken.List(unread[name])...)
		delete(unread, name)
	}
	return tokens, nil
}

var (
	// lastName matches the name of a field at the end of its path.
	lastName = lazyregexp.New(`([\w-]+)"?(\[\d+\])*$`)
	// inMap matches a field that a query can read without its name, as one entry of a map.
	inMap = lazyregexp.New(`(\.(?:data|binaryData|annotations))\.`)
)

func namesField(tokens, paths []string) bool {
	text := strings.ToLower(strings.Join(tokens, " "))
	isNamed := func(match []string) bool { return match != nil && strings.Contains(text, strings.ToLower(match[1])) }
	return slices.ContainsFunc(paths, func(path string) bool {
		name := lastName().FindStringSubmatch(path)
		return name == nil || isNamed(name) || isNamed(inMap().FindStringSubmatch(path))
	})
}

// literalsOf leaves out JSON paths.
func literalsOf(tokens []string) (literals []string) {
	for _, token := range tokens {
		if text := strings.Trim(token, "'"); token[0] == '\'' && text != "" && text[0] != '$' {
			literals = append(literals, text)
		}
	}
	slices.Sort(literals)
	return slices.Compact(literals)
}

// fillPlaceholders puts a text in place of the start of each placeholder. Its number stays, so equal values stay
// equal, and others different.
func fillPlaceholders(ctx context.Context, db *sqlx.DB, text string) error {
	text += " "
	for update, with := range map[string]string{
		`UPDATE kv SET value = replace(value, ?1, ?2) WHERE instr(value, ?1)`:            textmask.Quoted(text)[0],
		`UPDATE request SET command = replace(command, ?1, ?2) WHERE instr(command, ?1)`: text,
	} {
		if _, err := db.ExecContext(ctx, update, submission.PlaceholderStart, with); err != nil {
			return fmt.Errorf("replace the hidden text: %w", err)
		}
	}
	return nil
}
