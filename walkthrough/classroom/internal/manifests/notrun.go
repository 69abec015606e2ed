package manifests

import (
	"context"
	"fmt"
	"strings"

	"github.com/jmoiron/sqlx"
)

const notRunSQL = `
	SELECT DISTINCT c.value ->> 'image' AS image, coalesce(e.value ->> 'message', '') AS message
	FROM kv AS e,
		json_each((SELECT value -> 'spec' FROM kv WHERE value IS NOT NULL AND mod_revision < e.mod_revision
			AND key = printf('/registry/pods/%s/%s',
				e.value ->> '$.involvedObject.namespace', e.value ->> '$.involvedObject.name')
			ORDER BY mod_revision DESC)) AS list,
		json_each(iif(list.key IN ('containers', 'initContainers'), list.value, '[]')) AS c
	WHERE e.key GLOB '/registry/events/*' AND e.value ->> 'reason' = 'NotSimulated'
		AND e.mod_revision > (SELECT revision FROM lab)
		AND instr(e.value ->> '$.involvedObject.fieldPath', printf('{%s}', c.value ->> 'name'))`

// NotSimulated quotes the simulator's events since the lab's setup, including those of pods that no longer exist.
func NotSimulated(ctx context.Context, db *sqlx.DB) (findings []Finding, err error) {
	var events []struct{ Image, Message string }
	if err := db.SelectContext(ctx, &events, notRunSQL); err != nil {
		return nil, fmt.Errorf("read the simulator's events: %w", err)
	}
	for _, e := range events {
		message := strings.Replace(e.Message, "image "+e.Image, "image", 1) // the subject names it
		findings = append(findings, NewFinding(NotRun, e.Image, message))
	}
	return findings, nil
}
