package api_test

import (
	"context"
	"net/http"
	"slices"
	"sync/atomic"
	"testing"

	"k8s.io/apiserver/pkg/authorization/authorizer"

	"kuberow/api"
	"kuberow/api/admission"
	"kuberow/api/apitest"
	"kuberow/api/kinds/core"
)

// revocable authorizes every request until it is set.
type revocable struct{ atomic.Bool }

func (r *revocable) Authorize(context.Context, authorizer.Attributes) (authorizer.Decision, string, error) {
	if r.Load() {
		return authorizer.DecisionDeny, "", nil
	}
	return authorizer.DecisionAllow, "", nil
}

// A follower can receive a write before it has applied the creation of the write's namespace.
func TestCreateInANamespaceThatArrivesWhileTheStoreCatchesUp(t *testing.T) {
	const path = "/api/v1/namespaces/new/configmaps"
	cases := map[string]struct {
		revoked bool
		want    int
	}{
		"still allowed":           {want: http.StatusCreated},
		"allowed only beforehand": {revoked: true, want: http.StatusNotFound},
	}
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			var s *apitest.Server
			var access revocable
			post := func(path, name string) (int, string) {
				return s.Do("POST", path, `{"metadata": {"name": "`+name+`"}}`, "Content-Type", "application/json")
			}
			s = apitest.StartWithoutViews(t, core.Resources(), func(config *api.Config) {
				plugins, err := admission.Default(admission.Options{Source: config.Store})
				if err != nil {
					t.Fatal(err)
				}
				config.Admission = slices.DeleteFunc(plugins, func(p admission.Plugin) bool {
					return p.Name != "NamespaceLifecycle"
				})
				config.Authorizer = &access
				config.Fresh = func(req *http.Request) error {
					if req.URL.Path == path {
						post("/api/v1/namespaces", "new")
						access.Store(c.revoked)
					}
					return nil
				}
			})
			if code, body := post(path, "first"); code != c.want {
				t.Errorf("got %d %s, want %d", code, body, c.want)
			}
		})
	}
}
