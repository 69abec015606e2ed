package server

import (
	"context"
	"fmt"
	"net"

	"kuberow/api/admission/dynamic"
	"kuberow/server/nodes"
)

// Webhooks and APIServices make the server connect to an address that an object names. With Config.Isolated, someone
// else's scripts create those objects, so the server connects only to pods.

func outsideCluster(address string) error {
	return fmt.Errorf("kuberow: this cluster is isolated, and does not connect to %s", address)
}

// router returns the way to pods and to the endpoints of Services.
func (a *apiServer) router() nodes.Router {
	if a.config.Isolated {
		return isolatedRouter{a.pods.Router}
	}
	return a.pods.Router
}

type isolatedRouter struct{ nodes.Router }

func (isolatedRouter) DialEndpoint(_ context.Context, _, address string) (net.Conn, error) {
	return nil, outsideCluster(address)
}

func (a *apiServer) webhookNetwork(network dynamic.Network) dynamic.Network {
	if a.config.Isolated {
		return isolatedNetwork{network}
	}
	return network
}

type isolatedNetwork struct{ dynamic.Network }

// CheckWebhookHost rejects the webhooks that have a URL instead of a Service.
func (isolatedNetwork) CheckWebhookHost(address string) error { return outsideCluster(address) }
