package importer

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"sync/atomic"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"

	"kuberow/server"
	"kuberow/sqlstore"
)

// unreliableSource fails the first lists of ConfigMaps. While geese is set, it serves a resource that has no CRD and
// is readable in one namespace. Its watches end at once.
type unreliableSource struct {
	lists atomic.Int32
	geese atomic.Bool
}

func (s *unreliableSource) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	const (
		resources = `{"groupVersion":%q,"resources":[{"name":%q,"kind":%q,"namespaced":true,"verbs":["list","watch"]}]}`
		list      = `{"kind":"Collection","metadata":{"resourceVersion":"1"},
			"items":[{"metadata":{"name":"a","namespace":"default"}}]}`
	)
	bodies := map[string]string{
		"/api": `{"versions":["v1"]}`, "/apis": `{}`,
		"/api/v1": fmt.Sprintf(resources, "v1", "configmaps", "ConfigMap"), "/api/v1/configmaps": list,
	}
	if s.geese.Load() {
		bodies["/apis"] = `{"groups":[{"name":"a.io","versions":[{"groupVersion":"a.io/v1","version":"v1"}]}]}`
		bodies["/apis/a.io/v1"] = fmt.Sprintf(resources, "a.io/v1", "geese", "Goose")
		bodies["/apis/a.io/v1/namespaces/default/geese"] = list
	}
	w.Header().Set("Content-Type", "application/json")
	switch body := bodies[r.URL.Path]; {
	case r.URL.Path == "/apis/a.io/v1/geese":
		w.WriteHeader(http.StatusForbidden)
	case body == "":
		w.WriteHeader(http.StatusNotFound)
	case r.URL.Query().Has("watch"):
	case body != list || s.lists.Add(1) > 2:
		_, _ = io.WriteString(w, body)
	case s.lists.Load() == 1:
		w.WriteHeader(http.StatusServiceUnavailable)
	default:
		_, _ = io.WriteString(w, `{"message":"try again"}`)
	}
}

func TestUnreliableSourceWithoutDefinitions(t *testing.T) {
	handler := &unreliableSource{}
	source := &Source{name: "test", namespace: "default"}
	remote := httptest.NewServer(handler)
	defer remote.Close()
	must(t, source.connect(&rest.Config{Host: remote.URL, QPS: -1}))
	imported, _ := runImport(t, Options{Source: source, discoveryInterval: 200 * time.Millisecond})
	c := serve(t, imported.options.DataDir)
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan error)
	go func() { done <- imported.Follow(ctx, c.Store(), server.Raft(c.Cluster)) }()
	defer func() { cancel(); must(t, <-done) }()

	const resources = `SELECT resource FROM live WHERE key LIKE '/registry/%' ORDER BY 1`
	handler.geese.Store(true)
	c.await(resources, "configmaps,customresourcedefinitions,geese,namespaces")
	handler.geese.Store(false)
	c.await(resources, "configmaps,namespaces")
}

func TestKubeconfigs(t *testing.T) {
	const contexts = `
clusters: [{name: c, cluster: {server: "https://127.0.0.1:1"}}]
users: [{name: u, user: {auth-provider: {name: oidc, config: {client-id: a, idp-issuer-url: "https://127.0.0.1:1"}}}}]
contexts: [{name: good, context: {cluster: c, user: u}}, {name: stale, context: {cluster: gone}}]`
	for _, c := range []struct{ text, context, want string }{
		{"", "good", "no contexts"},
		{contexts, "", "no current context"},
		{contexts, "typo", "one of: good, stale"},
		{contexts, "stale", `no cluster "gone"`},
		{contexts, "good", "<nil>"},
	} {
		path := filepath.Join(t.TempDir(), "kubeconfig")
		must(t, os.WriteFile(path, []byte(c.text), 0o600))
		_, err := NewSource(path, c.context)
		contains(t, fmt.Sprint(err), c.want)
	}
}

func TestAuthorOfAHiddenChange(t *testing.T) {
	const managers = `[{"manager":"vault","time":"1970-01-01T00:00:01Z"}]`
	old := sqlstore.KV{Value: []byte(`{}`), ManagedFields: []byte(managers)}
	for seconds, want := range map[int64]string{1: unknownManager, 2: "vault"} {
		entries := []metav1.ManagedFieldsEntry{{Manager: "vault", Time: new(metav1.Unix(seconds, 0))}}
		contains(t, updater(entries, old, old.Value), want)
	}
}
