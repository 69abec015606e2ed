package stream_test

import (
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/gorilla/websocket"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/endpoints/request"

	"kuberow/api/stream"
)

// onePod serves a pod that listens on address and has logged one line.
type onePod struct {
	stream.Nodes
	address string
	left    chan struct{} // closed when a client stops following the log
}

func (p onePod) Dial(context.Context, *corev1.Pod, string, int32) (net.Conn, error) {
	return net.Dial("tcp", p.address)
}

func (p onePod) Logs(ctx context.Context, _ *corev1.Pod, o *corev1.PodLogOptions, w io.Writer) error {
	_, err := io.WriteString(w, "hi\n")
	if o.Follow {
		<-ctx.Done()
		close(p.left)
	}
	return err
}

func (p onePod) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	h := &stream.Handler{Nodes: p, Reader: objects{byName: map[string]runtime.Object{
		"p": &corev1.Pod{
			Spec:   corev1.PodSpec{NodeName: "n", Containers: []corev1.Container{{Name: "c"}}},
			Status: corev1.PodStatus{PodIP: "192.0.2.2"},
		},
		"n": &corev1.Node{Status: corev1.NodeStatus{Addresses: make([]corev1.NodeAddress, 1)}},
	}}}
	h.Fail = func(w http.ResponseWriter, _ *http.Request, err error) {
		http.Error(w, err.Error(), http.StatusBadGateway)
	}
	parts := strings.Split(r.URL.Path, "/")
	info := &request.RequestInfo{Namespace: parts[4], Resource: parts[5], Name: parts[6], Subresource: parts[7]}
	h.ServeHTTP(w, r.WithContext(request.WithRequestInfo(r.Context(), info)))
}

func TestProxyRedirectsAndRewritesLinks(t *testing.T) {
	backend := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/old" {
			w.Header().Set("Location", "/new")
			w.WriteHeader(http.StatusFound)
			return
		}
		_, _ = fmt.Fprintf(w, `<a href="/next">%s</a>`, r.URL)
	}))
	defer backend.Close()
	const base = "/api/v1/namespaces/default/pods/https:p:443/proxy"
	for _, test := range []struct{ method, path, want string }{
		{"GET", "?a=b", "301 " + base + "/?a=b"},
		{"HEAD", "", "301 " + base + "/"},
		{"GET", "/old", "302 " + base + "/new"},
		{"GET", "/page?a=b", `200 <a href="` + base + `/next">/page?a=b</a>`},
		{"POST", "", `200 <a href="` + base + `/next">/</a>`},
	} {
		w := httptest.NewRecorder()
		pod := onePod{address: backend.Listener.Addr().String()}
		pod.ServeHTTP(w, httptest.NewRequest(test.method, base+test.path, nil))
		if got := fmt.Sprintf("%d %s%s", w.Code, w.Header().Get("Location"), w.Body); got != test.want {
			t.Errorf("%s %q: got %s, want %s", test.method, test.path, got, test.want)
		}
	}
}

func TestLogsOverWebSocket(t *testing.T) {
	for protocol, line := range map[string]string{"binary.k8s.io": "hi\n", "base64.binary.k8s.io": "aGkK"} {
		pod := onePod{left: make(chan struct{})}
		server := httptest.NewServer(pod)
		t.Cleanup(server.Close)
		url := "ws://" + server.Listener.Addr().String() + "/api/v1/namespaces/default/pods/p/log?follow=true"
		conn, _, err := (&websocket.Dialer{Subprotocols: []string{protocol}}).Dial(url, nil)
		if err != nil {
			t.Fatal(err)
		}
		for _, want := range []string{"", line} {
			if _, got, err := conn.ReadMessage(); err != nil || string(got) != want {
				t.Errorf("%s: got %q, %v; want %q", protocol, got, err, want)
			}
		}
		_ = conn.Close()
		<-pod.left
	}
}
