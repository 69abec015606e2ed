package datadir

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"sync"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"kuberow/api/kinds"
	"kuberow/api/kinds/builtin"
	"kuberow/api/rest"
	"kuberow/internal/base/dbfile"
	"kuberow/internal/base/gitignore"
	"kuberow/sqlstore"
)

// Fork creates a cluster in the directory into, with the state that dir had at a revision; 0 is the newest.
func Fork(ctx context.Context, dir, into string, revision int64) error {
	from := databasePath(dir)
	if revision == 0 {
		from = newestDatabase(ctx, dir)
	}
	db, err := openCurrent(ctx, from, queryOnly)
	if err != nil {
		return err
	}
	defer db.Close()
	return createDatabase(into, func(path string) error {
		if err := sqlstore.Fork(ctx, db.path, path, revision, FieldsOf); err != nil {
			return err
		}
		return installViews(ctx, path)
	})
}

var builtinKinds = sync.OnceValues(func() (*kinds.Registry, error) { return kinds.NewRegistry(builtin.Resources()...) })

// FieldsOf is the sqlstore.FieldsOf of the built-in kinds. Custom resources have no rows in the table field.
func FieldsOf(o sqlstore.ObjectRef, value []byte) ([]sqlstore.Pair, error) {
	registry, err := builtinKinds()
	if err != nil {
		return nil, err
	}
	res := registry.Get(schema.GroupResource{Group: o.Group, Resource: o.Resource})
	if res == nil {
		return nil, nil
	}
	pairs, _ := rest.FieldsOf(res, value) // a value that does not decode came from an etcd client and has no fields
	return pairs, nil
}

// createDatabase gives dir a cluster.db, which build writes at a temporary path so that no server finds it
// incomplete. If that fails, the directories that it created are removed.
func createDatabase(dir string, build func(path string) error) (err error) {
	path := databasePath(dir) // a member's, if dir holds a multi-member cluster
	if err := dbfile.Vacant(path); err != nil {
		return fmt.Errorf("%w; choose another directory", err)
	}
	var created []string
	for d := filepath.Dir(path); d != filepath.Dir(d); d = filepath.Dir(d) {
		if _, err := os.Lstat(d); errors.Is(err, fs.ErrNotExist) {
			created = append(created, d)
		}
	}
	defer func() {
		for i := 0; err != nil && i < len(created); i++ {
			_ = os.Remove(created[i])
		}
	}()
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return err
	}
	if err := IgnoreInCharts(filepath.Dir(path)); err != nil { // a killed command leaves its unfinished database
		return err
	}
	err = writeAtomically(path, func(temporary string) error {
		if err := build(temporary); err != nil {
			return err
		}
		return Ignore(filepath.Dir(path))
	})
	if err != nil {
		return err
	}
	for _, leftover := range unfinished(filepath.Dir(path)) { // until now, it kept a server from starting
		_ = os.RemoveAll(leftover)
	}
	return nil
}

// writeAtomically has build write a database in a private directory, and then moves it to path if that is vacant.
func writeAtomically(path string, build func(temporary string) error) error {
	scratch, err := dbfile.NewScratch(filepath.Dir(path), unfinishedPrefix)
	if err != nil {
		return fmt.Errorf("create %s: %w", path, err)
	}
	defer scratch.Remove()
	dir := scratch.Dir
	if err := gitignore.Add(dir, "*"); err != nil { // dir stays if the process is killed
		return err
	}
	temporary := filepath.Join(dir, "cluster.db")
	if err := build(temporary); err != nil {
		return err
	}
	if dbfile.HasWAL(temporary) { // SQLite does not report a failed checkpoint when it closes a database
		return fmt.Errorf("create %s: the final checkpoint failed; check the free disk space", path)
	}
	if err := dbfile.Publish(temporary, path); err != nil {
		return err
	}
	scratch.RemoveAbandoned() // not earlier, because such a directory keeps an empty cluster from starting
	return nil
}

// Copy copies the database of dir into an existing directory. The copy keeps its schema version.
func Copy(ctx context.Context, dir, into string) error {
	return copyDatabase(ctx, newestDatabase(ctx, dir), filepath.Join(into, "cluster.db"))
}

func copyDatabase(ctx context.Context, from, to string) error {
	db, err := openFile(ctx, from, dbfile.Read, "", nil)
	if err != nil {
		return err
	}
	defer db.Close()
	conn, err := db.Conn(ctx)
	if err != nil {
		return err
	}
	defer conn.Close()
	if err := dbfile.Copy(ctx, conn, to); err != nil {
		return fmt.Errorf("copy %s: %w", from, err)
	}
	return nil
}

// newestDatabase picks the readable member with the highest revision, since the first may be down or partitioned.
func newestDatabase(ctx context.Context, dir string) string {
	path := databasePath(dir)
	members, err := MemberDirs(dir)
	if err != nil || len(members) == 1 {
		return path
	}
	var newest int64
	for _, member := range members {
		db, err := openFile(ctx, databasePath(member), dbfile.Read, queryOnly, nil)
		if err != nil {
			continue
		}
		var revision int64
		if db.GetContext(ctx, &revision, `SELECT current_revision FROM store`) == nil && revision > newest {
			path = db.path
			newest = revision
		}
		_ = db.Close()
	}
	return path
}
