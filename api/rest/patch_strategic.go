package rest

import (
	"errors"
	"fmt"
	"maps"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/mergepatch"
	"k8s.io/apimachinery/pkg/util/strategicpatch"
	kjson "sigs.k8s.io/json"

	"kuberow/api/wire"
)

// strategicMergePatch is a partial object whose lists are merged by the keys that the Go type declares.
type strategicMergePatch struct {
	*patcher
	patch map[string]any
}

func parseStrategicMergePatch(p *patcher, body []byte) strategicMergePatch {
	patch := map[string]any{}
	err := wire.CheckNumbers(body, wire.JSON, p.Version.New()) // a patch has the object's form
	if err == nil {
		p.strictErrs, err = kjson.UnmarshalStrict(body, &patch)
	}
	if err != nil {
		p.malformed = apierrors.NewBadRequest(err.Error())
	}
	return strategicMergePatch{p, patch}
}

// Desired implements change.
func (p strategicMergePatch) Desired(current *row) (runtime.Object, error) {
	if obj := p.patchMembers(current, p.patch, p.mergePart); obj != nil {
		return p.finish(current, p.Version, obj)
	}
	return p.patchWhole(current)
}

// mergePart is the merge function of patchMembers.
func (p strategicMergePatch) mergePart(part runtime.Object) runtime.Object {
	original, err := runtime.DefaultUnstructuredConverter.ToUnstructured(part)
	if err != nil {
		return nil
	}
	maps.DeleteFunc(original, func(name string, _ any) bool { return p.patch[name] == nil })
	obj := p.Version.New()
	merged, err := strategicMerge(original, runtime.DeepCopyJSON(p.patch), obj)
	if err != nil || runtime.DefaultUnstructuredConverter.FromUnstructuredWithValidation(merged, obj, true) != nil {
		return nil
	}
	return obj
}

func (p strategicMergePatch) patchWhole(current *row) (runtime.Object, error) {
	before, err := p.original(current)
	if err != nil {
		return nil, err
	}
	original, err := runtime.DefaultUnstructuredConverter.ToUnstructured(before)
	if err != nil {
		return nil, fmt.Errorf("encode %s: %w", p.Resource.Name, err)
	}
	patch := runtime.DeepCopyJSON(p.patch) // the merge removes directives from it
	merged, err := strategicMerge(original, patch, p.Version.New())
	if err != nil {
		return nil, strategicError(err)
	}
	obj := p.Version.New()
	var unknown []error
	err = runtime.DefaultUnstructuredConverter.FromUnstructuredWithValidation(merged, obj, p.strict())
	if s, ok := runtime.AsStrictDecodingError(err); ok {
		unknown = s.Errors()
	} else if err != nil {
		return nil, invalidPatch(fmt.Sprintf("%+v", patch), err)
	}
	if err := p.leftOver(fmt.Sprintf("%+v", patch), unknown); err != nil {
		return nil, err
	}
	return p.finish(current, p.Version, obj)
}

// strategicMerge applies a patch. The library does not check the types of list items and merge keys before it
// compares them, so a malformed patch can make it panic.
func strategicMerge(original, patch map[string]any, kind runtime.Object) (merged map[string]any, err error) {
	defer func() {
		if fault := recover(); fault != nil {
			err = apierrors.NewBadRequest(fmt.Sprintf(
				"cannot merge the patch: a list item or a merge key has the wrong type (%v)", fault))
		}
	}()
	return strategicpatch.StrategicMergeMapPatch(original, patch, kind)
}

// strategicError gives the library's errors their status.
func strategicError(err error) error {
	switch {
	case errors.Is(err, mergepatch.ErrBadJSONDoc), errors.Is(err, mergepatch.ErrBadPatchFormatForPrimitiveList),
		errors.Is(err, mergepatch.ErrBadPatchFormatForRetainKeys), errors.Is(err, mergepatch.ErrBadPatchFormatForSetElementOrderList),
		errors.Is(err, mergepatch.ErrUnsupportedStrategicMergePatchFormat):
		return apierrors.NewBadRequest(err.Error())
	case errors.Is(err, mergepatch.ErrNoListOfLists), errors.Is(err, mergepatch.ErrPatchContentNotMatchRetainKeys):
		return unprocessable(err)
	}
	return err
}
