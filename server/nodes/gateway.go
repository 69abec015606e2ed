package nodes

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/authentication/user"

	"kuberow/controllers"
	"kuberow/controllers/kubelet"
	"kuberow/internal/model/netmodel"
	"kuberow/internal/model/netmodel/build"
	"kuberow/internal/model/nodeos"
	"kuberow/server/hostnet"
	"kuberow/server/settings"
)

// startGateway connects the term's runtime to the network model and to the host.
func (t *Term) startGateway(ctx context.Context, pods kubelet.Runtime) {
	reader := t.API.Reader()
	services, _ := netip.ParsePrefix(t.Config.ServiceClusterIPRange) // validated
	node, _ := netip.ParseAddr(t.Config.AdvertiseAddress)
	addresses := netmodel.NewAddresses(t.Config.ClusterDomain, services, node)
	addresses.SeparateNodes = t.dockerNodes.Range
	source := &modelSource{
		store: t.Store, reader: reader, registry: t.Registry, log: t.Log, model: &netmodel.Model{Addresses: addresses},
	}
	config := hostnet.Config{
		Now: t.Clock.Now, Logger: t.Log, HTTPPort: 80, HTTPSPort: 443, Dial: noNetwork, NoFixedPorts: t.Config.Isolated,
		Model: func() *netmodel.Model { return source.current(ctx) },
		Secret: func(ctx context.Context, ref netmodel.Ref) (*corev1.Secret, error) {
			obj, err := reader.Get(ctx, controllers.Secrets, ref.Namespace, ref.Name)
			secret, _ := obj.(*corev1.Secret)
			return secret, err
		},
	}
	if t.Config.SystemPods {
		names := Names(t.Config, t.Baseline)
		for _, name := range names {
			config.Nodes = append(config.Nodes, nodeos.Address(names, name))
		}
	}
	network, connected := pods.(netmodel.Runtime)
	if connected {
		config.Dial = network.DialFrom
	}
	config.Policies, _ = pods.(netmodel.PolicyReporter)
	g := hostnet.New(ctx, config)
	if connected {
		network.AttachNetwork(netmodel.Host{Model: config.Model, ServeIngress: g.ServeIngress})
	}
	t.Leader.gateway.Store(g)
	t.Go(func() {
		g.Run()
		t.Leader.gateway.Store(nil)
	})
}

func noNetwork(context.Context, netip.Addr, netmodel.Protocol, netip.AddrPort) (net.Conn, error) {
	return nil, errors.New("the pod runtime has no network")
}

// hostPorts returns the controller that keeps the gateway's listeners in step with the objects.
func (t *Term) hostPorts() controllers.Controller {
	itself := func(_ controllers.View, o controllers.Object) []controllers.Key {
		return resourceKeys(o.Resource, o.Current())
	}
	return controllers.Controller{
		Name: settings.HostPortsController, User: user.APIServerUser, Manager: settings.HostPortsController,
		Keys: map[schema.GroupResource]controllers.KeysFunc{
			build.Services: itself, build.Ingresses: itself,
			build.IngressClasses: func(v controllers.View, _ controllers.Object) []controllers.Key {
				return resourceKeys(build.Ingresses, v.List(build.Ingresses, "", nil)...)
			},
		},
		Step: func(v controllers.View, keys []controllers.Key) (out controllers.Outcome) {
			for _, key := range keys {
				out.Writes = append(out.Writes, t.syncHostPorts(key, v.Get(key.Resource, key.Namespace, key.Name))...)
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
func (t *Term) syncHostPorts(key controllers.Key, obj runtime.Object) (events []controllers.Write) {
	g := t.Leader.gateway.Load()
	if g == nil {
		return nil
	}
	ref := netmodel.Ref{Namespace: key.Namespace, Name: key.Name}
	var failures []error
	var kind schema.GroupVersionKind
	if key.Resource == build.Services {
		svc, _ := obj.(*corev1.Service)
		failures = g.SyncService(ref, svc)
		kind = corev1.SchemeGroupVersion.WithKind("Service")
	} else {
		failures = g.SyncIngress(ref)
		kind = networkingv1.SchemeGroupVersion.WithKind("Ingress")
	}
	for _, err := range failures {
		message := fmt.Sprintf("Cannot open a port on the host: %v; for another port, run kuberow url %s/%s -n %s",
			err, strings.ToLower(kind.Kind), key.Name, key.Namespace)
		if t.Config.Mode == settings.Deterministic { // rows must not depend on the host
			t.Log.Warn(message)
		} else if obj != nil {
			events = append(events, controllers.Write{Verb: controllers.Record, Key: key, Event: &controllers.Event{
				Regarding: controllers.Reference(obj, kind), Component: settings.HostPortsController,
				Type: corev1.EventTypeWarning, Reason: "PortUnavailable", Message: message,
			}})
		}
	}
	return events
}

// activeGateway returns the gateway of the current term, or why there is none.
func (l *Leader) activeGateway() (*hostnet.Gateway, error) {
	g := l.gateway.Load()
	runner := l.Runner.Load()
	switch {
	case g == nil || runner == nil:
		return nil, apierrors.NewTooManyRequests("the controllers are starting", 1) // clients retry this
	case !slices.Contains(runner.Names(), settings.HostPortsController):
		return nil, apierrors.NewBadRequest(
			"the server opens no ports: --controllers disables " + settings.HostPortsController)
	}
	return g, nil
}

func noGateway(why string) func() (*hostnet.Gateway, error) {
	return func() (*hostnet.Gateway, error) { return nil, apierrors.NewBadRequest(why) }
}
