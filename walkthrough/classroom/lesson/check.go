package lesson

import (
	"context"
	"database/sql"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/jmoiron/sqlx"

	"kuberow/internal/base/screen"
	"kuberow/walkthrough/inspect/ripple"
	"kuberow/walkthrough/internal/sqlquery"
)

// Facts. A check asks the student's database for a row. That an SQL statement fails is the author's fault, never the student's.

// patience is how long the facts may take to ask for, and what was typed to settle.
const patience = 5 * time.Minute

// checkTimeout bounds one evaluation of all checks.
const checkTimeout = time.Minute

// fact is what is known of a check.
type fact struct {
	true   bool
	sees   string // what is there instead
	origin int64  // of the command line that made it true; 0 for the beginning
}

// ask looks at all facts. The first that fails is the error.
func (a *Attempt) ask(ctx context.Context) ([]fact, error) {
	ctx, cancel := context.WithTimeout(ctx, checkTimeout)
	defer cancel()
	facts := make([]fact, len(a.Checks))
	for i, c := range a.Checks {
		var err error
		if facts[i], err = a.evaluate(ctx, c); err != nil {
			return nil, fmt.Errorf("%s: %w", c.Fact, err)
		}
	}
	return facts, nil
}

// evaluate runs a check's query, and its command only if the query found a row.
func (a *Attempt) evaluate(ctx context.Context, c check) (f fact, err error) {
	f.true = true
	if c.SQL != "" {
		_, f.true, err = a.cell(ctx, c.SQL)
	}
	if err == nil && f.true && c.Run != "" {
		f, err = a.runCheck(ctx, c)
	}
	if err == nil && !f.true && c.Sees != "" {
		var seen string
		seen, _, err = a.cell(ctx, c.Sees)
		if seen != "" && f.sees != "" {
			seen += "; "
		}
		f.sees = seen + f.sees
	}
	return f, err
}

// needsPod matches the commands that would wait for a minute if a workload has no pods.
var needsPod = regexp.MustCompile(`^kubectl( -n \S+)? (exec|logs) `)

func (a *Attempt) runCheck(ctx context.Context, c check) (fact, error) {
	line := needsPod.ReplaceAllString(a.names.ReplaceContext(ctx, c.Run), "${0}--pod-running-timeout=1s ")
	output, status, err := a.Desk.Type(ctx, line)
	if err != nil {
		return fact{}, err
	}
	if status != 0 && needsPod.MatchString(line) && strings.Contains(output, "timed out waiting for the condition") {
		return fact{sees: "no pod"}, nil // even for a command that must fail, because it never ran
	}
	pattern, err := regexp.Compile(a.names.ReplaceContext(ctx, c.Output))
	if err != nil {
		return fact{}, err
	}
	matches := pattern.MatchString(output)
	output, _, _ = strings.Cut(output, "command terminated with exit code") // added by kubectl exec
	switch {
	case (status != 0) != c.Fails:
		return fact{sees: describeExit(output, status)}, nil
	case !matches:
		return fact{sees: describeOutput(output, pattern)}, nil
	}
	return fact{true: true}, nil
}

// cell gives the first cell that a query finds, in the file of one member or another: not all that one knows the others do.
func (a *Attempt) cell(ctx context.Context, query string) (text string, found bool, err error) {
	query = a.names.ReplaceContext(ctx, query)
	if err := a.names.Err(); err != nil {
		return "", false, err
	}
	for _, db := range a.Desk.Databases() {
		var row []any
		err := sqlquery.Read(ctx, db.DB, query, sqlquery.Limits{Rows: 1}, func(rows *sql.Rows) (err error) {
			if row = nil; rows.Next() {
				row, err = sqlx.SliceScan(rows)
			}
			return err
		})
		if err == nil && row == nil {
			continue
		}
		if err != nil || row[0] == nil {
			return "", err == nil, err
		}
		return showWhitespace(fmt.Sprint(row[0])), true, nil
	}
	return "", false, nil
}

// judge says which facts have changed, and after a line that wrote also what is missing.
func (a *Attempt) judge(ctx context.Context) (string, error) {
	now, err := a.ask(ctx)
	if err != nil {
		return "", err
	}
	origin, wrote, err := a.lastWrite(ctx)
	if err != nil {
		return "", err
	}
	var b strings.Builder
	lost := -1 // the last fact that was just said to be false
	for i, was := range a.facts {
		now[i].origin = was.origin
		switch name := a.names.Replace(a.Checks[i].Fact); {
		case now[i].true && !was.true:
			if origin > a.exerciseStart { // an edit on a node has no write of its own
				now[i].origin = origin
			}
			b.WriteString(a.labeled(screen.Good, "now true:", name))
		case was.true && !now[i].true:
			b.WriteString(a.labeled(screen.Missing, "no longer true:", name))
			lost = i
		}
	}
	a.facts = now
	if a.solved { // what is tried afterwards takes nothing away: the debrief may even ask for it
		return "", nil
	}
	first := a.missing()
	if first < 0 {
		a.solved = true
		end, err := a.end(ctx)
		return b.String() + end, err
	}
	if wrote && first != lost {
		b.WriteString(a.notYet(first))
	}
	return b.String(), nil
}

// notYet says what is missing, and what is there instead.
func (a *Attempt) notYet(i int) string {
	if a.on.Browser {
		return ""
	}
	const label = "not yet:"
	text := a.labeled(screen.Missing, label, a.names.Replace(a.Checks[i].Fact))
	if sees := a.facts[i].sees; sees != "" {
		text += wrapWhole(sees, len(label)+1, a.on.Width) + "\n"
	}
	return text
}

// labeled wraps text to the right of a colored label. A browser gets nothing, because its page lists the checks.
func (a *Attempt) labeled(color, label, text string) string {
	if a.on.Browser {
		return ""
	}
	text = screen.Wrap(text, strings.Repeat(" ", len(label)+1), a.on.Width)
	return a.on.Paint(color, label) + " " + strings.TrimLeft(text, " ") + "\n"
}

// missing is the first fact that is false; -1 when none is.
func (a *Attempt) missing() int {
	return slices.IndexFunc(a.facts, func(f fact) bool { return !f.true })
}

// end shows the debrief. A terminal first gets the ripples of the lines that made a fact true, which a page has drawn.
func (a *Attempt) end(ctx context.Context) (string, error) {
	var b strings.Builder
	b.WriteString("\n" + a.on.Paint(screen.Strong, "Solved.") + "\n\n")
	b.WriteString(a.prose(a.Debrief))
	b.WriteString(a.on.Markdown(a.Can))
	var origins []int64
	for _, f := range a.facts {
		if f.origin > 0 && !a.on.Browser {
			origins = append(origins, f.origin)
		}
	}
	if len(origins) > 0 {
		b.WriteString("Your commands caused these writes:\n\n")
	}
	slices.Sort(origins)
	for _, origin := range slices.Compact(origins) {
		rows, err := ripple.Read(ctx, a.Desk.Database(), origin)
		if err != nil {
			return "", err
		}
		if err := ripple.Print(ctx, a.Desk.Database(), ripple.Fold(rows), ripple.Options{Width: a.on.Width, Color: a.on.Color, Lines: 14}, &b); err != nil {
			return "", err
		}
		b.WriteString("\n")
	}
	if a.whenSolved != nil {
		b.WriteString(a.on.Markdown(a.whenSolved()))
	}
	return b.String(), nil
}
