package datadir

import (
	"context"
	"errors"
	"slices"

	"github.com/jmoiron/sqlx"
	corev1 "k8s.io/api/core/v1"

	"kuberow/internal/model/importgaps"
)

// ImportedSetting names the row of the setting table that marks an imported cluster. Its value describes the
// source. Forks inherit it.
const ImportedSetting = "imported-from"

// PlaceholderLabel marks an object that imported objects need and the input lacked.
const PlaceholderLabel = importgaps.PlaceholderLabel

// ImportedLogAttempt returns the value of container_log.attempt for an imported log.
func ImportedLogAttempt(pod *corev1.Pod, container string, previous bool) (attempt int) {
	s := &pod.Status
	for _, c := range slices.Concat(s.InitContainerStatuses, s.ContainerStatuses, s.EphemeralContainerStatuses) {
		if c.Name == container {
			attempt = int(c.RestartCount)
		}
	}
	if previous {
		attempt--
	}
	return attempt
}

// Create gives dir a new cluster.db, which build writes in a private temporary directory. It fails if dir already
// holds a cluster.
func Create(dir string, build func(path string) error) error { return createDatabase(dir, build) }

// IsImport is true for an imported cluster, but not for its forks.
func IsImport(ctx context.Context, db *sqlx.DB) (imported bool) {
	const query = `SELECT EXISTS (SELECT * FROM setting, store WHERE setting.name = ? AND forked_from = 0)`
	// The query fails on the schemas that predate imports.
	return db.GetContext(ctx, &imported, query, ImportedSetting) == nil && imported
}

func rejectImported(ctx context.Context, db *sqlx.DB) error {
	if IsImport(ctx, db) {
		return errors.New("nothing runs in an imported cluster; create a simulated copy with kuberow fork")
	}
	return nil
}
