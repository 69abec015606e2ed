package server

import (
	"cmp"
	"encoding/json"
	"net/http"
	"slices"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"kuberow/internal/network/gateway"
	"kuberow/internal/network/netmodel/build"
)

// URLsPath returns the URLs of a Service or an Ingress as a JSON list of [gateway.URL]. The parameters are namespace,
// and either service and port, or ingress, host and https. The method is POST, because a request may open a port.
const URLsPath = "/urls"

func (a *apiServer) serveURLs(w http.ResponseWriter, r *http.Request) {
	urls, err := a.findURLs(r)
	if err != nil {
		writeError(w, r, err)
		return
	}
	w.Header().Set("Content-Type", "application/json")
	_ = json.NewEncoder(w).Encode(urls) // fails only if the client is gone
}

func (a *apiServer) findURLs(r *http.Request) (urls []gateway.URL, err error) {
	if r.Method != http.MethodPost {
		return nil, apierrors.NewMethodNotSupported(schema.GroupResource{Resource: "urls"}, r.Method)
	}
	g, err := a.activeGateway()
	if err != nil {
		return nil, err
	}
	query := r.URL.Query()
	resource, name := build.Services, query.Get("service")
	if name == "" {
		resource, name = build.Ingresses, query.Get("ingress")
	}
	if name == "" {
		return nil, apierrors.NewBadRequest("the parameter service or ingress is required")
	}
	obj, err := a.server.Reader().Get(r.Context(), resource, cmp.Or(query.Get("namespace"), "default"), name)
	if err != nil {
		return nil, err
	}
	switch obj := obj.(type) {
	case *corev1.Service:
		urls, err = g.ServiceURLs(obj, query.Get("port"))
	case *networkingv1.Ingress:
		urls, err = g.IngressURLs(obj, query.Get("host"), query.Get("https") == "true")
	}
	if err != nil {
		return nil, apierrors.NewBadRequest(err.Error())
	}
	return urls, nil
}

func (a *apiServer) activeGateway() (*gateway.Gateway, error) {
	g, runner := a.gateway.Load(), a.runner.Load()
	switch {
	case a.mode == historical:
		return nil, apierrors.NewBadRequest("a historical view carries no traffic; use kuberow trace --at")
	case a.mode == inert:
		return nil, apierrors.NewBadRequest("an imported cluster carries no traffic; use kuberow trace")
	case g == nil || runner == nil:
		return nil, apierrors.NewTooManyRequests("the controllers are starting", 1) // clients retry this
	case !slices.Contains(runner.Names(), hostPortsName):
		return nil, apierrors.NewBadRequest("the server opens no ports: --controllers disables " + hostPortsName)
	}
	return g, nil
}
