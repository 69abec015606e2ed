//nolint:staticcheck // These tests call the deprecated names of the api packages on purpose.
package rest_test

import (
	"encoding/json"
	"net/http/httptest"
	"slices"
	"sync/atomic"
	"testing"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"kuberow/api/apitest"
	"kuberow/api/auth"
	"kuberow/api/kinds"
	"kuberow/api/kinds/common"
	"kuberow/api/openapi"
	"kuberow/api/rest"
)

func TestDeprecatedKindHelpers(t *testing.T) {
	type rc = corev1.ReplicationController
	var ended atomic.Int32
	validate := func(r *kinds.Context, obj *rc) field.ErrorList {
		r.Finally(func() { ended.Add(1) })
		if obj.Name == "bad" {
			return field.ErrorList{field.Required(field.NewPath("spec"), "")}
		}
		return nil
	}
	strategy := common.Typed[rc, *rc]{
		Default:        func(obj *rc) { obj.Spec.Replicas = new(int32(3)) },
		Validate:       validate,
		ValidateUpdate: func(r *kinds.Context, obj, _ *rc) field.ErrorList { return validate(r, obj) },
	}.Strategy()
	res := &kinds.Resource{Name: "replicationcontrollers", Namespaced: true, Verbs: common.Verbs()}
	res.Hub = common.Version[rc, corev1.ReplicationControllerList](corev1.SchemeGroupVersion)
	res.Strategy = strategy
	res.Subresources = []*kinds.Subresource{common.UnprintedStatus(res.Hub.GVK, strategy), common.Scale(&kinds.Scale{
		Get: func(obj runtime.Object) (int32, int32, string, error) { return *obj.(*rc).Spec.Replicas, 0, "", nil },
	})}
	s := apitest.StartWithoutViews(t, kinds.Table([]*kinds.Resource{res}), nil)
	const path = "/api/v1/namespaces/default/replicationcontrollers"
	want(t, s, 422, "POST", path, `{"metadata":{"name":"bad"}}`)
	want(t, s, 201, "POST", path, `{"metadata":{"name":"a"}}`)
	want(t, s, 200, "PUT", path+"/a/status", `{"metadata":{"name":"a"}}`)
	if got := want(t, s, 200, "GET", path+"/a/scale", "").at("spec", "replicas"); got != 3.0 {
		t.Errorf("replicas = %v, want the default 3", got)
	}
	if ended.Load() != 3 {
		t.Errorf("Finally ran %d times in 3 writes", ended.Load())
	}
}

func TestDeprecatedWarn(t *testing.T) {
	w := httptest.NewRecorder()
	rest.Warn(w, "a\n\"b\"\x1b")
	rest.Warn(w, "a\r\"b\"")
	rest.Warn(w, `a "b"`)
	if got := w.Header().Values("Warning"); !slices.Equal(got, []string{`299 - "a \"b\""`}) {
		t.Errorf("Warning = %q", got)
	}
}

func TestDeprecatedAuthenticate(t *testing.T) {
	a := &auth.Authenticator{Anonymous: true}
	req := httptest.NewRequest("GET", "/", nil)
	req.Header.Set("X-Remote-User", "admin")
	if u, err := a.Authenticate(req); err != nil || u.GetName() != "system:anonymous" || len(req.Header) != 0 {
		t.Errorf("user %v, error %v, remaining headers %v", u, err, req.Header)
	}
	req.Header.Set("Authorization", "Bearer unknown")
	if _, err := a.Authenticate(req); !apierrors.IsUnauthorized(err) {
		t.Errorf("unknown token: %v", err)
	}
}

func TestDeprecatedCustomTypeConverter(t *testing.T) {
	obj := &unstructured.Unstructured{Object: map[string]any{"apiVersion": "example.com/v1", "kind": "Widget"}}
	obj.SetName("a")
	res := &kinds.Resource{Group: "example.com", Kind: "Widget", Custom: true}
	res.Versions = []*kinds.Version{{GVK: obj.GroupVersionKind()}}
	types, err := openapi.CustomTypeConverter([]*kinds.Resource{res}, func(*kinds.Resource, string) json.RawMessage {
		return json.RawMessage(`{"type":"object","properties":{"size":{"type":"integer"}}}`)
	})
	if err != nil {
		t.Fatal(err)
	}
	for size, valid := range map[any]bool{int64(1): true, "large": false} {
		obj.Object["size"] = size
		if _, err := types.ObjectToTyped(obj); (err == nil) != valid {
			t.Errorf("size %v: %v", size, err)
		}
	}
}
