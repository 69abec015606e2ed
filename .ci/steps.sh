# shellcheck shell=bash disable=SC2034 # .ci/run reads the lists
# The steps of .ci/run. Each runs in a shell of its own, and builds what it needs.

# Every run has these steps.
required=(build static compat test units)
# Runs take turns with these. Keep each under eight minutes on two cores, and add it to .github/workflows/ci.yml.
parts=(scripts walkthrough manual teaching-a teaching-m server pods slow
  clients answers engines nodes release conformance race fuzz)

export KUBEROW_REQUIRE_DOCKER=1 KUBEROW_REQUIRE_CHROMIUM=1 KUBEROW_REQUIRE_NO_NETWORK=1 KUBEROW_REQUIRE_NODE=1
noskip=GOTEST=$PWD/bin/noskip

# make would start an engine of its own in each target that sees ENGINE.
engine=${ENGINE:-${KUBEROW_CI_ENGINE:-docker-28}}
export KUBEROW_CI_ENGINE=$engine
unset ENGINE

# The compiler needs a third less CPU time with a larger heap.
compile() { GOGC=600 GOMEMLIMIT=4GiB make "$@"; }

# So do kubectl, the linker and short tests. They get no GOMEMLIMIT, which would shrink kuberow's caches. GOGC turns off
# the server's own tuning, so the end-to-end scripts, the soak test and most other suites do not pass it to the server.
large_heap() { GOGC=400 "$@"; }

# Runs a command with no route out, so everything is downloaded before.
isolate() { .ci/isolate "$@"; }

# Each older kubectl replays a quarter of the transcripts. Temporary files stay in memory, where fsync costs nothing.
on_engine() {
  compile terminal build test-tools last-release bin/noskip
  large_heap isolate --engine "$engine" env KUBEROW_SAMPLE_OLD_KUBECTLS=1 TMPDIR=/run/tmp make "$@" "$noskip"
}

step_build() { make build; }

# golangci-lint needs more memory than compile allows. Its cache is valid for only one path, so a private mount
# gives every checkout the same one.
step_static() {
  compile vet crosscheck
  mkdir -p /run/kuberow-lint
  GOGC=300 GOMEMLIMIT=10GiB unshare --mount sh -c 'mount --bind . "$1" && exec make -C "$1" lint' sh /run/kuberow-lint
}

step_compat() { on_engine compat; }

step_test() { on_engine test; }

# test/suites.mk divides make test-long.
step_units() { on_engine test-long PART=units; }
step_scripts() { on_engine test-long PART=scripts; }
step_server() { on_engine test-long PART=server; }
step_walkthrough() { on_engine test-long PART=walkthrough; }
step_manual() { on_engine test-long PART=manual; }
step_teaching-a() { on_engine test-long PART=teaching-a; }
step_teaching-m() { on_engine test-long PART=teaching-m; }
step_slow() { on_engine test-long PART=slow; }
step_pods() { on_engine test-long PART=pods; }

step_clients() { large_heap make bin/noskip clients storage-tests "$noskip"; }

step_answers() { make bin/noskip answers "$noskip"; }

# The next five run samples of their suites.

# Docker 20.10 takes the paths for old API versions, and has the classic image store.
step_engines() {
  make bin/noskip pods-sample ENGINE=docker-20.10 "$noskip"
  make pods-sample ENGINE=rootless-podman "$noskip"
}

step_nodes() { make nodes FOCUS=TestWorkers; }

step_conformance() {
  compile bin/e2e.test bin/e2e/{agnhost,sample-apiserver,etcd}
  make conformance RUNTIME=docker SUITE=sample ENGINE="$engine"
}

# The race detector makes SQLite many times slower.
step_race() {
  local raft='ThreeMembers|LossOfALeader|FarBehind|GrowsAndShrinks|ManyCallers|StopAnswers'
  local server='ClustersStartWhileOthersStop|RulesDelayAndDropWatches'
  large_heap isolate make race RACED="./raftlog/peer ./api/etcd ./controllers/internal/reconcile ./controllers/kubelet"
  large_heap isolate make race RACED="./raftlog ./server" FOCUS="$raft|$server"
}

# Fuzzing is bounded by count, because Go fails a timed run that overruns on a busy machine.
step_fuzz() { large_heap make fuzz FUZZED="raftlog sqlstore" FUZZTIME=500x; }

step_release() { compile release PLATFORMS="linux/$(go env GOARCH)"; }

# Each platform compiles every dependency again, so this step runs only if it is named.
step_platforms() { make release test-windows PLATFORMS="darwin/arm64 windows/amd64"; }
