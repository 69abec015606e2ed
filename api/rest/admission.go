package rest

import (
	"cmp"
	"fmt"

	autoscalingv1 "k8s.io/api/autoscaling/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/managedfields"
	apiserver "k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/authentication/user"

	"kuberow/api/admission"
	"kuberow/api/kinds"
	"kuberow/api/rest/internal/fields"
	"kuberow/api/traffic"
)

// The two stages of admission, and what a write looks like to those who decide there. The built-in plugins get the working version.
// Webhooks and policies get the Record: the object as the client's version has it, whole, and a Scale where the client sent one.

// The operations of admission.
const (
	opCreate  = "CREATE"
	opUpdate  = "UPDATE"
	opDelete  = "DELETE"
	opConnect = "CONNECT"
)

// mutatingAdmission lets plugins change obj. current is the row that an update or a deletion is based on.
func (o *op) mutatingAdmission(operation string, obj runtime.Object, current *row) error {
	o.tried.New = obj
	if current != nil {
		o.tried.Old = current.obj
	}
	a := o.attributes(operation, obj, current)
	restore := o.guardManaged(obj)
	for {
		o.Premises = nil // of an earlier round
		for i := range o.rest.Admission {
			if p := &o.rest.Admission[i]; p.Mutate != nil {
				if err := p.Mutate(a); err != nil {
					return o.admissionError(err)
				}
			}
		}
		if !a.Again() {
			break
		}
	}
	if !a.Recorded() || obj == nil {
		return nil
	}
	restore()
	o.scales = nil // those who validate see the outcome
	if s, ok := a.Record().GetObject().(*autoscalingv1.Scale); ok && o.sub != nil && o.sub.Scale != nil {
		return o.sub.Scale.Set(obj, s.Spec.Replicas)
	}
	return nil
}

// validatingAdmission lets plugins refuse.
func (o *op) validatingAdmission(operation string, obj runtime.Object, current *row) error {
	a := o.attributes(operation, obj, current)
	for i := range o.rest.Admission {
		if p := &o.rest.Admission[i]; p.Validate != nil {
			if err := p.Validate(a); err != nil {
				return o.admissionError(err)
			}
		}
	}
	return nil
}

// endWrite tells admission the outcome of a create or update.
func (o *op) endWrite(written *row) {
	for _, f := range o.AfterWrite {
		f(written.kv.ModRevision)
	}
	o.AfterWrite = nil
}

func (o *op) attributes(operation string, obj runtime.Object, current *row) *admission.Attributes {
	a := &admission.Attributes{Context: &o.Context, Operation: operation, Object: obj, Options: optionsFor(operation, o.options)}
	if current != nil {
		a.Old = current.obj
	}
	if !o.admitted {
		a.Whole = func() *admission.Record { return o.record(a, current) }
	}
	return a
}

// optionsFor are the options of the operation that a request turned out to be: a PATCH is an update, and creates where nothing was.
func optionsFor(operation string, options runtime.Object) runtime.Object {
	var dryRun []string
	var manager, validation string
	switch from := options.(type) {
	case *metav1.PatchOptions:
		dryRun, manager, validation = from.DryRun, from.FieldManager, from.FieldValidation
	case *metav1.UpdateOptions:
		dryRun, manager, validation = from.DryRun, from.FieldManager, from.FieldValidation
	default:
		return options
	}
	if operation == opCreate {
		return &metav1.CreateOptions{TypeMeta: optionsKind("CreateOptions"), DryRun: dryRun, FieldManager: manager, FieldValidation: validation}
	}
	return &metav1.UpdateOptions{TypeMeta: optionsKind("UpdateOptions"), DryRun: dryRun, FieldManager: manager, FieldValidation: validation}
}

// record makes the Record of a write.
func (o *op) record(a *admission.Attributes, current *row) *admission.Record {
	body, version := o.body()
	obj, old := a.Object, runtime.Object(nil)
	if current != nil {
		old = current.complete()
	}
	switch {
	case o.scales != nil:
		obj, old = o.scales.now, o.scales.before
	case o.sub != nil && o.sub.Scale != nil:
		obj, old = o.asScale(obj), o.asScale(old)
	}
	gvk := body.Hub.GVK
	if body == o.Resource {
		gvk = o.working().GVK
	}
	for _, it := range []runtime.Object{obj, old} {
		if it != nil {
			it.GetObjectKind().SetGroupVersionKind(gvk)
		}
	}
	name, namespace := cmp.Or(o.asked, o.Name), o.Namespace
	if m, ok := obj.(metav1.Object); ok && o.Resource.Create != nil { // a Binding has its name only in the body
		name = m.GetName()
	}
	if o.groupResource() == (schema.GroupResource{Resource: "namespaces"}) {
		namespace = name
	}
	if o.Verb == "deletecollection" { // whose request names none
		name = ""
	}
	sender := o.User
	if sender == nil {
		sender = &user.DefaultInfo{}
	}
	resource := o.groupResource().WithVersion(o.Version.GVK.Version)
	return &admission.Record{
		Attributes: apiserver.NewAttributesRecord(obj, old, version.GVK, namespace, name, resource, o.Subresource,
			apiserver.Operation(a.Operation), a.Options, o.DryRun, traffic.From(o.Ctx).Track(sender)),
		Objects: objects{fields.Converter{Resource: body}, equivalents{o.rest.Registry}},
	}
}

// body is the kind of what a request sends: the object's own, or that of a subresource which has one, as a Scale or an Eviction.
func (o *op) body() (*kinds.Resource, *kinds.Version) {
	if o.sub == nil || !o.sub.OwnBody() {
		return o.Resource, o.Version
	}
	part := o.rest.fields.Part(o.Resource, o.sub.GVK)
	return part, part.Hub
}

// asScale gives an object's Scale; nil stays nil.
func (o *op) asScale(obj runtime.Object) runtime.Object {
	if obj == nil {
		return nil
	}
	s, err := o.scaleOf(obj)
	if err != nil { // who reads the number has found the fault already
		return &autoscalingv1.Scale{}
	}
	return s
}

// guardManaged remembers managedFields. The function that it gives puts them back when admission has spoilt them.
func (o *op) guardManaged(obj runtime.Object) func() {
	m, err := meta.Accessor(obj)
	if err != nil {
		return func() {}
	}
	before := m.GetManagedFields()
	return func() {
		if err := managedfields.ValidateManagedFields(m.GetManagedFields()); err != nil {
			m.SetManagedFields(before)
			o.Warn(fmt.Sprintf(".metadata.managedFields was in an invalid state after admission; "+
				"this could be caused by an outdated mutating admission controller; please fix your requests: %v", err))
		}
	}
}
