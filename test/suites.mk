# The test suites. The Makefile includes this file, so paths start at the repository's root.
.PHONY: compat clients operator answers storage-tests conformance nodes pods pods-sample guest test-windows \
	lifecycle lessons drills crossings quick race fault linear fuzz test-class test-image etcd soak scenarios \
	golden recordings demo

# ENGINE is one of those that .ci/engine lists. The suites that need Docker then run on a private engine, as root.
ISOLATE = $(CURDIR)/.ci/isolate --engine
ON_ENGINE = $(if $(ENGINE),-exec '$(ISOLATE) $(ENGINE)')

# CI sets this to bin/noskip, which fails if a test is skipped.
GOTEST ?= go test

# FOCUS is a regular expression, so make must not expand its $. $$ means the same.
override FOCUS := $(subst $$$$,$$,$(value FOCUS))
FOCUSED = $(if $(FOCUS),test/focus.sh)

# The suites that make test-all does not run. A test in hack/affected checks that this list covers every build
# tag and nested module that has tests.
OMITTED = compat conformance crossings drills etcd fault fuzz guest lessons lifecycle linear nodes operator pods race \
	scenarios soak test-class test-image test-windows

# The environment of end-to-end tests, which names the binaries that they run.
E2E = KUBEROW_E2E=1 KUBEROW="$(CURDIR)/bin/kuberow" KUBECTL="$(CURDIR)/$(KUBECTL)"
# The compiler and short tests need less CPU time with a larger heap.
LARGE_HEAP = GOGC=$${GOGC:-400}
# SQLite 3.37 is tested too once test-tools has built it.
SQLITE_IF_BUILT = SQLITE_337=$$(ls "$(CURDIR)/bin/sqlite337" 2>/dev/null)
E2E_SHORT = $(E2E) $(SQLITE_IF_BUILT)
E2E_ALL = $(E2E) KUBECTL_1_32=$(CURDIR)/bin/kubectl-1.32 KUBECTL_1_34=$(CURDIR)/bin/kubectl-1.34 KUBECTL_1_37=$(CURDIR)/bin/kubectl-1.37 SQLITE_337=$(CURDIR)/bin/sqlite337 ETCDCTL=$(CURDIR)/bin/etcdctl HELM=$(CURDIR)/$(HELM)

# Only the tests in these folders run bin/kuberow, kubectl or the agents that make build embeds. PKG can hold flags too.
PROGRAM_TREES = test golden/cluster docker internal/base/clusterenv hack/site
NEEDS_PROGRAMS = $(if $(PKG),$(filter $(PROGRAM_TREES:%=kuberow/%%),$(shell go list -e -find $(filter-out -%,$(PKG)))),yes)

# make compat runs the tests with this prefix, in whichever package they are.
COMPAT_PREFIX = TestReleased
COMPAT_PACKAGES = $(sort $(patsubst %/,./%,$(dir $(shell git grep -l --untracked '^func $(COMPAT_PREFIX)' -- '*_test.go'))))

# make test and make test-long share no test, and together they run this module's other tests that need no build tag.
# Linking a test costs about as much as running it, so they divide the packages, and only a few packages by name.
LONG_TREES = ./test/... ./golden/cluster ./golden/replay ./golden/wire ./walkthrough/... ./server/... ./docker \
	./controllers/internal/reconcile ./api/etcd ./api/openapi ./raftlog/... ./hack/affected ./hack/site
# These have quick unit tests that cost more to link than to run. The short suite reaches their code through a server.
UNIT_TREES = ./api/auth/bootstrap/... ./api/discovery ./api/kinds/... ./api/oldest ./api/rest/internal/... ./api/stream ./api/wire \
	./controllers/internal/workload ./controllers/scheduler \
	$(addprefix ./simulator/,etcddata internal/shell native/... podstore ssh) \
	./golden/envtest ./internal/model/addons ./internal/model/netmodel/... ./internal/model/nodeos ./server/hostnet \
	./walkthrough/classroom/scenario/... ./walkthrough/inspect/trace
# These are in those trees, but belong to the short suite.
SHORT_TREES = ./api/kinds/batch ./server/metrics ./test/upstreamtest ./walkthrough/inspect/redact ./walkthrough/manual/... \
	$(addprefix ./walkthrough/classroom/,exercise hub/... submission syllabus)
