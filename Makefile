# `make` alone lists the common targets, and `make help-all` the rest.
export CGO_ENABLED ?= 0
# The linker discards debug information, so the compiler need not write any. An empty GCFLAGS uses Go's defaults.
GCFLAGS ?= all=-dwarf=false
# Go's build cache is keyed by these flags. Every target uses the same ones, so that a package is compiled once for the
# build, the tests, the linters and the nested modules. With -trimpath, other checkouts share the cache too.
BUILD_FLAGS = -trimpath $(if $(GCFLAGS),'-gcflags=$(GCFLAGS)')
export GOFLAGS := $(filter-out $(BUILD_FLAGS),$(shell go env GOFLAGS)) $(BUILD_FLAGS)
# The last release. make compat compares with it.
RELEASED = d4a9d98
# make lint checks the files that were added after this commit.
LINT_BASELINE = f4636c9
# BUILD replaces the version that is derived from Git. kuberow embeds a Docker agent for each of AGENT_ARCHS.
# A binary that is installed or released may meet any engine, so it gets both agents.
AGENT_ARCHS ?= $(if $(filter install,$(MAKECMDGOALS)),amd64 arm64,host)
RELEASE_AGENTS = $(patsubst host,amd64 arm64,$(AGENT_ARCHS))
GOBUILD = go run ./internal/tools/build -agents "$(AGENT_ARCHS)" -version "$(BUILD)"
CROSSBUILD = go run ./internal/tools/build -agents "$(RELEASE_AGENTS)" -version "$(BUILD)"
KUBECTL = bin/kubectl-1.37
KUBECTLS_OLD = bin/kubectl-1.32 bin/kubectl-1.34

# Upstream's prebuilt programs, for the tests with real nodes.
NODE_TOOLS ?= bin/node-tools/bin

# ENGINE is one of those that .ci/engine lists. The suites that need Docker then run on a private engine, as root.
ISOLATE = $(CURDIR)/.ci/isolate --engine
ON_ENGINE = $(if $(ENGINE),-exec '$(ISOLATE) $(ENGINE)') $(if $(RECORD),-v)
# RECORD=1 adds a suite's result to the table in docs/how-tested.md.
record = $(if $(RECORD),go run ./golden/internal/matrix '$(1)')

# CI sets this to bin/noskip, which fails if a test is skipped.
GOTEST ?= go test

.DEFAULT_GOAL := help
.PHONY: help help-all check vet crosscheck test-affected agents terminal test-class bench-class test-long test-tools vulncheck test-windows lifecycle build run test test-all quick race fuzz bench bench-simulated bench-nodes bench-release bench-operator bench-build measure bench-docker compare load etcd fault linear soak generate verify compat lint install fmt kubectl clients operator answers storage-tests conformance nodes compare-nodes compare-scale pods pods-sample engine guest lessons drills crossings last-release golden reference scenarios recordings release clean

# The suites that make test-all does not run. A test in internal/tools/affected checks that this list covers every build
# tag and nested module that has tests.
OMITTED = compat conformance crossings drills etcd fault fuzz guest lessons lifecycle linear nodes operator pods race \
	scenarios soak test-class test-image test-windows

# Prints the text after ## for each target named in its input. OMITTED in that text stands for the list above.
DESCRIBE = awk -F ':.*\#\# ' -v omitted="$(OMITTED)" ' \
	FILENAME == "Makefile" { if (/^[a-z-]+:.*\#\# /) text[$$1] = $$2; next } \
	{ sub(/ OMITTED/, sprintf("\n%23s", "") omitted, text[$$0]); printf "  make %-15s %s\n", $$0, text[$$0] }' Makefile -

help: ## List the common targets
	@printf '%s\n' run build install check test test-long test-all fmt generate clean help-all | $(DESCRIBE)

help-all: ## List all targets
	@sed -n 's/^\([a-z-]*\):.*## .*/\1/p' Makefile | sort | $(DESCRIBE)

build: bin/kuberow ## Build bin/kuberow, one static binary

BINDIR ?= $(if $(PREFIX),$(PREFIX)/bin,$(or $(shell go env GOBIN),$(shell go env GOPATH | cut -d: -f1)/bin))
install: bin/kuberow ## Install kuberow where go install would, or in PREFIX/bin
	mkdir -p "$(DESTDIR)$(BINDIR)"
	install bin/kuberow "$(DESTDIR)$(BINDIR)/kuberow"
	@case ":$$PATH:" in *":$(BINDIR):"*) ;; *) echo "Add $(BINDIR) to your PATH to run kuberow." ;; esac

run: bin/kuberow ## Start a cluster in .kuberow, with Docker pods if Docker is available
	bin/kuberow serve

# The environment of end-to-end tests, which names the binaries that they run.
E2E = KUBEROW_E2E=1 KUBEROW=$(CURDIR)/bin/kuberow KUBECTL=$(CURDIR)/$(KUBECTL)
E2E_ALL = $(E2E) KUBECTL_1_32=$(CURDIR)/bin/kubectl-1.32 KUBECTL_1_34=$(CURDIR)/bin/kubectl-1.34 SQLITE_337=$(CURDIR)/bin/sqlite337 ETCDCTL=$(CURDIR)/bin/etcdctl

