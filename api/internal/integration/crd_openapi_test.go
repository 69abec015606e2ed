package integration

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"kuberow/api/kinds"
	"kuberow/api/kinds/builtin"
	"kuberow/api/openapi"
)

func TestOpenAPIOmitsCRDRemovedDuringRequest(t *testing.T) {
	s := startWithCRDs(t)
	s.define(definition)
	// A registry that still has the resource stands for a request that began before the removal.
	widget := s.registry.Get(schema.GroupResource{Group: "example.com", Resource: "widgets"})
	stale, err := kinds.NewRegistry(append(builtin.Resources(), widget)...)
	if err != nil {
		t.Fatal(err)
	}
	check := func(when string, listed bool) {
		t.Helper()
		handler := openapi.Handler(stale, openapi.Options{Version: "1.38"})
		for _, path := range []string{"/openapi/v2", "/openapi/v3/apis/example.com/v1"} {
			response := httptest.NewRecorder()
			handler.ServeHTTP(response, httptest.NewRequest(http.MethodGet, path, nil))
			if body := response.Body.String(); response.Code != 200 || strings.Contains(body, "/widgets") != listed {
				t.Errorf("%s %s: status %d, want 200 and listed=%t: %.200s", path, when, response.Code, listed, body)
			}
		}
	}
	check("at first", true)
	s.want(200, "DELETE", definitions+"/widgets.example.com", "")
	s.want(200, "PATCH", definitions+"/widgets.example.com", `{"metadata":{"finalizers":null}}`)
	check("after deletion", false)
	s.define(strings.Replace(definition, `"name":"v1"`, `"name":"v2"`, 1))
	check("without the version", false)
}
