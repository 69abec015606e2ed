package ripple

import (
	"context"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/jmoiron/sqlx"
)

// isHelmRelease reports whether a row is of a Secret in which Helm keeps a release. Those get lines of their own, so
// that they do not hide the Secrets of the chart.
func (r *Row) isHelmRelease() bool {
	return r.Kind == "Secret" && strings.HasPrefix(r.name(), "sh.helm.release.v1.")
}

// changedSecrets names the Secrets of a line with several updates. It never says what changed in them.
func (l *Line) changedSecrets(ctx context.Context, db sqlx.QueryerContext) ([]string, error) {
	counted := fmt.Sprintf("Secret changed ×%d", len(l.Rows))
	if l.isHelmRelease() {
		return []string{"Helm's release " + counted, "Helm's " + counted}, nil
	}
	var names []string
	for _, id := range l.Rows {
		var key string
		if err := sqlx.GetContext(ctx, db, &key, `SELECT key FROM kv WHERE id = ?`, id); err != nil {
			return nil, fmt.Errorf("read row %d: %w", id, err)
		}
		if !slices.Contains(names, path.Base(key)) {
			names = append(names, path.Base(key))
		}
	}
	listed := strings.Join(names[:min(len(names), toldChanges)], ", ")
	if len(names) > toldChanges {
		listed += fmt.Sprintf(" and %d more", len(names)-toldChanges)
	}
	return []string{"Secret " + listed + " changed", listed + " changed", counted}, nil
}
