package settings

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net/netip"
	"net/url"
	"os"
	"path/filepath"
	"slices"

	"github.com/jmoiron/sqlx"

	"kuberow/internal/base/dbfile"
	"kuberow/internal/model/nodeos"
	"kuberow/server/datadir"
	"kuberow/sqlstore"
)

// Rows of the setting table. See also RuntimeSetting.
const (
	// UntrustedSetting marks a database as someone else's, such as a student's. Forks inherit it.
	UntrustedSetting = "untrusted"
	// EncryptsSetting is "true" while the cluster encrypts Secrets, and "false" once the identity provider is first.
	EncryptsSetting = "encrypts-secrets"
	// AddOnsSetting marks a cluster with system pods that has all objects of kube-proxy and CoreDNS.
	AddOnsSetting = "add-ons"
	// flagsSetting holds the remembered flags of the latest start that changed them; see Record.
	flagsSetting = "flags"
)

// Stored is what the flags are checked against. It is read without creating or migrating the database, so the
// queries must work on every schema version. The zero value describes a new cluster.
type Stored struct {
	ClusterID    int64
	Forked       bool
	Applied      uint64
	MemberID     uint64
	Members      []sqlstore.Member
	ClockSteps   []sqlstore.ClockStep
	PinnedClock  int64
	ServiceRange string // of the default ServiceCIDR
	Runtime      RuntimeRecord

	Rows             map[string]string // the setting table
	EncryptedSecrets bool              // an existing Secret is encrypted, or the last one that was written
}

// ImportedFrom is empty unless the cluster, or the original of this fork, was imported.
func (s *Stored) ImportedFrom() string { return s.Rows[datadir.ImportedSetting] }

// HasSystemPods reports whether an earlier start had --system-pods.
func (s *Stored) HasSystemPods() bool { return s.has(nodeos.Setting) }

func (s *Stored) has(setting string) bool {
	_, found := s.Rows[setting]
	return found
}

// Encrypts reports whether the cluster encrypts Secrets. Earlier releases did not record that, so their rows decide.
func (s *Stored) Encrypts() bool {
	if s.has(EncryptsSetting) {
		return s.Rows[EncryptsSetting] != "false"
	}
	return s.EncryptedSecrets
}

// Self returns this member's row. A new or removed member has none.
func (s *Stored) Self() (sqlstore.Member, bool) {
	for _, m := range s.Members {
		if m.ID == s.MemberID {
			return m, true
		}
	}
	return sqlstore.Member{}, false
}

// Machine names the host of this member, or is empty if all members are on this one.
func (s *Stored) Machine() string {
	self, _ := s.Self()
	u, err := url.Parse(self.PeerURL)
	if err != nil {
		return ""
	}
	if addr, _ := netip.ParseAddr(u.Hostname()); addr.IsLoopback() || u.Hostname() == "localhost" {
		return ""
	}
	return u.Hostname()
}

// ReadFile reads a database that no server of this process has open.
func ReadFile(ctx context.Context, path string) (Stored, error) {
	path, err := filepath.EvalSymlinks(path)
	if errors.Is(err, fs.ErrNotExist) {
		return Stored{}, nil
	} else if err != nil {
		return Stored{}, err
	}
	if err := dbfile.RejectShare(path); err != nil {
		return Stored{}, err
	}
	query := "mode=ro&_pragma=busy_timeout(2000)"
	if isAbsent(path+"-wal") && isAbsent(path+"-journal") {
		query += "&immutable=1" // otherwise SQLite creates -wal and -shm files and leaves them behind
	}
	db, err := sqlx.Open("sqlite", dbfile.URI(path, query))
	if err != nil {
		return Stored{}, err
	}
	defer db.Close()
	conn, err := db.Conn(ctx) // Read reuses it, and needs no view
	if err != nil {
		return Stored{}, err
	}
	if err := errors.Join(dbfile.LoadTablesOnly(ctx, conn), conn.Close()); err != nil {
		return Stored{}, err
	}
	return Read(ctx, db)
}

