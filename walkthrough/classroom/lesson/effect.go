package lesson

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/jmoiron/sqlx"

	"kuberow/server/datadir"
	"kuberow/walkthrough/classroom/play"
	"kuberow/walkthrough/internal/cmdline"
)

var writeVerbs = strings.Fields(`annotate apply autoscale cordon create delete expose label patch replace run scale
	set taint uncordon`)

// sameEffect reports whether the student's command, which began at the revision origin, wrote what the expected one
// would have written: kubectl edit can do the work of kubectl scale. To find out, it runs the expected command
// on a fork of the cluster from just before that revision.
func (a *Attempt) sameEffect(ctx context.Context, origin int64, expected []string) (same bool, err error) {
	if a.Members > 1 || !hasComparableEffect(expected) || origin <= a.Desk.Cluster().Store().CompactRevision() {
		return false, nil
	}
	dir, err := os.MkdirTemp("", "kuberow-")
	if err != nil {
		return false, err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	if err := datadir.Fork(ctx, a.Desk.Cluster().DataDir(), filepath.Join(dir, clusterDir), origin-1); err != nil {
		return false, err
	}
	fork, err := play.Open(ctx, a.options(dir))
	if err != nil {
		return false, err
	}
	defer func() { err = errors.Join(err, fork.Close()) }()
	if _, err := a.unpackTo(fork); err != nil {
		return false, err
	}
	before := fork.Cluster().Store().Revision()
	if _, status, err := fork.Type(ctx, a.awaited()); err != nil || status != 0 {
		return false, err
	}
	want, wantErr := writesAfter(ctx, fork.Database(), before)
	got, gotErr := writesAfter(ctx, a.Desk.Database(), origin-1)
	return len(want) > 0 && slices.Equal(got, want), errors.Join(wantErr, gotErr)
}

// hasComparableEffect excludes reads, and writes whose point is who makes them.
func hasComparableEffect(words []string) bool {
	c, err := cmdline.Parse(words)
	verb, _, _ := strings.Cut(c.Verb, " ")
	return err == nil && slices.Contains(writeVerbs, verb) && c.Flags["as"] == nil && c.Flags["server-side"] == nil
}

// generated matches the random name of a pod's token volume, and what removing the only annotation leaves.
var generated = regexp.MustCompile(`kube-api-access-\w+|,"annotations":\{\}|"annotations":\{\},`)

// writesAfter returns what clients wrote after a revision, without the fields that differ from run to run.
func writesAfter(ctx context.Context, db *sqlx.DB, revision int64) (writes []string, err error) {
	err = db.SelectContext(ctx, &writes, `
		SELECT kv.key || ' ' || coalesce(json_remove(CAST(value AS TEXT), '$.status', '$.metadata.uid',
			'$.metadata.creationTimestamp', '$.metadata.deletionTimestamp', '$.metadata.generation',
			'$.metadata.annotations."kubectl.kubernetes.io/last-applied-configuration"',
			'$.spec.clusterIP', '$.spec.clusterIPs'), 'deleted')
		FROM kv JOIN request ON request.id = request_id
		WHERE mod_revision > ? AND step = 0 AND user NOT LIKE 'system:%' AND agent <> 'node-fleet'
			AND kv.key NOT LIKE '/registry/ipaddresses/%'
		ORDER BY kv.key, kv.id`, revision)
	for i := range writes {
		writes[i] = generated.ReplaceAllString(writes[i], "")
	}
	return writes, err
}
