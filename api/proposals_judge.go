package api

// A dry run sees the cluster without the earlier rows of its batch. Where one of those explains a failure, the dry run
// cannot tell. If that row creates an object, it can be applied first. Otherwise, the row that needs it passes untried.

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"kuberow/sqlstore"
)

// earlierRows is what the rows before the one that is being judged will have done.
type earlierRows struct {
	written map[string]bool  // keys
	deleted map[string]bool  // keys; true if the object goes at once
	created map[string]int64 // the rows that create an object and have passed, by key
	needed  []int64          // those of them without which another row cannot be tried

	definitions    []string // the keys of the CRDs that they write
	deletedService bool
}

// judge tries the rows as dry runs. It returns the first refusal, or else the rows to apply before judging again.
func (s *Server) judge(ctx context.Context, ids []int64) (needed []int64, _ *sqlstore.Outcome, _ error) {
	earlier := earlierRows{written: map[string]bool{}, deleted: map[string]bool{}, created: map[string]int64{}}
	for _, id := range ids {
		p, pending, err := s.Store.Proposal(ctx, id)
		if err != nil {
			return nil, nil, err
		}
		if !pending {
			continue
		}
		a := &attempt{Proposal: p, server: s, dryRun: true}
		if err := earlier.try(ctx, a); err != nil {
			refusal, err := a.refusal(err)
			return nil, refusal, err
		}
	}
	slices.Sort(earlier.needed)
	return earlier.needed, nil, nil
}

// need notes the creations of these objects, each once.
func (e *earlierRows) need(keys ...string) {
	for _, key := range keys {
		if id, ok := e.created[key]; ok {
			e.needed = append(e.needed, id)
			delete(e.created, key)
		}
	}
}

// try runs one row, and adds it to the earlier ones.
func (e *earlierRows) try(ctx context.Context, a *attempt) error {
	to, _ := a.server.target(a.Proposal)
	if len(e.definitions) > 0 && (to.resource == nil || to.resource.Custom) {
		e.need(e.definitions...)
		return nil
	}
	if to.resource == nil && a.Key != CompactKey && a.server.awaitDefinitions(ctx) {
		to, _ = a.server.target(a.Proposal)
	}
	if to.resource == nil {
		return a.carryOut(ctx) // reports why
	}
	if a.Verb == "delete" {
		err := a.carryOut(ctx)
		e.deleted[to.key] = goesAtOnce(a.response)
		e.deletedService = e.deletedService || isService(to)
		return err
	}
	gone, deleted := e.deleted[to.key]
	switch {
	case deleted && !gone && a.Verb == "create":
		return fmt.Errorf("%s would still be terminating; DELETE it, and INSERT it once it is gone", to.key)
	case gone && (a.Patch.Valid || a.Verb == "update") && !e.written[to.key]:
		return apierrors.NewNotFound(to.resource.GroupResource(), to.name)
	}
	a.replaces = gone
	object := decodeObject([]byte(a.Value.String))
	if e.deletedService && isService(to) && a.Value.Valid && a.Verb != "update" {
		a.Value.String = withoutNodePorts(object)
	}
	err := a.carryOut(ctx)
	needsEarlier := slices.ContainsFunc(needs(to, object), func(key string) bool { return e.written[key] })
	switch {
	case gone && apierrors.IsAlreadyExists(err):
	case needsEarlier && (apierrors.IsNotFound(err) || apierrors.IsForbidden(err)):
		e.need(needs(to, object)...)
	case err != nil:
		return err
	case a.creates && !deleted && !e.written[to.key]:
		e.created[to.key] = a.ID
	}
	e.written[to.key] = to.key != ""
	if strings.HasPrefix(to.key, definitionPrefix) {
		e.definitions = append(e.definitions, to.key)
	}
	return nil
}

// needs returns the keys without which a write is refused.
func needs(to place, object *unstructured.Unstructured) []string {
	named := func(field string) string {
		name, _ := nestedField(object, "spec."+field).(string)
		return name
	}
	return []string{
		to.key,
		"/registry/namespaces/" + to.namespace,
		"/registry/serviceaccounts/" + to.namespace + "/" + named("serviceAccountName"),
		"/registry/priorityclasses/" + named("priorityClassName"),
		"/registry/runtimeclasses/" + named("runtimeClassName"),
	}
}

// goesAtOnce reports whether the response to a deletion shows neither a grace period nor anything else that holds it.
func goesAtOnce(response []byte) bool {
	object := decodeObject(response)
	noGrace := nestedField(object, "metadata.deletionGracePeriodSeconds") == json.Number("0")
	return object.GetDeletionTimestamp() == nil || noGrace && len(object.GetFinalizers()) == 0
}

func isService(to place) bool {
	return to.resource.GroupResource() == schema.GroupResource{Resource: "services"}
}

// withoutNodePorts lets a dry run of a Service pass while the one that it replaces still has the ports.
func withoutNodePorts(service *unstructured.Unstructured) string {
	unstructured.RemoveNestedField(service.Object, "spec", "healthCheckNodePort")
	ports, _ := nestedField(service, "spec.ports").([]any)
	for _, port := range ports {
		if fields, ok := port.(map[string]any); ok {
			delete(fields, "nodePort")
		}
	}
	text, _ := json.Marshal(service.Object) // cannot fail: it was decoded from JSON
	return string(text)
}
