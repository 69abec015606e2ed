package importer

import (
	"context"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"

	"kuberow/server"
	"kuberow/sqlstore"
)

// link is a proxy in front of the source that can go down. It forbids Leases, and Secrets outside one namespace.
type link struct {
	*httptest.Server
	down    atomic.Bool
	refused chan struct{} // receives when a request for ConfigMaps finds the link down
}

func newLink(t *testing.T, to *cluster) *link {
	config, err := clientcmd.BuildConfigFromFlags("", to.Kubeconfig())
	must(t, err)
	target, err := url.Parse(config.Host)
	must(t, err)
	proxy := httputil.NewSingleHostReverseProxy(target)
	proxy.ErrorLog = log.New(io.Discard, "", 0)
	proxy.Transport, err = rest.TransportFor(config)
	must(t, err)
	l := &link{refused: make(chan struct{})}
	l.Server = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch {
		case r.Method != http.MethodGet:
			t.Errorf("the source received %s %s", r.Method, r.URL)
		case l.down.Load():
			l.refuse(w, r)
		case strings.HasSuffix(r.URL.Path, "/leases"), r.URL.Path == "/api/v1/secrets":
			w.WriteHeader(http.StatusForbidden)
		default:
			proxy.ServeHTTP(w, r)
		}
	}))
	t.Cleanup(l.Close)
	return l
}

func (l *link) refuse(w http.ResponseWriter, r *http.Request) {
	w.WriteHeader(http.StatusBadGateway)
	if r.URL.Path == "/api/v1/configmaps" {
		select {
		case l.refused <- struct{}{}:
		default:
		}
	}
}

func (l *link) whileDown(change func()) {
	l.down.Store(true)
	defer l.down.Store(false)
	for { // a request that was in flight may still open a watch
		l.CloseClientConnections()
		select {
		case <-l.refused:
			change()
			return
		case <-time.After(5 * time.Second):
		}
	}
}

func follow(t *testing.T, l *link) *cluster {
	source := &Source{name: "test", namespace: "default"}
	must(t, source.connect(&rest.Config{Host: l.URL, QPS: -1, WarningHandler: rest.NoWarnings{}}))
	imported, log := runImport(t, Options{Source: source})
	contains(t, log, "Forbidden to read (2):\n  leases.coordination.k8s.io\n  secrets outside the namespace default\n")
	expectRows(t, imported, `SELECT resource || ' ' || namespace || ' ' || state FROM import_coverage
		WHERE state <> 'read' OR namespace <> '*' ORDER BY 1`,
		"leases * forbidden,secrets * forbidden,secrets default read")
	c := serve(t, imported.options.DataDir)
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan error)
	go func() { done <- imported.Follow(ctx, c.Store(), server.Raft(c.Cluster)) }()
	t.Cleanup(func() { cancel(); must(t, <-done) })
	return c
}

func TestFollow(t *testing.T) {
	source := serve(t, t.TempDir())
	source.deploy("nginx:1")
	l := newLink(t, source)
	c := follow(t, l)
	const roles = `SELECT value FROM live JOIN kv USING (id) WHERE resource = 'roles' ORDER BY live.key`
	c.await(roles, source.query(roles))
	c.await(`SELECT q.agent || cause.key FROM live JOIN request q ON q.id = create_request_id
		JOIN request cause ON cause.revision = q.cause_revision WHERE resource = 'replicasets'`,
		"kube-controller-manager (inferred)/registry/deployments/default/web")
	source.deploy("nginx:2")
	c.await(podImages, "nginx:2 Running")
	c.await(`SELECT agent FROM kv JOIN request q ON q.id = request_id
		WHERE kv.key LIKE '%/deployments/%' AND value LIKE '%nginx:2%' ORDER BY kv.id LIMIT 1`, "kubectl (inferred)")
	followsNewDefinition(source, c)
	recordsGaps(source, c, l)
}

func followsNewDefinition(source, c *cluster) {
	const definition = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions/pies.example.com"
	source.do("PATCH", definition, `{apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition,
		metadata: {name: pies.example.com},
		spec: {group: example.com, scope: Cluster, names: {plural: pies, kind: Pie},
		versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}}]}}`)
	source.await(`SELECT name FROM sqlite_schema WHERE name = 'pies'`, "pies")
	source.do("PATCH", "/apis/example.com/v1/pies/apple",
		`{apiVersion: example.com/v1, kind: Pie, metadata: {name: apple}}`)
	const pies = `SELECT name FROM live WHERE resource IN ('pies', 'customresourcedefinitions') ORDER BY name`
	c.await(pies, "apple,pies.example.com")
	source.do("DELETE", definition, "")
	c.await(pies, "")
}

func recordsGaps(source, c *cluster, l *link) {
	const (
		path    = "/api/v1/namespaces/default/configmaps/"
		objects = `SELECT name || uid FROM live WHERE resource = 'configmaps' AND length(name) = 1 ORDER BY name`
		lost    = `SELECT DISTINCT lost FROM import_gaps WHERE resource = 'configmaps' AND ended NOTNULL ORDER BY started`
	)
	create := func(name string) {
		source.do("PATCH", path+name, `{apiVersion: v1, kind: ConfigMap, metadata: {name: `+name+`}}`)
	}
	l.whileDown(func() { create("a"); create("b") })
	c.await(objects, source.query(objects))
	c.await(lost, "0")
	l.whileDown(func() {
		source.do("DELETE", path+"a", "")
		source.do("DELETE", path+"b", "")
		create("b")
		create("c")
		compact := &sqlstore.Command{Compact: &sqlstore.Compact{Revision: source.Store().Revision()}}
		_, err := server.Raft(source.Cluster).Propose(c.t.Context(), compact)
		must(c.t, err)
	})
	c.await(objects, source.query(objects))
	c.await(lost, "0,1")
}
