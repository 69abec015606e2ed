package refusals

import (
	"context"
	"errors"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"kuberow/sqlstore"
)

const (
	maxText = 400 // bytes of each text that a client chooses, apart from the message

	// keptBytes bounds the table. Trimming reads all of it, so it waits until trimStep bytes have been added.
	keptBytes = 4 << 20
	trimStep  = keptBytes / 8

	// rowOverhead stands for a row's numbers and SQLite's own bytes.
	rowOverhead = 120
)

var errTooFast = errors.New("they arrive faster than they can be recorded")

// identity is what a repeat has in common with an earlier refusal. The table compares the origin in place of the cause.
type identity struct {
	user, agent, command, verb            string
	key, group, resource, namespace, name string
	message                               string
	code                                  int32
	cause, origin                         int64
}

type row struct {
	identity
	impersonator, session, owner, reason string
	count, firstAt, at, after            int64
}

func newRow(w *Write, status *metav1.Status) *row {
	q := &w.Request
	r := &row{
		identity: identity{
			user: q.User, agent: q.Agent, command: q.Command, verb: q.Verb,
			key: w.Key, group: w.Group, resource: w.Resource, namespace: w.Namespace, name: w.Name,
			message: w.Message(status), code: status.Code, cause: q.Cause.Revision, origin: q.Origin,
		},
		impersonator: q.Impersonator, session: q.Session, owner: w.Owner, reason: string(status.Reason),
		count: 1, firstAt: q.At, at: q.At, after: w.After,
	}
	for _, text := range r.texts() {
		*text = clip(*text, maxText)
	}
	return r
}

func (r *row) texts() []*string {
	return []*string{
		&r.user, &r.agent, &r.command, &r.verb, &r.key, &r.group, &r.resource, &r.namespace, &r.name,
		&r.impersonator, &r.session, &r.owner, &r.reason,
	}
}

// bytes counts each text twice, because the index has most of them too. trim does the same.
func (r *row) bytes() int {
	n := len(r.message)
	for _, text := range r.texts() {
		n += len(*text)
	}
	return 2*n + rowOverhead
}

// clip returns a copy, so that a queued row does not keep a long request in memory.
func clip(text string, limit int) string {
	if len(text) > limit {
		text = text[:limit] + "…"
	}
	return strings.Clone(strings.ToValidUTF8(text, ""))
}

// A cause that is compacted by now has no origin.
const upsert = `INSERT INTO refused_write (first_at, at, count, after_revision, user, impersonator, agent, command, session,
		verb, key, api_group, resource, namespace, name, owner_uid, code, reason, message, cause_revision, origin)
	VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?20,
		coalesce((SELECT origin FROM request WHERE revision = ?20), ?21))
	ON CONFLICT DO UPDATE SET count = count + excluded.count, at = max(at, excluded.at),
		after_revision = max(after_revision, excluded.after_revision), session = excluded.session,
		impersonator = excluded.impersonator, owner_uid = excluded.owner_uid`

// trim deletes the rows that were repeated longest ago.
const trim = `DELETE FROM refused_write WHERE id IN (
	SELECT id FROM (
		SELECT id, sum(? + 2 * octet_length(user || impersonator || agent || command || session || verb || key || api_group
			|| resource || namespace || name || owner_uid || reason || message)) OVER (ORDER BY at DESC, id DESC) AS bytes
		FROM refused_write)
	WHERE bytes > ?)`

func store(ctx context.Context, db sqlstore.Execer, rows []*row, trims bool) error {
	for _, r := range rows {
		_, err := db.ExecContext(ctx, upsert, r.firstAt, r.at, r.count, r.after,
			r.user, r.impersonator, r.agent, r.command, r.session, r.verb,
			r.key, r.group, r.resource, r.namespace, r.name, r.owner, r.code, r.reason, r.message, r.cause, r.origin)
		if err != nil {
			return err
		}
	}
	if !trims {
		return nil
	}
	_, err := db.ExecContext(ctx, trim, rowOverhead, keptBytes-trimStep)
	return err
}
