package datadir

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"sync"

	"github.com/jmoiron/sqlx"
	"modernc.org/sqlite"

	"kuberow/internal/base/dbfile"
	"kuberow/sqlstore"
	"kuberow/tables"
)

const queryOnly = "&_pragma=query_only(1)"

// ErrNoCluster ends the error for a database that does not exist.
var ErrNoCluster = errors.New("set --data-dir, or start a cluster with kuberow serve")

// OpenToRead opens the database of a data directory for reading, whether or not a server is running.
// A file with an older schema or older views is read through an upgraded temporary copy, which closing the database
// removes.
func OpenToRead(dir string) (*sqlx.DB, error) {
	db, err := openWithViews(context.Background(), databasePath(dir))
	return db.DB, err
}

// OpenReadOnly is OpenToRead, for callers that run untrusted statements. No pragma can make the database writable.
// That matters in the server's process, whose connections pass the guard triggers.
func OpenReadOnly(dir string) (*sqlx.DB, error) { return OpenToRead(dir) }

// openToWrite opens the database for writing the tables that carry requests to the server.
func openToWrite(dir string) (*sqlx.DB, error) {
	db, err := openFile(context.Background(), databasePath(dir), dbfile.Write, "", nil)
	if err == nil && db.version < sqlstore.SchemaVersion {
		_ = db.Close()
		return nil, fmt.Errorf("%s was written by an older kuberow; run %s to upgrade it", db.path, StartCommand(dir))
	}
	return db.DB, err
}

func databasePath(dir string) string { return filepath.Join(FirstDir(dir), "cluster.db") }

// database is an open kuberow database.
type database struct {
	*sqlx.DB
	path    string // the file that is open
	version int64  // the schema version of the user's file
}

// openFile opens a database of any supported version as it is. Closing it calls onClose, if set.
func openFile(ctx context.Context, path string, access dbfile.Access, params string, onClose func()) (database, error) {
	uri, release, err := dbfile.Source(path, access)
	if errors.Is(err, fs.ErrNotExist) {
		err = fmt.Errorf("%s does not exist; %w", path, ErrNoCluster)
	}
	if err != nil {
		return database{}, err
	}
	WarnIfBehind(ctx, path)
	connector, err := sqlite.NewConnector(uri + params)
	if err != nil {
		release()
		return database{}, fmt.Errorf("open %s: %w", path, err)
	}
	db := database{DB: sqlx.NewDb(sql.OpenDB(closingConnector{connector, release, onClose}), "sqlite"), path: path}
	if db.version, err = sqlstore.FileVersion(ctx, db, path); err == nil && db.version == 0 {
		err = fmt.Errorf("%s is empty; start a cluster with kuberow serve", path)
	}
	if err != nil {
		_ = db.Close()
		return database{}, err
	}
	return db, nil
}

// checkedForRescue has the paths that WarnIfBehind need not check again.
var checkedForRescue sync.Map

// WarnIfBehind tells the user once that a command's database lacks writes that were rescued to another file.
func WarnIfBehind(ctx context.Context, path string) {
	if _, done := checkedForRescue.LoadOrStore(path, true); done {
		return
	}
	if _, err := sqlstore.CheckRescued(ctx, path); err != nil {
		fmt.Fprintln(os.Stderr, "kuberow: warning:", err)
	}
}

// closingConnector removes temporary files. sql.DB closes its connector after its connections.
type closingConnector struct {
	driver.Connector
	release, onClose func()
}

func (c closingConnector) Close() error {
	c.release()
	if c.onClose != nil {
		c.onClose()
	}
	return nil
}

// openCurrent opens path for reading, or an upgraded copy of it if its schema is older.
func openCurrent(ctx context.Context, path, params string) (database, error) {
	original, err := openFile(ctx, path, dbfile.Read, params, nil)
	if err != nil || original.version == sqlstore.SchemaVersion {
		return original, err
	}
	if dbfile.HasWAL(path) { // an older server may be running
		fmt.Fprintf(os.Stderr, "kuberow: %s has an older schema; reading a copy that will not show new writes\n", path)
	}
	return openUpgraded(ctx, original, params)
}

// openWithViews is openCurrent for a reader of views. It also upgrades a copy of a stopped file with older views.
func openWithViews(ctx context.Context, path string) (database, error) {
	db, err := openCurrent(ctx, path, queryOnly)
	if err != nil || db.path != path || !IsStoppedAndOutdated(ctx, db, path) {
		return db, err
	}
	return openUpgraded(ctx, db, queryOnly)
}

// IsStoppedAndOutdated reports whether db, which is open on path, has an older schema or older views, and no server.
// It is false for an unreadable file, whose queries report the cause.
func IsStoppedAndOutdated(ctx context.Context, db tables.Conn, path string) bool {
	var version int64
	if err := db.QueryRowContext(ctx, `PRAGMA user_version`).Scan(&version); err != nil {
		return false
	}
	hasOldViews, _ := tables.Outdated(ctx, db)
	isOlder := version < sqlstore.SchemaVersion || version == sqlstore.SchemaVersion && hasOldViews
	return isOlder && sqlstore.CheckUnlocked(path) == nil
}

// openUpgraded closes a database, and opens an upgraded copy of it.
func openUpgraded(ctx context.Context, original database, params string) (database, error) {
	_ = original.Close()
	copied, remove, err := TemporaryUpgrade(ctx, original.path)
	if err != nil {
		return database{}, err
	}
	db, err := openFile(ctx, copied, dbfile.Read, params, remove)
	if err != nil {
		remove()
		return database{}, err
	}
	db.version = original.version
	return db, nil
}

// TemporaryUpgrade writes a copy of a database with the current schema and views. The caller must remove it.
func TemporaryUpgrade(ctx context.Context, path string) (copied string, remove func(), err error) {
	dir, remove, err := dbfile.Temporary()
	if err != nil {
		return "", nil, err
	}
	copied = filepath.Join(dir, "cluster.db")
	if err := upgradedCopy(ctx, path, copied); err != nil {
		remove()
		return "", nil, fmt.Errorf("upgrade a temporary copy of %s: %w", path, err)
	}
	return copied, remove, nil
}

func upgradedCopy(ctx context.Context, from, to string) error {
	if err := copyDatabase(ctx, from, to); err != nil {
		return err
	}
	return upgrade(ctx, to)
}

func upgrade(ctx context.Context, path string) error {
	if err := sqlstore.PrepareCopy(ctx, path); err != nil {
		return err
	}
	return installViews(ctx, path)
}

// Upgraded returns the content of a database file with the current schema and views.
func Upgraded(ctx context.Context, content []byte) ([]byte, error) {
	dir, remove, err := dbfile.Temporary()
	if err != nil {
		return nil, err
	}
	defer remove()
	path := filepath.Join(dir, "cluster.db")
	if err := os.WriteFile(path, content, 0o600); err != nil {
		return nil, err
	}
	if err := upgrade(ctx, path); err != nil {
		return nil, err
	}
	return os.ReadFile(path)
}

// installViews creates the views that the read commands need, as a server does when it starts.
func installViews(ctx context.Context, path string) error {
	db, err := openFile(ctx, path, dbfile.Write, "", nil)
	if err != nil {
		return err
	}
	return errors.Join(tables.Install(ctx, db.DB), db.Close())
}
