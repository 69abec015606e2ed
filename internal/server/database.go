package server

import (
	"context"
	"fmt"
	"os"

	"github.com/jmoiron/sqlx"

	"kuberow/sqlstore"
	"kuberow/tables"
)

// database manages the data directory and cluster.db.
type database struct{ *shared }

func (d *database) createEphemeralDir(context.Context) error {
	if !d.config.Ephemeral {
		return nil
	}
	dir, err := os.MkdirTemp("", "kuberow-")
	if err != nil {
		return fmt.Errorf("make a directory for the cluster: %w", err)
	}
	d.config.DataDir, d.config.UnsafeNoFsync = dir, true
	d.onStop(func() error { return os.RemoveAll(dir) })
	return nil
}

// open locks the database, and creates or migrates it.
func (d *database) open(ctx context.Context) (err error) {
	d.store, err = sqlstore.Open(ctx, sqlstore.Options{
		Path: d.config.database(), Logger: d.log, ClusterID: d.config.clusterID(), NoSync: d.config.UnsafeNoFsync,
		OnFailure: func(err error) { d.fail("the database cannot be written any more", err) },
	})
	if err != nil {
		return err
	}
	d.onStop(d.store.Close)
	return d.sameSeed(ctx)
}

// installViews creates missing or outdated views. That is slow, so a live cluster starts serving first.
func (d *database) installViews(ctx context.Context) error {
	err := d.store.WithWriter(ctx, func(ctx context.Context, db *sqlx.Conn) error { return tables.Install(ctx, db) })
	if err == nil {
		close(d.views)
	}
	return err
}
