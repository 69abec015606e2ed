package rest

import (
	"context"
	"database/sql"
	"errors"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"kuberow/internal/base/dbfile"
)

// These methods implement kubelet.History. They query kv directly, because its history can reach further back than
// reads of the API may.

// ContainerStart returns the revision at which a pod's status first named a container, or 0 if that is not retained.
func (r reader) ContainerStart(ctx context.Context, pod *corev1.Pod, containerID string) (revision int64, err error) {
	key := r.rest.Registry.Get(corev1.Resource("pods")).Key(pod.Namespace, pod.Name)
	err = r.rest.Store.TableReader().GetContext(ctx, &revision, `
		SELECT iif(started > `+dbfile.OldestRevision+`, started, 0)
		FROM store, (SELECT min(mod_revision) AS started FROM kv WHERE key = ? AND instr(value, ?))`,
		key, `"`+containerID+`"`)
	return revision, err
}

// GetAt returns a built-in object as it was at a retained revision.
func (r reader) GetAt(
	ctx context.Context, gr schema.GroupResource, namespace, name string, revision int64,
) (runtime.Object, error) {
	res := r.rest.Registry.Get(gr)
	var row struct{ ID, Version int64 }
	err := r.rest.Store.TableReader().GetContext(ctx, &row,
		`SELECT id, version FROM kv WHERE key = ? AND mod_revision <= ? ORDER BY mod_revision DESC LIMIT 1`,
		res.Key(namespace, name), revision)
	if err != nil && !errors.Is(err, sql.ErrNoRows) {
		return nil, err
	}
	if row.Version == 0 { // not yet created, or deleted
		return nil, apierrors.NewNotFound(gr, name)
	}
	kv, err := r.rest.Store.GetRow(ctx, row.ID)
	if err != nil {
		return nil, err
	}
	if _, err := r.rest.decrypt(&kv); err != nil {
		return nil, err
	}
	return r.rest.objects.Object(&kv, res)
}