# make test and make test-long share no test, and together they run this module's tests that need no build tag. Linking
# a test costs about as much as running it, so they divide the packages; only golden and api are divided by test name.
LONG = ./golden/cluster ./golden/internal/... ./api/etcd ./api/openapi ./controllers/internal/reconcile ./docker \
	./internal/datadir ./internal/drill ./internal/importer/... ./internal/server/... ./internal/tools/affected \
	./raftlog/... ./walkthrough/...
SHORT = $(filter-out kuberow/golden $(shell go list $(LONG)),$(shell go list ./...))
API_LONG = '^TestTimeGrowsWithTheObject$$'
GOLDEN_SHORT = '^(TestReadme|TestRecordingsReplay|TestMarkdownLinks|TestDocs(NameWhatIsThere|AreComplete|Blocks))$$'

# Without go vet, which make verify runs. SQLite 3.37 is tested too once test-tools has built it.
test: bin/kuberow $(KUBECTL) ## Run the short test suite: most of the API and controllers, the store and the README
	@$(E2E) SQLITE_337=$$(ls $(CURDIR)/bin/sqlite337 2>/dev/null) $(GOTEST) -vet=off -timeout 30m -skip $(API_LONG) $(SHORT)
	$(E2E) $(GOTEST) -vet=off -timeout 30m -run $(GOLDEN_SHORT) ./golden

# The crossings include an upgrade once the last release is built, which needs the Git history.
test-long: bin/kuberow test-tools ## Run the long test suite: Raft, the server, Docker, lessons, labs and end-to-end tests
	$(E2E_ALL) KUBEROW_SOAK=10m KUBEROW_RELEASE=$(abspath $(wildcard bin/_$(RELEASED)/kuberow)) \
		$(GOTEST) -vet=off -timeout 60m -skip $(GOLDEN_SHORT) ./golden $(LONG)
	$(GOTEST) -vet=off -run $(API_LONG) ./api

test-tools: $(KUBECTL) $(KUBECTLS_OLD) bin/sqlite337 bin/etcdctl ## Build the programs that make test-long needs: three kubectl versions, SQLite 3.37 and etcdctl

test-all: test-tools test test-long clients answers storage-tests ## Run test, test-long, clients, answers and storage-tests; omits these targets: OMITTED
	@echo "Not run: $(OMITTED)"

check: vet lint test-affected ## Check formatting, run the linters, and test what your change affects; run it before sending one

test-affected: bin/kuberow $(KUBECTL) ## Test the packages that are affected by the changes since main, or since BASE
	@$(E2E) SQLITE_337=$$(ls $(CURDIR)/bin/sqlite337 2>/dev/null) \
		go run ./internal/tools/affected -base "$(BASE)" $(GOTEST) -vet=off -timeout 60m
	@echo "Not run: the tests of test-long that need test-tools or the last release, its soak test, and these targets:"
	@echo "  clients answers storage-tests $(OMITTED)"

clients: bin/kuberow golden/clients/node/node_modules ## Test with client-go, controller-runtime, Helm and client-node
	cd golden/clients && go vet . && KUBEROW=$(CURDIR)/bin/kuberow $(GOTEST) -count=1 .
	cd golden/clients && KUBEBUILDER_ASSETS=$$($(CURDIR)/bin/kuberow envtest) KUBEBUILDER_CONTROLPLANE_START_TIMEOUT=5m KUBEBUILDER_CONTROLPLANE_STOP_TIMEOUT=5m go test -vet=off -count=1 $(addprefix sigs.k8s.io/controller-runtime/pkg/,client builder envtest)
	$(OPERATOR_TEST) -timeout 30m

operator: bin/kuberow ## Find each bug planted in examples/operator, then test the correct operator REPEATS times
	$(OPERATOR_TEST) -timeout 3h -all -repeats $(REPEATS)
OPERATOR_TEST = cd examples/operator && KUBEROW=$(CURDIR)/bin/kuberow $(GOTEST) -count=1 .
REPEATS ?= 20

answers: bin/kuberow ## Compare responses with those recorded from upstream
	cd golden/reference && go vet . && KUBEROW=$(CURDIR)/bin/kuberow $(GOTEST) -count=1 -timeout 30m .

storage-tests: bin/kuberow ## Run upstream's storage tests on kuberow etcd; STORAGE=cacher selects the cache tests
	dir=$(CURDIR)/bin/storage; mkdir -p $$dir && rm -rf $$dir/src && cp golden/reference/go.mod golden/reference/go.sum $$dir && \
		cp -r "$$(cd golden/reference && go list -m -f '{{.Dir}}' k8s.io/apiserver)" $$dir/src && chmod -R u+w $$dir/src && \
		cp golden/reference/testserver/test_server.go $$dir/src/pkg/storage/etcd3/testserver/ && \
		cd $$dir && go mod edit -replace k8s.io/apiserver=./src && go test -c -o $(STORAGE).test k8s.io/apiserver/pkg/storage/$(STORAGE) && \
		ETCD_UNDER_TEST="$(CURDIR)/bin/kuberow etcd --unsafe-no-fsync" ETCD_LOG=etcd.log ./$(STORAGE).test
STORAGE ?= etcd3

