// Package proxy is a standalone userspace Service proxy and DNS server, which reads one JSON Table per line.
//
// Clusters do not use it: their agent (docker/internal/agent) also enforces NetworkPolicies and preserves client
// addresses. It remains for the hidden proxy command and for programs that import it.
package proxy