LONG = $(filter-out $(call patterns,$(SHORT_TREES)),$(shell go list -find $(LONG_TREES) $(UNIT_TREES)))
SHORT = $(filter-out $(LONG),$(shell go list -find ./...))
# make test-long runs these tests of short packages.
SLOW_PACKAGES = ./api ./internal/base/clusterenv ./tables
SLOW_TESTS = '^Test(RealTools.*|TimeGrowsWith.*|CookbookCostIsLinear|JSONPathAgreesWithUpstream|Plans)$$'
# make test runs these tests of long packages.
QUICK_PACKAGES = ./test ./raftlog ./raftlog/peer ./walkthrough/classroom/lab ./walkthrough/classroom/manifestgrade
QUICK_GOLDEN = Readme|FirstChapter|RecordingsReplay|MarkdownLinks|Docs(NameWhatIsThere|AreComplete|Blocks)
QUICK_PROMISES = Secrets(StayHidden|AreConsideredForEveryOutput)|ImportInfersTheCausesOfDeletions|WaitersOf.*
QUICK_RAFT = TheLossOfALeader|APartlyAppliedLogIsResumed|AMemberJoinsWithAToken|StrangersGetNowhere
QUICK_TESTS = '^Test($(QUICK_GOLDEN)|$(QUICK_PROMISES)|$(QUICK_RAFT)|Grading.*)$$'
# Each suite skips the tests that another one selects by name.
NOT_SHORT = $(SLOW_TESTS)'|^$(COMPAT_PREFIX)'
NOT_LONG = $(QUICK_TESTS)'|^$(COMPAT_PREFIX)'
# These compare a generated file with its source.
GENERATED_TESTS = '^Test(.*(Is|Are)Current|SchemaReference|GeneratedHashes|BuiltinSchemaIsClientGos)$$'

# The crossings include an upgrade once the last release is built, which needs the Git history.
LONG_TEST = $(E2E_ALL) KUBEROW_SOAK=10m KUBEROW_RELEASE=$(abspath $(wildcard bin/_$(RELEASED)/kuberow)) \
	$(GOTEST) -vet=off -timeout 60m

# CI runs make test-long in these parts, which PART selects. A new long package joins the part of its folder.
# These two often wait, and have no second package to keep the cores busy.
PART_scripts = -parallel 4 -run '^TestScripts$$' ./test
PART_manual = -parallel 4 -skip $(NOT_LONG)'|^TestScripts$$' ./test
# Each of these packages runs one test at a time, and takes too long for one part.
TEACHING = ./test/class ./walkthrough/classroom/lab ./walkthrough/classroom/manifestgrade
PART_teaching-a = -skip $(NOT_LONG)'|^Test[M-Z]' $(TEACHING)
PART_teaching-m = -skip $(NOT_LONG)'|^([^T]|Test[^M-Z])' $(TEACHING)
PART_pods = -skip $(NOT_LONG) $(call long,./docker ./golden/cluster ./test/...,./test $(TEACHING))
PART_walkthrough = -skip $(NOT_LONG) $(call long,./golden/replay ./golden/wire ./walkthrough/...,$(TEACHING) $(UNIT_TREES) $(ON_CLUSTERS))
PART_units = -skip $(NOT_LONG) $(call long,$(UNIT_TREES))
PART_server = -skip $(NOT_LONG) $(call long,./api/... ./controllers/... ./hack/... ./raftlog/... ./server/... $(ON_CLUSTERS),$(UNIT_TREES))
# The part walkthrough would take too long with these.
ON_CLUSTERS = ./walkthrough/classroom/drill ./walkthrough/inspect/diagnose ./walkthrough/inspect/importer/...
PART_slow = -run $(SLOW_TESTS) $(SLOW_PACKAGES)
# $(call long,TREES,EXCEPTIONS) selects long packages.
long = $(filter-out $(call patterns,$(2)),$(filter $(call patterns,$(1)),$(LONG)))
# $(call patterns,TREES) turns go's patterns into make's, for import paths.
patterns = $(patsubst ./%,kuberow/%,$(subst /...,,$(1)) $(subst /...,/%,$(1)))

