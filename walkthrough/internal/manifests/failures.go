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
	WHERE key GLOB '/registry/pods/*' AND type = 'PodScheduled' AND status = 'False'
	UNION ALL
	SELECT printf('Pod %s/%s', c.namespace, c.pod), coalesce(e.message, c.message)
	FROM unhealthy_containers AS c LEFT JOIN object_events AS e ON e.uid = c.uid AND e.reason = 'FailedMount'
	WHERE c.reason NOT IN ('CrashLoopBackOff', 'RunContainerError') AND coalesce(e.message, c.message) IS NOT NULL`

const outsideSQL = `
	SELECT DISTINCT c.container FROM container_crashes AS c
	JOIN container_log AS l ON l.pod_uid = c.uid AND l.container = c.container
	WHERE instr(CAST(log AS TEXT), 'the outside network is not simulated')
		OR instr(CAST(log AS TEXT), 'name servers other than')`

var logTime = regexp.MustCompile(`[\dT:-]*\.\d{9}Z `)

// Failures explains the pods that crash or cannot start. A gap is a cause that the student's own cluster may not have.
func Failures(ctx context.Context, db *sqlx.DB, p Plan) (findings []Finding, gaps []string, err error) {
	var rows []struct{ Pod, Message string }
	var offline []string
	if err = db.SelectContext(ctx, &rows, failuresSQL); err == nil {
		err = db.SelectContext(ctx, &offline, outsideSQL)
	}
	if err != nil {
		return nil, nil, fmt.Errorf("find the failing pods: %w", err)
	}
	for _, container := range offline {
		gaps = append(gaps, "the container "+container+" needs a host that is missing, or outside the cluster")
	}
	seen := map[string]bool{}
	for _, row := range rows {
		message := strings.Join(strings.Fields(logTime.ReplaceAllString(row.Message, "")), " ")
		if seen[message] { // as for another replica
			continue
		}
		seen[message] = true
		findings = append(findings, newFinding(Failing, row.Pod, message))
		if source := p.secretSource(); source != "" && strings.Contains(row.Message, `secret "`) {
			gaps = append(gaps, "no controller ran to create the Secret of "+source)
		}
		if strings.Contains(row.Message, "node affinity") {
			gaps = append(gaps, row.Pod+" needs a node name or label that the grader's cluster lacks")
		}
	}
	return findings, gaps, nil
}
