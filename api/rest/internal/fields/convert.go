package fields

import (
	"fmt"
	"reflect"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"kuberow/api/kinds"
	"kuberow/api/wire"
)

// Conversion as apimachinery's field managers and k8s.io/apiserver's admission want it: any version of a kind
// to any other, by way of the hub for a built-in kind and directly for a custom resource.

// Converter is what they ask of a kind.
type Converter struct{ Resource *kinds.Resource }

// ConvertToVersion implements runtime.ObjectConvertor for the versions of the kind.
func (c Converter) ConvertToVersion(in runtime.Object, to runtime.GroupVersioner) (runtime.Object, error) {
	gv, ok := to.(schema.GroupVersion)
	if !ok {
		return nil, fmt.Errorf("convert %s to %s: the target must be a single version", c.Resource.Name, to.Identifier())
	}
	in, err := c.structured(in)
	if err != nil {
		return nil, err
	}
	from := in.GetObjectKind().GroupVersionKind().GroupVersion()
	if from == gv {
		return in, nil
	}
	if c.Resource.Compare != nil {
		return c.Resource.Compare(in, gv.Version)
	}
	if from != c.Resource.Hub.GVK.GroupVersion() {
		v := c.version(from)
		if v == nil || v.ToHub == nil {
			return nil, runtime.NewNotRegisteredErrForTarget(c.Resource.Name, nilType, to)
		}
		if in, err = v.ToHub(in); err != nil {
			return nil, err
		}
		in.GetObjectKind().SetGroupVersionKind(c.Resource.Hub.GVK)
	}
	if gv == c.Resource.Hub.GVK.GroupVersion() {
		return in, nil
	}
	v := c.version(gv)
	if v == nil || v.FromHub == nil {
		return nil, runtime.NewNotRegisteredErrForTarget(c.Resource.Name, nilType, to)
	}
	out, err := v.FromHub(in)
	if err != nil {
		return nil, err
	}
	out.GetObjectKind().SetGroupVersionKind(v.GVK)
	return out, nil
}

// structured makes a typed object of an unstructured one, unless the kind is custom.
func (c Converter) structured(in runtime.Object) (runtime.Object, error) {
	u, ok := in.(*unstructured.Unstructured)
	if !ok || c.Resource.Custom {
		return in, nil
	}
	gvk := u.GroupVersionKind()
	out, err := c.New(gvk)
	if err != nil {
		return nil, err
	}
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(u.Object, out); err != nil {
		return nil, fmt.Errorf("unable to convert unstructured object to %v: %w", gvk, err)
	}
	out.GetObjectKind().SetGroupVersionKind(gvk)
	return out, nil
}

func (c Converter) version(gv schema.GroupVersion) *kinds.Version {
	for _, v := range c.Resource.Versions {
		if v.GVK.GroupVersion() == gv {
			return v
		}
	}
	return nil
}

// Convert implements runtime.ObjectConvertor: out becomes what in is in its version.
func (c Converter) Convert(in, out, _ any) error {
	from, isObject := in.(runtime.Object)
	to, wanted := out.(runtime.Object)
	if !isObject || !wanted {
		return fmt.Errorf("convert %T to %T: not supported", in, out)
	}
	if gvk := from.GetObjectKind().GroupVersionKind(); gvk.Kind != c.Resource.Hub.GVK.Kind && !c.Resource.Custom { // a webhook may say so, and upstream's words are these
		return fmt.Errorf("converting (%s.%s) to (%s.%s): unknown conversion", gvk.Version, gvk.Kind, wire.InternalPackage(c.Resource.Hub.GVK.Group), c.Resource.Hub.GVK.Kind)
	}
	gv := to.GetObjectKind().GroupVersionKind().GroupVersion()
	if from.GetObjectKind().GroupVersionKind().GroupVersion() != gv {
		from = from.DeepCopyObject() // a conversion may reuse parts
	}
	made, err := c.ConvertToVersion(from, gv)
	if err != nil {
		return err
	}
	if reflect.TypeOf(made) != reflect.TypeOf(out) {
		return fmt.Errorf("convert %T to %T: unexpected result type %T", in, out, made)
	}
	reflect.ValueOf(out).Elem().Set(reflect.ValueOf(made).Elem())
	return nil
}

// ConvertFieldLabel implements runtime.ObjectConvertor; field managers do not call it.
func (c Converter) ConvertFieldLabel(_ schema.GroupVersionKind, label, value string) (string, string, error) {
	return label, value, nil
}

// Default implements runtime.ObjectDefaulter on an object of any version.
func (c Converter) Default(in runtime.Object) {
	if c.Resource.Strategy == nil {
		return
	}
	fill, gv := c.Resource.Strategy.Default, in.GetObjectKind().GroupVersionKind().GroupVersion()
	if v := c.version(gv); v != nil && v.Default != nil {
		fill = v.Default
	}
	hubGV := c.Resource.Hub.GVK.GroupVersion()
	switch {
	case fill == nil:
	case gv == hubGV, c.Resource.Custom: // whose versions have defaults of their own, and know them
		fill(in)
	default:
		if hub, err := c.ConvertToVersion(in.DeepCopyObject(), hubGV); err == nil {
			fill(hub)
			_ = c.Convert(hub, in, nil) // which the way here has shown to be possible
		}
	}
}

// ObjectKinds implements runtime.ObjectTyper. Nobody's type is known by it: what is decoded then becomes the type that was asked for.
func (c Converter) ObjectKinds(obj runtime.Object) ([]schema.GroupVersionKind, bool, error) {
	return nil, false, runtime.NewNotRegisteredErrForType(c.Resource.Name, reflect.TypeOf(obj))
}

// Recognizes implements runtime.ObjectTyper.
func (Converter) Recognizes(schema.GroupVersionKind) bool { return false }

// New implements runtime.ObjectCreater.
func (c Converter) New(gvk schema.GroupVersionKind) (runtime.Object, error) {
	for _, v := range append([]*kinds.Version{c.Resource.Hub}, c.Resource.Versions...) {
		if v.GVK == gvk {
			obj := v.New()
			obj.GetObjectKind().SetGroupVersionKind(gvk)
			return obj, nil
		}
	}
	return nil, runtime.NewNotRegisteredErrForKind(c.Resource.Name, gvk)
}

// nilType stands for a type that is unknown in apimachinery's errors.
var nilType = reflect.TypeFor[struct{}]()
