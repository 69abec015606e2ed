package server

import (
	"context"
	"math/rand/v2"
	"net"
	"strconv"
)

// Where port 0 asks for any free one, it is one that can be had again: a member's neighbours and a kubeconfig know it while nobody listens there, until the
// next start. What systems themselves give for port 0 is not so. It comes from the range that they also give to outgoing connections, and the neighbours go
// on dialing: sooner or later one of their connections comes from just the port that the member wants back. These are below that range (32768 and more on
// Linux, 49152 and more in RFC 6335, section 6) and below Kubernetes' node ports.
const firstKept, afterKept = 20000, 30000

// Listen listens on address:port.
func Listen(ctx context.Context, at string) (net.Listener, error) {
	var config net.ListenConfig
	if host, port, err := net.SplitHostPort(at); err == nil && port == "0" {
		for range 100 {
			if l, err := config.Listen(ctx, "tcp", net.JoinHostPort(host, strconv.Itoa(firstKept+rand.IntN(afterKept-firstKept)))); err == nil {
				return l, nil
			}
		}
	}
	return config.Listen(ctx, "tcp", at) // which also says what is wrong with the address
}
