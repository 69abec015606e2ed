package feature

var features = []Feature{
	{
		Name: Simulated, Flag: "--container-runtime=simulated", Page: "simulation.md",
		Summary: "Pods run in the simulator.",
	},
	{
		Name: ReadyPods, Flag: "--pod-simulation=ready", Page: "simulation.md",
		Summary: "Simulated pods pass their probes, and only trivial commands exit. It has no effect on Docker.",
	},
	{
		Name: Docker, Flag: "--container-runtime=docker", Page: "docker.md",
		Summary: "Pods are Docker containers.",
	},
	{
		Name: SeparateNodes, Flag: "--separate-nodes", Page: "docker.md#separate-nodes", Requires: []Name{Docker},
		Summary: "Each node has its own disk, address and logs, as is the default on Docker.",
	},
	{
		Name: RealNodes, Flag: "--container-runtime=none", Page: "nodes.md",
		Summary: "Machines join with kubeadm, and run the pods.",
	},
	{
		Name: SystemPods, Flag: "--system-pods", Page: "administration.md",
		Summary: "Simulated nodes have files and a shell, and the control plane runs in pods.",
	},
	{
		Name: NoKubelet, Flag: "--controllers=*,-kubelet", Page: "testing.md",
		Summary: "No kubelet runs, so pods stay Pending.",
	},
	{
		Name: Members, Flag: "--listen-peer-urls", Page: "members.md",
		Summary: "Several servers replicate the cluster with Raft.",
	},
	{
		Name: RaftFaults, Flag: "--lab", Page: "members.md", Requires: []Name{Members},
		Summary: "Members can be partitioned, paused and slowed down.",
	},
	{
		Name: Deterministic, Flag: "--deterministic", Page: "history.md#deterministic-mode",
		Summary: "The same commands produce the same rows.",
	},
	{
		Name: Ephemeral, Flag: "--ephemeral", Page: "testing.md",
		Summary: "The cluster lives in a temporary directory.",
	},
	{
		Name: Clock, Flag: "--clock", Page: "history.md",
		Summary: "The cluster's clock starts at a given time.",
	},
	{
		Name: Encryption, Flag: "--encryption-provider-config", Page: "encryption.md",
		Summary: "Secrets are encrypted at rest.",
	},
	{
		Name: EtcdAPI, Flag: "--listen-client-urls", Page: "etcd.md",
		Summary: "The server also serves the etcd v3 API.",
	},
	{
		Name: FaultInjection, Flag: "--fault-injection", Page: "faults.md",
		Summary: "Rules make API requests fail.",
	},
	{
		Name: RecordRequests, Flag: "--record-requests", Page: "faults.md",
		Summary: "Every API request becomes a row.",
	},
	{
		Name: Audit, Flag: "--audit-log-path", Page: "cli.md",
		Summary: "Requests are written to an audit log.",
	},
	{
		Name: Fork, Flag: "kuberow fork", Page: "history.md",
		Summary: "The cluster began as a copy of another.",
	},
	{
		Name: Import, Flag: "kuberow import", Page: "import.md",
		Summary: "The cluster is a read-only copy of a foreign one.",
	},
	{
		Name: ImportFork, Flag: "kuberow fork", Page: "import.md",
		Summary: "The cluster is a simulated copy of an import, or of a cluster with real nodes.",
	},
}

// Every pair that is not listed here combines.
var conflicts = []Exclusion{
	{Docker, []Name{Simulated}, "a cluster's pods run in one place"},
	{RealNodes, []Name{Simulated, ReadyPods, Docker, SystemPods},
		"a cluster has real nodes or virtual ones, because kube-proxy cannot reach the pods of a virtual node"},
	{RealNodes, []Name{Clock}, "real nodes keep their own time"},
	{RealNodes, []Name{NoKubelet}, "real nodes run their own kubelets"},

	{SeparateNodes, []Name{Simulated, RealNodes, SystemPods, Deterministic, Import, ImportFork},
		"separate nodes are containers, and need pods on Docker"},

	{SystemPods, []Name{Docker}, "the control plane needs simulated pods"},
	{SystemPods, []Name{ReadyPods}, "the control plane needs pods that can fail"},
	{SystemPods, []Name{NoKubelet}, "the API server runs in a pod, and needs the kubelet"},
	{SystemPods, []Name{Members, RaftFaults}, "only the leader has the nodes' files, which configure the API server"},
	{SystemPods, []Name{Import, ImportFork}, "imported objects have their own nodes"},

	{Deterministic, []Name{Docker, RealNodes}, "a repeatable run requires simulated pods"},
	{Deterministic, []Name{Members, RaftFaults}, "a repeatable run requires a single-member cluster"},
	{Deterministic, []Name{EtcdAPI}, "writes through the etcd API do not wait for their turn"},
	{Deterministic, []Name{Fork, Import, ImportFork}, "a repeatable run starts from its seed, not from existing rows"},

	{Ephemeral, []Name{Members, RaftFaults}, "a temporary directory requires a single-member cluster"},
	{Ephemeral, []Name{Fork, Import, ImportFork}, "a temporary directory starts empty"},

	{Import, []Name{Docker}, "imported objects name foreign images, so they never start containers"},
	{Import, []Name{RealNodes}, "imported objects name foreign machines, so they never contact real nodes"},
	{Import, []Name{Members, RaftFaults}, "imported objects are served by a single member"},
	{Import, []Name{EtcdAPI, Clock}, "an import is read-only; kuberow fork makes a writable copy"},
	{Import, []Name{Fork, ImportFork}, "a fork of an import is no longer read-only"},

	{ImportFork, []Name{Docker}, "imported objects name foreign images, so they never start containers"},
	{ImportFork, []Name{RealNodes}, "imported objects name foreign machines, so they never contact real nodes"},
	{ImportFork, []Name{Members, RaftFaults}, "imported objects are served by a single member"},
}
