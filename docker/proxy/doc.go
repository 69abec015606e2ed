// Package proxy is a standalone userspace Service proxy and DNS server, which reads one JSON Table per line.
//
// Deprecated: Clusters use the agent (docker/internal/agent), which also enforces NetworkPolicies and preserves client
// addresses. This package remains for the hidden proxy command and for programs that import it.
package proxy
