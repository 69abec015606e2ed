package api

// An edit is a write to a view, whose triggers (tables/triggers.go) store it in a proposal with a verb.
// It becomes the request of kubectl create, replace, patch or delete.
//
// The statement read the object some time ago, and controllers write all the time. An update therefore compares three
// versions: the one that was read, the edited one and the current one. It keeps the changes of both sides, and is
// rejected if they touch the same field. The request names the current resourceVersion, so that no later write is lost.

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"reflect"
	"slices"

	jsonpatch "gopkg.in/evanphx/json-patch.v4"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"kuberow/api/encryption"
	"kuberow/internal/base/fielddiff"
	"kuberow/sqlstore"
)

// decodeObject keeps numbers exact. The result has no fields if the text is not a JSON object.
func decodeObject(text []byte) *unstructured.Unstructured {
	fields, _ := fielddiff.Decode(text).(map[string]any)
	return &unstructured.Unstructured{Object: fields}
}

func (a *attempt) createObject(ctx context.Context, to place) error {
	object := decodeObject([]byte(a.Value.String))
	if err := checkNewStatus(to, object); err != nil {
		return err
	}
	body, err := json.Marshal(object.Object)
	if err != nil {
		return fmt.Errorf("encode the object: %w", err)
	}
	return a.send(ctx, http.MethodPost, to.path(""), body)
}

// deleteObject deletes dependents in the background, as kubectl does. The API's default would orphan a Job's pods.
func (a *attempt) deleteObject(ctx context.Context, to place) error {
	options := &metav1.DeleteOptions{}
	if a.UID != "" {
		options = metav1.NewPreconditionDeleteOptions(a.UID)
	}
	options.PropagationPolicy = new(metav1.DeletePropagationBackground)
	if a.dryRun {
		options.DryRun = []string{metav1.DryRunAll}
	}
	body, err := json.Marshal(options)
	if err != nil {
		return fmt.Errorf("encode the delete options: %w", err)
	}
	err = a.send(ctx, http.MethodDelete, to.path(to.name), body)
	if a.UID != "" && apierrors.IsNotFound(err) {
		// It may have gone with its owner, in the same statement. That leaves nothing to do.
		if _, exists, getErr := a.server.Store.Get(ctx, to.key, 0); !exists {
			return getErr
		}
	}
	return markConflict(err)
}

func (a *attempt) updateObject(ctx context.Context, to place) error {
	method := http.MethodPut
	rebase := a.rebaseValue
	if a.Patch.Valid {
		method = http.MethodPatch
		rebase = a.rebasePatch
	}
	for n := 1; ; n++ {
		read, current, err := a.versions(ctx, to)
		if err != nil {
			return err
		}
		edited, err := rebase(ctx, to, read, current)
		if err != nil {
			return err
		}
		if nestedField(edited, "metadata.resourceVersion") == nil { // one that the statement set is its own precondition
			edited.SetResourceVersion(fmt.Sprint(current.ModRevision))
		}
		if err = a.sendEdit(ctx, method, to, edited); !apierrors.IsConflict(err) || n == putAttempts {
			return markConflict(err)
		}
	}
}

// versions returns the row that the statement read, and the current one. The views show stored rows, whereas the
// response to a GET may have another API version, or more defaults.
func (a *attempt) versions(ctx context.Context, to place) (read, current sqlstore.KV, err error) {
	current, exists, err := a.server.Store.Get(ctx, to.key, 0)
	if err != nil {
		return read, current, err
	}
	if !exists {
		return read, current, apierrors.NewNotFound(to.resource.GroupResource(), to.name)
	}
	read, err = a.server.Store.GetRow(ctx, a.Base)
	if sqlstore.CodeOf(err) == sqlstore.CodeNotFound {
		err = conflict("the version that the statement read has been compacted")
	} else if err == nil && (read.Key != current.Key || read.CreateRevision != current.CreateRevision) {
		err = conflict("it was deleted and created again")
	}
	return read, current, err
}

// rebaseValue returns the current version of the object, with the changes of an edit.
func (a *attempt) rebaseValue(
	ctx context.Context, to place, read, current sqlstore.KV,
) (*unstructured.Unstructured, error) {
	if encryption.ParseRow(current.Value) != nil {
		return nil, errors.New("this Secret is encrypted, so all_objects hides its fields; use kubectl")
	}
	base := decodeObject(read.Value)
	edited := decodeObject([]byte(a.Value.String))
	now := decodeObject(current.Value)
	if reflect.DeepEqual(base, edited) && !reflect.DeepEqual(base, now) { // it may have been meant to undo that change
		return nil, conflict("the statement changes nothing in the earlier version")
	}
	restores, err := a.server.Store.HadValue(ctx, to.key, a.Value.String)
	if err != nil {
		return nil, err
	}
	if !restores {
		a.check = rejectIgnored(base, edited)
		a.subresource = subresourceFor(to, base, edited)
	}
	if a.subresource == "" {
		if err := keepFixedFields(to, base, edited, restores); err != nil {
			return nil, err
		}
	}
	merged, conflicts := fielddiff.Merge(base.Object, edited.Object, now.Object)
	if len(conflicts) > 0 {
		return nil, conflict("another write also changed " + conflicts[0].String())
	}
	fields, _ := merged.(map[string]any)
	return &unstructured.Unstructured{Object: fields}, nil
}

// rebasePatch returns the patch of a shorthand, unless another write has changed one of its fields.
func (a *attempt) rebasePatch(
	_ context.Context, _ place, read, current sqlstore.KV,
) (*unstructured.Unstructured, error) {
	patch := decodeObject([]byte(a.Patch.String))
	base := decodeObject(read.Value)
	if path := changedField(nil, patch.Object, base.Object, decodeObject(current.Value).Object); path != nil {
		return nil, conflict("another write also changed " + path.String())
	}
	edited, err := jsonpatch.MergePatch(read.Value, []byte(a.Patch.String))
	if err != nil {
		return nil, fmt.Errorf("apply the patch: %w", err)
	}
	a.check = rejectIgnored(base, decodeObject(edited))
	return patch, nil
}

// changedField returns the first field of a merge patch that differs between two versions, or nil.
func changedField(path fielddiff.Path, patch, was, now any) fielddiff.Path {
	fields, isObject := patch.(map[string]any)
	if !isObject && !reflect.DeepEqual(was, now) {
		return path
	}
	wasFields, _ := was.(map[string]any)
	nowFields, _ := now.(map[string]any)
	for _, name := range slices.Sorted(maps.Keys(fields)) {
		step := fielddiff.Step{Name: name}
		if found := changedField(append(path, step), fields[name], wasFields[name], nowFields[name]); found != nil {
			return found
		}
	}
	return nil
}

func conflict(detail string) error {
	return fmt.Errorf("conflict: the object has been modified since the statement read it (%s); "+
		"run the statement again", detail)
}

// markConflict makes the API's conflicts begin with the same word as those that are found here.
func markConflict(err error) error {
	if apierrors.IsConflict(err) {
		return fmt.Errorf("conflict: %w", err)
	}
	return err
}
