package api

// An edit is a write to the view all_objects, whose triggers (tables/triggers_objects.go) store it in a proposal.
// It becomes the request of kubectl create, replace or delete.
//
// The statement read the object some time ago, and controllers write all the time. An update therefore compares three
// versions: the one that was read, the edited one and the current one. It keeps the changes of both sides, and is
// rejected if they touch the same field. The PUT names the current resourceVersion, so that no later write is lost.

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"reflect"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/validate/content"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"kuberow/api/encryption"
	"kuberow/internal/base/fielddiff"
	"kuberow/sqlstore"
)

type edit struct {
	Verb string          `json:"verb"` // create, update or delete
	UID  string          `json:"uid"`  // of the row that the statement read
	ID   int64           `json:"id"`   // kv.id of that row
	JSON json.RawMessage `json:"json"` // the new object
}

// isEdit looks at the statement and not at the patch, so that an INSERT INTO proposal cannot pass for an edit.
func isEdit(p sqlstore.Proposal) bool { return strings.HasSuffix(p.Command, " all_objects") }

// applyEdit returns the object's key, which the proposal of a new object does not have yet.
func (s *Server) applyEdit(ctx context.Context, p sqlstore.Proposal) (key string, err error) {
	var edits [1]edit
	if err := json.Unmarshal([]byte(p.Patch.String), &edits); err != nil {
		return p.Key, fmt.Errorf("read the edit: %w", err)
	}
	e := edits[0]
	header := s.statements.headerFor(p, s.Store.Revision())
	object := decodeObject(e.JSON)
	if e.Verb == "create" {
		key, err = s.createObject(ctx, header, object)
		return cmp.Or(key, p.Key), err
	}
	to, err := s.place(p.Key, object.GroupVersionKind().GroupVersion())
	if err != nil {
		return p.Key, err
	}
	switch e.Verb {
	case "update":
		return p.Key, s.updateObject(ctx, header, to, e)
	case "delete":
		return p.Key, s.deleteObject(ctx, header, to, e.UID)
	}
	return p.Key, fmt.Errorf("read the edit: unknown verb %q", e.Verb)
}

// decodeObject keeps numbers exact. The result has no fields if the text is not a JSON object.
func decodeObject(text []byte) *unstructured.Unstructured {
	fields, _ := fielddiff.Decode(text).(map[string]any)
	return &unstructured.Unstructured{Object: fields}
}

// createObject returns the object's key, or "" if the object does not determine one.
func (s *Server) createObject(
	ctx context.Context, header http.Header, object *unstructured.Unstructured,
) (key string, err error) {
	kind := object.GroupVersionKind()
	resource := s.Registry.ForKind(kind.GroupKind())
	if resource == nil || resource.Version(kind.Version) == nil {
		return "", fmt.Errorf("no matches for kind %q in version %q", object.GetKind(), object.GetAPIVersion())
	}
	to := place{resource: resource, version: kind.Version}
	to.namespace = cmp.Or(object.GetNamespace(), metav1.NamespaceDefault)
	if problems := content.IsPathSegmentName(to.namespace); len(problems) > 0 {
		return "", fmt.Errorf("invalid namespace %q: %s", to.namespace, problems[0])
	}
	if name := object.GetName(); name != "" {
		key = resource.Key(to.namespace, name)
	}
	if err := checkNewStatus(to, object); err != nil {
		return key, err
	}
	body, err := json.Marshal(object.Object)
	if err != nil {
		return key, fmt.Errorf("encode the object: %w", err)
	}
	created, err := s.send(ctx, header, http.MethodPost, to.path(""), body)
	if err != nil {
		return key, err
	}
	return resource.Key(to.namespace, decodeObject(created).GetName()), nil // the name may be generated
}

// deleteObject deletes dependents in the background, as kubectl does. The API's default would orphan a Job's pods.
func (s *Server) deleteObject(ctx context.Context, header http.Header, to place, uid string) error {
	options := metav1.NewPreconditionDeleteOptions(uid)
	options.PropagationPolicy = new(metav1.DeletePropagationBackground)
	body, err := json.Marshal(options)
	if err != nil {
		return fmt.Errorf("encode the delete options: %w", err)
	}
	return markConflict(s.ask(ctx, header, http.MethodDelete, to.path(to.name), body))
}

func (s *Server) updateObject(ctx context.Context, header http.Header, to place, e edit) error {
	for attempt := 1; ; attempt++ {
		body, err := s.rebase(ctx, to, e)
		if err != nil {
			return err
		}
		err = s.ask(ctx, header, http.MethodPut, to.path(to.name), body)
		if !apierrors.IsConflict(err) || attempt == putAttempts {
			return markConflict(err)
		}
	}
}

// rebase returns the current version of the object, with the changes of an edit. It reads stored rows, because the
// view shows those: the response to a GET may have another API version, or more defaults.
func (s *Server) rebase(ctx context.Context, to place, e edit) ([]byte, error) {
	current, exists, err := s.Store.Get(ctx, to.key, 0)
	if err != nil {
		return nil, err
	}
	if !exists {
		return nil, apierrors.NewNotFound(to.resource.GroupResource(), to.name)
	}
	read, err := s.Store.GetRow(ctx, e.ID)
	switch {
	case sqlstore.CodeOf(err) == sqlstore.CodeNotFound:
		return nil, conflict("the version that the statement read has been compacted")
	case err != nil:
		return nil, err
	case read.Key != current.Key || read.CreateRevision != current.CreateRevision:
		return nil, conflict("it was deleted and created again")
	case encryption.ParseRow(current.Value) != nil:
		return nil, errors.New("this Secret is encrypted, so all_objects hides its fields; use kubectl")
	}
	base := decodeObject(read.Value)
	edited := decodeObject(e.JSON)
	if err := keepFixedFields(to, base, edited); err != nil {
		return nil, err
	}
	now := decodeObject(current.Value)
	if reflect.DeepEqual(base, edited) && !reflect.DeepEqual(base, now) { // it may have been meant to undo that change
		return nil, conflict("the statement changes nothing in the earlier version")
	}
	merged, conflicts := fielddiff.Merge(base.Object, edited.Object, now.Object)
	if len(conflicts) > 0 {
		return nil, conflict("another write also changed " + conflicts[0].String())
	}
	edited.Object, _ = merged.(map[string]any)
	if nestedField(edited, "metadata.resourceVersion") == nil { // one that the statement set is its own precondition
		edited.SetResourceVersion(fmt.Sprint(current.ModRevision))
	}
	return json.Marshal(edited.Object)
}

func conflict(detail string) error {
	return fmt.Errorf("conflict: the object has been modified since the statement read it (%s); "+
		"run the statement again", detail)
}

// markConflict makes the API's conflicts begin with the same word as those that rebase finds.
func markConflict(err error) error {
	if apierrors.IsConflict(err) {
		return fmt.Errorf("conflict: %w", err)
	}
	return err
}
