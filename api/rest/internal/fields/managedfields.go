package fields

import (
	"fmt"
	"log/slog"
	"maps"
	"strings"
	"sync"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/managedfields"
	clientscheme "k8s.io/client-go/kubernetes/scheme"
	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"
	"sigs.k8s.io/structured-merge-diff/v7/typed"

	"kuberow/api/kinds"
	"kuberow/sqlstore/cache"
)

// managedFields record who set which field. apimachinery's managers compute
// them; here is what they need to know of a kind: its schema, its conversion
// and the fields that a path ignores. track.go calls them.
//
// The schema of the built-in kinds (builtin.go) is decoded at the first write, or earlier by Warm.

// Config is what Managers need of the server.
type Config struct {
	Registry *kinds.Registry
	Logger   *slog.Logger
	Types    func([]*kinds.Resource) (managedfields.TypeConverter, error) // see rest.Config
	Fits     func(key string, bytes int) error                            // rejects an object that is too large
}

// Managers holds the field managers, schemas and cached results of one server.
type Managers struct {
	Config
	conv func() managedfields.TypeConverter

	large int // bytes of objects that keyOrder orders

	shapes *cache.Cache[shapeKey, []metav1.ManagedFieldsEntry]

	mu       sync.Mutex
	managers map[managerKey]*managedfields.FieldManager
	parts    map[partKey]*kinds.Resource
}

// partKey names a kind that is a part of another: the Scale of a Deployment.
type partKey struct {
	parent *kinds.Resource
	gvk    schema.GroupVersionKind
}

type managerKey struct {
	res     *kinds.Resource
	version *kinds.Version
	sub     string
	applies bool
}

// NewManagers parses no schema yet.
func NewManagers(c Config) *Managers {
	f := &Managers{
		Config: c, large: largeObject, shapes: cache.New[shapeKey, []metav1.ManagedFieldsEntry](shapeBytes),
		managers: map[managerKey]*managedfields.FieldManager{}, parts: map[partKey]*kinds.Resource{},
	}
	f.conv = sync.OnceValue(func() managedfields.TypeConverter {
		return &typeConverter{
			builtIn: managedfields.NewSchemeTypeConverter(clientscheme.Scheme, builtinParser()),
			deduced: managedfields.NewDeducedTypeConverter(),
			more:    sync.OnceValue(f.moreTypes),
			which:   map[schema.GroupVersionKind]*kindSchema{},
		}
	})
	return f
}

// Warm loads what the first write would otherwise wait for.
func (f *Managers) Warm() {
	probe := &metav1.PartialObjectMetadata{}
	probe.SetGroupVersionKind(schema.GroupVersionKind{Version: "v1", Kind: "ConfigMap"})
	_, _ = f.conv().ObjectToTyped(probe, typed.AllowDuplicates)
}

// fieldManager gives the field manager of the op's kind, version and path: one for applies, one for other writes.
func (o Tracker) fieldManager(applies bool) (*managedfields.FieldManager, error) {
	f := o.Managers
	key := managerKey{res: o.Resource, version: o.Version, sub: o.Subresource, applies: applies}
	f.mu.Lock()
	defer f.mu.Unlock()
	if m := f.managers[key]; m != nil {
		return m, nil
	}
	c := Converter{o.Resource}
	make, types := managedfields.NewDefaultFieldManager, o.Resource.Types
	if o.Resource.Custom {
		make = managedfields.NewDefaultCRDFieldManager
	}
	if types == nil {
		types = f.conv()
	}
	m, err := make(keyOrder{types, !applies, f.large}, c, c, c, o.Version.GVK, o.Working.GVK.GroupVersion(), o.Subresource, o.resetFields())
	if err != nil {
		return nil, fmt.Errorf("manage fields of %s: %w", o.Resource.Name, err)
	}
	f.prune()
	f.managers[key] = m
	return m, nil
}

// Part gives the resource that stands for what a subresource reads and writes: a Scale, a TokenRequest.
func (f *Managers) Part(parent *kinds.Resource, gvk schema.GroupVersionKind) *kinds.Resource {
	f.mu.Lock()
	defer f.mu.Unlock()
	k := partKey{parent, gvk}
	if f.parts[k] == nil {
		empty := func() runtime.Object { return NewPart(gvk) }
		v, s := &kinds.Version{GVK: gvk, New: empty}, &kinds.Strategy[runtime.Object]{}
		for _, sub := range parent.Subresources {
			if sub.GVK == gvk {
				s.Default = sub.Default
			}
		}
		f.parts[k] = &kinds.Resource{
			Group: parent.Group, Name: parent.Name, Kind: gvk.Kind, Namespaced: parent.Namespaced,
			Prefix: parent.Prefix, Behavior: kinds.Behavior{Hub: v, Versions: []*kinds.Version{v}, Strategy: s},
		}
	}
	return f.parts[k]
}

// NewPart returns an empty object of a subresource's kind.
func NewPart(gvk schema.GroupVersionKind) runtime.Object {
	obj, _ := clientscheme.Scheme.New(gvk)
	return obj
}

// prune drops what belongs to resources that are served no longer: a custom
// resource whose definition changed is another Resource. f.mu is held.
func (f *Managers) prune() {
	gone := func(res *kinds.Resource) bool { return res.Custom && f.Registry.Get(res.GroupResource()) != res }
	maps.DeleteFunc(f.managers, func(k managerKey, _ *managedfields.FieldManager) bool { return gone(k.res) })
	maps.DeleteFunc(f.parts, func(k partKey, _ *kinds.Resource) bool { return gone(k.parent) })
}

// resetFields are the fields that the op's path ignores, in each version.
func (o Tracker) resetFields() map[fieldpath.APIVersion]fieldpath.Filter {
	if len(o.Strategy.ResetFields) == 0 {
		return nil
	}
	set := fieldpath.NewSet()
	for _, text := range o.Strategy.ResetFields {
		var parts []any
		for _, name := range strings.FieldsFunc(text, func(c rune) bool { return c == '.' }) {
			parts = append(parts, name)
		}
		set.Insert(fieldpath.MakePathOrDie(parts...))
	}
	filters := map[fieldpath.APIVersion]fieldpath.Filter{}
	for _, v := range append([]*kinds.Version{o.Version}, o.Resource.Versions...) {
		// A custom resource has a status subresource per version. On the main path, upstream looks only at the
		// version of the request.
		hasStatus := o.Resource.Subresource(v.GVK.Version, "status") != nil
		if o.Resource.Custom && (!hasStatus || o.Sub == nil && v != o.Version) {
			continue
		}
		filters[fieldpath.APIVersion(v.GVK.GroupVersion().String())] = fieldpath.NewExcludeSetFilter(set)
	}
	return filters
}
