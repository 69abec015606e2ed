package optest

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"mime"
	"net/http"
	"reflect"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	utiljson "k8s.io/apimachinery/pkg/util/json"
	"k8s.io/client-go/dynamic"

	"kuberow/api/traffic"
	"kuberow/api/wire"
)

// Only writes that change something are numbered, but some faults must be injected before the write is served. A dry
// run tells them beforehand whether it will count.

// maxDryRuns limits the attempts for an object that others keep changing.
const maxDryRuns = 5

// wouldChange reports whether serving a write would change an object. It changes nothing, and req can still be served.
func wouldChange(c *traffic.Request, req *http.Request, next http.Handler, client dynamic.Interface) bool {
	body, err := io.ReadAll(req.Body)
	// The server must see the same bytes, and then the same end.
	req.Body = io.NopCloser(io.MultiReader(bytes.NewReader(body), req.Body))
	if err != nil {
		return false
	}
	ctx := context.WithoutCancel(req.Context())
	for range maxDryRuns {
		after, code := dryRun(req, body, next)
		switch {
		case after == nil:
			return false
		case c.Verb == "create" || code == http.StatusCreated:
			return true
		case c.Verb == "deletecollection":
			items, _ := after.Object["items"].([]any)
			return slices.ContainsFunc(items, notTerminating)
		case c.Verb == "delete" && notTerminating(after.Object): // a Status, or an object that is removed at once
			return true
		}
		o := objectOf(c)
		subresources := strings.Split(c.Resource, "/")[1:]
		now, err := client.Resource(o.resource).Namespace(o.namespace).
			Get(ctx, o.name, metav1.GetOptions{}, subresources...)
		switch {
		case apierrors.IsNotFound(err):
			continue
		case err != nil: // there is nothing to compare with, as for the subresource namespaces/finalize
			return true
		case now.GetResourceVersion() == after.GetResourceVersion():
			return !reflect.DeepEqual(now.Object, after.Object)
		}
	}
	return true
}

func notTerminating(object any) bool {
	fields, _ := object.(map[string]any)
	return (&unstructured.Unstructured{Object: fields}).GetDeletionTimestamp() == nil
}

// dryRun returns the response to a dry run of a write. It is nil if the write would fail, or is itself a dry run.
func dryRun(req *http.Request, body []byte, next http.Handler) (_ *unstructured.Unstructured, code int) {
	req = req.Clone(req.Context())
	query := req.URL.Query()
	isDryRun := query.Has("dryRun")
	query.Set("dryRun", metav1.DryRunAll)
	req.URL.RawQuery = query.Encode()
	// The server ignores the query of a deletion that has a body.
	if req.Method == http.MethodDelete && len(body) > 0 {
		options, err := deleteOptions(body, req.Header.Get("Content-Type"))
		if err != nil {
			return nil, 0
		}
		isDryRun = len(options.DryRun) > 0
		options.TypeMeta = metav1.TypeMeta{APIVersion: "v1", Kind: "DeleteOptions"}
		options.DryRun = []string{metav1.DryRunAll}
		body, _ = json.Marshal(options) // it has only plain fields
		req.Header.Set("Content-Type", runtime.ContentTypeJSON)
	}
	if isDryRun {
		return nil, 0
	}
	req.Body = io.NopCloser(bytes.NewReader(body))
	req.ContentLength = int64(len(body))
	req.Header.Set("Accept", runtime.ContentTypeJSON)
	req.Header.Del("Accept-Encoding")
	response := &traffic.Buffer{}
	next.ServeHTTP(response, req)
	if response.Code() >= http.StatusBadRequest {
		return nil, response.Code()
	}
	object := &unstructured.Unstructured{}
	if err := utiljson.Unmarshal(response.Bytes(), &object.Object); err != nil {
		return nil, response.Code()
	}
	return object, response.Code()
}

// deleteOptions decodes the body of a deletion as the server does.
func deleteOptions(body []byte, contentType string) (*metav1.DeleteOptions, error) {
	mediaType, _, err := mime.ParseMediaType(contentType)
	if err != nil {
		mediaType = runtime.ContentTypeJSON
	}
	target := wire.Target{
		GVK:  metav1.SchemeGroupVersion.WithKind("DeleteOptions"),
		New:  func() runtime.Object { return &metav1.DeleteOptions{} },
		Also: func(kind schema.GroupVersionKind) bool { return kind.Kind == "DeleteOptions" },
		Bare: true,
	}
	object, _, err := wire.Decode(body, mediaType, target, false)
	if err != nil {
		return nil, err
	}
	options, ok := object.(*metav1.DeleteOptions)
	if !ok {
		return nil, fmt.Errorf("expected DeleteOptions, got %T", object)
	}
	return options, nil
}
