package optest

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"time"

	"github.com/jmoiron/sqlx"

	"kuberow/golden/internal/endstate"
	"kuberow/server/datadir"
)

// A state is what has happened to each object of a run so far.
type state = *endstate.Snapshot

// The setup contributes the last row of each object, with the script as its author if it ever wrote that object.
const (
	setupRows = `SELECT kv.key, object, value, managed_fields, request.at, 1 AS setup,
			iif(EXISTS (SELECT 1 FROM kv AS life JOIN request ON request.id = life.request_id
				WHERE life.key = kv.key AND life.mod_revision <= ?1 AND user = '` + adminUser + `'),
				'` + adminUser + `', request.user) AS user
		FROM kv JOIN history USING (id) JOIN request ON request.id = request_id
		WHERE version > 0 AND mod_revision =
			(SELECT max(mod_revision) FROM kv AS life WHERE life.key = kv.key AND life.mod_revision <= ?1)`
	runRows = `SELECT kv.key, object, value, managed_fields, request.at, 0 AS setup, request.user
		FROM kv JOIN history USING (id) JOIN request ON request.id = request_id WHERE mod_revision > ?1`

	// A key without a resource is not an object, and IPAddresses only mirror Services.
	comparedRows = ` AND object NOT GLOB '/*' AND object NOT GLOB 'ipaddresses/*'
		AND kv.key NOT IN (SELECT key FROM kv WHERE mod_revision > ?1 AND ` + heartbeat + `) AND NOT ` + heartbeat + `
		ORDER BY kv.id`
)

// snapshot reads the current state.
func (r *run) snapshot(ctx context.Context) (state, error) {
	setup := r.setupVersions.Load()
	if setup == nil {
		versions, err := r.readVersions(ctx, setupRows)
		if err != nil {
			return nil, err
		}
		setup = &versions
		r.setupVersions.Store(setup)
	}
	versions, err := r.readVersions(ctx, runRows)
	if err != nil {
		return nil, err
	}
	return endstate.New(slices.Concat(*setup, versions)), nil
}

func (r *run) readVersions(ctx context.Context, query string) ([]*endstate.Version, error) {
	var stored []struct {
		Key, Object, User string
		Value             []byte
		ManagedFields     []byte `db:"managed_fields"`
		At, Setup         int64
	}
	if err := r.cluster.Database().SelectContext(ctx, &stored, query+comparedRows, r.revision); err != nil {
		return nil, fmt.Errorf("read the end state: %w", err)
	}
	authors := map[string]endstate.Author{adminUser: endstate.Script, r.user: endstate.Operator}
	var rows []endstate.Row
	for _, row := range stored {
		if len(row.Value) > 0 {
			row.Value = []byte(r.operatorHome.RealPaths(r.scriptHome.RealPaths(string(row.Value))))
		}
		rows = append(rows, endstate.Row{
			Key: row.Key, Object: row.Object, Value: row.Value, ManagedFields: row.ManagedFields,
			Author: authors[row.User], At: time.Unix(0, row.At), Setup: row.Setup != 0,
		})
	}
	return endstate.Decode(rows)
}

// denials lists the permissions that the operator lacks.
func (r *run) denials(ctx context.Context, db *sqlx.DB) (lines []string) {
	var rows []struct{ Request, Group, Scope string }
	r.fail(db.SelectContext(ctx, &rows, `SELECT verb || ' ' || resource || url AS request, api_group AS "group",
		iif(namespace = '', 'the whole cluster', 'namespace ' || namespace) AS scope
		FROM permissions_missing WHERE user = ?`, r.user))
	for _, row := range rows {
		if !r.ignored(row.Request) {
			lines = append(lines, fmt.Sprintf("denied: %s (API group %q) in %s", row.Request, row.Group, row.Scope))
		}
	}
	return lines
}

func (r *run) storedDenials(ctx context.Context) ([]string, error) {
	db, err := datadir.OpenReadOnly(filepath.Join(r.home, "cluster"))
	if err != nil {
		return nil, err
	}
	defer db.Close()
	return r.denials(ctx, db), context.Cause(ctx)
}