RUNTIME ?= simulated
SUITE ?= conformance
WORKERS ?= $(if $(filter conformance,$(SUITE)),12,4)
UPSTREAM_SOURCE = $$(go -C golden/conformance list -m -f '{{.Dir}}' k8s.io/kubernetes)
IMAGE_PROGRAMS = $(addprefix bin/e2e/,agnhost nonewprivs sample-apiserver etcd pause registry)
CONFORMANCE_ENGINE = $(if $(FOCUS),,$(call record,$(SUITE_NAME.$(SUITE)))) $(ISOLATE) $(or $(ENGINE),docker-28)
SUITE_NAME.conformance = Conformance
SUITE_NAME.sample = A sample of conformance
SUITE_NAME.networkpolicy = NetworkPolicy conformance
SUITE_NAME.gateway = Gateway API conformance
conformance: export FOCUS := $(FOCUS)
ifeq ($(SUITE),gateway)
SUITE_TESTS = bin/gateway.test
conformance: bin/e2e/echo-basic bin/e2e/registry
else
SUITE_TESTS = bin/e2e.test
conformance: bin/e2e/ginkgo $(if $(filter docker,$(RUNTIME)),$(IMAGE_PROGRAMS))
conformance: $(if $(filter kubelet,$(RUNTIME)),$(IMAGE_PROGRAMS) bin/e2e/testbed $(NODE_TOOLS)/kubelet)
endif
conformance: bin/kuberow $(SUITE_TESTS) $(KUBECTL) ## Run upstream's tests; options: RUNTIME=docker or kubelet (as root), SUITE=networkpolicy, gateway or sample, ENGINE, FOCUS, WORKERS, UPSTREAM, RESULTS
	cd golden/conformance && go test -vet=off . && go build -o $(CURDIR)/bin/conformance .
	$(if $(filter docker,$(RUNTIME)),$(CONFORMANCE_ENGINE)) \
		bin/conformance -kubectl $(KUBECTL) -source "$(UPSTREAM_SOURCE)" -runtime $(RUNTIME) -suite $(SUITE) -workers $(WORKERS) -focus "$$FOCUS" \
		-tests $(SUITE_TESTS) -node-tools $(NODE_TOOLS) -upstream "$(UPSTREAM)" -results "$(RESULTS)"

nodes: bin/kuberow $(KUBECTL) $(NODE_TOOLS)/kubelet ## Join stock kubelets, and follow the pages on real nodes (Linux, as root); FOCUS selects tests
	$(E2E) go test -tags nodes -vet=off -count=1 -timeout 60m -v -run '$(FOCUS)' ./golden/internal/nodes -node-tools $(abspath $(NODE_TOOLS))

engine: ## Download ENGINE for the suites that need Docker; .ci/engine lists the choices (Linux, as root)
	$(if $(ENGINE),@.ci/engine $(ENGINE) >/dev/null)

# The last run has no route to the containers, as with Docker Desktop, and none to a registry. A rootless engine's
# containers have no route anyway.
PODS_ENV = $(E2E) KUBEROW_REQUIRE_DOCKER=1
PODS = -vet=off -count=1 -timeout 30m -parallel 6 ./golden/internal/pods
ELSEWHERE = $(if $(ENGINE),$(ISOLATE) $(ENGINE)) unshare --map-root-user --net \
	sh -c 'ip link set lo up && exec env -u KUBEROW_REGISTRY "$$@"' sh
pods: bin/kuberow $(KUBECTL) engine ## Run the pod suite on both runtimes, then on Docker from another network namespace (Linux); options: ENGINE
	$(PODS_ENV) go test $(PODS) -skip TestDocker
	$(PODS_ENV) $(call record,Pod scripts) go test $(ON_ENGINE) $(PODS) -run TestDocker -all
ifeq ($(filter rootless-%,$(ENGINE)),)
	$(PODS_ENV) $(ELSEWHERE) go test $(PODS) -run TestDocker -all
endif

pods-sample: bin/kuberow $(KUBECTL) engine ## Run the pod scripts in which engines differ most: volumes, policies and streams; options: ENGINE
	$(PODS_ENV) $(GOTEST) $(ON_ENGINE) $(PODS) -run 'TestDocker/^(files-|policy-|exec-streams|outside-node-port)' -all

guest: terminal bin/kuberow $(KUBECTL) ## Test cgroup v2, AppArmor, systemd and privileged pods in an emulated Debian 13 (Linux, as root; needs QEMU)
	rm -rf bin/guest
	go test -tags guest -vet=off -c -o bin/guest/ ./golden/internal/pods ./golden/internal/class
	cp -R bin/kuberow .ci/describe golden/internal/pods/testdata bin/guest
	cp $(KUBECTL) bin/guest/kubectl
	cp .ci/guest-job.sh bin/guest/job.sh
	chmod -R a+rX bin/guest
	$(call record,Guest) .ci/guest bin/guest

test-windows: ## Run the smoke test on the Windows binary under Wine 10 (Linux, as root)
	$(CROSSBUILD) -platform windows/amd64 -o bin/windows/kuberow.exe
	GOOS=windows GOARCH=amd64 go test -vet=off -c -o bin/windows/ ./golden/internal/smoke ./internal/base/errno ./internal/base/program
	KUBEROW=kuberow.exe $(call record,Smoke test) .ci/wine bin/windows cmd /c \
		'errno.test.exe -test.skip=POSIX && program.test.exe && smoke.test.exe -test.v -test.timeout=20m'

