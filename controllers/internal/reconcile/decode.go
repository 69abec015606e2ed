package reconcile

import (
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"kuberow/api/encryption"
	"kuberow/api/kinds"
	"kuberow/api/wire"
	"kuberow/sqlstore"
)

// decode gives the object of a row, which must be no tombstone. It is shared,
// and comes without managed fields: see FieldManagers. Of a large one it is the outline.
// With an error, the object is nil or the placeholder of a Secret.
func (r *Runner) decode(gr schema.GroupResource, row *sqlstore.KV) (runtime.Object, error) {
	res := r.cfg.Registry.Get(gr)
	if res == nil {
		return nil, errNotServed(gr)
	}
	if gr == Secrets {
		return r.decodeSecret(res, *row)
	}
	return r.cfg.Objects.Outline(row, res)
}

// decodeSecret returns a placeholder for a Secret whose key is missing, if its metadata is readable.
func (r *Runner) decodeSecret(res *kinds.Resource, row sqlstore.KV) (runtime.Object, error) {
	plain, _, cause := r.cfg.Cluster.Encryption.Decrypt(row.Key, row.Value)
	if cause == nil {
		row.Value = plain
		return r.cfg.Objects.Outline(&row, res)
	}
	secret, err := encryption.Placeholder(row.Value, cause)
	if err != nil || res.Key(secret.Namespace, secret.Name) != row.Key {
		return nil, cause
	}
	secret.ResourceVersion = wire.Revision(row.ModRevision)
	return secret, cause
}

func isPlaceholder(obj runtime.Object) bool { return encryption.Unreadable(Meta(obj)) != "" }

// Meta gives the metadata of an object. What has none (a Status) gets empty metadata.
func Meta(obj runtime.Object) metav1.Object {
	m, err := meta.Accessor(obj)
	if err != nil {
		return &metav1.ObjectMeta{}
	}
	return m
}