func isAbsent(path string) bool {
	_, err := os.Lstat(path)
	return errors.Is(err, fs.ErrNotExist)
}

// Read reads an open database.
func Read(ctx context.Context, db *sqlx.DB) (s Stored, err error) {
	var names []string
	err = db.SelectContext(ctx, &names, `SELECT name FROM sqlite_schema WHERE type = 'table'`)
	if err != nil || len(names) == 0 {
		return s, err
	}
	var version int
	err = db.QueryRowContext(ctx, `SELECT schema_version, cluster_id, member_id, applied_index FROM store, raft_state`).
		Scan(&version, &s.ClusterID, &s.MemberID, &s.Applied)
	if err != nil {
		return s, err
	}
	err = errors.Join(
		db.SelectContext(ctx, &s.Members, `SELECT id, name, peer_url AS peerurl FROM raft_member`),
		db.GetContext(ctx, &s.ServiceRange, `SELECT coalesce(max(json_extract(value, '$.spec.cidrs[0]')), '')
			FROM live JOIN kv USING (id) WHERE live.key = '/registry/servicecidrs/kubernetes' AND json_valid(value)`),
		db.GetContext(ctx, &s.EncryptedSecrets, encryptedSecretsQuery))
	if version >= 2 {
		err = errors.Join(err, db.GetContext(ctx, &s.Forked, `SELECT forked_from <> 0 FROM store`))
	}
	if slices.Contains(names, "clock_step") {
		err = errors.Join(err, db.SelectContext(ctx, &s.ClockSteps,
			`SELECT began, ahead FROM clock_step WHERE began IS NOT NULL ORDER BY id`))
	}
	if slices.Contains(names, "clock_pin") {
		err = errors.Join(err, db.GetContext(ctx, &s.PinnedClock, `SELECT coalesce(max(now), 0) FROM clock_pin`))
	}
	if err == nil && version >= 4 {
		s.Rows, err = readRows(ctx, db)
	}
	if err == nil {
		s.Runtime, err = parseOrInferRuntime(ctx, db, s.Rows[RuntimeSetting], s.Forked)
	}
	return s, err
}

// encryptedSecretsQuery finds upstream's prefix at the start of a value, or in the data of kuberow's stored form. The
// last Secret counts even if it was deleted, because it shows how the previous server wrote.
const encryptedSecretsQuery = `
	SELECT EXISTS (
		SELECT * FROM kv
		WHERE id IN (
			SELECT id FROM live WHERE key >= '/registry/secrets/' AND key < '/registry/secrets0'
			UNION ALL
			SELECT max(+id) FROM kv WHERE key >= '/registry/secrets/' AND key < '/registry/secrets0' AND version > 0)
		AND CASE
			WHEN typeof(value) = 'blob' THEN substr(value, 1, 8) = CAST('k8s:enc:' AS BLOB)
			WHEN instr(value, '"data":"k8s:enc:') > 0 AND json_valid(value) THEN json_type(value, '$.data') = 'text'
		END)`

func readRows(ctx context.Context, db *sqlx.DB) (map[string]string, error) {
	var pairs []sqlstore.Pair
	err := db.SelectContext(ctx, &pairs, `SELECT name, value FROM setting`)
	rows := map[string]string{}
	for _, pair := range pairs {
		rows[pair.Name] = pair.Value
	}
	return rows, err
}

// ReadSetting returns the value of a row of the setting table, or "" if there is none.
func ReadSetting(ctx context.Context, db *sqlx.DB, name string) (value string, err error) {
	err = db.GetContext(ctx, &value, `SELECT coalesce(max(value), '') FROM setting WHERE name = ?`, name)
	if err != nil {
		return "", fmt.Errorf("read the setting %s: %w", name, err)
	}
	return value, nil
}