lifecycle: bin/kuberow $(KUBECTL) engine ## Test kuberow down, address ranges and engine restarts (Linux, as root); options: ENGINE
	$(E2E) KUBEROW_REQUIRE_DOCKER=1 $(call record,Cleanup and engine restarts) \
		go test -tags engine -vet=off -count=1 $(ON_ENGINE) ./golden/internal/lifecycle

golden: bin/kuberow $(KUBECTL) $(KUBECTLS_OLD) ## Record the kubectl transcripts again; review the diff before you commit it
	$(E2E_ALL) go test -count=1 -run 'TestTranscripts$$' ./golden -update

lessons: ## Play every right and wrong answer of every lesson
	go test -vet=off -count=1 -timeout 30m -run TestEveryWay ./walkthrough/lesson -all

drills: ## Solve seeded drills of both levels, and other combinations of faults
	go test -tags drills -vet=off -count=1 -timeout 30m ./internal/drill -seeds 100

BINARY ?= bin/kuberow
CROSSINGS = $(or $(if $(SEED),-run TestSeeds -seed $(SEED)),$(if $(SEEDS),-run TestSeeds -seeds $(SEEDS)), \
	$(if $(PAIR),-run 'TestValidPairs/^$(PAIR)$$' -pairs),-pairs -seeds 50)
crossings: $(BINARY) last-release engine ## Apply random events to every valid pair of features and to 50 seeds; options: SEEDS, SEED, PAIR, BINARY
	KUBEROW=$(abspath $(BINARY)) KUBEROW_RELEASE=$(CURDIR)/bin/_$(RELEASED)/kuberow \
		go test -vet=off -count=1 -timeout 4h -v $(ON_ENGINE) ./golden/internal/crossings $(CROSSINGS)

last-release: bin/_$(RELEASED)/kuberow ## Build the last release from the Git history

quick: ## Run go test ./..., which skips the tests that need bin/kuberow or kubectl; slow, despite its name
	go test ./...

RACED ?= ./sqlstore/... ./raftlog/... ./tables/... ./api/... ./controllers/... ./docker/... ./internal/... ./golden/...
race: ## Run the short tests of RACED with the race detector (needs a C compiler); FOCUS selects tests
	CGO_ENABLED=1 go test -race -vet=off -short -timeout 60m -run '$(FOCUS)' $(RACED)

fault: ## Kill the server 200 times under load, then check the database
	KUBEROW_E2E=1 KUBEROW_KILL_ROUNDS=200 go test -timeout 60m -count=1 -run 'Kill' -v ./raftlog ./golden

linear: ## Check linearizability under faults for 30 minutes; KUBEROW_SEED repeats a run
	KUBEROW_CHAOS=40 KUBEROW_LINEAR=$${KUBEROW_LINEAR:-30m} go test -timeout 24h -count=1 -run 'TestLinearizability$$' -v ./raftlog

FUZZTIME ?= 10s
FUZZED ?= api api/auth api/wire controllers/kubelet/simulated/internal/images controllers/kubelet/simulated/internal/shell internal/importer internal/importer/dump internal/scenario/markup raftlog sqlstore walkthrough/lab walkthrough/wire
fuzz: ## Run each fuzz target in FUZZED for FUZZTIME
	@set -e; mkdir -p bin/fuzz; for pkg in $(FUZZED); do \
		binary=$(CURDIR)/bin/fuzz/$$(echo $$pkg | tr / -).test; go test -c -fuzz Fuzz -o $$binary ./$$pkg; \
		for target in $$($$binary -test.list '^Fuzz'); do echo "$$pkg $$target"; \
			(cd $$pkg && $$binary -test.run '^$$' -test.fuzz "^$$target\$$" -test.fuzztime $(FUZZTIME) -test.fuzzcachedir $(CURDIR)/bin/fuzz/cache); \
		done; done

bench: ## Run the Go benchmarks of the store, Raft, the views and the API
	go test -run '^$$' -bench . -benchmem ./sqlstore/... ./raftlog/... ./tables/... ./api/...

CLASS = $(E2E) KUBEROW_REQUIRE_DOCKER=1 KUBEROW_REQUIRE_CHROMIUM=1 KUBEROW_REQUIRE_NODE=1
CLASS_TEST = go test -vet=off -count=1 -timeout 30m $(ON_ENGINE)
# A private engine cannot pull the base of the example image.
bin/class-base.tar: examples/class/Dockerfile golden/internal/class/testdata/debian-base.sh
	golden/internal/class/testdata/debian-base.sh $< $@

test-class: terminal bin/kuberow engine $(if $(ENGINE),bin/class-base.tar) ## Run all end-to-end tests of kuberow class serve (Linux, with Docker, busybox and Chromium)
	cd $(WEB) && { [ -d node_modules/axe-core ] || $(NPM_CI); }
	$(CLASS) $(call record,Hosted class) $(CLASS_TEST) -tags class ./golden/internal/class

bench-class: terminal bin/kuberow engine ## Measure a class of 100 students: joining, memory and latency; FOCUS=Deadline measures collection
	$(CLASS) $(CLASS_TEST) -run '^$$' -bench '$(or $(FOCUS),Class)' -benchtime 1x ./golden/internal/class $(CLASS_SIZE)

