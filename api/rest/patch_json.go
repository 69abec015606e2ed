package rest

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"

	jsonpatch "gopkg.in/evanphx/json-patch.v4"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	clientscheme "k8s.io/client-go/kubernetes/scheme"
	kjson "sigs.k8s.io/json"

	"kuberow/api/kinds"
	"kuberow/api/wire"
)

// JSON patch (RFC 6902) and merge patch (RFC 7386). Both change the object's text, whatever it says; only then is it read as an object again.

const maxJSONPatchOperations = 10000

// jsonPatch is a list of operations.
type jsonPatch struct {
	*patcher
	operations jsonpatch.Patch
}

func parseJSONPatch(p *patcher, body []byte) jsonPatch {
	if p.strict() {
		errs, err := kjson.UnmarshalStrict(body, &[]jsonPatchOp{})
		if err != nil {
			p.malformed = apierrors.NewBadRequest("error decoding patch: " +
				strings.ReplaceAll(err.Error(), "rest.jsonPatchOp", "handlers.jsonPatchOp"))
			return jsonPatch{patcher: p}
		}
		for _, e := range errs {
			p.strictErrs = append(p.strictErrs, fmt.Errorf("json patch %w", e))
		}
	}
	operations, err := jsonpatch.DecodePatch(body)
	if err != nil {
		p.malformed = apierrors.NewBadRequest(err.Error())
	} else if len(operations) > maxJSONPatchOperations {
		p.malformed = apierrors.NewRequestEntityTooLargeError(fmt.Sprintf(
			"The allowed maximum operations in a JSON patch is %d, got %d", maxJSONPatchOperations, len(operations)))
	}
	return jsonPatch{p, operations}
}

// Desired implements change.
func (p jsonPatch) Desired(current *row) (runtime.Object, error) {
	text, err := p.originalJSON(current)
	if err != nil {
		return nil, err
	}
	if text, err = applyOperations(p.operations, text); err != nil {
		return nil, unprocessable(err)
	}
	return p.finishJSON(current, text)
}

// mergePatch is a partial object.
type mergePatch struct {
	*patcher
	body    []byte         // the only form that the library accepts
	members map[string]any // nil unless the body is an object without duplicate keys
}

func parseMergePatch(p *patcher, body []byte) mergePatch {
	var members map[string]any
	strictErrs, err := kjson.UnmarshalStrict(body, &members)
	if err != nil || len(strictErrs) > 0 {
		members = nil
	}
	if p.strict() {
		if p.strictErrs = strictErrs; err != nil {
			p.malformed = apierrors.NewBadRequest(fmt.Sprintf("error decoding patch: %v", err))
		}
	}
	return mergePatch{p, body, members}
}

// Desired implements change.
func (p mergePatch) Desired(current *row) (runtime.Object, error) {
	if obj := p.patchMembers(current, p.members, p.mergePart); obj != nil {
		return p.finish(current, p.Version, obj)
	}
	return p.patchWhole(current)
}

// mergePart is the merge function of patchMembers.
func (p mergePatch) mergePart(part runtime.Object) runtime.Object {
	text, err := json.Marshal(part)
	if err == nil {
		text, err = jsonpatch.MergePatch(text, p.body)
	}
	if err != nil || wire.CheckNumbers(p.body, wire.JSON, part) != nil {
		return nil
	}
	obj := p.Version.New()
	if strictErrs, err := kjson.UnmarshalStrict(text, obj); err != nil || len(strictErrs) > 0 {
		return nil
	}
	return obj
}

func (p mergePatch) patchWhole(current *row) (runtime.Object, error) {
	text, err := p.originalJSON(current)
	if err != nil {
		return nil, err
	}
	if text, err = jsonpatch.MergePatch(text, p.body); errors.Is(err, jsonpatch.ErrBadJSONPatch) {
		return nil, apierrors.NewBadRequest(err.Error())
	} else if err != nil {
		return nil, err
	}
	return p.finishJSON(current, text)
}

