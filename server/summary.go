package server

import "kuberow/server/settings"

// Summary has the facts of the ready line, for a caller that words them differently.
type Summary struct {
	Pods     string // completes "pods are"
	RunsPods bool   // false for an import, and if machines have to join
	EtcdURLs []string
}

// Summarize describes a running cluster.
func Summarize(c *Cluster) Summary {
	return Summary{
		Pods:     c.nodes.Describe(),
		RunsPods: c.config.Mode.Writable() && c.config.Runtime != settings.None,
		EtcdURLs: c.listeners.etcd.urls,
	}
}