ROUNDS ?= 1
bench-simulated: bin/kuberow $(KUBECTL) ## Measure start-up, kubectl and the cost of simulated pods (Linux); options: FOCUS, ROUNDS
	$(E2E) go test -vet=off -run '^$$' -bench '$(or $(FOCUS),.)' -benchtime $(ROUNDS)x -timeout 1h ./golden/internal/pods

bench-nodes: bin/kuberow $(KUBECTL) ## Compare kubectl on a simulated node with the host's, and a scenario's start with a lesson's (Linux)
	$(E2E) go test -vet=off -run '^$$' -bench . -benchtime 10x ./golden/internal/nodeshell ./golden/internal/killercoda

bench-docker: bin/kuberow $(KUBECTL) last-release engine ## Measure pod start-up, also against the last release, Service throughput and the agent's memory; options: ENGINE, FOCUS
	$(E2E) KUBEROW_REQUIRE_DOCKER=1 KUBEROW_RELEASE=$(CURDIR)/bin/_$(RELEASED)/kuberow \
		go test -vet=off $(ON_ENGINE) -run '^$$' -bench '$(or $(FOCUS),.)' -benchtime 15x ./golden/internal/datapath

COMPARE ?= -page docs/performance.md
compare: bin/kuberow bin/kube-apiserver bin/etcd bin/kine ## Benchmark against kube-apiserver on etcd and on kine (needs a C compiler); COMPARE sets flags
	go build -o bin/compare ./golden/internal/compare
	bin/compare $(COMPARE)

UPSTREAM_BIN = $(or $(UPSTREAM),$(NODE_TOOLS))
compare-nodes: bin/kuberow $(UPSTREAM_BIN)/kube-apiserver ## Compare CPU and memory with upstream's control plane, with 500 nodes and 5,000 pods; UPSTREAM names its directory
	go run ./golden/internal/compare -nodes 500 -sizes 5000 -systems kuberow,etcd -bin $(UPSTREAM_BIN) -kuberow bin/kuberow

SCALE ?= 1000
SYSTEMS ?= kuberow,etcd
# The etcd in NODE_TOOLS is too old for consistent reads from kube-apiserver's cache, which would slow kwok down.
# Go collects an idle process's garbage every two minutes, so the idle period lasts that long.
KWOK_PROGRAMS = $(if $(findstring etcd,$(SYSTEMS)),bin/kwok bin/etcd $(UPSTREAM_BIN)/kube-apiserver)
compare-scale: bin/kuberow $(KUBECTL) $(KWOK_PROGRAMS) ## Compare a cluster of SCALE simulated nodes with kwok; SYSTEMS=kuberow measures a restart instead
	go run ./golden/internal/compare -scale $(SCALE) -systems $(SYSTEMS) -bin $(UPSTREAM_BIN) \
		-kuberow bin/kuberow -kwok bin/kwok -etcd bin/etcd -kubectl $(KUBECTL) -steady 2m

load: bin/kuberow bin/reference bin/etcd ## Compare the etcd API's throughput with etcd's, with one member and with three
	bin/reference load

etcd: bin/kuberow bin/reference bin/etcd ## Compare the etcd API's responses to random requests with etcd's; SEED repeats a run
	bin/reference etcd $(if $(SEED),-seed $(SEED))

measure: ## Run everything that the manual quotes, and write the figures into it (hours; as root); STEPS selects steps
	go build -o bin/measure-manual ./golden/internal/measure
	bin/measure-manual $(STEPS)

soak: bin/kuberow ## Simulate two busy hours, and check that storage and latency stay bounded; then check a long history
	$(E2E) KUBEROW_SOAK=2h go test -count=1 -timeout 60m -run TestWhatGrowsLevelsOff -v ./golden
	go test -count=1 -timeout 60m -run TestThePastIsWhatAClientSaw ./walkthrough/gitexport -long

generate: ## Update generated files
	cp schema.sql sqlstore/schema.sql
	go generate ./...
	go test ./tables -run TestSchemaReference -update
	go test ./internal/cli -run 'Test(Reference|ModesPage)IsCurrent' -update
	go test ./internal/podsupport -run TestPageIsCurrent -update

verify: compat vet ## Run compat and vet

vet: ## Check formatting, go vet, go.mod and the embedded copy of schema.sql
	@unformatted=$$(gofmt -l .) && [ -z "$$unformatted" ] || { echo "$$unformatted"; echo "Run make fmt."; exit 1; }
	go vet ./...
	go mod tidy -diff
	cmp schema.sql sqlstore/schema.sql

crosscheck: ## Type-check kuberow for macOS and Windows, without compiling it
	go run ./internal/tools/crosscheck darwin/arm64 windows/amd64

compat: bin/kuberow bin/_$(RELEASED)/kuberow ## Compare the Go API, commands, flags and SQL columns with the last release
	go test -tags compat -vet=off -count=1 -timeout 30m ./golden/internal/compat -binary $(CURDIR)/bin/kuberow \
		-release-dir $(CURDIR)/bin/_$(RELEASED) -release-binary $(CURDIR)/bin/_$(RELEASED)/kuberow

