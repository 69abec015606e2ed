package diagnose

import "context"

// A sighting is what a problem's rule finds at an earlier revision.
type sighting int

const (
	unseen  sighting = iota
	similar          // a problem of the same object, with another cause
	early            // the problem, if the state had lasted
	seen
)

// longestWait exceeds the time for which any rule tolerates a failure, in seconds.
const longestWait = 3600

// look runs the rule of a problem on the revision that the past is at. It ignores the pods that were created before
// oldestPod, a revision.
func (p *past) look(ctx context.Context, q *inquiry, oldestPod int64) (sighting, error) {
	keys := []string{q.subject}
	if q.Key != q.subject { // any pod of the workload counts, and a few of each ReplicaSet stand for all
		err := p.query(ctx, &keys, `SELECT key FROM (
			SELECT p.key, row_number() OVER (PARTITION BY (SELECT uid FROM owner WHERE key = p.key)) AS position
			FROM workload_pods AS w CROSS JOIN unhealthy_pods AS p ON p.key = pod_key
			WHERE w.key = ?1
				AND (SELECT create_revision FROM live CROSS JOIN kv USING (id) WHERE live.key = p.key) >= ?2)
			WHERE position <= 10`, q.subject, oldestPod)
		if err != nil {
			return unseen, err
		}
	}
	then, err := p.find(ctx, q, keys)
	if err != nil || then == seen || q.area == networkArea {
		return then, err
	}
	if err := p.wait(ctx, longestWait); err != nil {
		return unseen, err
	}
	later, err := p.find(ctx, q, keys)
	if later == seen {
		return early, err
	}
	return then, err
}

func (p *past) find(ctx context.Context, q *inquiry, keys []string) (best sighting, err error) {
	var found []problem
	if q.area == networkArea {
		found, err = p.tracedProblems(ctx, selection{keys: keys})
	} else {
		query := `SELECT rule, printf('%s', cause) AS cause, printf('%s', suspects) AS suspects FROM ` +
			p.views.area(q.area)
		err = p.queryFor(ctx, &found, query, selection{keys: keys})
		for i, other := range found {
			found[i].facts = factsOf(other.Suspects, other.Cause)
		}
	}
	for _, other := range found {
		switch {
		case other.Rule != q.Rule:
		case other.facts.identity == q.facts.identity:
			return seen, err
		case q.area != networkArea: // where it would be another connection
			best = similar
		}
	}
	return best, err
}

// isCalm reports whether no pod was starting or stopping. While one is, a rule can miss a problem for lack of pods.
func (p *past) isCalm(ctx context.Context) (bool, error) {
	var busy []string
	err := p.query(ctx, &busy, `SELECT key FROM deleting_objects WHERE key GLOB '/registry/pods/*'
		UNION ALL SELECT key FROM unhealthy_pods WHERE unixepoch(json ->> '$.metadata.creationTimestamp') > ? - 60
		UNION ALL SELECT key FROM workload_readiness
			WHERE json ->> '$.metadata.generation' > json ->> '$.status.observedGeneration'
		LIMIT 1`, p.now)
	return len(busy) == 0, err
}
