package nodes

import (
	"context"
	"crypto/tls"
	"net/http"
	"net/url"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"kuberow/api/kinds"
	"kuberow/api/kubeletclient"
	"kuberow/api/stream"
	"kuberow/controllers/kubelet"
	"kuberow/server/hostnet"
	"kuberow/server/imported"
	"kuberow/server/settings"
	"kuberow/simulator"
	"kuberow/sqlstore"
)

// Routing is what a Provider needs to reach pods.
type Routing struct {
	Leader     *Leader
	Store      *sqlstore.Store
	Now        func() time.Time
	Baseline   *imported.Baseline  // set in a fork of an import
	KubeletTLS *tls.Config         // set for real nodes
	Reader     func() kinds.Reader // not called before the API server exists
}

// Router reaches pods and nodes: for logs, exec, attach, port forwarding, proxies, webhooks and aggregated APIs.
type Router interface {
	stream.Nodes
	stream.PodNetwork
	// LocateKubelet returns where package stream proxies exec, attach and port forwarding to, or a nil URL.
	LocateKubelet(ctx context.Context, node string) (*url.URL, *http.Transport, error)
	// KubeletEndpoints returns what nodes/proxy leads to on a virtual node, or nil.
	KubeletEndpoints(node string) http.Handler
	// HasImportedLogs exempts logs from the check of their node, which a dump of one namespace lacks.
	HasImportedLogs() bool
}

// Access is what the API server knows about the nodes.
type Access struct {
	Router   Router
	Kubelets *kubeletclient.Client // set for real nodes, which every member reaches; others need the leader

	Names    []string // of the virtual nodes
	Starting []string // those that a start waits for

	Usage       func(context.Context, []types.UID) ([]kubelet.ContainerUsage, error)
	Shell       func() (*simulator.Runtime, error)
	Gateway     func() (*hostnet.Gateway, error)
	PolicyError func() error // why network policies are not enforced, or nil
}

func policiesEnforced() error { return nil }

func virtualAccess(config *settings.Settings, r Routing) *Access {
	router := kubeletRouter{leader: r.Leader, absent: errStarting}
	names := Names(config, r.Baseline)
	return &Access{
		Router: router, Usage: router.usage, Shell: router.shell, Names: names, Starting: names,
		Gateway: r.Leader.activeGateway, PolicyError: policiesEnforced,
	}
}
