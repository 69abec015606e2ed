package rest_test

// These tests call the verbs without an HTTP server, to control the context and see every byte of a response.

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/apiserver/pkg/endpoints/request"

	"kuberow/api/admission"
	"kuberow/api/kinds"
	"kuberow/api/kinds/core"
	"kuberow/api/rest"
)

type direct struct {
	*rest.REST
	t *testing.T
}

func startDirect(t *testing.T) direct {
	s := startFrozen(t, nil)
	return direct{t: t, REST: rest.New(rest.Config{
		Store: s.Store, Proposer: s.Proposer, Registry: s.Registry, Cluster: s.Cluster, Authorizer: s.Authorizer,
		Clock: s.Clock, Random: s.Random, UID: s.UID, Logger: s.Logger,
	})}
}

func (d direct) serve(ctx context.Context, w http.ResponseWriter, e exchange) {
	req := e.build(d.t, "")
	req.Header.Set("Accept-Encoding", "gzip")
	prefixes := sets.NewString("api")
	paths := request.RequestInfoFactory{APIPrefixes: prefixes, GrouplessAPIPrefixes: prefixes}
	d.ServeHTTP(w, req.WithContext(request.WithRequestInfo(ctx, must(paths.NewRequestInfo(req)))))
}

func (d direct) play(ctx context.Context, exchanges ...exchange) {
	d.t.Helper()
	for _, e := range exchanges {
		w := httptest.NewRecorder()
		d.serve(ctx, w, e)
		e.check(d.t, w.Result())
	}
}

func TestFailedReadIsNotAbsence(t *testing.T) {
	d := startDirect(t)
	d.play(t.Context(), // the store now has both keys in memory, so a canceled read always fails
		exchange{"POST configmaps", "metadata: {name: a}", 201, ""},
		exchange{"DELETE configmaps/a", "", 200, ""},
		exchange{"POST secrets", "metadata: {name: a}", 201, ""},
		exchange{"GET secrets/a", "", 200, ""},
		exchange{"GET configmaps/a", "", 404, ""})
	canceled, cancel := context.WithCancel(t.Context())
	cancel()
	_, err := d.Reader().(interface {
		GetAt(context.Context, schema.GroupResource, string, string, int64) (runtime.Object, error)
	}).GetAt(canceled, configmapsGR, "default", "a", 1)
	if !errors.Is(err, context.Canceled) {
		t.Errorf("a read of the past: got %v", err)
	}
	for _, line := range []string{"POST configmaps?dryRun=All", "PUT configmaps/a", "PUT secrets/a?dryRun=All"} {
		w := httptest.NewRecorder()
		d.serve(canceled, w, exchange{request: line, body: "metadata: {name: a}"})
		if w.Code < 500 {
			t.Errorf("%s: got %d %s", line, w.Code, w.Body)
		}
	}
}

func TestRequestForNoResourceIsNotFound(t *testing.T) {
	for _, ctx := range []context.Context{t.Context(), request.WithRequestInfo(t.Context(), &request.RequestInfo{})} {
		w := httptest.NewRecorder()
		rest.New(rest.Config{}).ServeHTTP(w, httptest.NewRequestWithContext(ctx, "GET", "/", nil))
		if w.Code != http.StatusNotFound {
			t.Errorf("got %d", w.Code)
		}
	}
}

// The names are those of upstream's metric etcd_request_duration_seconds.
func TestWritesAreMeasuredByOperation(t *testing.T) {
	d := startDirect(t)
	var got []string
	d.Observe = func(operation string, _ schema.GroupResource, _ time.Duration) {
		if operation != "get" && operation != "list" {
			got = append(got, operation)
		}
	}
	d.play(t.Context(), exchange{"POST /api/v1/namespaces", "metadata: {name: default}", 201, ""})
	d.Admission = must(admission.Default(admission.Options{Source: d.Store})) // which adds conditions on other keys
	d.play(request.WithUser(t.Context(), controller("test")),
		exchange{"POST configmaps", "metadata: {name: a}", 201, ""},
		exchange{"MERGE configmaps/a", "data: {a: b}", 200, ""},
		exchange{"DELETE configmaps/a", "", 200, ""})
	if fmt.Sprint(got) != "[create create update delete]" {
		t.Errorf("got %q", got)
	}
}

func TestEventFollowsTheCurrentTimeToLive(t *testing.T) {
	d := startDirect(t)
	var previous int64
	for i, ttl := range []time.Duration{time.Hour, time.Minute, 0} {
		d.Cluster = &kinds.Cluster{EventTTL: ttl}
		d.serve(t.Context(), httptest.NewRecorder(), exchange{
			request: "PUT events/e",
			body:    fmt.Sprint("metadata: {name: e}, involvedObject: {namespace: default}, count: ", i),
		})
		lease := storedAt(t, d.Store, "/registry/events/default/e").Lease
		if lease == previous || (lease == 0) != (ttl == 0) {
			t.Errorf("with %s, the lease went from %d to %d", ttl, previous, lease)
		}
		previous = lease
	}
}

// leavingClient disconnects as soon as it has the headers.
type leavingClient struct {
	*httptest.ResponseRecorder
	leave func()
}

func (c leavingClient) Flush() { c.leave() }

func TestHowAWatchBeginsAndEnds(t *testing.T) {
	const watching = "GET configmaps?watch=1&timeoutSeconds=60"
	const initial = "&sendInitialEvents=true&resourceVersionMatch=NotOlderThan"
	d := startDirect(t)
	d.play(t.Context(), exchange{"POST configmaps", "metadata: {name: a}", 201, ""})
	for query, want := range map[string]string{
		initial + "&allowWatchBookmarks=true": "gzip",
		initial:                               "",
		"&allowWatchBookmarks=true&resourceVersion=999": "",
	} {
		ctx, cancel := context.WithCancel(t.Context())
		w := leavingClient{httptest.NewRecorder(), cancel}
		d.serve(ctx, w, exchange{request: watching + query})
		cancel()
		if got := w.Header().Get("Content-Encoding"); got != want || strings.Contains(w.Body.String(), "ERROR") {
			t.Errorf("%s: the encoding is %q, want %q; the events are %q", query, got, want, w.Body)
		}
	}
	const asLists = " application/json;as=PartialObjectMetadataList;v=v1;g=meta.k8s.io"
	d.play(t.Context(), exchange{watching + initial + asLists, "", 200, "!ERROR"})
}

func TestControllersDryRunHasNoVersion(t *testing.T) {
	w := write("a", &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Name: "a"}})
	w.DryRun = true
	if got := must(start(t).Client().Create(t.Context(), w)).(*corev1.ConfigMap).ResourceVersion; got != "" {
		t.Errorf("got %q", got)
	}
}

func TestPathOfAControllersWrite(t *testing.T) {
	registry := must(kinds.NewRegistry(core.Resources()...))
	for _, c := range []struct{ resource, namespace, want string }{
		{"pods", "a", "/api/v1/namespaces/a/pods"},
		{"pods", "", "/api/v1/pods"},
		{"nodes", "a", "/api/v1/nodes"},
	} {
		got := rest.WritePath(registry.Get(corev1.Resource(c.resource)), &kinds.Write{Namespace: c.namespace})
		if got != c.want {
			t.Errorf("%+v: got %s", c, got)
		}
	}
}
