package rest

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
)

// replacement is a PUT: the client sends the complete object.
type replacement struct {
	*op
	obj runtime.Object // decoded and defaulted
	uid types.UID      // a precondition, unless empty
}

// readPut parses a PUT request.
func (c *call) readPut() (change, error) {
	body, err := c.readBody()
	if err != nil {
		return nil, err
	}
	options := &metav1.UpdateOptions{}
	if err := c.updateOptions(options); err != nil {
		return nil, err
	}
	mediaType, err := c.inputType()
	if err != nil {
		return nil, err
	}
	obj, err := c.decode(body, mediaType, options.FieldValidation)
	if err != nil {
		return nil, err
	}
	m, err := c.checkIdentity(obj)
	if err != nil {
		return nil, err
	}
	if err := usableName(c.info); err != nil {
		return nil, err
	}
	c.dedupeOwners(m, false)
	c.defaults(obj)
	return replacement{c.op, obj, m.GetUID()}, nil
}

// Desired implements change.
func (r replacement) Desired(current *row) (runtime.Object, error) {
	var uid types.UID
	if current != nil {
		uid = uidOf(current.obj)
	} else if !r.strategy.AllowCreateOnUpdate {
		return nil, r.notFound()
	}
	if r.uid != "" && r.uid != uid {
		return nil, r.wrongUID(r.uid, uid)
	}
	obj := r.obj.DeepCopyObject()
	r.fields().Update(current.complete(), obj)
	return obj, nil
}
