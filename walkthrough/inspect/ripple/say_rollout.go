package ripple

// The texts of a rollout: its new and old ReplicaSets, and its folded rounds.

import (
	"context"
	"fmt"
	"strings"

	"github.com/jmoiron/sqlx"

	"kuberow/internal/base/screen"
)

// replicaSet is what a line says about one row of a ReplicaSet.
type replicaSet struct {
	// Role is "new" if it had its Deployment's pod template at the time, "old" if not, and "" if that is unknown.
	Role     string
	Replicas int64
	Ready    int64
}

func readReplicaSet(ctx context.Context, db sqlx.QueryerContext, id int64) (rs replicaSet, err error) {
	err = sqlx.GetContext(ctx, db, &rs, `
		SELECT coalesce(rs.value ->> '$.spec.replicas', 0) AS replicas,
			coalesce(rs.value ->> '$.status.readyReplicas', 0) AS ready,
			coalesce((
				SELECT CASE WHEN json_valid(d.value) THEN iif(d.value -> '$.spec.template' =
					json_remove(rs.value -> '$.spec.template', '$.metadata.labels.pod-template-hash'), 'new', 'old') END
				FROM kv AS d
				WHERE d.key = '/registry/deployments/' || (rs.value ->> '$.metadata.namespace') || '/' ||
						(rs.value ->> '$.metadata.ownerReferences[0].name')
					AND rs.value ->> '$.metadata.ownerReferences[0].kind' = 'Deployment'
					AND d.mod_revision < rs.mod_revision
				ORDER BY d.mod_revision DESC LIMIT 1), '') AS role
		FROM (SELECT mod_revision, iif(json_valid(value), value, NULL) AS value FROM kv WHERE id = ?) AS rs`, id)
	if err != nil {
		err = fmt.Errorf("read row %d: %w", id, err)
	}
	return rs, err
}

// describeReplicaSet calls a ReplicaSet new or old, as kubectl describe does. It returns nil if that does not help.
func (l *Line) describeReplicaSet(ctx context.Context, db sqlx.QueryerContext) ([]string, error) {
	if l.Kind != "ReplicaSet" || !l.siblings || len(l.Rows) > 1 {
		return nil, nil
	}
	rs, err := readReplicaSet(ctx, db, l.ID)
	if err != nil || rs.Role == "" {
		return nil, err
	}
	var long, short string
	switch {
	case l.Version == 1:
		long = " with " + screen.Count(int(rs.Replicas), "replica")
		short = long
	case l.Scaled != 0:
		short = fmt.Sprintf(" %d → %d", rs.Replicas-l.Scaled, rs.Replicas)
		long = " replicas" + short
	case l.News:
		long = fmt.Sprintf(": %d of %d ready", rs.Ready, rs.Replicas)
		short = long
	default:
		return nil, nil
	}
	kind := rs.Role + " ReplicaSet"
	shortest := strings.NewReplacer(":", "", " of ", "/", " with", ":").Replace(short)
	return []string{kind + " " + l.name() + long, kind + short, rs.Role + shortest}, nil
}

// describeRounds says how many rounds a summary has, and what they did in all.
func (l *Line) describeRounds(ctx context.Context, db sqlx.QueryerContext) ([]string, error) {
	rounds := screen.Count(l.Rounds, "more round")
	totals, err := l.totalScaling(ctx, db)
	if len(totals) == 0 {
		totals = l.totalWrites()
	}
	all := rounds + ": " + strings.Join(totals, ", ")
	return []string{all, strings.ReplaceAll(all, " ReplicaSet ", " "), rounds}, err
}

// totalScaling returns the size of each ReplicaSet before and after the rounds, unless there are too many to list.
func (l *Line) totalScaling(ctx context.Context, db sqlx.QueryerContext) (totals []string, err error) {
	var first []*Line
	scaled := map[string]int64{}
	for _, step := range l.folded {
		if step.Scaled == 0 || step.Kind != "ReplicaSet" {
			continue
		}
		if _, ok := scaled[step.Key]; !ok {
			first = append(first, step)
		}
		scaled[step.Key] += step.Scaled
		if len(step.Rows) > 1 || len(first) > toldChanges {
			return nil, nil
		}
	}
	for _, step := range first {
		rs, err := readReplicaSet(ctx, db, step.ID)
		if err != nil {
			return nil, err
		}
		name := step.name()
		if rs.Role != "" {
			name = rs.Role + " ReplicaSet"
		}
		from := rs.Replicas - step.Scaled
		totals = append(totals, fmt.Sprintf("%s %d → %d", name, from, from+scaled[step.Key]))
	}
	return totals, nil
}

// totalWrites counts the objects that the rounds created and deleted, or else their writes.
func (l *Line) totalWrites() (totals []string) {
	var order []action
	counts := map[action]int{}
	for _, step := range l.folded {
		if step.Version > 1 {
			continue
		}
		what := action{kind: step.Kind, word: step.did()}
		if counts[what] == 0 {
			order = append(order, what)
		}
		counts[what] += len(step.Rows)
	}
	for _, what := range order {
		totals = append(totals, screen.Count(counts[what], what.kind)+" "+what.word)
	}
	if totals == nil {
		return []string{screen.Count(len(l.Rows), "update")}
	}
	return totals
}
