package importer

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"kuberow/internal/model/importgaps"
	"kuberow/walkthrough/inspect/importer/dump"
)

const mayBeSelected = "Counted as incomplete, because it may have been listed with a selector"

// inEveryNamespace has the names of the objects that Kubernetes creates in each namespace, by kind.
var inEveryNamespace = map[string]string{"ConfigMap": "kube-root-ca.crt", "ServiceAccount": "default"}

// selectorSigns collects what suggests that a list is the output of kubectl get with a selector or with names.
type selectorSigns struct {
	items      int
	shared     labels.Set // by all items
	namespaced bool
	hasOwn     map[string]bool // for each listed kind of inEveryNamespace, whether that object is in the list
}

func (s *selectorSigns) add(o dump.Object) {
	if s.items == 0 {
		s.shared = maps.Clone(o.Metadata.Labels)
		s.hasOwn = map[string]bool{}
	}
	s.items++
	maps.DeleteFunc(s.shared, func(name, value string) bool {
		other, found := o.Metadata.Labels[name]
		return !found || other != value
	})
	s.namespaced = s.namespaced || o.Metadata.Namespace != ""
	if name, found := inEveryNamespace[o.Kind]; found && o.APIVersion == "v1" {
		s.hasOwn[o.Kind] = s.hasOwn[o.Kind] || o.Metadata.Name == name
	}
}

// problem returns why the list does not prove that other objects are absent, or "".
func (s *selectorSigns) problem() string {
	// One application may have a namespace to itself, but that looks the same as kubectl get -l.
	if len(s.shared) > 0 && s.namespaced {
		return "a list has only objects with the label " + s.shared.String()
	}
	for _, kind := range slices.Sorted(maps.Keys(s.hasOwn)) {
		if !s.hasOwn[kind] {
			return fmt.Sprintf("a list lacks the %s %s", kind, inEveryNamespace[kind])
		}
	}
	return ""
}

// checkSelector follows the items of a list.
func (e *evidence) checkSelector(l dump.List) {
	problem := e.signs.problem()
	e.signs = selectorSigns{}
	// The API states a list's type, and the collector of a bundle lists whole namespaces.
	isFromKubectl := l.ItemType.Kind == "" && namespaceAt(e.path) == ""
	if isFromKubectl && problem != "" {
		e.problem = problem
		e.report.add(mayBeSelected, e.path+": "+problem)
	}
}

// listFile is what the lists in one file claim to cover.
type listFile struct {
	path   string
	scopes []scope
}

var claimKind = schema.GroupKind{Kind: "PersistentVolumeClaim"}

// omittedClaims finds, in each namespace, a claim that must exist although it was not imported.
// A pod starts only if its claims exist, and a finalizer keeps them until the pod has finished.
const omittedClaims = `
	SELECT l.namespace, min(v.value ->> '$.persistentVolumeClaim.claimName') AS name
	FROM live AS l JOIN kv ON kv.id = l.id, json_each(kv.value, '$.spec.volumes') AS v
	WHERE l.key > '/registry/pods/' AND l.key < '/registry/pods0' AND instr(kv.value, '"persistentVolumeClaim"')
		AND kv.value ->> '$.status.phase' = 'Running'
		AND v.value ->> '$.persistentVolumeClaim.claimName' IS NOT NULL
		AND NOT EXISTS (SELECT * FROM live WHERE key =
			'/registry/persistentvolumeclaims/' || l.namespace || '/' || (v.value ->> '$.persistentVolumeClaim.claimName'))
	GROUP BY l.namespace`

// checkClaims finds the files whose list of claims is contradicted by a pod.
// kubectl applies a selector to every kind in a list, so their other kinds are incomplete too.
func (w *writer) checkClaims(ctx context.Context) error {
	areExcluded := w.ledger.listed[scope{claimKind, importgaps.All}] == wasExcluded
	if len(w.ledger.claimFiles) == 0 || areExcluded {
		return nil
	}
	var omitted []struct{ Namespace, Name string }
	if err := w.store.Reader().SelectContext(ctx, &omitted, omittedClaims); err != nil {
		return fmt.Errorf("look up the claims of pods: %w", err)
	}
	for _, claim := range omitted {
		claims := scope{claimKind, claim.Namespace}
		if _, isExplained := w.ledger.skipped[claims]; isExplained {
			continue
		}
		problem := fmt.Sprintf("a list lacks the claim %s/%s, which a pod uses", claim.Namespace, claim.Name)
		for _, file := range w.ledger.claimFiles {
			if !slices.ContainsFunc(file.scopes, func(s scope) bool { return s.contains(claims) }) {
				continue
			}
			w.report.add(mayBeSelected, file.path+": "+problem)
			for _, s := range file.scopes {
				w.ledger.skip(s, problem)
			}
		}
	}
	return nil
}
