package settings

import (
	"cmp"
	"net/netip"
	"slices"

	"kuberow/docker/dockerhost"
)

const separateNodesFlag = "separate-nodes"

// Isolation says what a pod on Docker gets for its node's disk and network.
type Isolation string

// The kinds of isolation.
const (
	Separate Isolation = "separate" // each node has its own
	Shared   Isolation = "shared"   // the engine's machine, by --separate-nodes=false or from an earlier release
	Guarded  Isolation = "guarded"  // the same for want of separate nodes, and so without writable hostPaths
)

// DockerIsolation returns that of the cluster's last run on Docker, or "" if none is known.
func (r RuntimeRecord) DockerIsolation() Isolation {
	switch {
	case r.Nodes.Separate():
		return Separate
	case r.Isolation == "" && (r.Name == Docker || r.Cluster != ""):
		return Shared // an earlier release wrote the record
	}
	return r.Isolation
}

// remembersSeparateNodes reports whether the remembered flag has a value. Unlike the runtime, it passes to a fork.
func (s *Settings) remembersSeparateNodes(value string) bool {
	record, _, _ := s.storedRecord() // recall reports an error
	return slices.Equal(record.Flags[separateNodesFlag], []string{value})
}

// earlierIsolation returns "" if the cluster is still free to choose. On Docker, the record holds for all members.
func (s *Settings) earlierIsolation() Isolation {
	last := s.Stored.Runtime
	if last.Name == Simulated && s.remembersSeparateNodes("true") {
		return Separate
	}
	return last.DockerIsolation()
}

// checkSeparateNodes rejects a change, after which each hostPath would lead to other files.
func (s *Settings) checkSeparateNodes() error {
	isSet := s.SeparateNodes || s.given(separateNodesFlag)
	switch earlier := s.earlierIsolation(); {
	case !isSet || earlier == "" || s.SeparateNodes == (earlier == Separate):
		return nil
	case s.SeparateNodes:
		return WrongFlag("--separate-nodes is for a new cluster, and the nodes of the one in %s share the machine; "+
			"choose another --data-dir, or copy the cluster with kuberow fork", s.DataDir)
	}
	return WrongFlag("the cluster in %s has separate nodes, which cannot be turned off; choose another --data-dir, "+
		"or copy the cluster with kuberow fork, and start the copy with --separate-nodes=false", s.DataDir)
}

// completeSeparateNodes follows recall. It also decides for simulated pods, which another member may move to Docker.
func (s *Settings) completeSeparateNodes() error {
	earlier := s.earlierIsolation()
	asksToShare := !s.SeparateNodes && (s.given(separateNodesFlag) || s.remembersSeparateNodes("false"))
	s.Isolation = cmp.Or(earlier, Separate)
	if asksToShare && earlier != Separate {
		s.Isolation = Shared
	}
	if s.Runtime == Simulated || s.MayShareNodes() {
		return nil
	}
	return s.CheckNodeRange()
}

// MayShareNodes reports whether the cluster can do without separate nodes: it neither had them nor asks for them.
func (s *Settings) MayShareNodes() bool {
	return !s.SeparateNodes && s.earlierIsolation() != Separate
}

// WithGuardedNodes returns the settings of the same cluster where its nodes cannot be separate.
func (s *Settings) WithGuardedNodes() *Settings {
	next := *s
	next.Isolation = Guarded
	return &next
}

// DockerNodes returns the addresses that the nodes have on Docker.
func (s *Settings) DockerNodes() dockerhost.Nodes {
	nodes := dockerhost.Nodes{Count: s.Nodes}
	nodes.Shared, _ = netip.ParseAddr(s.AdvertiseAddress) // with a name instead, pods reach no kubelet
	if s.Isolation == Separate {
		nodes.Range = dockerhost.NodeRange(s.Ranges().Pods)
	}
	return nodes
}

// CheckNodeRange returns an error if the pod range has no room for the addresses of separate nodes.
func (s *Settings) CheckNodeRange() error {
	if err := s.DockerNodes().Check(s.Ranges().Gateway); err != nil {
		return WrongFlag("separate nodes take their addresses from the end of the pod range, and %v; "+
			"change --nodes, --cluster-cidr or --cluster-gateway", err)
	}
	return nil
}