bench-release: bin/kuberow bin/_$(RELEASED)/kuberow ## Compare the time of starts and writes with the last release; ROUNDS repeats
	go test -tags compat -vet=off -run '^$$' -bench . -benchtime $(ROUNDS)x -timeout 1h ./golden/internal/compat \
		-binary $(CURDIR)/bin/kuberow -release-binary $(CURDIR)/bin/_$(RELEASED)/kuberow

bench-operator: bin/kuberow bin/_$(RELEASED)/kuberow ## Compare the time of kuberow test with the last release, and in a pod
	$(OPERATOR_TEST) -run '^$$' -bench . -benchtime 1x -timeout 2h -release $(CURDIR)/bin/_$(RELEASED)/kuberow

bench-build: ## Compare the CPU time of a first make build and make test with the last release's; BENCH_BUILD sets flags
	go build -o bin/benchbuild ./internal/tools/benchbuild
	bin/benchbuild -released $(RELEASED) $(BENCH_BUILD)

bin/_$(RELEASED)/kuberow:
	@git cat-file -e $(RELEASED) || { echo "make compat needs the Git history: run git fetch --unshallow"; exit 1; }
	mkdir -p $(@D) && git archive $(RELEASED) | tar -x -C $(@D)
	cd $(@D) && go build -ldflags "-s -w" -o kuberow .

# A file that was only moved is not new. Git finds such files by their similarity.
ADDED = git diff --relative --find-renames=30% -l0 --diff-filter=A $(LINT_BASELINE)
GOLANGCI_LINT ?= go run github.com/golangci/golangci-lint/v2/cmd/golangci-lint@v2.12.2
lint: ## Run plainlint, golangci-lint, ESLint and tsc on the files added after LINT_BASELINE (needs npm)
	@echo plainlint; go run ./internal/tools/plainlint $$($(ADDED) --name-only -- '*.go')
	cd walkthrough/page && npm ci --no-audit --no-fund --silent && npm run --silent lint
	cd $(WEB) && npm ci --no-audit --no-fund --silent && npm run --silent lint
	@mkdir -p bin
	@set -e; for module in . examples/operator golden/clients golden/conformance golden/conformance/gateway golden/reference; do cd $(CURDIR)/$$module; \
		$(ADDED) -- '*.go' >$(CURDIR)/bin/added.patch; \
		[ -s $(CURDIR)/bin/added.patch ] || continue; \
		echo "golangci-lint in $$module"; $(GOLANGCI_LINT) run --new-from-patch $(CURDIR)/bin/added.patch ./...; \
	done

# git diff ignores untracked files, so lint uses a copy of Git's index that lists them.
lint: export GIT_INDEX_FILE = $(CURDIR)/bin/lint.index
lint: bin/lint.index
bin/lint.index: FORCE
	@mkdir -p bin && cp "$$(unset GIT_INDEX_FILE; git rev-parse --git-path index)" $@
	@GIT_INDEX_FILE=$(CURDIR)/$@ git add --intent-to-add .

vulncheck: ## Look up known vulnerabilities in the code that the binary calls (needs the Go vulnerability database)
	go run golang.org/x/vuln/cmd/govulncheck@v1.11.0 . ./docker/internal/agent/cmd

fmt: ## Format the Go files
	gofmt -w .

kubectl: $(KUBECTL) ## Build kubectl 1.37

reference: bin/kuberow bin/reference bin/etcd bin/kube-apiserver bin/kube-controller-manager bin/kube-scheduler ## Build upstream's control plane and the tool that compares it with kuberow

scenarios: reference ## Run the controller scenarios on upstream's control plane and on kuberow
	$(E2E) bin/reference up -controllers sh -c 'go test -vet=off -count=1 -timeout 60m -parallel 50 \
		./golden/internal/scenarios -all -wait 10m -upstream "$$KUBECONFIG"'

recordings: reference $(KUBECTL) ## Record golden/recordings from upstream, and replay kuberow's recording there
	mkdir -p bin/path && ln -sf ../kubectl-1.37 bin/path/kubectl
	[ -e golden/recordings/upstream.txt ] || cp golden/recordings/kuberow.txt golden/recordings/upstream.txt
	PATH=$(CURDIR)/bin/path:$$PATH bin/reference up -controllers sh -c 'bin/kuberow replay --kubeconfig "$$KUBECONFIG" --update golden/recordings/upstream.txt'
	PATH=$(CURDIR)/bin/path:$$PATH bin/reference up -controllers sh -c 'bin/kuberow replay --kubeconfig "$$KUBECONFIG" golden/recordings/kuberow.txt'

quick race fault linear fuzz bench: agents
agents: ## Build only the Docker agents, which plain go commands embed too
	$(GOBUILD) -only-agents

# Only kuberow class serve needs the terminal, so a failure to get it does not stop the build.
bin/kuberow: FORCE
	@if command -v npm >/dev/null; then $(MAKE) -s terminal || echo "building without the terminal of kuberow class serve"; fi
	$(GOBUILD) -o $@