# The chart in examples is replayed too once test-tools has installed Helm.
compat: bin/kuberow $(KUBECTL) ## Open the files that earlier builds stored, and run the examples of c6a243f9's manual (needs the Git history)
	$(E2E) HELM="$(abspath $(wildcard $(HELM)))" \
		$(GOTEST) -tags compat -vet=off -count=1 -timeout 60m -parallel 4 -run '^$(COMPAT_PREFIX)' $(COMPAT_PACKAGES)

clients: bin/kuberow test/clients/node/node_modules ## Test with client-go, controller-runtime, Helm and client-node
	cd test/clients && go vet . && KUBEROW=$(CURDIR)/bin/kuberow $(GOTEST) -count=1 .
	cd test/clients && KUBEBUILDER_ASSETS=$$($(CURDIR)/bin/kuberow envtest) KUBEBUILDER_CONTROLPLANE_START_TIMEOUT=5m KUBEBUILDER_CONTROLPLANE_STOP_TIMEOUT=5m go test -vet=off -count=1 $(addprefix sigs.k8s.io/controller-runtime/pkg/,client builder envtest)
	$(OPERATOR_TEST) -timeout 30m
	cd examples/gotest && PATH="$(CURDIR)/bin:$$PATH" $(GOTEST) -count=1 .

operator: bin/kuberow ## Find each bug planted in examples/operator, then test the correct operator REPEATS times
	$(OPERATOR_TEST) -timeout 3h -all -repeats $(REPEATS)
OPERATOR_TEST = cd examples/operator && KUBEROW=$(CURDIR)/bin/kuberow $(GOTEST) -count=1 .
REPEATS ?= 20

# Most of the time goes into waiting for watches to time out, so this may exceed the number of cores.
ANSWERS_PARALLEL ?= 6
answers: bin/kuberow ## Compare responses with those recorded from upstream
	cd test/reference && go vet . && KUBEROW=$(CURDIR)/bin/kuberow $(GOTEST) -count=1 -timeout 30m -parallel $(ANSWERS_PARALLEL) .

storage-tests: bin/kuberow ## Run upstream's storage tests on kuberow etcd; STORAGE=cacher selects the cache tests
	dir=$(CURDIR)/bin/storage; mkdir -p $$dir && rm -rf $$dir/src && cp test/reference/go.mod test/reference/go.sum $$dir && \
		cp -r "$$(cd test/reference && go list -m -f '{{.Dir}}' k8s.io/apiserver)" $$dir/src && chmod -R u+w $$dir/src && \
		cp test/reference/testserver/test_server.go $$dir/src/pkg/storage/etcd3/testserver/ && \
		cd $$dir && go mod edit -replace k8s.io/apiserver=./src && go test -c -o $(STORAGE).test k8s.io/apiserver/pkg/storage/$(STORAGE) && \
		ETCD_UNDER_TEST="$(CURDIR)/bin/kuberow etcd --unsafe-no-fsync" ETCD_LOG=etcd.log ./$(STORAGE).test
STORAGE ?= etcd3

RUNTIME ?= simulated
SUITE ?= conformance
WORKERS ?= $(if $(filter conformance,$(SUITE)),12,4)
UPSTREAM_SOURCE = $$(go -C test/conformance list -m -f '{{.Dir}}' k8s.io/kubernetes)
IMAGE_PROGRAMS = $(addprefix bin/e2e/,agnhost nonewprivs sample-apiserver etcd pause registry)
CONFORMANCE_ENGINE = $(ISOLATE) $(or $(ENGINE),docker-28)
conformance: export PATTERN := $(FOCUS)
ifeq ($(SUITE),gateway)
SUITE_TESTS = bin/gateway.test
conformance: bin/e2e/echo-basic bin/e2e/registry
else
SUITE_TESTS = bin/e2e.test
conformance: bin/e2e/ginkgo $(if $(filter docker,$(RUNTIME)),$(IMAGE_PROGRAMS))
conformance: $(if $(filter kubelet,$(RUNTIME)),$(IMAGE_PROGRAMS) bin/e2e/testbed $(NODE_PROGRAMS))
endif
conformance: bin/kuberow $(SUITE_TESTS) $(KUBECTL) ## Run upstream's tests; options: RUNTIME=docker or kubelet (as root), SUITE=extended, networkpolicy, gateway or sample, ENGINE, FOCUS, WORKERS, UPSTREAM, RESULTS, SERVE_FLAGS
	cd test/conformance && go test -vet=off . && go build -o $(CURDIR)/bin/conformance .
	$(if $(filter docker,$(RUNTIME)),$(CONFORMANCE_ENGINE)) \
		bin/conformance -kubectl $(KUBECTL) -source "$(UPSTREAM_SOURCE)" -runtime $(RUNTIME) -suite $(SUITE) -workers $(WORKERS) -focus "$$PATTERN" \
		-tests $(SUITE_TESTS) -node-tools $(NODE_TOOLS) -upstream "$(UPSTREAM)" -results "$(RESULTS)" -- $(SERVE_FLAGS)

