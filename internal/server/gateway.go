package server

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/netip"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/authentication/user"

	"kuberow/api/admission"
	"kuberow/controllers"
	"kuberow/internal/network/gateway"
	"kuberow/internal/network/netmodel"
	"kuberow/internal/network/netmodel/build"
)

// hostPortsName is the controller that opens the host's ports for Services and Ingresses.
const hostPortsName = "host-ports-controller"

// startGateway connects the term's runtime to the network model and to the host.
func (c *controllerManager) startGateway(ctx context.Context) {
	reader := c.api.server.Reader()
	services, _ := netip.ParsePrefix(c.config.ServiceClusterIPRange) // validated
	node, _ := netip.ParseAddr(c.config.AdvertiseAddress)
	source := &modelSource{
		store: c.store, reader: reader, registry: c.api.registry, log: c.log,
		model: &netmodel.Model{Addresses: netmodel.NewAddresses(c.config.ClusterDomain, services, node)},
	}
	config := gateway.Config{
		Now: c.clock.Now, Logger: c.log, HTTPPort: 80, HTTPSPort: 443, Dial: noNetwork,
		Model: func() *netmodel.Model { return source.current(ctx) },
		Secret: func(ctx context.Context, ref netmodel.Ref) (*corev1.Secret, error) {
			obj, err := reader.Get(ctx, controllers.Secrets, ref.Namespace, ref.Name)
			secret, _ := obj.(*corev1.Secret)
			return secret, err
		},
	}
	if c.systemPods.Load() {
		for _, name := range c.nodes.nodeNames() {
			config.Nodes = append(config.Nodes, netmodel.NodeAddress(name))
		}
	}
	network, connected := c.runtime.(netmodel.Runtime)
	if connected {
		config.Dial = network.DialFrom
	}
	g := gateway.New(ctx, config)
	if connected {
		network.AttachNetwork(netmodel.Host{Model: config.Model, ServeIngress: g.ServeIngress})
	}
	c.leader.gateway.Store(g)
	c.work.Go(func() {
		g.Run()
		c.leader.gateway.Store(nil)
	})
}

func noNetwork(context.Context, netip.Addr, netmodel.Protocol, netip.AddrPort) (net.Conn, error) {
	return nil, errors.New("the pod runtime has no network")
}

// hostPorts returns the controller that keeps the gateway's listeners in step with the objects.
func (c *controllerManager) hostPorts() controllers.Controller {
	itself := func(_ controllers.View, o controllers.Object) []controllers.Key {
		return resourceKeys(o.Resource, o.Current())
	}
	return controllers.Controller{
		Name: hostPortsName, User: user.APIServerUser, Manager: hostPortsName,
		Keys: map[schema.GroupResource]controllers.KeysFunc{
			build.Services: itself, build.Ingresses: itself,
			build.IngressClasses: func(v controllers.View, _ controllers.Object) []controllers.Key {
				return resourceKeys(build.Ingresses, v.List(build.Ingresses, "", nil)...)
			},
		},
		Step: func(v controllers.View, keys []controllers.Key) (out controllers.Outcome) {
			for _, key := range keys {
				out.Writes = append(out.Writes, c.syncHostPorts(key, v.Get(key.Resource, key.Namespace, key.Name))...)
			}
			return out
		},
	}
}

func resourceKeys(resource schema.GroupResource, objects ...runtime.Object) (keys []controllers.Key) {
	for _, obj := range objects {
		key := controllers.NameKey(obj)
		key.Resource = resource
		keys = append(keys, key)
	}
	return keys
}

// syncHostPorts returns an event for each unavailable port. obj is nil if it has been deleted.
func (c *controllerManager) syncHostPorts(key controllers.Key, obj runtime.Object) (events []controllers.Write) {
	g, ref := c.leader.gateway.Load(), netmodel.Ref{Namespace: key.Namespace, Name: key.Name}
	if g == nil {
		return nil
	}
	var failures []error
	var kind schema.GroupVersionKind
	if key.Resource == build.Services {
		svc, _ := obj.(*corev1.Service)
		failures, kind = g.SyncService(ref, svc), corev1.SchemeGroupVersion.WithKind("Service")
	} else {
		failures, kind = g.SyncIngress(ref), networkingv1.SchemeGroupVersion.WithKind("Ingress")
	}
	for _, err := range failures {
		message := fmt.Sprintf("Cannot open a port on the host: %v; for another port, run kuberow url %s/%s -n %s",
			err, strings.ToLower(kind.Kind), key.Name, key.Namespace)
		if c.mode == deterministic { // rows must not depend on the host
			c.log.Warn(message)
		} else if obj != nil {
			events = append(events, controllers.Write{Verb: controllers.Record, Key: key, Event: &controllers.Event{
				Regarding: controllers.Reference(obj, kind), Component: hostPortsName,
				Type: corev1.EventTypeWarning, Reason: "PortUnavailable", Message: message,
			}})
		}
	}
	return events
}

// policyError returns why the runtime cannot enforce network policies, or nil.
func (p *podRuntime) policyError() error {
	if p.docker != nil {
		return p.docker.PolicyError()
	}
	return nil
}

// policyWarning warns a client that writes a NetworkPolicy that will have no effect.
func (a *apiServer) policyWarning() admission.Plugin {
	return admission.Plugin{Name: "NetworkPolicyEnforcement", Validate: func(request *admission.Attributes) error {
		if _, ok := request.Object.(*networkingv1.NetworkPolicy); ok {
			if err := a.policyError(); err != nil { // a header cannot contain line breaks
				request.Warn("this NetworkPolicy is not enforced: " + strings.Join(strings.Fields(err.Error()), " "))
			}
		}
		return nil
	}}
}

// URLsPath returns an object's URLs as a JSON list of [gateway.URL]. The parameters are namespace; one of service,
// ingress, gateway and httproute; and port, host and https. The method is POST, because a request may open a port.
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
	var resource schema.GroupResource
	var name string
	resources := []schema.GroupResource{build.Services, build.Ingresses, build.Gateways, build.HTTPRoutes}
	for i, kind := range []string{"service", "ingress", "gateway", "httproute"} {
		if name == "" {
			resource, name = resources[i], query.Get(kind)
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

func (a *apiServer) activeGateway() (*gateway.Gateway, error) {
	g, runner := a.leader.gateway.Load(), a.leader.runner.Load()
	switch {
	case a.mode == historical:
		return nil, apierrors.NewBadRequest("a historical view carries no traffic; use kuberow trace --at")
	case a.mode == inert:
		return nil, apierrors.NewBadRequest("an imported cluster carries no traffic; use kuberow trace")
	case a.realNodes:
		return nil, apierrors.NewBadRequest("this cluster has real nodes, and the server opens no ports for them; " +
			"use a NodePort Service or kubectl port-forward")
	case g == nil || runner == nil:
		return nil, apierrors.NewTooManyRequests("the controllers are starting", 1) // clients retry this
	case !slices.Contains(runner.Names(), hostPortsName):
		return nil, apierrors.NewBadRequest("the server opens no ports: --controllers disables " + hostPortsName)
	}
	return g, nil
}
