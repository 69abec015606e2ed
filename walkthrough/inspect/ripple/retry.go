package ripple

// A repair, such as creating a missing ServiceAccount, is not a recorded cause: a controller merely tries its write
// again. A ripple that may be the repair therefore mentions such a retry, without claiming to have caused it.

import (
	"context"
	"fmt"
	"time"

	"github.com/jmoiron/sqlx"

	"kuberow/internal/base/screen"
)

// retryWindow is a little longer than a controller's longest back-off.
const retryWindow = 70 * time.Second

// repairs are the writes of the ripple ?1 to objects that admission reads. Of those to a quota, the ones that create
// or charge it make no room.
const repairs = `WITH repair AS MATERIALIZED (
	SELECT r.resource, substr(kv.key, length(r.prefix) + 1) AS name, coalesce(kv.value, prev.value) AS json
	FROM request AS q CROSS JOIN kv ON kv.mod_revision = q.revision
		CROSS JOIN resource AS r ON r.prefix = substr(kv.key, 1, 10 + instr(substr(kv.key, 11), '/'))
		LEFT JOIN kv AS prev ON prev.id = kv.prev_id
	WHERE q.origin = ?1 AND json_valid(json) AND CASE r.resource
		WHEN 'resourcequotas' THEN kv.version <> 1 AND q.agent <> 'kube-apiserver'
		WHEN 'namespaces' THEN kv.version > 1
		ELSE r.resource IN ('limitranges', 'serviceaccounts', 'priorityclasses', 'runtimeclasses')
			OR r.resource GLOB '*webhookconfigurations' OR r.resource GLOB '*admissionpolic*'
	END)`

// mayBeRepaired is true if one of the repairs concerns blocked, the row of a new object or of its workload. It does if
// it governs that namespace, if the object names it, or if the API server named it when it rejected a creation there.
const mayBeRepaired = `EXISTS (
	SELECT * FROM repair, json_each(json_array(blocked.value ->> '$.metadata.namespace')) AS namespace
	WHERE CASE
		WHEN resource = 'namespaces' THEN name = namespace.value
		WHEN resource IN ('resourcequotas', 'limitranges') THEN name GLOB namespace.value || '/*'
		WHEN resource = 'serviceaccounts' THEN name = namespace.value || '/' || coalesce(
			blocked.value ->> '$.spec.serviceAccountName', blocked.value ->> '$.spec.template.spec.serviceAccountName',
			'default')
		WHEN resource GLOB '*classes' THEN instr(blocked.value, 'ClassName":' || json_quote(name))
		ELSE EXISTS (SELECT * FROM kv AS e
			WHERE e.key BETWEEN '/registry/events/' || namespace.value || '/'
					AND '/registry/events/' || namespace.value || '0'
				AND instr(e.value, '"reason":"FailedCreate"') AND (instr(e.value, quote(name)) OR EXISTS (
					SELECT * FROM json_each(repair.json, '$.webhooks') AS hook
					WHERE instr(e.value, 'webhook \"' || (hook.value ->> 'name') || '\"'))))
	END)`

const retriedSQL = repairs + `
	SELECT q.revision, q.agent, q.step
	FROM request AS command CROSS JOIN request AS q CROSS JOIN kv AS blocked ON blocked.mod_revision = q.revision
	WHERE command.revision = ?1 AND q.revision > ?1 AND q.origin < ?1
		AND q.session = 'reason:retry' AND q.at <= command.at + ?2
		AND q.agent <> 'kube-apiserver' -- which charges a quota for the retried write
		AND iif(json_valid(blocked.value), ` + mayBeRepaired + `, 0)
	ORDER BY q.revision LIMIT 1`

// awaitsRetrySQL looks for a ReplicaSet that still cannot create pods, soon after the command. The controllers of other
// workloads do not record that in their status.
const awaitsRetrySQL = repairs + `
	SELECT EXISTS (SELECT * FROM request AS command CROSS JOIN live CROSS JOIN kv AS blocked ON blocked.id = live.id
		WHERE command.revision = ?1
			AND (SELECT at FROM request WHERE id = (SELECT max(id) FROM request)) <= command.at + ?2
			AND live.key GLOB '/registry/replicasets/*'
			AND iif(instr(blocked.value, '"ReplicaFailure"') AND json_valid(blocked.value), ` + mayBeRepaired + `, 0))`

// Aftermath returns a clause about the ripple's refused writes. Without any, it is about a failed write that a
// controller retried after the command, or will retry. It returns "" if there is none.
func (r *Ripple) Aftermath(ctx context.Context, db sqlx.QueryerContext) (string, error) {
	if clause, err := r.refused(ctx, db); clause != "" || err != nil {
		return clause, err
	}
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
