package ripple

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"github.com/jmoiron/sqlx"

	"kuberow/internal/base/screen"
	"kuberow/tables"
	"kuberow/walkthrough/inspect/redact"
)

// Refusal is a row of refused_write.
type Refusal struct {
	Row             // only its author, verb and object are set
	Resource string `db:"resource"` // with the subresource
	Message  string `db:"message"`
	Count    int    `db:"count"`
	Open     bool   `db:"open"` // it is in the view open_refusals
}

// longestQuote keeps a message in a summary to a few lines.
const longestQuote = 400

// readRefusals returns the rows of refused_write, as r, that satisfy a condition. Those of Events come last, because
// they mostly report another failure.
func readRefusals(ctx context.Context, db sqlx.QueryerContext, condition string, args ...any) ([]Refusal, error) {
	var all []Refusal
	err := sqlx.SelectContext(ctx, db, &all, `
		SELECT r.user, r.agent, r.command, r.verb, r.cause_revision <> 0 AS step, r.impersonator <> '' AS impersonated,
			r.resource, r.message, r.count, printf('%s%s', nullif(r.namespace, '') || '/', r.name) AS object,
			EXISTS (SELECT * FROM `+tables.OpenRefusals()+` AS o WHERE o.id = r.id) AS open
		FROM refused_write AS r WHERE `+condition+` ORDER BY NOT open, r.resource = 'events', r.id`, args...)
	if err != nil {
		return nil, fmt.Errorf("read the refused writes: %w", err)
	}
	for i := range all { // before a message is shortened, which could split a value
		all[i].Message = redact.SharedText(ctx, all[i].Message)
		all[i].Command = redact.SharedText(ctx, redact.Command(all[i].Command))
	}
	return all, nil
}

// ofCommand selects the refusals in the ripple ?1. If the command's first write was refused, only its session tells.
const ofCommand = `(r.origin = ?1 OR r.origin = 0 AND r.session <> ''
	AND (r.user, r.session) = (SELECT user, session FROM request WHERE revision = ?1))`

// Refusals returns all writes of a ripple that were refused.
func Refusals(ctx context.Context, db sqlx.QueryerContext, origin int64) ([]Refusal, error) {
	return readRefusals(ctx, db, ofCommand, origin)
}

// RefusedAfter returns the refusals of the commands after a ripple that changed nothing.
func RefusedAfter(ctx context.Context, db sqlx.QueryerContext, origin int64) ([]Refusal, error) {
	return readRefusals(ctx, db, `r.id = (SELECT id FROM refused_write AS r
		WHERE command <> '' AND origin = 0 AND after_revision >= ?1 AND `+ofCommand+` IS NOT 1
		ORDER BY after_revision DESC, at DESC, id DESC LIMIT 1)`, origin)
}

// RefusalsAbout returns the open refusals of writes to an object, to those that it owns, and to those that either was to own.
func RefusalsAbout(ctx context.Context, db sqlx.QueryerContext, key string) ([]Refusal, error) {
	const family = `(SELECT ?1 UNION ALL SELECT owner.key FROM live JOIN owner USING (uid) WHERE live.key = ?1)`
	return readRefusals(ctx, db, `(r.key IN `+family+`
		OR r.owner_uid IN (SELECT uid FROM live WHERE key IN `+family+` AND uid <> '')) AND open`, key)
}

// refused returns a clause about the refusals that stopped a ripple, or delayed it by more than a second.
func (r *Ripple) refused(ctx context.Context, db sqlx.QueryerContext) (string, error) {
	all, err := readRefusals(ctx, db, ofCommand+` AND (open OR r.code NOT IN (404, 409) AND r.at - r.first_at > 1e9)`,
		r.Origin)
	if len(all) == 0 {
		return "", err
	}
	clause := all[0].Clause(longestQuote)
	if more := len(all) - 1; more > 0 {
		clause += fmt.Sprintf(" (and %s; see kuberow ripple --all %d)", screen.Count(more, "other refusal"), r.Origin)
	}
	return clause, nil
}

// Clause says who could not do what, and why, in at most so many characters of the message; 0 is any number.
func (f *Refusal) Clause(quote int) string {
	resource, part, _ := strings.Cut(f.Resource, "/")
	object := strings.TrimPrefix(resource+"/"+f.Object, "/")
	if part != "" {
		object = "the " + part + " of " + object
	}
	clause := fmt.Sprintf("the API server refused to let %s %s %s", cmp.Or(f.Writer(), f.User), f.Verb, object)
	if f.Count > 1 {
		clause += fmt.Sprintf(", %d times", f.Count)
	}
	if !f.Open {
		clause = "for a while, " + clause
	}
	return screen.Plain(clause + ": " + screen.Cut(strings.TrimSuffix(f.Message, "."), quote))
}

// Sentence is the whole Clause as a sentence.
func (f *Refusal) Sentence() string { return asSentence(f.Clause(0)) }

func asSentence(clause string) string {
	if clause == "" {
		return ""
	}
	return strings.ToUpper(clause[:1]) + clause[1:] + "."
}