nodes: bin/kuberow $(KUBECTL) $(NODE_PROGRAMS) ## Join stock kubelets, and run the manual's pages and the pod lifecycle scripts on them (Linux, as root); FOCUS selects tests
	$(E2E) go test -tags nodes -vet=off -count=1 -timeout 60m -v -run '$(FOCUS)' ./test/nodes -node-tools $(abspath $(NODE_TOOLS))
ifeq ($(filter-out TestStockKubelet%,$(FOCUS)),)
	$(E2E) go test -tags nodes -v $(PODS) -run '$(or $(FOCUS),TestStockKubelet)' -node-tools $(abspath $(NODE_TOOLS))
endif
ifeq ($(filter-out TestExamsOnUpstream,$(FOCUS)),)
	go test -tags nodes -vet=off -count=1 -timeout 30m -v -run TestExamsOnUpstream ./walkthrough/classroom/lab -node-tools $(abspath $(NODE_TOOLS))
endif

# The last run has no route to the containers, as with Docker Desktop, and none to a registry. A rootless engine's
# containers have no route anyway.
PODS_ENV = $(E2E) KUBEROW_REQUIRE_DOCKER=1
# make measure reads the engine and the skipped scripts from the verbose output.
PODS = $(if $(MEASURING),-v) -vet=off -count=1 -timeout 30m -parallel 6 ./test/pods
ELSEWHERE = $(if $(ENGINE),$(ISOLATE) $(ENGINE)) unshare --map-root-user --net \
	sh -c 'ip link set lo up && exec env -u KUBEROW_REGISTRY "$$@"' sh
pods: bin/kuberow $(KUBECTL) engine ## Run the pod suite on both runtimes, then on Docker from another network namespace (Linux); options: ENGINE
	$(PODS_ENV) go test $(PODS) -skip 'TestDocker|TestSeparateNodes'
	$(PODS_ENV) go test $(ON_ENGINE) $(PODS) -run TestDocker -all
	$(PODS_ENV) go test $(ON_ENGINE) $(PODS) -run TestSeparateNodes -all
ifeq ($(filter rootless-%,$(ENGINE)),)
	$(PODS_ENV) $(ELSEWHERE) go test $(PODS) -run TestDocker -all
endif

pods-sample: bin/kuberow $(KUBECTL) engine ## Run the pod scripts in which engines differ most: volumes, policies, streams, starts and stops; options: ENGINE
	$(PODS_ENV) $(GOTEST) $(ON_ENGINE) $(PODS) -all \
		-run 'TestDocker/^(files-|policy-|exec-streams|outside-node-port|start-wrong|stop-)|TestSeparateNodes/^node-'

guest: terminal bin/kuberow $(KUBECTL) ## Test cgroup v2, AppArmor, systemd and privileged pods in an emulated Debian 13 (Linux, as root; needs QEMU)
	rm -rf bin/guest
	go test -tags guest -vet=off -c -o bin/guest/ ./test/pods ./test/class
	cp -R bin/kuberow .ci/describe test/pods/testdata bin/guest
	cp $(KUBECTL) bin/guest/kubectl
	cp .ci/guest-job.sh bin/guest/job.sh
	chmod -R a+rX bin/guest
	.ci/guest bin/guest

