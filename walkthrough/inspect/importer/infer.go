package importer

import (
	"bytes"
	"encoding/json"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"kuberow/api/kinds"
	"kuberow/api/rest"
	"kuberow/sqlstore"
)

// A watch does not say who made a change, or why. The author is inferred from managedFields, and the cause from
// owner references.

const (
	inferredSuffix = " (inferred)" // of request.agent; it also applies to the request's cause
	unknownManager = "unknown"

	// clockSkew is how far the source's clock may be behind this machine's.
	clockSkew = time.Minute
)

var heartbeatTime = regexp.MustCompile(`"lastHeartbeatTime":"[^"]*"`)

// ownRequest describes a write that has no counterpart in the source.
func (c *Copy) ownRequest() sqlstore.Request {
	return sqlstore.Request{At: c.now().UnixNano(), User: "system:import", Agent: "import", Verb: "create"}
}

func (c *Copy) inferredRequest(verb, manager string, r *kinds.Resource, m metav1.Object) sqlstore.Request {
	user := "system:unknown"
	if isCommandLine(manager) { // ripple starts at the writes of users outside system:
		user = "unknown"
	}
	program, _, _ := strings.Cut(manager, "/") // readers cut an agent here, which would hide the suffix
	return sqlstore.Request{
		At: c.now().UnixNano(), User: user, Agent: program + inferredSuffix, Verb: verb,
		Path: rest.WritePath(r, &kinds.Write{Namespace: m.GetNamespace(), Name: m.GetName()}),
	}
}

func isCommandLine(manager string) bool {
	return strings.HasPrefix(manager, "kubectl") || manager == "helm"
}

// inferWrite describes the request that turned old, which may be empty, into e. Only creations, deletions and
// changes of the desired state pass from an owner to its dependents.
func (w *writer) inferWrite(e encoded, old sqlstore.KV) (request sqlstore.Request, affectsDependents bool) {
	verb := "create"
	if w.loading || e.listed && e.meta.GetCreationTimestamp().Add(clockSkew).Before(w.since) {
		verb = "import"
	}
	manager := creator(e.managers)
	affectsDependents = true
	if before, err := metadataOf(old.Value); err == nil {
		verb = "update"
		manager = updater(e.managers, old, e.op.Value)
		if before.DeletionTimestamp == nil && e.meta.GetDeletionTimestamp() != nil {
			verb = "delete"
		}
		affectsDependents = verb == "delete" || before.Generation != e.meta.GetGeneration()
	}
	request = w.inferredRequest(verb, manager, e.resource, e.meta)
	if verb == "update" && isNodeHeartbeat(e, old.Value) { // in the form by which the store recognizes one
		request.User = "system:node:" + e.meta.GetName()
		request.Path += "/status"
	}
	if affectsDependents && !isCommandLine(manager) {
		request.Cause = w.causeOf(e.meta)
	}
	return request, affectsDependents
}

func isNodeHeartbeat(e encoded, old []byte) bool {
	isNode := e.resource.Group == "" && e.resource.Name == "nodes"
	return isNode && bytes.Equal(heartbeatTime.ReplaceAll(old, nil), heartbeatTime.ReplaceAll(e.op.Value, nil))
}

func (w *writer) causeOf(m metav1.Object) sqlstore.Cause {
	value, _ := w.causes.Get(uidOf(ownerOf(m.GetOwnerReferences())))
	cause, known := value.(sqlstore.Cause)
	cause.Inferred = known
	return cause
}

// oldestFirst sorts a copy of the entries. Those of the scale subresource have no time.
func oldestFirst(entries []metav1.ManagedFieldsEntry) []metav1.ManagedFieldsEntry {
	return slices.SortedStableFunc(slices.Values(entries), func(a, b metav1.ManagedFieldsEntry) int {
		return ptr.Deref(a.Time, metav1.Time{}).Compare(ptr.Deref(b.Time, metav1.Time{}).Time)
	})
}

// creator returns the oldest manager of the object itself.
func creator(entries []metav1.ManagedFieldsEntry) string {
	for _, entry := range oldestFirst(entries) {
		if entry.Subresource == "" {
			return entry.Manager
		}
	}
	return unknownManager
}

// updater returns the newest manager of a field that changed. Times alone are too coarse: they are whole seconds.
func updater(entries []metav1.ManagedFieldsEntry, old sqlstore.KV, current []byte) string {
	before := decodeMap(old.Value)
	after := decodeMap(current)
	var former []metav1.ManagedFieldsEntry
	_ = json.Unmarshal(old.ManagedFields, &former) // empty if the object had no managers
	all := map[string]any{}
	for _, entry := range slices.Concat(former, entries) {
		merge(all, fieldsOf(entry))
	}
	for _, entry := range slices.Backward(oldestFirst(entries)) {
		if fields := fieldsOf(entry); len(fields) > 0 && differs(fields, all, before, after) {
			return entry.Manager
		}
	}
	return renewedManager(entries, former)
}

func fieldsOf(entry metav1.ManagedFieldsEntry) map[string]any {
	text, _ := json.Marshal(entry.FieldsV1) // it was decoded from JSON
	return decodeMap(text)
}

// merge adds one set of fields to another.
func merge(into, fields map[string]any) {
	for step, below := range fields {
		merged, ok := into[step].(map[string]any)
		if !ok {
			merged = map[string]any{}
			into[step] = merged
		}
		children, _ := below.(map[string]any)
		merge(merged, children)
	}
}

// renewedManager returns the manager whose entry has a new time. It explains changes that the copy cannot see, such as
// a Secret's new value.
func renewedManager(entries, before []metav1.ManagedFieldsEntry) string {
	for _, entry := range slices.Backward(oldestFirst(entries)) {
		same := func(e metav1.ManagedFieldsEntry) bool { return e.Manager == entry.Manager && e.Time.Equal(entry.Time) }
		if !slices.ContainsFunc(before, same) {
			return entry.Manager
		}
	}
	return unknownManager
}

// decodeMap returns nil unless text is a JSON object.
func decodeMap(text []byte) (m map[string]any) {
	_ = json.Unmarshal(text, &m)
	return m
}

// differs reports whether two values differ in a set of fields, which is in the FieldsV1 format. all is the set
// of all managers. Where that goes deeper, a manager owns only the existence of a map or list, and not its contents.
func differs(fields, all map[string]any, before, after any) bool {
	if len(fields) == 0 && len(all) > 0 {
		return before == nil && after != nil
	}
	if len(fields) == 0 {
		return !reflect.DeepEqual(before, after)
	}
	for step, below := range fields {
		children, _ := below.(map[string]any)
		allChildren, _ := all[step].(map[string]any)
		if differs(children, allChildren, child(before, step), child(after, step)) {
			return true
		}
	}
	return false
}

// child follows one step: f:NAME is a field, k:KEYS a list item with those keys, and v:VALUE an item of a set.
func child(parent any, step string) any {
	form, argument, _ := strings.Cut(step, ":")
	if fields, ok := parent.(map[string]any); ok && form == "f" {
		return fields[argument]
	}
	items, _ := parent.([]any)
	var want any
	if json.Unmarshal([]byte(argument), &want) != nil {
		return nil
	}
	for _, item := range items {
		if form == "k" && hasKeys(item, want) {
			return item
		}
		if form == "v" && reflect.DeepEqual(item, want) {
			return item
		}
	}
	return nil
}

func hasKeys(item, keys any) bool {
	have, _ := item.(map[string]any)
	want, _ := keys.(map[string]any)
	for name, value := range want {
		if !reflect.DeepEqual(have[name], value) {
			return false
		}
	}
	return true
}
