package datadir

import (
	"context"
	"fmt"
	"path/filepath"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"kuberow/api/kinds"
	"kuberow/api/kinds/builtin"
	"kuberow/api/rest"
	"kuberow/sqlstore"
)

// Fork makes the directory into a cluster like that of dir at a revision; 0 is now.
func Fork(ctx context.Context, dir, into string, revision int64) error {
	db, err := OpenToRead(dir) // which says what is wrong with a directory
	if err != nil {
		return err
	}
	defer db.Close()
	registry, err := kinds.NewRegistry(builtin.Resources()...)
	if err != nil {
		return err
	}
	fields := func(o sqlstore.ObjectRef, value []byte) ([]sqlstore.Pair, error) {
		res := registry.Get(schema.GroupResource{Group: o.Group, Resource: o.Resource})
		if res == nil {
			return nil, nil
		}
		return rest.FieldsOf(res, value)
	}
	return sqlstore.Fork(ctx, filepath.Join(dir, "cluster.db"), filepath.Join(into, "cluster.db"), revision, fields)
}

// Copy makes a copy of the database of dir, as it is now, in another directory.
func Copy(ctx context.Context, dir, into string) error {
	db, err := open(dir, "mode=ro")
	if err != nil {
		return err
	}
	defer db.Close()
	if _, err := db.ExecContext(ctx, `VACUUM INTO ?`, filepath.Join(into, "cluster.db")); err != nil {
		return fmt.Errorf("copy the database of %s: %w", dir, err)
	}
	return nil
}
