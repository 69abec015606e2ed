package server

import (
	"cmp"
	"encoding/json"
	"net/http"
	"strings"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"kuberow/api/admission"
	"kuberow/internal/model/netmodel/build"
	"kuberow/server/hostnet"
)

// policyWarning warns a client that writes a NetworkPolicy that will have no effect.
func (a *apiServer) policyWarning() admission.Plugin {
	return admission.Plugin{Name: "NetworkPolicyEnforcement", Validate: func(request *admission.Attributes) error {
		if _, ok := request.Object.(*networkingv1.NetworkPolicy); ok {
			if err := a.pods.PolicyError(); err != nil { // a header cannot contain line breaks
				request.Warn("this NetworkPolicy is not enforced: " + strings.Join(strings.Fields(err.Error()), " "))
			}
		}
		return nil
	}}
}

// URLsPath returns an object's URLs as a JSON list of [hostnet.URL]. The parameters are namespace; one of service,
// ingress, gateway and httproute; and port, host and https. The method is POST, because a request may open a port.
const URLsPath = "/urls"

// AllowURLs lets [URLsPath] open free ports although the cluster is isolated. Any of its administrators can then do
// so, including a script, so this is only for a server in a container of its own.
func (c *Cluster) AllowURLs() { c.api.urlsAllowed.Store(true) }

func (a *apiServer) serveURLs(w http.ResponseWriter, r *http.Request) {
	urls, err := a.findURLs(r)
	if err != nil {
		writeError(w, r, err)
		return
	}
	w.Header().Set("Content-Type", "application/json")
	_ = json.NewEncoder(w).Encode(urls) // fails only if the client is gone
}

func (a *apiServer) findURLs(r *http.Request) (urls []hostnet.URL, err error) {
	if r.Method != http.MethodPost {
		return nil, apierrors.NewMethodNotSupported(schema.GroupResource{Resource: "urls"}, r.Method)
	}
	if a.config.Isolated && !a.urlsAllowed.Load() {
		return nil, apierrors.NewBadRequest("this cluster is isolated, and opens no ports on the host")
	}
	g, err := a.pods.Gateway()
	if err != nil {
		return nil, err
	}
	query := r.URL.Query()
	var resource schema.GroupResource
	var name string
	resources := []schema.GroupResource{build.Services, build.Ingresses, build.Gateways, build.HTTPRoutes}
	for i, kind := range []string{"service", "ingress", "gateway", "httproute"} {
		if name == "" {
			resource = resources[i]
			name = query.Get(kind)
		}
	}
	if name == "" {
		return nil, apierrors.NewBadRequest("the parameter service, ingress, gateway or httproute is required")
	} else if a.registry.Get(resource) == nil {
		return nil, apierrors.NewBadRequest("the Gateway API CRDs are not installed; run kuberow install gateway-api")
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
	case *unstructured.Unstructured:
		if err = new(build.Objects).AddCustom(obj); err == nil {
			urls, err = g.RouteURLs(obj.GetKind(), build.Ref(obj), query.Get("host"), query.Get("port"),
				query.Get("https") == "true")
		}
	}
	if err != nil {
		return nil, apierrors.NewBadRequest(err.Error())
	}
	return urls, nil
}
