package rest

import (
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/yaml"

	"kuberow/api/wire"
)

// Server-side apply: the client says what it wants of an object and under
// which name it wants it. Fields that another manager set to another value
// are conflicts; fields that this manager set before and no longer names go.

// applyPatch is one field manager's configuration of an object.
type applyPatch struct {
	*op
	config    *unstructured.Unstructured
	force     bool
	mustExist bool

	// Upstream reports these errors only after NotFound, and duplicate keys only after a successful merge.
	malformed, duplicates error
	validation            string // the fieldValidation option
}

// parseApplyPatch decodes a valid body once. An invalid one is decoded again to find out which error applies.
func parseApplyPatch(o *op, body []byte, options *metav1.PatchOptions) (change, error) {
	if err := wire.CheckNumbers(body, wire.YAML, o.Version.New()); err != nil {
		return nil, apierrors.NewBadRequest(err.Error())
	}
	p := applyPatch{
		op: o, config: &unstructured.Unstructured{Object: map[string]any{}}, validation: options.FieldValidation,
		force: options.Force != nil && *options.Force, mustExist: o.sub != nil && !o.strategy.AllowCreateOnUpdate,
	}
	if p.duplicates = yaml.UnmarshalStrict(body, &p.config.Object); p.duplicates == nil {
		return p, nil
	}
	if _, err := yaml.ToJSON(body); err != nil {
		return nil, apierrors.NewBadRequest(fmt.Sprintf("error encoding patch: %v", err))
	}
	p.malformed = yaml.Unmarshal(body, &p.config.Object)
	return p, nil
}

// Desired implements change.
func (p applyPatch) Desired(current *row) (runtime.Object, error) {
	if current == nil && p.mustExist {
		return nil, p.notFound()
	}
	if p.malformed != nil {
		return nil, apierrors.NewBadRequest(fmt.Sprintf("error decoding patch: %v", p.malformed))
	}
	obj, err := p.fields().Apply(current.complete(), p.config.DeepCopy(), p.force)
	if err != nil {
		return nil, err
	}
	p.defaults(obj)
	if p.duplicates != nil && p.validation != metav1.FieldValidationIgnore {
		if p.validation == metav1.FieldValidationStrict {
			return nil, apierrors.NewBadRequest(fmt.Sprintf("error strict decoding patch: %v", p.duplicates))
		}
		p.warnStrict([]error{p.duplicates})
	}
	if uid := uidOf(obj); current == nil && uid != "" {
		return nil, apierrors.NewConflict(p.groupResource(), p.Name, fmt.Errorf(
			"uid mismatch: the provided object specified uid %s, and no existing object was found", uid))
	}
	_, err = p.checkIdentity(obj)
	return obj, err
}
