package importer

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"k8s.io/client-go/tools/clientcmd"

	"kuberow/internal/model/importgaps"
	"kuberow/server"
	"kuberow/walkthrough/inspect/importer/dump"
)

// record follows a source until the returned function is called.
func record(t *testing.T, imported *Copy, c *cluster) (stop func()) {
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan error)
	go func() { done <- imported.Follow(ctx, c.Store(), server.Raft(c.Cluster)) }()
	return func() {
		cancel()
		must(t, <-done)
	}
}

func (c *cluster) source() *Source {
	source, err := NewSource(c.Kubeconfig(), "")
	must(c.t, err)
	return source
}

func TestResumeWithFilter(t *testing.T) {
	const (
		definition = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions/pies.example.com"
		objects    = `SELECT resource || '/' || namespace || '/' || name FROM live WHERE length(name) = 1 ORDER BY 1`
		gaps       = `SELECT resource || ' ' || (ended IS NULL) FROM import_gaps WHERE resource = '*' ORDER BY started`
	)
	source := serve(t, t.TempDir())
	create := func(kind, resource, namespace, name string) {
		source.do("PATCH", "/api/v1/namespaces/"+namespace+"/"+resource+"/"+name, bare(kind, namespace, name))
	}
	source.do("PATCH", definition, `{apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition,
		metadata: {name: pies.example.com},
		spec: {group: example.com, scope: Cluster, names: {plural: pies, kind: Pie},
		versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}}]}}`)
	source.await(`SELECT name FROM sqlite_schema WHERE name = 'pies'`, "pies")
	source.do("PATCH", "/apis/example.com/v1/pies/p", `{apiVersion: example.com/v1, kind: Pie, metadata: {name: p}}`)
	create("ConfigMap", "configmaps", "default", "a")
	create("ConfigMap", "configmaps", "kube-public", "b")
	filter := Filter{Namespaces: []string{"default", "kube-public"}, Exclude: []string{"secret"}}
	imported, _ := runImport(t, Options{Source: source.source(), Filter: filter})
	c := serve(t, imported.options.DataDir)
	stop := record(t, imported, c)
	create("ConfigMap", "configmaps", "default", "c")
	c.await(objects, "configmaps/default/a,configmaps/default/c,configmaps/kube-public/b,pies//p")
	stop()
	c.await(gaps, "* 1")

	source.do("DELETE", definition, "")
	source.await(`SELECT count(*) FROM live WHERE name = 'pies.example.com'`, "0")
	source.do("DELETE", "/api/v1/namespaces/default/configmaps/a", "")
	create("ConfigMap", "configmaps", "default", "d")
	create("ConfigMap", "configmaps", "kube-system", "e")
	create("Secret", "secrets", "default", "f")
	reopen := func(o Options) (*Copy, error) {
		o.DataDir = c.DataDir()
		o.Log = io.Discard
		return Reopen(t.Context(), o)
	}
	resumed, err := reopen(Options{Source: source.source()})
	must(t, err)
	defer record(t, resumed, c)()
	c.await(gaps, "* 0")
	c.await(objects, "configmaps/default/c,configmaps/default/d,configmaps/kube-public/b")
	c.await(`SELECT change FROM history WHERE object GLOB 'configmaps/*/?' ORDER BY object, revision`,
		"imported,deleted,created,created,imported")
	c.await(`SELECT namespace || ' ' || state FROM import_coverage WHERE kind IN ('ConfigMap', 'Secret')
		ORDER BY kind, namespace`, "* excluded,default read,kube-public read,* excluded")

	other := &Source{name: "other", client: source.client}
	contains(t, fmt.Sprint(newCopy(Options{Source: other}).checkSource(t.Context(), identity{"kube-system", "1"})),
		"another cluster")
	_, err = reopen(Options{Source: source.source(), Filter: Filter{Namespaces: []string{"default"}}})
	contains(t, fmt.Sprint(err), "began with --namespace default,kube-public --exclude secret")
	_, err = reopen(Options{Source: source.source(), Secrets: true})
	contains(t, fmt.Sprint(err), "without --include-secret-values")
}

