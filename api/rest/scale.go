package rest

import (
	"encoding/json"
	"fmt"
	"math"
	"net/http"

	autoscalingv1 "k8s.io/api/autoscaling/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/duration"
	"k8s.io/apimachinery/pkg/util/managedfields"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"

	"kuberow/api/kinds"
	"kuberow/api/rest/internal/fields"
	"kuberow/tables"
)

// The scale subresource is an autoscaling/v1 Scale that is stored nowhere: it
// is read off the object, changed, and put back as one number. Its
// managedFields are those entries of the object that own that number, renamed
// to the path in a Scale and back.

// serveScale answers for the scale subresource: a view of one number of the object.
func (c *call) serveScale() error {
	switch c.info.Verb {
	case "get":
		current, err := c.current()
		if err != nil {
			return err
		}
		if current == nil {
			return c.notFound()
		}
		if path := c.missingReplicas(current.obj); path != "" {
			return apierrors.NewInternalError(fmt.Errorf("the spec replicas field %q does not exist", path))
		}
		s, err := c.scaleOf(current.obj)
		if err != nil {
			return err
		}
		return c.answerScale(s)
	case "update", "patch":
		return c.changeScale()
	}
	return methodNotAllowed(c.info.Verb)
}

// changeScale answers PUT and PATCH: a change of the Scale, inside a change of the object.
func (c *call) changeScale() error {
	part := *c
	inner := *c.op
	part.op = &inner
	inner.Resource = c.rest.fields.Part(c.Resource, autoscalingv1.SchemeGroupVersion.WithKind("Scale"))
	inner.Version = inner.Resource.Hub
	inner.sub = nil
	changed, err := part.readChange()
	if err != nil {
		return err
	}
	c.options, c.DryRun, c.manager = inner.options, inner.DryRun, inner.manager
	res, _, err := c.update(scaling{c, changed})
	if err != nil {
		return err
	}
	obj, err := c.fromStorage(&res.kv)
	if err != nil {
		return err
	}
	s, err := c.scaleOf(obj)
	if err != nil {
		return err
	}
	return c.answerScale(s)
}

// answerScale writes a Scale, also as a Table: its cells are in no view, since no row holds it.
func (c *call) answerScale(s *autoscalingv1.Scale) error {
	if !c.out.IsTable() {
		return c.response().Unstored(http.StatusOK, s)
	}
	columns, _ := tables.For(autoscalingv1.GroupName, "scale")
	if c.Resource.Custom {
		columns = tables.CustomScale()
	}
	age := duration.HumanDuration(c.Now.Sub(s.CreationTimestamp.Time))
	return c.response().OneRow(s, s.ResourceVersion, columns, s.Name, s.Spec.Replicas, s.Status.Replicas, age)
}

// scaling changes an object through its scale subresource.
type scaling struct {
	*call
	scale change // of the Scale
}

// Desired implements change. It changes the Scale of current and copies the result back.
func (c scaling) Desired(current *row) (runtime.Object, error) {
	if current == nil {
		return nil, c.notFound()
	}
	handler := managedfields.NewScaleHandler(fields.Stored(&current.kv), c.Version.GVK.GroupVersion(), replicasPaths(c.Resource))
	before, err := c.scaleRow(handler, current)
	if err != nil {
		return nil, err
	}
	obj, err := c.scale.Desired(before)
	if err != nil {
		return nil, err
	}
	s, ok := obj.(*autoscalingv1.Scale)
	if !ok {
		return nil, apierrors.NewBadRequest("expected input object type to be Scale")
	}
	if path := c.missingReplicas(current.obj); path != "" && s.Spec.Replicas == unsetReplicas {
		return nil, apierrors.NewBadRequest(fmt.Sprintf("the spec replicas field %q cannot be empty", path))
	}
	c.scales = &scaleChange{now: s, before: before.complete()}
	if s.Spec.Replicas < 0 && !c.Resource.Custom { // whose schema says what may be
		return nil, apierrors.NewInvalid(schema.GroupKind{Group: autoscalingv1.GroupName, Kind: "Scale"}, c.Name, field.ErrorList{
			field.Invalid(field.NewPath("spec", "replicas"), s.Spec.Replicas, "must be greater than or equal to 0")})
	}
	out := current.obj.DeepCopyObject()
	m, err := meta.Accessor(out)
	if err != nil {
		return nil, err
	}
	if s.UID != "" && s.UID != m.GetUID() {
		return nil, c.wrongScaleUID(s.UID, m.GetUID())
	}
	if err := c.sub.Scale.Set(out, s.Spec.Replicas); err != nil {
		return nil, err
	}
	if s.ResourceVersion != "" || !c.Resource.Custom {
		m.SetResourceVersion(s.ResourceVersion)
	}
	entries, err := handler.ToParent(s.ManagedFields)
	if err != nil {
		return nil, err
	}
	m.SetManagedFields(entries)
	return out, nil
}

