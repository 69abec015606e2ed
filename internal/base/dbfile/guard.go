package dbfile

import "database/sql"

// A guard keeps this process's other connections to a database from checkpointing when they close.
//
// The last connection to close copies its WAL into the database, even if that WAL has been moved away and the database
// restored. The driver has no option against that. So a read-only connection closes last: its lock keeps the others
// from checkpointing, and it cannot checkpoint itself.
type guard struct {
	*Monitor
	db      *sql.DB
	release func()
	wrote   bool // the guarded connection did
}

func newGuard(path string) (*guard, error) {
	uri, release, err := Source(path, Read)
	if err != nil {
		return nil, err
	}
	db, err := sql.Open("sqlite", uri)
	if err != nil {
		release()
		return nil, err
	}
	_ = readHeader(db) // the guarded connection reports an unreadable file
	return &guard{Monitor: NewMonitor(path), db: db, release: release}, nil
}

// close checkpoints only after a write, and if the files are still in place.
func (g *guard) close() {
	defer g.release()
	intact := g.Check() == nil
	_ = g.db.Close() // it has only read
	if g.wrote && intact {
		removeWALIfUnused(g.path)
	}
}
