package reconcile

import (
	"fmt"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"kuberow/api/kinds"
	"kuberow/api/wire"
	"kuberow/internal/encryption"
	"kuberow/sqlstore"
)

// decode gives the object of a row, which must be no tombstone. It is shared,
// and comes without managed fields: no controller reads them. Of a large one it is the outline.
func (r *Runner) decode(gr schema.GroupResource, row *sqlstore.KV) (runtime.Object, error) {
	res := r.cfg.Registry.Get(gr)
	if res == nil {
		return nil, fmt.Errorf("decode %s: resource %s is not served", row.Key, gr)
	}
	if gr == Secrets {
		return r.decodeSecret(res, *row)
	}
	return r.cfg.Objects.Outline(row, res)
}

// decodeSecret returns a placeholder for a Secret whose key is missing, so that no controller takes it for deleted.
func (r *Runner) decodeSecret(res *kinds.Resource, row sqlstore.KV) (runtime.Object, error) {
	plain, _, err := r.cfg.Cluster.Encryption.Decrypt(row.Key, row.Value)
	if err == nil {
		row.Value = plain
		return r.cfg.Objects.Outline(&row, res)
	}
	secret, err := encryption.Placeholder(row.Value, err)
	secret.ResourceVersion = wire.Revision(row.ModRevision)
	return secret, err
}

// Meta gives the metadata of an object. What has none (a Status) gets empty metadata.
func Meta(obj runtime.Object) metav1.Object {
	m, err := meta.Accessor(obj)
	if err != nil {
		return &metav1.ObjectMeta{}
	}
	return m
}
