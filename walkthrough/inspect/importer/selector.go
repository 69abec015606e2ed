package importer

import (
	"maps"

	"k8s.io/apimachinery/pkg/labels"

	"kuberow/walkthrough/inspect/importer/dump"
)

// inEveryNamespace has the names of the objects that Kubernetes creates in each namespace, by kind.
var inEveryNamespace = map[string]string{"ConfigMap": "kube-root-ca.crt", "ServiceAccount": "default"}

// selectorSigns collects what suggests that a list is the output of kubectl get -l.
type selectorSigns struct {
	items       int
	shared      labels.Set // by all items
	namespaced  bool
	mustHaveOwn bool // it has a kind of inEveryNamespace
	hasOwn      bool // it has one of the objects in inEveryNamespace
}

func (s *selectorSigns) add(o dump.Object) {
	if s.items == 0 {
		s.shared = maps.Clone(o.Metadata.Labels)
	}
	s.items++
	maps.DeleteFunc(s.shared, func(name, value string) bool {
		other, found := o.Metadata.Labels[name]
		return !found || other != value
	})
	s.namespaced = s.namespaced || o.Metadata.Namespace != ""
	if name, found := inEveryNamespace[o.Kind]; found && o.APIVersion == "v1" {
		s.mustHaveOwn = true
		s.hasOwn = s.hasOwn || o.Metadata.Name == name
	}
}

// checkSelector follows the items of a list. A label that they all share proves nothing by itself, because one
// application may have a namespace to itself. Only kubectl writes lists without a type.
func (e *evidence) checkSelector(l dump.List) {
	s := e.signs
	e.signs = selectorSigns{}
	switch {
	case l.ItemType.Kind != "" || len(s.shared) == 0 || !s.namespaced:
	case s.mustHaveOwn && !s.hasOwn:
		e.problem = "a list has only objects with the label " + s.shared.String()
		e.report.add("Incomplete, because it was listed with a selector", e.path)
	case s.items > 1:
		e.report.add("Assumed to be complete, which is wrong if it was listed with a selector",
			e.path+": all objects have the label "+s.shared.String())
	}
}