WEB = internal/class/web
NPM_CI = npm ci --ignore-scripts --no-audit --no-fund --prefer-offline --fetch-retries=0 --loglevel=error
terminal: $(WEB)/xterm/xterm.js ## Fetch xterm.js and CodeMirror with npm, for kuberow class serve; make build does so if it can
# xterm.js is written last, so that it stands for the whole directory. esbuild only bundles, and is not embedded.
$(WEB)/xterm/xterm.js: $(WEB)/package-lock.json $(WEB)/codemirror.js
	cd $(WEB) && $(NPM_CI) --omit=dev
	set -e; for package in $$(cd $(WEB) && npm ls --omit=dev --all --parseable | tr '\\' / | sed -n 's|.*/node_modules/||p' | grep -v esbuild | sort); do \
		printf '\n======== %s: LICENSE ========\n\n' $$package; cat $(WEB)/node_modules/$$package/LICENSE*; done >$(@D)/LICENSES.txt
	cd $(WEB) && node_modules/.bin/esbuild codemirror.js --bundle --minify --global-name=CodeMirror --log-level=warning --outdir=xterm
	cd $(WEB)/node_modules/@xterm && cp xterm/css/xterm.css addon-fit/lib/addon-fit.js xterm/lib/xterm.js $(CURDIR)/$(@D)

bin/kubectl-%: golden/kubectl/%/go.mod golden/kubectl/%/main.go
	@[ -e $@ ] || echo "building $@ from k8s.io/kubectl; the first build takes a few minutes"
	cd golden/kubectl/$* && version=$$(awk '$$1 == "k8s.io/kubectl" { sub("v0", "v1", $$2); print $$2 }' go.mod) && \
		go build -ldflags "-s -w -X k8s.io/component-base/version.gitVersion=$$version -X k8s.io/component-base/version.gitMajor=1 -X k8s.io/component-base/version.gitMinor=$(subst 1.,,$*)" -o $(CURDIR)/$@ .

bin/noskip: internal/tools/noskip/main.go
	go build -o $@ ./internal/tools/noskip

bin/sqlite337: golden/sqlite337/go.mod $(wildcard golden/sqlite337/*.go)
	cd golden/sqlite337 && go build -o $(CURDIR)/$@ .

bin/etcdctl: golden/etcdctl/go.mod
	cd golden/etcdctl && go build -o $(CURDIR)/$@ go.etcd.io/etcd/etcdctl/v3

bin/reference: FORCE
	cd golden/reference && go build -o $(CURDIR)/$@ .

bin/etcd: golden/reference/go.mod
	cd golden/reference && go build -o $(CURDIR)/$@ go.etcd.io/etcd/server/v3

bin/kube-%: golden/reference/go.mod
	@[ -e $@ ] || echo "building $@ from k8s.io/kubernetes; the first build takes a few minutes"
	cd golden/reference && version=$$(go list -m -f "{{.Version}}" k8s.io/kubernetes) && \
		go build -ldflags "-s -w -X k8s.io/component-base/version.gitVersion=$$version -X k8s.io/component-base/version.gitMajor=1 -X k8s.io/component-base/version.gitMinor=37" \
			-o $(CURDIR)/$@ k8s.io/kubernetes/cmd/$(@F)

# The SQLite driver and option of kine's release build (scripts/buildx), with -O2 and without the embedded NATS server.
bin/kine: golden/kine/go.mod
	@[ -e $@ ] || echo "building $@ from github.com/k3s-io/kine; the first build takes a few minutes"
	cd golden/kine && version=$$(go list -m -f "{{.Version}}" github.com/k3s-io/kine) && CGO_ENABLED=1 CGO_CFLAGS="-O2 -DSQLITE_USE_ALLOCA=1" \
		go build -ldflags "-s -w -X github.com/k3s-io/kine/pkg/version.Version=$$version" -o $(CURDIR)/$@ github.com/k3s-io/kine

# kwok does nothing without stages. These are the ones that kwokctl uses by default.
KWOK_STAGES = node/fast/node-initialize node/heartbeat-with-lease/node-heartbeat-with-lease \
	pod/fast/pod-ready pod/fast/pod-complete pod/fast/pod-delete
bin/kwok: golden/kwok/go.mod
	cd golden/kwok && go build -ldflags "-s -w" -o $(CURDIR)/$@ sigs.k8s.io/kwok/cmd/kwok
	set -e; source=$$(go -C golden/kwok list -m -f '{{.Dir}}' sigs.k8s.io/kwok); \
		for stage in $(KWOK_STAGES); do echo ---; cat "$$source/kustomize/stage/$$stage.yaml"; done >$@-stages.yaml

# Some tests compare their own version with the kubelet's.
bin/e2e.test: golden/conformance/go.mod golden/conformance/internal/e2e/e2e_test.go
	@[ -e $@ ] || echo "building $@ from k8s.io/kubernetes; the first build takes a few minutes"
	cd golden/conformance && go test -tags e2e -vet=off -c -o $(CURDIR)/$@ \
		-ldflags "-s -w -X k8s.io/component-base/version.gitVersion=v1.37.2 -X k8s.io/component-base/version.gitMajor=1 \
		-X k8s.io/component-base/version.gitMinor=37 -X k8s.io/client-go/pkg/version.gitVersion=v1.37.2" ./internal/e2e

bin/gateway.test: golden/conformance/gateway/go.mod golden/conformance/gateway/gateway_test.go
	cd golden/conformance/gateway && go test -vet=off -c -ldflags "-s -w" -o $(CURDIR)/$@ .

bin/e2e/echo-basic: golden/conformance/gateway/go.mod
	cd golden/conformance/gateway && CGO_ENABLED=0 go build -ldflags "-s -w" -o $(CURDIR)/$@ sigs.k8s.io/gateway-api/conformance/echo-basic

bin/e2e/ginkgo: PACKAGE = github.com/onsi/ginkgo/v2/ginkgo
bin/e2e/agnhost bin/e2e/nonewprivs: PACKAGE = k8s.io/kubernetes/test/images/$(@F)
bin/e2e/sample-apiserver: PACKAGE = k8s.io/sample-apiserver
bin/e2e/etcd: PACKAGE = go.etcd.io/etcd/server/v3
bin/e2e/%: golden/conformance/go.mod
	cd golden/conformance && CGO_ENABLED=0 go build -ldflags "-s -w" -o $(CURDIR)/$@ $(PACKAGE)

bin/e2e/pause: bin/e2e/agnhost
	$(CC) -static -Os -o $@ "$(UPSTREAM_SOURCE)/build/pause/linux/pause.c"

bin/e2e/testbed: FORCE
	go build -o $@ ./golden/internal/testbed/cmd

bin/node-tools/bin/kubelet bin/node-tools/bin/kube-apiserver:
	micromamba create -y -q -p $(CURDIR)/bin/node-tools -c conda-forge kubernetes-server=1.34.3 coredns=1.8.4 etcd=3.4.16

bin/e2e/registry: FORCE
	go build -o $@ ./golden/internal/images/registry

golden/clients/node/node_modules: golden/clients/node/package-lock.json
	if command -v npm >/dev/null; then cd golden/clients/node && npm ci --no-audit --no-fund --silent && touch node_modules; \
	else echo "npm is not installed; skipping the client-node test"; fi

PLATFORMS ?= linux/amd64 linux/arm64 darwin/amd64 darwin/arm64 windows/amd64 windows/arm64
release: terminal bin/kuberow ## Build binaries, archives and checksums for PLATFORMS in bin/release
	@rm -rf bin/release; mkdir -p bin/release/extras/completions
	@set -e; for platform in $(PLATFORMS); do os=$${platform%/*}; name=kuberow-$$os-$${platform#*/}; [ $$os != windows ] || name=$$name.exe; \
		$(CROSSBUILD) -platform $$platform -o bin/release/$$name; done
	cp -R LICENSE NOTICE README.md SECURITY.md docs examples bin/release/extras
	set -e; for shell in bash zsh fish; do bin/kuberow completion $$shell >bin/release/extras/completions/kuberow.$$shell; done
	bin/kuberow completion powershell >bin/release/extras/completions/kuberow.ps1
	go run ./internal/tools/licenses bin/release/kuberow-* $(RELEASE_AGENTS:%=bin/agent-%) >bin/release/extras/THIRD_PARTY_LICENSES.txt
	cat $(WEB)/xterm/LICENSES.txt >>bin/release/extras/THIRD_PARTY_LICENSES.txt
	go run ./internal/tools/archive bin/release bin/release/extras
	@rm -r bin/release/extras