test-windows: ## Run the smoke test on the Windows binary under Wine 10 (Linux, as root)
	$(CROSSBUILD) -platform windows/amd64 -o bin/windows/kuberow.exe
	GOOS=windows GOARCH=amd64 go test -vet=off -c -o bin/windows/ ./test/smoke ./internal/base/errno ./internal/base/program
	KUBEROW=kuberow.exe .ci/wine bin/windows cmd /c \
		'errno.test.exe -test.skip=POSIX && program.test.exe && smoke.test.exe -test.v -test.timeout=20m'

lifecycle: bin/kuberow $(KUBECTL) engine ## Test kuberow down, address ranges and engine restarts (Linux, as root); options: ENGINE
	$(E2E) KUBEROW_REQUIRE_DOCKER=1 \
		go test -tags engine -vet=off -count=1 -timeout 30m $(ON_ENGINE) ./test/lifecycle

lessons: ## Play every right and wrong answer of every lesson
	go test -vet=off -count=1 -timeout 30m -run TestEveryWay ./walkthrough/classroom/lesson -all

drills: ## Solve seeded drills of both levels, and other combinations of faults
	go test -tags drills -vet=off -count=1 -timeout 90m ./walkthrough/classroom/drill -seeds 100

BINARY ?= bin/kuberow
CROSSINGS = $(or $(if $(SEED),-run TestSeeds -seed $(SEED)),$(if $(SEEDS),-run TestSeeds -seeds $(SEEDS)), \
	$(if $(PAIR),-run 'TestValidPairs/^$(PAIR)$$' -pairs),-pairs -seeds 50)
crossings: $(BINARY) last-release engine ## Apply random events to every valid pair of features and to 50 seeds; options: SEEDS, SEED, PAIR, BINARY
	KUBEROW=$(abspath $(BINARY)) KUBEROW_RELEASE=$(CURDIR)/bin/_$(RELEASED)/kuberow \
		go test -vet=off -count=1 -timeout 4h -v $(ON_ENGINE) ./test/crossings $(CROSSINGS)

quick race fault linear fuzz: agents

quick: ## Run go test ./..., which skips the tests that need bin/kuberow or kubectl; slow, despite its name
	go test ./...

RACED ?= ./sqlstore/... ./raftlog/... ./tables/... ./api/... ./controllers/... ./docker/... ./simulator/... ./server/... ./walkthrough/... \
	./golden/... ./cli/... ./internal/... ./test/... ./hack/...
race: ## Run the short tests of RACED with the race detector (needs a C compiler); FOCUS selects tests
	CGO_ENABLED=1 $(FOCUSED) go test -race -vet=off -short -timeout 60m -run '$(FOCUS)' $(RACED)

fault: ## Kill the server 200 times under load, then check the database
	KUBEROW_E2E=1 KUBEROW_KILL_ROUNDS=200 go test -timeout 60m -count=1 -run 'Kill' -v ./raftlog ./test

linear: ## Check linearizability under faults for 30 minutes; KUBEROW_SEED repeats a run
	KUBEROW_CHAOS=40 KUBEROW_LINEAR=$${KUBEROW_LINEAR:-30m} go test -timeout 24h -count=1 -run 'TestLinearizability$$' -v ./raftlog

FUZZTIME ?= 10s
FUZZED ?= api api/auth api/wire simulator/internal/images simulator/internal/nginxconf simulator/internal/shell walkthrough/inspect/importer walkthrough/inspect/importer/dump walkthrough/classroom/scenario/markup walkthrough/classroom/syllabus raftlog sqlstore walkthrough/classroom/lab golden/replay golden/internal/recording
fuzz: ## Run each fuzz target in FUZZED for FUZZTIME
	@set -e; mkdir -p bin/fuzz; for pkg in $(FUZZED); do \
		binary=$(CURDIR)/bin/fuzz/$$(echo $$pkg | tr / -).test; go test -c -fuzz Fuzz -o $$binary ./$$pkg; \
		for target in $$($$binary -test.list '^Fuzz'); do echo "$$pkg $$target"; \
			(cd $$pkg && $$binary -test.run '^$$' -test.fuzz "^$$target\$$" -test.fuzztime $(FUZZTIME) -test.fuzzcachedir $(CURDIR)/bin/fuzz/cache); \
		done; done

