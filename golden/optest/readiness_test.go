package optest

import (
	"context"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/apimachinery/pkg/util/wait"
)

// probedRun returns a run whose operator is a server, with a port that is named health.
func probedRun(t *testing.T, server *httptest.Server, handler corev1.ProbeHandler) (*run, *strings.Builder) {
	t.Cleanup(server.Close)
	port := int32(server.Listener.Addr().(*net.TCPAddr).Port)
	d := &deployment{container: corev1.Container{
		Ports:          []corev1.ContainerPort{{Name: "health", ContainerPort: port}},
		ReadinessProbe: &corev1.Probe{ProbeHandler: handler},
	}}
	var notes strings.Builder
	r := &run{test: &test{Options: Options{Idle: time.Second, Progress: &notes}}, current: &release{deployment: d}}
	r.operator = &child{}
	return r, &notes
}

func awaitReady(t *testing.T, r *run) {
	t.Helper()
	ready := func(context.Context) (bool, error) { return r.ready(t.Context()), nil }
	if err := wait.PollUntilContextTimeout(t.Context(), tick, time.Minute, true, ready); err != nil {
		t.Fatal(err)
	}
}

func TestRunWaitsForAnHTTPProbe(t *testing.T) {
	for scheme, serve := range map[corev1.URIScheme]func(http.Handler) *httptest.Server{
		"": httptest.NewServer, corev1.URISchemeHTTPS: httptest.NewTLSServer,
	} {
		var requests atomic.Int64
		server := serve(http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) {
			if req.RequestURI != "/readyz?all" || req.Header.Get("Key") != "k" || requests.Add(1) < 3 {
				w.WriteHeader(http.StatusServiceUnavailable)
			}
		}))
		r, notes := probedRun(t, server, corev1.ProbeHandler{HTTPGet: &corev1.HTTPGetAction{
			Scheme: scheme, Port: intstr.FromString("health"), Path: "readyz?all",
			HTTPHeaders: []corev1.HTTPHeader{{Name: "Key", Value: "k"}},
		}})
		awaitReady(t, r)
		if requests.Load() < 3 || notes.Len() > 0 {
			t.Errorf("%q: ready after %d requests, with the notes %q", scheme, requests.Load(), notes)
		}
	}
}

func TestTCPProbeNeedsOnlyAConnection(t *testing.T) {
	handler := corev1.ProbeHandler{TCPSocket: &corev1.TCPSocketAction{Port: intstr.FromString("health")}}
	r, _ := probedRun(t, httptest.NewServer(http.NotFoundHandler()), handler)
	awaitReady(t, r)
	if !r.current.deployment.probed.passed.Load() {
		t.Error("the probe was not used")
	}
}

func TestProbeThatNeverPassesIsAwaitedOnce(t *testing.T) {
	handler := corev1.ProbeHandler{HTTPGet: &corev1.HTTPGetAction{Port: intstr.FromString("health")}}
	r, notes := probedRun(t, httptest.NewServer(http.NotFoundHandler()), handler)
	for !r.ready(t.Context()) {
		r.elapsed += tick
	}
	if r.elapsed != r.Idle || !strings.Contains(notes.String(), "did not pass its probes within --idle=1s") {
		t.Errorf("waited for %s, with the notes %q", r.elapsed, notes)
	}
	if !r.ready(t.Context()) {
		t.Error("the next process is awaited too")
	}
}
