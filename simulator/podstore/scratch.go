package podstore

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"

	"github.com/jmoiron/sqlx"
	"github.com/vmihailenco/msgpack/v5"

	"kuberow/internal/base/atomicfile"
	"kuberow/internal/base/dbfile"
)

// The paths of a [Scratch] in a data directory.
const (
	// ScratchDir lets one rename move the database together with its journal.
	ScratchDir  = "container-files"
	ScratchFile = ScratchDir + "/volumes.db"
	// OldScratchFile is where earlier builds kept all volumes, as one JSON object.
	OldScratchFile = "container-files.json"
)

const (
	scratchVersion = 1
	scratchSchema  = `CREATE TABLE scratch_volume (key TEXT PRIMARY KEY, changes BLOB NOT NULL) STRICT`

	// Deleting the journal commits, so only synchronous(extra) is durable. Each spill of the cache would cost a sync.
	scratchOptions = "mode=rw&_txlock=immediate&_pragma=busy_timeout(5000)&_pragma=synchronous(extra)" +
		"&_pragma=fullfsync(1)&_pragma=secure_delete(1)&_pragma=cache_spill(0)"
)

// Changes is the stored form of an emptyDir or a container's writable layer: how it differs from its image.
type Changes struct {
	Files   []File   `json:"files" msgpack:"f"`
	Removed []string `json:"removed" msgpack:"r"`
	Memory  []byte   `json:"memory" msgpack:"m"` // a server's snapshot, instead of the others
}

// Scratch stores what a real node keeps only for running pods. It is a local SQLite database with one row per volume,
// so a save is atomic, and writes only the volumes that changed.
//
// The file is open only during a call, so that a new leader can move ScratchDir to its own data directory. A Scratch
// never recreates a directory that it has seen, which keeps the old leader from storing stale volumes.
//
// It is not safe for concurrent use.
type Scratch struct {
	Path string // of the ScratchFile

	sawDir      bool
	unconverted map[string]Changes // the content of the OldScratchFile, while that exists
}

func (s *Scratch) dataDir() string { return filepath.Dir(filepath.Dir(s.Path)) }

// Load returns the volumes by key. With an error, it returns those that it could read.
func (s *Scratch) Load() (map[string]Changes, error) {
	_, err := os.Stat(filepath.Dir(s.Path))
	s.sawDir = err == nil

	old, oldErr := readOldScratch(filepath.Join(s.dataDir(), OldScratchFile))
	if old != nil {
		s.unconverted = old
		_ = s.convert() // Save tries again, and reports the error
		return maps.Clone(old), nil
	}
	all := map[string]Changes{}
	if err := s.read(all); err != nil {
		return all, errors.Join(oldErr, fmt.Errorf("read %s: %w", s.Path, err))
	}
	return all, oldErr
}

// Save durably replaces some volumes and removes others. After an error, it may have done all of that or nothing.
func (s *Scratch) Save(changed map[string]Changes, removed []string) error {
	err := s.convert()
	if err == nil && len(changed)+len(removed) > 0 {
		err = s.update(func(tx *sqlx.Tx) error { return writeScratch(tx, changed, removed) })
	}
	if err != nil {
		return fmt.Errorf("write %s: %w", s.Path, err)
	}
	return nil
}

// readOldScratch returns nil if there is no such file.
func readOldScratch(path string) (all map[string]Changes, err error) {
	text, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	if err := json.Unmarshal(text, &all); err != nil {
		return nil, fmt.Errorf("read %s: %w", path, err)
	}
	return all, nil
}

// convert replaces all rows with the OldScratchFile, and then removes that. Nothing else is saved while the old file
// exists, so repeating a conversion after a crash loses nothing.
func (s *Scratch) convert() error {
	if s.unconverted == nil {
		return nil
	}
	err := s.update(func(tx *sqlx.Tx) error {
		if _, err := tx.Exec(`DELETE FROM scratch_volume`); err != nil {
			return err
		}
		return writeScratch(tx, s.unconverted, nil)
	})
	if err != nil {
		return err
	}
	if err := os.Remove(filepath.Join(s.dataDir(), OldScratchFile)); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if err := atomicfile.SyncDir(s.dataDir()); err != nil {
		return err
	}
	s.unconverted = nil
	return nil
}

// open also reports whether the database has its table.
func (s *Scratch) open() (db *sqlx.DB, hasTable bool, err error) {
	if db, err = sqlx.Open("sqlite", dbfile.URI(s.Path, scratchOptions)); err != nil {
		return nil, false, err
	}
	db.SetMaxOpenConns(1)
	var version int
	err = db.Get(&version, `PRAGMA user_version`)
	if version > scratchVersion {
		err = errors.New("a newer kuberow wrote the file")
	}
	if err != nil {
		return nil, false, errors.Join(err, db.Close())
	}
	return db, version > 0, nil
}

func (s *Scratch) read(all map[string]Changes) error {
	if _, err := os.Stat(s.Path); errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	db, hasTable, err := s.open()
	if err != nil {
		return err
	}
	defer db.Close()
	if !hasTable {
		return nil
	}
	rows, err := db.Query(`SELECT key, changes FROM scratch_volume`)
	if err != nil {
		return err
	}
	defer rows.Close()
	for rows.Next() {
		var key string
		var encoded []byte
		if err := rows.Scan(&key, &encoded); err != nil {
			return err
		}
		var changes Changes
		if err := msgpack.Unmarshal(encoded, &changes); err != nil {
			return fmt.Errorf("volume %s: %w", key, err)
		}
		all[key] = changes
	}
	return rows.Err()
}

// create makes the directory and an empty file that only its owner can read, unless they exist.
func (s *Scratch) create() error {
	if !s.sawDir {
		if err := os.Mkdir(filepath.Dir(s.Path), 0o700); err != nil && !errors.Is(err, fs.ErrExist) {
			return err
		}
		if err := atomicfile.SyncDir(s.dataDir()); err != nil {
			return err
		}
		s.sawDir = true
	}
	if err := dbfile.Reserve(s.Path); !errors.Is(err, fs.ErrExist) {
		return err
	}
	return nil
}

// update runs write in a transaction.
func (s *Scratch) update(write func(*sqlx.Tx) error) error {
	if err := s.create(); err != nil {
		return err
	}
	db, hasTable, err := s.open()
	if err != nil {
		return err
	}
	defer db.Close()
	if !hasTable {
		// With auto_vacuum, deleting a pod frees its space on the disk.
		const create = `PRAGMA auto_vacuum = FULL; BEGIN; %s; PRAGMA user_version = %d; COMMIT`
		if _, err := db.Exec(fmt.Sprintf(create, scratchSchema, scratchVersion)); err != nil {
			return err
		}
	}
	tx, err := db.Beginx()
	if err != nil {
		return err
	}
	if err := write(tx); err != nil {
		_ = tx.Rollback() // on a full disk, SQLite has rolled back already
		return err
	}
	return tx.Commit()
}

func writeScratch(tx *sqlx.Tx, changed map[string]Changes, removed []string) error {
	for _, key := range removed {
		if _, err := tx.Exec(`DELETE FROM scratch_volume WHERE key = ?`, key); err != nil {
			return err
		}
	}
	for key, changes := range changed {
		encoded, err := msgpack.Marshal(changes)
		if err != nil {
			return err
		}
		if _, err := tx.Exec(`REPLACE INTO scratch_volume VALUES (?, ?)`, key, encoded); err != nil {
			return err
		}
	}
	return nil
}