CLASS = $(E2E) KUBEROW_REQUIRE_DOCKER=1 KUBEROW_REQUIRE_CHROMIUM=1 KUBEROW_REQUIRE_NODE=1
CLASS_TEST = go test -vet=off -count=1 -timeout 90m $(ON_ENGINE)
# A private engine cannot pull the base of the example image.
bin/class-base.tar: examples/class/Dockerfile test/class/testdata/debian-base.sh
	test/class/testdata/debian-base.sh $< $@

test-class: terminal bin/kuberow engine $(if $(ENGINE),bin/class-base.tar) ## Run all end-to-end tests of kuberow class serve (Linux, with Docker, busybox and Chromium)
	cd $(WEB) && { [ -d node_modules/axe-core ] || $(NPM_CI); }
	$(CLASS) $(CLASS_TEST) -tags class ./test/class

test-image: image-context ## Build the image on a private engine and use it as a CI service (Linux, as root); options: ENGINE
	KUBEROW=$(CURDIR)/bin/image/kuberow go test -tags image -vet=off -count=1 -v -run TestImage \
		-exec '$(ISOLATE) $(or $(ENGINE),docker-20.10)' ./test/newcomer -context $(CURDIR)/bin/image

etcd: bin/kuberow bin/reference bin/etcd ## Compare the etcd API's responses to random requests with etcd's; SEED repeats a run
	bin/reference etcd $(if $(SEED),-seed $(SEED))

soak: bin/kuberow ## Simulate two busy hours, and check that storage and latency stay bounded; then check a long history
	$(E2E) KUBEROW_SOAK=2h go test -count=1 -timeout 60m -run TestWhatGrowsLevelsOff -v ./test
	go test -count=1 -timeout 60m -run TestThePastIsWhatAClientSaw ./walkthrough/internal/integration -long

# The differential runs send no heartbeats, and must not mistake a rate limit or a periodic sync for a settled state.
DIFFERENTIAL_MANAGER = --controllers=*,-node-lifecycle-controller --kube-api-qps=1000 --kube-api-burst=1000 \
	--pvclaimbinder-sync-period=5s --resource-quota-sync-period=10s --use-service-account-credentials=false
scenarios: reference ## Compare the controllers with upstream's, on scripts and random sequences; DIFFERENTIAL='-seed 100' runs only the latter
ifeq ($(DIFFERENTIAL),)
	$(E2E) bin/reference up -controllers sh -c 'go test -vet=off -count=1 -timeout 60m -parallel 50 \
		./test/scenarios -run TestScenarios -all -wait 10m -upstream "$$KUBECONFIG"'
endif
	$(E2E) bin/reference up -controllers -random-ties -reference-flags --enable-priority-and-fairness=false \
		-manager-flags '$(DIFFERENTIAL_MANAGER)' sh -c 'go test -vet=off -count=1 -v \
		-timeout 4h -parallel 20 ./test/scenarios -run TestDifferential -wait 10m \
		-upstream "$$KUBECONFIG" $(DIFFERENTIAL)'

golden: bin/kuberow $(KUBECTL) $(KUBECTLS_OLD) ## Record the kubectl transcripts again; review the diff before you commit it
	$(E2E_ALL) go test -count=1 -run 'TestTranscripts$$' ./test -update

recordings: reference $(KUBECTL) ## Record golden/recordings from upstream, and replay kuberow's recording there
	mkdir -p bin/path && ln -sf ../$(notdir $(KUBECTL)) bin/path/kubectl
	[ -e golden/recordings/upstream.txt ] || cp golden/recordings/kuberow.txt golden/recordings/upstream.txt
	PATH=$(CURDIR)/bin/path:$$PATH bin/reference up -controllers sh -c 'bin/kuberow replay --kubeconfig "$$KUBECONFIG" --update golden/recordings/upstream.txt'
	rm -f golden/recordings/upstream.txt.orig
	PATH=$(CURDIR)/bin/path:$$PATH bin/reference up -controllers sh -c 'bin/kuberow replay --kubeconfig "$$KUBECONFIG" golden/recordings/kuberow.txt'

demo: bin/kuberow ## Record docs/demo.svg, the tutorial's animation, from a real run (Linux; uses port 6443)
	$(E2E) go test -vet=off -count=1 -run TestDemo ./test/newcomer -record $(CURDIR)/docs/demo.svg