.PHONY: site demo image image-context test-image
site: ## Write the manual as a static site in bin/site; links to the code lead below SOURCE_URL
	@rm -rf bin/site; mkdir -p bin
	go run ./internal/tools/site -o bin/site -source "$(SOURCE_URL)"

demo: bin/kuberow ## Record docs/demo.svg, the README's animation, from a real run (Linux; uses port 6443)
	$(E2E) go test -vet=off -count=1 -run TestDemo ./golden/internal/newcomer -record $(CURDIR)/docs/demo.svg

IMAGE ?= kuberow
IMAGE_ARCH ?= $(shell go env GOARCH)
image: image-context ## Build a container image named IMAGE, with simulated pods; options: IMAGE_ARCH, IMAGE_BINARY
	docker build --platform linux/$(IMAGE_ARCH) --tag $(IMAGE) bin/image

image-context: ## Put the image's files in bin/image; builds kuberow for Linux unless IMAGE_BINARY names it
	@rm -rf bin/image; mkdir -p bin/image/licenses bin/image/writable/data bin/image/writable/tmp
	$(if $(IMAGE_BINARY),cp $(IMAGE_BINARY),$(GOBUILD) -platform linux/$(IMAGE_ARCH) -o) bin/image/kuberow
	cp internal/tools/image/Dockerfile bin/image
	cp LICENSE NOTICE $(wildcard $(WEB)/xterm/LICENSES.txt) bin/image/licenses
	go run ./internal/tools/licenses bin/image/kuberow $$(ls bin/agent-* 2>/dev/null) \
		>bin/image/licenses/THIRD_PARTY_LICENSES.txt
	chmod -R a+rX bin/image/kuberow bin/image/licenses

test-image: image-context ## Build the image on a private engine and use it as a CI service (Linux, as root); options: ENGINE
	KUBEROW=$(CURDIR)/bin/image/kuberow go test -tags image -vet=off -count=1 -v -run TestImage \
		-exec '$(ISOLATE) $(or $(ENGINE),docker-20.10)' ./golden/internal/newcomer -context $(CURDIR)/bin/image

clean: ## Remove bin, the built agents and the terminal
	rm -rf bin docker/internal/agent/embedded/bin/*.gz $(WEB)/xterm/*

FORCE:
