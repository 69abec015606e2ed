package reconcile

import (
	"fmt"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"kuberow/sqlstore"
)

// decode gives the object of a row, which must be no tombstone. It is shared,
// and comes without managed fields: no controller reads them. Of a large one it is the outline.
func (r *Runner) decode(gr schema.GroupResource, row *sqlstore.KV) (runtime.Object, error) {
	res := r.cfg.Registry.Get(gr)
	if res == nil {
		return nil, fmt.Errorf("decode %s: resource %s is not served", row.Key, gr)
	}
	return r.cfg.Objects.Outline(row, res)
}

// Meta gives the metadata of an object. What has none (a Status) gets empty metadata.
func Meta(obj runtime.Object) metav1.Object {
	m, err := meta.Accessor(obj)
	if err != nil {
		return &metav1.ObjectMeta{}
	}
	return m
}
