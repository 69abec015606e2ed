package settings

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"kuberow/server/feature"
)

// checkKeptFeatures rejects a start that would take from a cluster what it cannot lose.
func (s *Settings) checkKeptFeatures() error {
	const another = "choose another --data-dir"
	id := s.Stored.ClusterID
	wasSeeded := id != 0 && id%2 == 0
	last := s.Stored.Runtime.Name
	switch flag := s.ContainerRuntime; {
	case s.Deterministic != "" && id != 0 && id != s.SeededID(): // its time would jump
		return WrongFlag("--deterministic=%s: the cluster in %s was not created with this seed; %s",
			s.Deterministic, s.DataDir, another)
	case s.Deterministic == "" && wasSeeded:
		return WrongFlag("the cluster in %s was created with --deterministic; use the same seed, or make a regular "+
			"cluster from it with kuberow fork", s.DataDir)
	case s.Stored.HasSystemPods() && !s.SystemPods && s.given("system-pods"):
		// Pods and files would be left on nodes that no longer understand them.
		return WrongFlag("the cluster in %s has --system-pods, which cannot be turned off; %s", s.DataDir, another)
	case s.HasImportedObjects(): // its rows describe the runtime of the source
	case flag == None && last != "" && last != None:
		return WrongFlag("--container-runtime=none: the cluster in %s has virtual nodes; %s", s.DataDir, another)
	case last == None && flag != None && flag != Auto:
		return WrongFlag("--container-runtime=%s: the cluster in %s has real nodes; for a simulated copy, use "+
			"kuberow fork", flag, s.DataDir)
	}
	return nil
}

// checkNodeFlags rejects the flags that have a meaning only for the other kind of node.
func (s *Settings) checkNodeFlags() error {
	kindUnknown := s.Join != "" && s.Stored.Applied == 0 // until the snapshot arrives
	for _, flag := range flagTable {
		switch {
		case !s.given(flag.Name) || !s.Mode.Writable():
		case flag.virtualOnly && s.hasRealNodes():
			return WrongFlag("--%s applies to virtual nodes, and this cluster has real ones", flag.Name)
		case flag.Feature == feature.RealNodes && !s.hasRealNodes() && !kindUnknown:
			return WrongFlag("--%s requires real nodes; see --container-runtime=none", flag.Name)
		}
	}
	if s.hasRealNodes() && s.given("nodes") && s.Nodes > 0 {
		return WrongFlag("--nodes=%d: a cluster with real nodes has no virtual ones; see kuberow node add", s.Nodes)
	}
	if s.Lab && s.Mode == Single {
		return WrongFlag("--lab requires a multi-member cluster; start one with kuberow cluster up 3 --lab")
	}
	return nil
}

// use is a feature that a start has, with the way in which it got it.
type use struct {
	name    feature.Name
	subject string // for an error message
	stored  bool   // no flag of this start asked for it
}

// uses lists the features of this start.
func (s *Settings) uses() (all []use) {
	byFlag := func(name feature.Name, on bool, format string, args ...any) {
		if on {
			all = append(all, use{name: name, subject: fmt.Sprintf(format, args...)})
		}
	}
	byCluster := func(name feature.Name, on bool, what string) {
		if on {
			all = append(all, use{name: name, subject: "the cluster in " + s.DataDir + ", which " + what, stored: true})
		}
	}
	self, _ := s.Stored.Self()
	keepsRuntime := s.ContainerRuntime == Auto && s.Mode.Live() && !s.HasImportedObjects()
	byCluster(feature.Docker, keepsRuntime && s.Stored.Runtime.Name == Docker, "runs on Docker")
	byCluster(feature.RealNodes, s.Stored.Runtime.Name == None, "has real nodes")
	byCluster(feature.SystemPods, s.Stored.HasSystemPods(), "has --system-pods")
	byCluster(feature.Members, self.PeerURL != "" && !s.Historical, "has a peer URL")
	byCluster(feature.Encryption, s.Stored.Encrypts(), "encrypts Secrets")
	byCluster(feature.Fork, s.Stored.Forked, "is a fork")
	byCluster(feature.Import, s.isImport(), "is an import")
	byCluster(feature.ImportFork, s.HasImportedObjects() && s.Stored.Forked, "is a fork of "+s.describeSource())

	// The Go API's default configuration has ready pods, and may ask for real nodes all the same.
	readyPods := s.PodSimulation == SimulateReady && !s.hasRealNodes()
	byFlag(feature.Simulated, s.ContainerRuntime == Simulated, "--container-runtime=simulated")
	byFlag(feature.ReadyPods, readyPods, "--pod-simulation=ready")
	byFlag(feature.Docker, s.ContainerRuntime == Docker, "--container-runtime=docker")
	byFlag(feature.RealNodes, s.ContainerRuntime == None, "--container-runtime=none")
	byFlag(feature.SystemPods, s.SystemPods, "--system-pods")
	byFlag(feature.SeparateNodes, s.SeparateNodes, "--separate-nodes")
	byFlag(feature.NoKubelet, s.Mode.Writable() && s.disablesKubelet(), "--controllers without the kubelet")
	byFlag(feature.Members, s.ListenPeerURL != "", "--listen-peer-urls=%s", s.ListenPeerURL)
	byFlag(feature.RaftFaults, s.Lab && s.Mode == Replicated, "--lab")
	byFlag(feature.Deterministic, s.Deterministic != "", "--deterministic=%s", s.Deterministic)
	byFlag(feature.Ephemeral, s.Ephemeral, "--ephemeral")
	byFlag(feature.Clock, !s.Clock.IsZero(), "--clock=%s", s.Clock.Format(time.RFC3339))
	byFlag(feature.Encryption, s.EncryptionConfigFile != "", "--encryption-provider-config")
	byFlag(feature.EtcdAPI, len(s.ListenClientURLs) > 0, "--listen-client-urls")
	byFlag(feature.FaultInjection, s.FaultInjection, "--fault-injection")
	byFlag(feature.RecordRequests, s.RecordRequests, "--record-requests")
	byFlag(feature.Audit, s.AuditLogPath != "", "--audit-log-path")
	return all
}

// checkConflicts checks the features of this start against the table.
func (s *Settings) checkConflicts() error {
	uses := s.uses()
	var names []feature.Name
	for _, u := range uses {
		names = append(names, u.name)
	}
	err := feature.Check(names)
	conflict, ok := errors.AsType[*feature.ConflictError](err)
	if !ok {
		return err
	}
	first := uses[slices.Index(names, conflict.A)]
	second := uses[slices.Index(names, conflict.B)]
	advice := "omit one of them"
	if second.stored { // the stored features come first in the list, so A is a flag
		advice = "omit it, or choose another --data-dir"
	}
	return WrongFlag("%s cannot be combined with %s: %s; %s", first.subject, second.subject, conflict.Reason, advice)
}
