package manifests

import (
	"context"
	"fmt"
	"regexp"
	"strings"

	"github.com/jmoiron/sqlx"
)

const failuresSQL = `
	SELECT printf('Pod %s/%s', c.namespace, c.pod) AS pod,
		printf('%s exited with code %d', c.title, exit_code) || coalesce(': ' || substr(log, -300), '') AS message
	FROM container_crashes AS c LEFT JOIN crash_logs USING (key, container)
	UNION ALL
	SELECT 'Pod ' || substr(key, length('/registry/pods/') + 1), coalesce(message, '') FROM object_conditions
	WHERE key GLOB '/registry/pods/*' AND type = 'PodScheduled' AND status = 'False'`

const outsideSQL = `
	SELECT DISTINCT c.container FROM container_crashes AS c
	JOIN container_log AS l ON l.pod_uid = c.uid AND l.container = c.container
	WHERE instr(CAST(log AS TEXT), 'the outside network is not simulated')`

var logTime = regexp.MustCompile(`[\dT:-]*\.\d{9}Z `)

// Failures explains the pods that crash or have no node. A gap is a cause that the student's own cluster may not have.
func Failures(ctx context.Context, db *sqlx.DB) (findings []Finding, gaps []string, err error) {
	var rows []struct{ Pod, Message string }
	var offline []string
	if err = db.SelectContext(ctx, &rows, failuresSQL); err == nil {
		err = db.SelectContext(ctx, &offline, outsideSQL)
	}
	if err != nil {
		return nil, nil, fmt.Errorf("find the failing pods: %w", err)
	}
	for _, container := range offline {
		gaps = append(gaps, "the container "+container+" needs a host outside the cluster")
	}
	seen := map[string]bool{}
	for _, row := range rows {
		message := strings.Join(strings.Fields(logTime.ReplaceAllString(row.Message, "")), " ")
		if seen[message] { // as for another replica
			continue
		}
		seen[message] = true
		findings = append(findings, newFinding(Failing, row.Pod, message))
		if strings.Contains(row.Message, "node affinity") {
			gaps = append(gaps, row.Pod+" needs a node name or label that the grader's cluster lacks")
		}
	}
	return findings, gaps, nil
}
