# The benchmarks. The Makefile includes this file, so paths start at the repository's root.
.PHONY: measure bench bench-class bench-simulated bench-nodes bench-docker bench-release bench-operator \
	bench-build compare compare-scale load

measure: ## Run everything that the manual quotes, and write the figures into it (hours; as root); STEPS selects steps
	go build -o bin/measure-manual ./test/measure
	bin/measure-manual $(STEPS)

bench: agents ## Run the Go benchmarks of the store, Raft, the views and the API
	go test -run '^$$' -bench . -benchmem ./sqlstore/... ./raftlog/... ./tables/... ./api/...

bench-class: terminal bin/kuberow engine ## Measure a class of 100 students: joining, memory and latency; FOCUS=Deadline measures collection
	$(CLASS) $(CLASS_TEST) -run '^$$' -bench '$(or $(FOCUS),Class)' -benchtime 1x ./test/class $(CLASS_SIZE)

ROUNDS ?= 1
bench-simulated: bin/kuberow $(KUBECTL) ## Measure start-up, kubectl and the cost of simulated pods (Linux); options: FOCUS, ROUNDS
	$(E2E) go test -vet=off -run '^$$' -bench '$(or $(FOCUS),.)' -benchtime $(ROUNDS)x -timeout 1h ./test/pods

bench-nodes: bin/kuberow $(KUBECTL) ## Compare kubectl on a simulated node with the host's, and a scenario's start with a lesson's (Linux)
	$(E2E) go test -vet=off -run '^$$' -bench . -benchtime 10x ./test/nodeshell ./test/killercoda

bench-docker: bin/kuberow $(KUBECTL) last-release engine ## Measure pod start-up, also against the last release, Service throughput, kuberow down and the agent's memory; options: ENGINE, FOCUS
	$(E2E) KUBEROW_REQUIRE_DOCKER=1 KUBEROW_RELEASE=$(CURDIR)/bin/_$(RELEASED)/kuberow \
		go test -vet=off $(ON_ENGINE) -run '^$$' -bench '$(or $(FOCUS),.)' -benchtime 15x ./test/datapath

bench-release: bin/kuberow bin/_$(RELEASED)/kuberow $(HELM) ## Compare every interface with the last release; options: ROUNDS, and FOCUS such as Interfaces//usual
	HELM=$(CURDIR)/$(HELM) go test -vet=off -run '^$$' -bench '$(or $(FOCUS),.)' -benchtime $(ROUNDS)x -timeout 3h ./test/releasebench \
		-binary $(CURDIR)/bin/kuberow -release-binary $(CURDIR)/bin/_$(RELEASED)/kuberow

bench-operator: bin/kuberow bin/_$(RELEASED)/kuberow ## Compare the time of kuberow test with the last release, and in a pod
	$(OPERATOR_TEST) -run '^$$' -bench . -benchtime 1x -timeout 2h -release $(CURDIR)/bin/_$(RELEASED)/kuberow

bench-build: ## Compare the CPU time of a first make build and make test with the last release's; BENCH_BUILD sets flags
	test/bench-build.sh -released $(RELEASED) $(BENCH_BUILD)

COMPARE ?= -page docs/performance.md
compare: bin/kuberow bin/kube-apiserver bin/etcd bin/kine ## Benchmark against kube-apiserver on etcd and on kine (needs a C compiler); COMPARE sets flags
	go build -o bin/compare ./test/compare
	bin/compare $(COMPARE)

UPSTREAM_BIN = $(or $(UPSTREAM),$(NODE_TOOLS))
SCALE ?= 1000
SYSTEMS ?= kuberow,etcd
# Go collects an idle process's garbage every two minutes, so the idle period lasts that long.
KWOK_PROGRAMS = $(if $(findstring etcd,$(SYSTEMS)),bin/kwok bin/etcd $(UPSTREAM_BIN)/kube-apiserver)
# Without a peer, the only other programs are earlier builds of kuberow.
SCALE_BIN = $(if $(findstring etcd,$(SYSTEMS))$(findstring kine,$(SYSTEMS)),$(UPSTREAM_BIN),bin)
compare-scale: bin/kuberow $(KUBECTL) $(KWOK_PROGRAMS) ## Compare a cluster of SCALE simulated nodes with kwok; SYSTEMS=kuberow measures a restart instead
	go run ./test/compare -scale $(SCALE) -systems $(SYSTEMS) -bin $(SCALE_BIN) \
		-kuberow bin/kuberow -kwok bin/kwok -etcd bin/etcd -kubectl $(KUBECTL) -steady 2m

load: bin/kuberow bin/reference bin/etcd ## Compare the etcd API's throughput with etcd's, with one member and with three
	bin/reference load
