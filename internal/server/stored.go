package server

import (
	"context"
	"errors"
	"io/fs"
	"net/netip"
	"os"
	"path/filepath"
	"slices"

	"github.com/jmoiron/sqlx"

	"kuberow/internal/datadir"
	"kuberow/internal/dbfile"
	"kuberow/internal/nodeos"
	"kuberow/sqlstore"
)

// storedState is what the flags are checked against. It is read without creating or migrating the database, so the
// queries must work on every schema version. The zero value describes a new cluster.
type storedState struct {
	clusterID    int64
	forked       bool
	applied      uint64
	memberID     uint64
	members      []sqlstore.Member
	clockSteps   []sqlstore.ClockStep
	pinnedClock  int64
	serviceRange string // of the default ServiceCIDR
	importedFrom string // empty unless the cluster, or the original of this fork, was imported
	runtime      runtimeRecord
	systemPods   bool
}

// self returns this member's row. A new or removed member has none.
func (s *storedState) self() (sqlstore.Member, bool) {
	for _, m := range s.members {
		if m.ID == s.memberID {
			return m, true
		}
	}
	return sqlstore.Member{}, false
}

// readStoredFile reads a database that no server has open.
func readStoredFile(ctx context.Context, path string) (storedState, error) {
	path, err := filepath.EvalSymlinks(path)
	if errors.Is(err, fs.ErrNotExist) {
		return storedState{}, nil
	} else if err != nil {
		return storedState{}, err
	}
	query := "mode=ro&_pragma=busy_timeout(2000)"
	if !exists(path+"-wal") && !exists(path+"-journal") {
		query += "&immutable=1" // otherwise SQLite creates -wal and -shm files and leaves them behind
	}
	db, err := sqlx.Open("sqlite", dbfile.URI(path, query))
	if err != nil {
		return storedState{}, err
	}
	defer db.Close()
	return readStored(ctx, db)
}

func readStored(ctx context.Context, db *sqlx.DB) (s storedState, err error) {
	var names []string
	err = db.SelectContext(ctx, &names, `SELECT name FROM sqlite_schema WHERE type = 'table'`)
	if err != nil || len(names) == 0 {
		return s, err
	}
	var version int
	err = db.QueryRowContext(ctx, `SELECT schema_version, cluster_id, member_id, applied_index FROM store, raft_state`).
		Scan(&version, &s.clusterID, &s.memberID, &s.applied)
	if err != nil {
		return s, err
	}
	err = errors.Join(
		db.SelectContext(ctx, &s.members, `SELECT id, name, peer_url AS peerurl FROM raft_member`),
		db.GetContext(ctx, &s.serviceRange, `SELECT coalesce(max(json_extract(value, '$.spec.cidrs[0]')), '')
			FROM live JOIN kv USING (id) WHERE live.key = '/registry/servicecidrs/kubernetes' AND json_valid(value)`))
	if version >= 2 {
		err = errors.Join(err, db.GetContext(ctx, &s.forked, `SELECT forked_from <> 0 FROM store`))
	}
	if slices.Contains(names, "clock_step") {
		err = errors.Join(err, db.SelectContext(ctx, &s.clockSteps,
			`SELECT began, ahead FROM clock_step WHERE began IS NOT NULL ORDER BY id`))
	}
	if version >= 4 {
		err = errors.Join(err, db.GetContext(ctx, &s.importedFrom,
			`SELECT coalesce(max(value), '') FROM setting WHERE name = ?`, datadir.ImportedSetting),
			db.GetContext(ctx, &s.systemPods, `SELECT EXISTS (SELECT * FROM setting WHERE name = ?)`, nodeos.Setting))
	}
	if slices.Contains(names, "clock_pin") {
		err = errors.Join(err, db.GetContext(ctx, &s.pinnedClock, `SELECT coalesce(max(now), 0) FROM clock_pin`))
	}
	if err == nil {
		s.runtime, err = readRuntime(ctx, db, version >= 4, s.forked)
	}
	return s, err
}

// keepServiceRange prefers the stored range to the flag, as kube-apiserver does. Existing Services use it.
func (s *shared) keepServiceRange() {
	stored, err := netip.ParsePrefix(s.stored.serviceRange)
	given, _ := netip.ParsePrefix(s.config.ServiceClusterIPRange)
	if err != nil || !stored.Addr().Is4() || stored.Masked() == given.Masked() {
		return
	}
	if s.config.explicit.services {
		s.log.Warn("ignoring --service-cluster-ip-range: a cluster keeps the range it was created with",
			"flag", given, "using", stored)
	}
	s.config.ServiceClusterIPRange = stored.String()
}

func exists(path string) bool {
	_, err := os.Lstat(path)
	return !errors.Is(err, fs.ErrNotExist)
}
