package diagnose

import (
	"context"
	"fmt"
	"slices"

	"kuberow/internal/base/lazyregexp"
)

// This rule needs a container's log. The problem views must not read logs, because a past revision has none.

const (
	takenPort = "Its port is likely taken, because hostNetwork is the network of the real machine that runs " +
		"Docker, which all nodes share. A new cluster with --separate-nodes gives each node its own address and ports."

	// The condition on the node is that of the macro sharednode in package tables.
	selectSharesPorts = `SELECT node.key FROM all_objects AS pod, all_objects AS node
		WHERE pod.key = ? AND pod.json ->> '$.spec.hostNetwork'
			AND node.key = '/registry/minions/' || (pod.json ->> '$.spec.nodeName')
			AND node.json ->> '$.status.nodeInfo.containerRuntimeVersion' GLOB 'docker:*'
			AND node.json ->> '$.status.daemonEndpoints.kubeletEndpoint.Port' <> 10250`
)

var addressInUse = lazyregexp.New(`(?i)address (already )?in use`)

// causeWithLog returns the cause of a problem. It is more exact if the log shows that a hostNetwork pod's port is
// taken, on a node that shares the ports of the engine's machine.
func (r *reader) causeWithLog(ctx context.Context, p problem, details []Detail) (string, error) {
	unexplained := p.facts.Code > 0 && !slices.Contains([]int{126, 127, 137, 143}, p.facts.Code) // see crash_problems
	saysInUse := func(d Detail) bool {
		return d.Topic == "Log" && slices.ContainsFunc(d.Lines, addressInUse().MatchString)
	}
	if !unexplained || !slices.ContainsFunc(details, saysInUse) {
		return p.Cause, nil
	}
	var nodes []string
	if err := r.query(ctx, &nodes, selectSharesPorts, p.Key); err != nil || len(nodes) == 0 {
		return p.Cause, err
	}
	return fmt.Sprintf("Container %s exits with code %d. %s", p.facts.Container, p.facts.Code, takenPort), nil
}
