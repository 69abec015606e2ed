package importer

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation"

	"kuberow/api/kinds"
	"kuberow/internal/model/importgaps"
)

// Filter selects what is copied. The zero value selects everything.
type Filter struct {
	Namespaces []string `json:"namespaces,omitempty"` // cluster-scoped objects are copied in any case
	Exclude    []string `json:"exclude,omitempty"`    // resource types, as kubectl get takes them
}

// Normalize checks the filter, and gives equal filters the same form.
func (f *Filter) Normalize() error {
	for _, name := range f.Namespaces {
		if len(validation.IsDNS1123Label(name)) > 0 {
			return fmt.Errorf("--namespace: %q is not the name of a namespace", name)
		}
	}
	for i, name := range f.Exclude {
		f.Exclude[i] = strings.ToLower(strings.TrimSpace(name))
	}
	f.Namespaces = slices.Compact(slices.Sorted(slices.Values(f.Namespaces)))
	f.Exclude = slices.Compact(slices.Sorted(slices.Values(f.Exclude)))
	return nil
}

func (f Filter) isEmpty() bool { return len(f.Namespaces)+len(f.Exclude) == 0 }

// String returns the flags that select the filter.
func (f Filter) String() string {
	var flags []string
	if len(f.Namespaces) > 0 {
		flags = append(flags, "--namespace "+strings.Join(f.Namespaces, ","))
	}
	if len(f.Exclude) > 0 {
		flags = append(flags, "--exclude "+strings.Join(f.Exclude, ","))
	}
	return cmp.Or(strings.Join(flags, " "), "no filter")
}

// typeNames returns every name by which a user may refer to a resource type.
func typeNames(group, plural, kind string, shortNames []string) (names []string) {
	for _, name := range append([]string{plural, strings.ToLower(kind)}, shortNames...) {
		names = append(names, name, importgaps.Name(group, name))
	}
	return names
}

func namesOf(r *kinds.Resource) []string { return typeNames(r.Group, r.Name, r.Kind, r.ShortNames) }

func (f Filter) excludes(names []string) bool {
	return slices.ContainsFunc(f.Exclude, func(name string) bool { return slices.Contains(names, name) })
}

// check rejects a misspelled type, which would let through what the user meant to keep out.
func (f Filter) check(known []string) error {
	for _, r := range builtInKinds().All() {
		known = append(known, namesOf(r)...)
	}
	for _, name := range f.Exclude {
		if !slices.Contains(known, name) {
			return fmt.Errorf("--exclude: the source has no resource type %q; see kubectl api-resources", name)
		}
	}
	return nil
}

// restrict applies the filter to the findings of a resource.
func (f Filter) restrict(r *kinds.Resource, rows findings) findings {
	restricted := findings{importgaps.All: wasExcluded}
	if f.excludes(namesOf(r)) {
		return restricted
	}
	if !r.Namespaced || len(f.Namespaces) == 0 {
		return rows
	}
	for _, namespace := range f.Namespaces {
		restricted[namespace] = cmp.Or(rows[namespace], rows[importgaps.All])
	}
	return restricted
}

// filtered returns the feeds that the filter selects, with one for each namespace if it names any.
func (c *Copy) filtered(all []*feed) (feeds []*feed) {
	filter := c.options.Filter
	for _, f := range all {
		switch {
		case filter.excludes(f.names):
			c.ledger.set(f.scope(), wasExcluded)
		case !f.namespaced || len(filter.Namespaces) == 0:
			feeds = append(feeds, f)
		default:
			for _, namespace := range filter.Namespaces {
				one := *f
				one.namespace = namespace
				one.selected = true
				feeds = append(feeds, &one)
			}
		}
	}
	return feeds
}

// selected drops the objects of files that the filter leaves out. A live source is not even asked for them.
// It also returns the names of the kinds that have no CRD.
func (w *writer) selected(entries []*spooled) (kept []*spooled, undefined []string) {
	filter := w.options.Filter
	if filter.isEmpty() || w.options.Source != nil {
		return entries, nil
	}
	for _, entry := range entries {
		names := typeNames(entry.gvk.Group, w.pluralOf(entry.gvk), entry.gvk.Kind, nil)
		namespace := entry.namespace
		if r := w.registry.ForKind(entry.gvk.GroupKind()); r != nil {
			names = namesOf(r)
			namespace = namespaceIn(r, namespace)
		} else if !slices.Contains(undefined, names[1]) {
			undefined = append(undefined, names...)
		}
		switch {
		case filter.excludes(names):
			w.ledger.listed[scope{entry.gvk.GroupKind(), importgaps.All}] = wasExcluded
		case namespace == "" || len(filter.Namespaces) == 0 || slices.Contains(filter.Namespaces, namespace):
			kept = append(kept, entry)
		}
	}
	return kept, undefined
}
