package sqlstore

// The read-only connections. Each new one parses the schema, which is mostly views and then takes 4 MB. So the
// connections that an idle server uses load only the tables.

import (
	"github.com/jmoiron/sqlx"

	"kuberow/internal/base/dbfile"
)

// readerCache is a pragma. It loads the schema.
const readerCache = "cache_size(-500)"

// Reader is a pool of a few read-only connections, for the views. Who holds
// one must not wait for another.
func (s *Store) Reader() *sqlx.DB { return s.views }

// TableReader is like Reader, for queries that use neither a view nor the table fault_rule. Its connections open
// faster and take less memory.
func (s *Store) TableReader() *sqlx.DB { return s.tables }

// connectReaders opens no connection yet. TableReader has a set of its own, because a controller's View lasts for a
// whole step, and must not keep the store's own short reads waiting.
func (s *Store) connectReaders() error {
	whole, err := s.connector(dsn(s.path, s.busyTimeout, "ro", "query_only(1)", readerCache))
	if err != nil {
		return err
	}
	unloaded, err := s.connector(dsn(s.path, s.busyTimeout, "ro", "query_only(1)"))
	if err != nil {
		return err
	}
	tablesOnly := dbfile.TablesOnly{Connector: unloaded, Then: "PRAGMA " + readerCache}

	s.rdb = s.openDB(whole)
	s.views = s.openDB(whole)
	s.tables = s.openDB(tablesOnly)
	s.pooled = s.openDB(tablesOnly)
	for _, db := range []*sqlx.DB{s.rdb, s.views, s.tables} {
		db.SetMaxIdleConns(readers)     // kept through a burst
		db.SetConnMaxIdleTime(idleTime) // and given back after it
	}
	s.views.SetMaxOpenConns(readers)
	s.tables.SetMaxOpenConns(readers)
	s.pooled.SetMaxIdleConns(0) // s.pool keeps them
	return nil
}

// closeIdleTableReaders follows a change of the schema, after which those connections would load the views too.
func (s *Store) closeIdleTableReaders() {
	s.tables.SetMaxIdleConns(0)
	s.tables.SetMaxIdleConns(readers)
	s.pool.closeIdle()
}