func (p *patcher) originalJSON(current *row) ([]byte, error) {
	obj, err := p.original(current)
	if err != nil {
		return nil, err
	}
	return json.Marshal(obj)
}

// finishJSON decodes a patched object, which may name another served version, into the desired object.
func (p *patcher) finishJSON(current *row, text []byte) (runtime.Object, error) {
	version, obj, strictErrs, err := p.decodePatched(text)
	if err != nil {
		return nil, invalidPatch(string(text), err)
	}
	unknown, err := pruned(version, obj)
	if err != nil {
		return nil, invalidPatch(string(text), err)
	}
	if err := p.leftOver(string(text), append(strictErrs, unknown...)); err != nil {
		return nil, err
	}
	if p.Resource.Custom {
		if err := p.sameType(obj); err != nil {
			return nil, err
		}
	}
	return p.finish(current, version, obj)
}

// decodePatched reads a patched object. Without an apiVersion upstream fills its internal
// type, none of whose fields has the name that the text gives it: what is left is empty.
func (p *patcher) decodePatched(text []byte) (v *kinds.Version, obj runtime.Object, strictErrs []error, err error) {
	var named struct {
		APIVersion any `json:"apiVersion"`
	}
	if err := kjson.UnmarshalCaseSensitivePreserveInts(text, &named); err == nil && named.APIVersion != nil {
		v = p.patchedVersion(named.APIVersion)
		obj, strictErrs, err = wire.DecodeJSON(text, p.patchedTarget(v), p.strict())
		return v, obj, strictErrs, err
	}
	var found map[string]any
	err = json.Unmarshal(text, &found)
	if err == nil && found != nil && !p.Resource.Custom {
		for _, name := range slices.Sorted(maps.Keys(found)) {
			if name != "kind" && name != "apiVersion" {
				strictErrs = append(strictErrs, fmt.Errorf("unknown field %q", name))
			}
		}
		return p.Version, p.Version.New(), strictErrs, nil
	}
	v = p.patchedVersion(nil)
	obj, strictErrs, err = wire.DecodeJSON(text, p.patchedTarget(v), p.strict())
	return v, obj, strictErrs, err
}

// patchedVersion is the version that a patched text names, of any group that serves the stored kind; else that of the URL.
func (p *patcher) patchedVersion(apiVersion any) *kinds.Version {
	if apiVersion == p.Version.GVK.GroupVersion().String() || p.Resource.Custom {
		return p.Version
	}
	for _, res := range p.rest.Registry.All() {
		if res.Hub.GVK != p.Resource.Hub.GVK {
			continue
		}
		for _, v := range res.Versions {
			if apiVersion == v.GVK.GroupVersion().String() {
				return v
			}
		}
	}
	return p.Version
}

// patchedTarget is what a patched text should hold: the kind, under any of the
// names that a group version gives it or gave it once.
func (p *patcher) patchedTarget(v *kinds.Version) wire.Target {
	if p.Resource.Custom {
		return p.target()
	}
	t := wire.Target{GVK: v.GVK, New: v.New, Known: p.rest.known}
	t.Also = func(gvk schema.GroupVersionKind) bool {
		return gvk.Kind == t.GVK.Kind && clientscheme.Scheme.Recognizes(gvk)
	}
	return t
}

// jsonPatchOp is one operation, to find what does not belong into it. Its
// name shows in an error text of upstream.
type jsonPatchOp struct {
	Op    string `json:"op"`
	Path  string `json:"path"`
	From  string `json:"from"`
	Value any    `json:"value"`
}

// applyOperations applies a JSON patch. The library panics at a test of the whole document that names no value.
func applyOperations(patch jsonpatch.Patch, text []byte) (out []byte, err error) {
	defer func() {
		if fault := recover(); fault != nil {
			err = fmt.Errorf("an operation is missing a required field: %v", fault)
		}
	}()
	return patch.Apply(text)
}

// unprocessable is the 422 of a patch that does not fit the object.
func unprocessable(err error) error {
	return apierrors.NewGenericServerResponse(http.StatusUnprocessableEntity, "", schema.GroupResource{}, "", err.Error(), 0, false)
}
