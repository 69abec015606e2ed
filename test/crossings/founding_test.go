package crossings

import (
	"os"
	"path/filepath"

	"kuberow/server/feature"
)

// found creates a cluster with the run's features, and gives it a workload.
func (r *run) found() {
	// The last release starts one cluster in four. Separate nodes always begin on this build.
	if r.oneIn(4) && r.canRestart() && !r.has(feature.SeparateNodes) {
		if release := os.Getenv("KUBEROW_RELEASE"); release != "" {
			r.note("begin on the last release")
			r.binary = release
		} else {
			r.t.Log("left the upgrade out, because KUBEROW_RELEASE is not set")
		}
	}
	if r.has(feature.Docker) {
		r.useEngine()
	}
	r.beganDeterministic = r.has(feature.Deterministic)
	r.runsScripts = !r.features.hasAny(
		feature.ReadyPods, feature.RealNodes, feature.Ephemeral, feature.Import, feature.ImportFork)
	r.prepareDirectory()
	switch {
	case !r.has(feature.Members):
		r.start(firstStart, r.members...)
	case r.has(feature.Fork) || r.oneIn(2):
		r.foundByJoining()
	default:
		for _, name := range []string{"2", "3"} {
			r.members = append(r.members, &member{dir: filepath.Join(r.home, name)})
		}
		r.startTogether(firstStart)
	}
	if !r.has(feature.Import) {
		r.populate()
	}
}

// prepareDirectory writes the keys and, if the cluster has an origin, its data directory.
func (r *run) prepareDirectory() {
	r.createKeys()
	r.moveTo("cluster")
	if !r.features.hasAny(origins...) {
		return
	}
	wanted := r.features
	imported := wanted.hasAny(feature.Import, feature.ImportFork)
	r.features = combination{feature.Simulated}
	if wanted.hasAny(feature.Encryption) && !imported && r.oneIn(2) {
		r.features = r.features.with(feature.Encryption)
	} else {
		r.keys.providers = append(r.keys.providers, identity) // to read the source's Secrets
		r.writeKeys(r.keys.providers...)
	}
	r.start(firstStart, r.members...)
	r.populate()
	r.settle()
	source := r.members[0]
	if imported {
		kubeconfig := filepath.Join(source.dir, "kubeconfig")
		r.kuberow("import", "--kubeconfig", kubeconfig, "--include-secret-values", "--data-dir", r.moveTo("import"))
		r.changes = nil // an import renumbers its revisions
	}
	for _, fork := range []feature.Name{feature.ImportFork, feature.Fork} {
		if wanted.hasAny(fork) {
			from := r.members[0].dir
			r.kuberow("fork", "--data-dir", from, r.moveTo("fork"))
		}
	}
	r.stop(os.Kill, source)
	r.features = wanted
}

// foundByJoining starts one member and adds two.
func (r *run) foundByJoining() {
	first := r.members[0]
	args := []string{"serve", "--data-dir", first.dir, "--secure-port=0"}
	args = append(args, "--name=1", "--listen-peer-urls", r.newPeerURL())
	r.launchMember(first, firstStart, append(args, r.flags(firstStart)...))
	r.awaitReady(first)
	kind := pick(r, oneStart, flaggedStart)
	r.addMember(kind)
	r.addMember(kind)
}
