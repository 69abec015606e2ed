package settings

import (
	"net/netip"
	"slices"

	"kuberow/docker/dockerhost"
)

const separateNodesFlag = "separate-nodes"

// hadSeparateNodes reports whether the nodes were separate when the cluster last ran on Docker. The record of the
// runtime holds for all members. The remembered flag lasts while pods are simulated, and passes to a fork.
func (s *Settings) hadSeparateNodes() bool {
	if last := s.Stored.Runtime; last.Name == Docker {
		return last.Nodes.Separate()
	}
	record, _, _ := s.storedRecord() // recall reports an error
	return slices.Equal(record.Flags[separateNodesFlag], []string{"true"})
}

// checkSeparateNodes rejects a change, after which each hostPath would lead to other files.
func (s *Settings) checkSeparateNodes() error {
	isSet := s.SeparateNodes || s.given(separateNodesFlag)
	switch hasRun := s.Stored.Runtime.Name != ""; {
	case !isSet || !hasRun || s.SeparateNodes == s.hadSeparateNodes():
		return nil
	case s.SeparateNodes:
		return WrongFlag("--separate-nodes is for a new cluster, and the one in %s was created without it; choose "+
			"another --data-dir, or copy the cluster with kuberow fork", s.DataDir)
	}
	return WrongFlag("the cluster in %s has --separate-nodes, which cannot be turned off; choose another --data-dir, "+
		"or copy the cluster with kuberow fork, and start the copy with --separate-nodes=false", s.DataDir)
}

// completeSeparateNodes follows recall.
func (s *Settings) completeSeparateNodes() error {
	if s.Stored.Runtime.Name == Docker && s.Runtime == Docker {
		s.SeparateNodes = s.hadSeparateNodes()
	}
	return s.CheckNodeRange()
}

// DockerNodes returns the addresses that the nodes have on Docker.
func (s *Settings) DockerNodes() dockerhost.Nodes {
	nodes := dockerhost.Nodes{Count: s.Nodes}
	nodes.Shared, _ = netip.ParseAddr(s.AdvertiseAddress) // with a name instead, pods reach no kubelet
	if s.SeparateNodes {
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