// unsetReplicas stands for a missing field in a Scale, so that a patch that leaves it alone does not scale to zero.
const unsetReplicas = math.MinInt32

// missingReplicas returns the path of the replicas field if obj is a custom resource that lacks it, and otherwise "".
func (o *op) missingReplicas(obj runtime.Object) string {
	if u, ok := obj.(*unstructured.Unstructured); ok {
		if _, found, _ := unstructured.NestedFieldNoCopy(u.Object, o.sub.Scale.Replicas...); !found {
			return replicasPath(o.sub.Scale).String()
		}
	}
	return ""
}

// replicasPaths returns the replicas field of each version; nil for a version without a scale subresource.
func replicasPaths(res *kinds.Resource) managedfields.ResourcePathMappings {
	paths := managedfields.ResourcePathMappings{}
	for _, v := range append([]*kinds.Version{res.Hub}, res.Versions...) {
		var path fieldpath.Path
		if sub := res.Subresource(v.GVK.Version, "scale"); sub != nil {
			path = replicasPath(sub.Scale)
		}
		paths[v.GVK.GroupVersion().String()] = path
	}
	return paths
}

// replicasPath is where the number stands that a Scale changes.
func replicasPath(s *kinds.Scale) (p fieldpath.Path) {
	if s.Replicas == nil {
		return fieldpath.MakePathOrDie("spec", "replicas")
	}
	for _, name := range s.Replicas {
		p = append(p, fieldpath.PathElement{FieldName: &name})
	}
	return p
}

// wrongScaleUID is the 409 of a patch that changes the UID of a Scale. Upstream names the subresource in it.
func (c *call) wrongScaleUID(want, have types.UID) error {
	part := c.groupResource()
	part.Resource += "/scale"
	return apierrors.NewConflict(part, c.Name, fmt.Errorf("Precondition failed: UID in precondition: %s, UID in object meta: %s", want, have))
}

// scaleChange is what admission sees of a change: the Scale that the client wants, and the one that was.
type scaleChange struct{ now, before runtime.Object }

// scaleRow is the Scale of a row, as a row.
func (c *call) scaleRow(handler *managedfields.ScaleHandler, current *row) (*row, error) {
	s, err := c.scaleOf(current.obj)
	if err != nil {
		return nil, err
	}
	if c.missingReplicas(current.obj) != "" {
		s.Spec.Replicas = unsetReplicas
	}
	entries, err := handler.ToSubresource()
	if err != nil {
		return nil, err
	}
	r := &row{kv: current.kv, obj: s}
	if r.kv.ManagedFields, err = json.Marshal(entries); err != nil {
		return nil, err
	}
	return r, nil
}

// scaleOf makes the Scale of an object.
func (o *op) scaleOf(obj runtime.Object) (*autoscalingv1.Scale, error) {
	m, err := meta.Accessor(obj)
	if err != nil {
		return nil, err
	}
	spec, status, selector, err := o.sub.Scale.Get(obj)
	if err != nil {
		return nil, apierrors.NewBadRequest(err.Error())
	}
	s := &autoscalingv1.Scale{
		ObjectMeta: metav1.ObjectMeta{
			Name: m.GetName(), Namespace: m.GetNamespace(), UID: m.GetUID(),
			ResourceVersion: m.GetResourceVersion(), CreationTimestamp: m.GetCreationTimestamp(),
		},
		Spec:   autoscalingv1.ScaleSpec{Replicas: spec},
		Status: autoscalingv1.ScaleStatus{Replicas: status, Selector: selector},
	}
	s.SetGroupVersionKind(autoscalingv1.SchemeGroupVersion.WithKind("Scale"))
	return s, nil
}