// denying responds with 403 to the requests for one resource.
type denying struct {
	http.RoundTripper
	resource string
}

func (d denying) RoundTrip(r *http.Request) (*http.Response, error) {
	if strings.Contains(r.URL.Path+"/", "/"+d.resource+"/") {
		return &http.Response{StatusCode: http.StatusForbidden, Body: http.NoBody, Request: r}, nil
	}
	return d.RoundTripper.RoundTrip(r)
}

func (c *cluster) sourceWithout(resource string) *Source {
	config, err := clientcmd.BuildConfigFromFlags("", c.Kubeconfig())
	must(c.t, err)
	config.QPS = -1
	config.Wrap(func(next http.RoundTripper) http.RoundTripper { return denying{next, resource} })
	source := &Source{name: contextPrefix + "limited", namespace: "default"}
	must(c.t, source.connect(config))
	return source
}

func TestResumeAfterAccessWasRevoked(t *testing.T) {
	const state = `SELECT state FROM import_coverage WHERE kind = 'Secret'`
	source := serve(t, t.TempDir())
	imported, _ := runImport(t, Options{Source: source.source()})
	c := serve(t, imported.options.DataDir)
	c.await(state, "read")
	resume := func(from *Source) (stop func()) {
		resumed, err := Reopen(t.Context(), Options{Source: from, DataDir: c.DataDir(), Log: io.Discard})
		must(t, err)
		return record(t, resumed, c)
	}
	stop := resume(source.sourceWithout("secrets"))
	c.await(state, "incomplete")
	stop()
	defer resume(source.source())()
	c.await(state, "read")

	_, log := runImport(t, Options{Source: source.sourceWithout("namespaces")})
	contains(t, log, "cannot be continued")
}

func TestRetentionByAgeAndHeartbeats(t *testing.T) {
	node := func(heartbeat int) string {
		return fmt.Sprintf(`{"apiVersion":"v1","kind":"Node",
			"metadata":{"name":"n","uid":"1","creationTimestamp":"2020-01-01T00:00:00Z"},
			"status":{"conditions":[{"type":"Ready","lastHeartbeatTime":"2020-01-01T00:%02d:00Z"}]}}`, heartbeat)
	}
	config := func(value string) string {
		return `{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"c","uid":"2"},"data":{"v":"` + value + `"}}`
	}
	imported, _ := runImport(t, Options{Files: saved(t, listOf("Node", node(0))+listOf("ConfigMap", config("1")))})
	settings := configFor(imported.options.DataDir)
	settings.RetainRevisions = 10
	running, err := server.Start(t.Context(), settings)
	must(t, err)
	defer func() { must(t, running.Stop()) }()
	c := &cluster{Cluster: running, t: t}
	w, err := imported.newWriter(t.Context(), c.Store(), server.Raft(running))
	must(t, err)
	start := imported.Date
	putAt := func(hour time.Duration, text string) {
		w.Date = start.Add(hour * time.Hour)
		_, err := w.put(t.Context(), w.accept("test", dump.Parse([]byte(text))))
		must(t, err)
	}
	putAt(1, config("2"))
	putAt(2, config("3"))
	putAt(3, config("4"))
	for minute := 1; minute < 60; minute++ {
		putAt(4, node(minute))
	}
	const values = `SELECT value ->> '$.data.v' FROM kv WHERE key LIKE '%/configmaps/%' ORDER BY id`
	c.await(`SELECT count(*) < 50 FROM history WHERE object = 'nodes/n'`, "1")
	c.await(values, "1,2,3,4")

	must(t, w.discardBefore(t.Context(), start.Add(150*time.Minute)))
	c.await(values, "3,4")
	known, err := importgaps.Load(t.Context(), c.Database(), 0)
	must(t, err)
	if state := known.State("configmaps", "default"); state != importgaps.Incomplete {
		t.Errorf("after compaction, ConfigMaps are %s", state)
	}
}
