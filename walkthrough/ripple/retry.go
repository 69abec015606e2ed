package ripple

// A repair, such as creating a missing ServiceAccount, is not a recorded cause: a controller merely tries its write
// again. The repair's ripple therefore mentions such a retry, without claiming to have caused it.

import (
	"context"
	"fmt"
	"time"

	"github.com/jmoiron/sqlx"

	"kuberow/internal/base/screen"
)

// retryWindow is a little longer than a controller's longest back-off.
const retryWindow = 70 * time.Second

const retriedSQL = `
	SELECT q.revision, q.agent, q.step FROM request AS command CROSS JOIN request AS q
	WHERE command.revision = ?1 AND q.revision > ?1 AND q.origin < ?1
		AND q.session = 'reason:retry' AND q.at <= command.at + ?2
		AND q.agent <> 'kube-apiserver' -- which charges a quota for the retried write
	ORDER BY q.revision LIMIT 1`

// awaitsRetrySQL looks for a ReplicaSet that still cannot create pods, soon after the command. The controllers of other
// workloads do not record that in their status.
const awaitsRetrySQL = `
	SELECT EXISTS (SELECT * FROM request AS command CROSS JOIN live
		WHERE command.revision = ?1
			AND (SELECT at FROM request WHERE id = (SELECT max(id) FROM request)) <= command.at + ?2
			AND live.key GLOB '/registry/replicasets/*'
			AND instr((SELECT value FROM kv WHERE key = live.key ORDER BY mod_revision DESC), '"ReplicaFailure"'))`

// Aftermath returns a clause about a failed write that a controller retried after the command, or will retry.
// It returns "" if there is none.
func (r *Ripple) Aftermath(ctx context.Context, db sqlx.QueryerContext) (string, error) {
	var retried []Row
	var waits bool
	err := sqlx.SelectContext(ctx, db, &retried, retriedSQL, r.Origin, int64(retryWindow))
	if err == nil && len(retried)+len(r.Others) == 0 {
		err = sqlx.GetContext(ctx, db, &waits, awaitsRetrySQL, r.Origin, int64(retryWindow))
	}
	switch {
	case err != nil:
		return "", fmt.Errorf("find the retries after revision %d: %w", r.Origin, err)
	case len(retried) > 0:
		return fmt.Sprintf("soon afterward, %s retried a failed write and succeeded (revision %d)",
			screen.Plain(retried[0].Writer()), retried[0].Revision), nil
	case waits:
		return "nothing has followed yet, but a ReplicaSet that could not create pods will retry within a minute", nil
	}
	return "", nil
}
