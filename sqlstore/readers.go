package sqlstore

// The read-only connections. Each new one parses the schema, which is mostly views and the largest cost of a start.

import (
	"context"
	"errors"
	"os"
	"sync"

	"github.com/jmoiron/sqlx"

	"kuberow/internal/base/dbfile"
)

// readerCache is a pragma. It loads the schema.
const readerCache = "cache_size(-500)"

// connectReaders opens no connection yet. Reader has a set of its own, because a controller's View lasts for a whole
// step, and must not keep the store's own short reads waiting.
func (s *Store) connectReaders() (err error) {
	for _, db := range []**sqlx.DB{&s.rdb, &s.views} {
		if *db, err = s.connect(dsn(s.path, s.busyTimeout, "ro", "query_only(1)", readerCache)); err != nil {
			return err
		}
		(*db).SetMaxIdleConns(readers)     // kept through a burst
		(*db).SetConnMaxIdleTime(idleTime) // and given back after it
	}
	s.views.SetMaxOpenConns(readers)
	if s.pooled, err = s.connect(dsn(s.path, s.busyTimeout, "ro", "query_only(1)")); err != nil {
		return err
	}
	s.pooled.SetMaxIdleConns(0) // s.pool keeps them
	return nil
}

// newPoolConn opens a connection for the store's own queries, which use no view.
func (s *Store) newPoolConn() (*conn, error) {
	c, err := newConn(s.pooled)
	if err != nil {
		return nil, err
	}
	if s.faults.Connector == nil { // which hides the driver's connection
		err = dbfile.LoadTablesOnly(context.Background(), c.c.Conn)
	}
	if err == nil {
		err = c.exec("PRAGMA " + readerCache)
	}
	if err != nil {
		return nil, errors.Join(err, c.close())
	}
	return c, nil
}

// loadSchema returns the file's version. The first connection of Reader parses the schema while the writer does.
func (s *Store) loadSchema(ctx context.Context) (version int64, err error) {
	var reader sync.WaitGroup
	defer reader.Wait()
	// The writer alone creates or recovers the WAL's index, in its first read.
	if info, err := os.Stat(s.path); err == nil && info.Size() > 0 && s.writer.exec(`PRAGMA user_version`) == nil {
		reader.Go(func() { _ = s.views.PingContext(ctx) }) // the writer reports what is wrong with the file
	}
	return FileVersion(ctx, s.writer.c, s.path)
}
