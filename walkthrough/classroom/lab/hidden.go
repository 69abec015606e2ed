package lab

// A submission hides its student's Secret values in messages, and such a value may be a word that grade.sql looks for.
// Nothing shows which text a row of the query has read. So the query runs again with guesses in place of the hidden
// values, and a row that changes is undecided. Guesses miss what a query computes, so a row that failed is also
// undecided if the query names a field with hidden text.

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/jmoiron/sqlx"

	"kuberow/internal/base/lazyregexp"
	"kuberow/tables"
	"kuberow/walkthrough/classroom/submission"
	"kuberow/walkthrough/internal/gradeviews"
	"kuberow/walkthrough/internal/sqlquery"
)

const hiddenReview = "the result may depend on a message in which a Secret's value is hidden"

// maxGuesses bounds the runs of the query. With more, all of its rows are undecided.
const maxGuesses = 50

// markChanged makes each result undecided that another run does not repeat.
func markChanged(results, other []Result) {
	for i, r := range results {
		isSame := func(o Result) bool { return o.Criterion == r.Criterion && o.Passed == r.Passed }
		if !slices.ContainsFunc(other, isSame) {
			results[i].Review = hiddenReview
		}
	}
}

// A hiddenText is a message or command line with placeholders, and the path of its field.
type hiddenText struct{ Path, Text string }

const hiddenTextsSQL = `
	SELECT fullkey AS path, atom AS text FROM kv, json_tree(iif(instr(kv.value, ?1), kv.value, '{}')) WHERE instr(atom, ?1)
	UNION SELECT 'command', command FROM request WHERE instr(command, ?1)`

// markHiddenRows marks the results of grade.sql. It leaves its last guess in the database.
func (a *attempt) markHiddenRows(ctx context.Context, db *sqlx.DB, rows []Result) error {
	if len(rows) == 0 {
		return nil
	}
	var hidden []hiddenText
	if err := db.SelectContext(ctx, &hidden, hiddenTextsSQL, submission.PlaceholderStart); err != nil {
		return fmt.Errorf("look for hidden text: %w", err)
	}
	if len(hidden) == 0 {
		return nil
	}
	query := a.names.Replace(string(a.files["grade.sql"]))
	whole, err := withViews(ctx, db, query)
	if err != nil {
		return err
	}
	isNamed := namesField(whole, hidden)
	guesses := append(fittingGuesses(query, hidden, isNamed), guess{others: strings.Join(literalsOf(whole), " ")})
	for i, r := range rows {
		if isNamed && !r.Passed || len(guesses) > maxGuesses {
			rows[i].Review = hiddenReview
		}
	}
	return a.tryGuesses(ctx, db, guesses, rows)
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
	tokens := sqlquery.Tokens(gradeviews.Prepend(query))
	for i := 0; i < len(tokens); i++ {
		name := strings.ToLower(strings.Trim(tokens[i], "\"`[]"))
		tokens = append(tokens, sqlquery.Tokens(unread[name])...)
		delete(unread, name)
	}
	return tokens, nil
}

// lastName matches the name of a field at the end of its path.
var lastName = lazyregexp.New(`([\w-]+)"?(\[\d+\])*$`)

func namesField(tokens []string, hidden []hiddenText) bool {
	text := strings.ToLower(strings.Join(tokens, " "))
	return slices.ContainsFunc(hidden, func(h hiddenText) bool {
		m := lastName().FindStringSubmatch(h.Path)
		return m == nil || strings.Contains(text, strings.ToLower(m[1]))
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

// A guess has values for some placeholders, and optionally one for all others.
type guess struct {
	values map[string]string
	others string
}

// fittingGuesses returns the guesses with which a message would equal a literal of the query, or start or end as a
// pattern does. A wildcard stays in them, where it matches itself. A query that does not name the field can find the
// ends of a message only by the quotes in its JSON.
func fittingGuesses(query string, hidden []hiddenText, isNamed bool) (guesses []guess) {
	seen := map[string]bool{}
	add := func(g guess) {
		if key := fmt.Sprint(g); !seen[key] && (g.values != nil || strings.Trim(g.others, "%*") != "") {
			seen[key] = true
			guesses = append(guesses, g)
		}
	}
	for _, literal := range literalsOf(sqlquery.Tokens(query)) {
		if !isNamed && !strings.Contains(literal, `"`) {
			continue
		}
		for text := range strings.SplitSeq(literal, `"`) {
			for _, h := range hidden {
				add(guess{values: submission.Fit(h.Text, text)})
			}
			if strings.ContainsAny(text, "%*") {
				words := strings.Fields(text)
				add(guess{others: words[0]})
				add(guess{others: words[len(words)-1]})
			}
		}
	}
	return guesses
}

// fill replaces the placeholders in a text, which may be JSON.
func (g guess) fill(text string, isJSON bool) string {
	return submission.Placeholder().ReplaceAllStringFunc(text, func(placeholder string) string {
		value := cmp.Or(g.values[placeholder], g.others, placeholder)
		if !isJSON {
			return value
		}
		quoted, _ := json.Marshal(value) // cannot fail for a string
		return string(quoted[1 : len(quoted)-1])
	})
}

func (a *attempt) tryGuesses(ctx context.Context, db *sqlx.DB, guesses []guess, rows []Result) error {
	var originals []struct {
		ID       int64
		Text     string
		IsObject bool `db:"is_object"`
	}
	err := db.SelectContext(ctx, &originals, `SELECT id, value AS text, 1 AS is_object FROM kv WHERE instr(value, ?1)
		UNION ALL SELECT id, command, 0 FROM request WHERE instr(command, ?1)`, submission.PlaceholderStart)
	if err != nil {
		return fmt.Errorf("read the hidden text: %w", err)
	}
	for _, g := range guesses {
		if !slices.ContainsFunc(rows, func(r Result) bool { return !r.undecided() }) {
			break
		}
		for _, o := range originals {
			update := `UPDATE request SET command = ? WHERE id = ?`
			if o.IsObject {
				update = `UPDATE kv SET value = ? WHERE id = ?`
			}
			if _, err := db.ExecContext(ctx, update, g.fill(o.Text, o.IsObject), o.ID); err != nil {
				return fmt.Errorf("guess the hidden text: %w", err)
			}
		}
		guessed, _ := a.grade(ctx, db) // a query that now fails has read the text, and repeats no row
		markChanged(rows, guessed)
	}
	return ctx.Err()
}
