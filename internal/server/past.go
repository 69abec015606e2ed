package server

import (
	"context"
	"fmt"
	"net/http"
	"path/filepath"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"kuberow/api/kinds"
	"kuberow/api/kinds/builtin"
	"kuberow/api/rest"
	"kuberow/sqlstore"
)

// The past. A moment of a cluster is a fork of its file (sqlstore/fork.go). Started as any other directory it goes on from there, as a
// cluster of its own. Started here it stands still: the whole API reads, with every AGE as it was, and nothing can be written.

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

// StartPast serves the fork in config.DataDir as what it was at that moment.
func StartPast(ctx context.Context, config Config, m Moment) (*Cluster, error) {
	return start(ctx, config,
		(*Cluster).openStore,
		(*Cluster).setClock,
		func(c *Cluster, ctx, _ context.Context) error {
			c.proposer = past(m)
			return c.store.PinClock(ctx, m.At.Unix())
		},
		(*Cluster).openKeys,
		(*Cluster).bindPort,
		(*Cluster).openAPI,
		(*Cluster).openDoors,
		(*Cluster).installViews,
		(*Cluster).writeKubeconfig,
	)
}

// past is the log of a cluster that stands still.
type past Moment

// Propose implements rest.Proposer. What writes nothing, such as a dry run or a question for one's rights, does not come here.
func (p past) Propose(context.Context, *sqlstore.Command) (*sqlstore.Result, error) {
	return nil, &apierrors.StatusError{ErrStatus: metav1.Status{
		Status: metav1.StatusFailure, Code: http.StatusMethodNotAllowed, Reason: metav1.StatusReasonMethodNotAllowed,
		Message: fmt.Sprintf("this is the cluster as it was at revision %d, and the past does not change; kuberow fork --at %d DIR makes a cluster that goes on from there", p.Revision, p.Revision),
	}}
}
