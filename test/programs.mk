# The programs that tests run. The Makefile includes this file, so paths start at the repository's root.
.PHONY: kubectl test-tools reference engine last-release

KUBECTL = bin/kubectl-1.38
KUBECTLS_PREBUILT = bin/kubectl-1.32 bin/kubectl-1.34
KUBECTLS_OLD = $(KUBECTLS_PREBUILT) bin/kubectl-1.37
HELM = bin/helm-4.2.0

# The directory of upstream's programs, for the tests with real nodes.
NODE_TOOLS ?= bin
NODE_PROGRAMS = $(addprefix $(NODE_TOOLS)/,kubelet kubeadm kube-proxy kube-apiserver kube-controller-manager kube-scheduler etcd coredns)

kubectl: $(KUBECTL) ## Build the kubectl of the version that kuberow serves

test-tools: $(KUBECTL) $(KUBECTLS_OLD) bin/sqlite337 bin/etcdctl $(SITE_MODULES) $(HELM) ## Build the programs that make test-long needs: four kubectl versions, SQLite 3.37, sql.js, etcdctl and Helm

reference: bin/kuberow bin/reference bin/etcd bin/kube-apiserver bin/kube-controller-manager bin/kube-scheduler ## Build upstream's control plane and the tool that compares it with kuberow

engine: ## Download ENGINE for the suites that need Docker; .ci/engine lists the choices (Linux, as root)
	$(if $(ENGINE),@.ci/engine $(ENGINE) >/dev/null)

last-release: bin/_$(RELEASED)/kuberow ## Build the last release from the Git history

bin/_%/kuberow:
	@git cat-file -e $* || { echo "building $* needs the Git history: run git fetch --unshallow"; exit 1; }
	mkdir -p $(@D) && git archive $* | tar -x -C $(@D)
	cd $(@D) && go build -ldflags "-s -w" -o kuberow .

# $(call prebuilt,PACKAGE=VERSION,PROGRAM,ARGUMENTS) copies a program from conda-forge to the target, and tries it
# with the arguments. It fails without micromamba or that package, and the caller then builds the program from source.
prebuilt = (command -v micromamba && trap 'rm -rf $@.conda' EXIT && \
	micromamba create -y -q -p $(CURDIR)/$@.conda -c conda-forge $(1) && \
	install $@.conda/bin/$(2) $@ && $@ $(3) || { rm -f $@; false; }) >/dev/null

# The transcripts record the exact version, so a prebuilt kubectl must have the same one as the module.
KUBECTL_VERSION = $(shell awk '$$1 == "k8s.io/kubectl" { sub("v0", "1", $$2); print $$2 }' hack/programs/kubectl/$*/go.mod)
BUILD_KUBECTL = echo "building $@ from k8s.io/kubectl; the first build takes a few minutes" && \
	cd hack/programs/kubectl/$* && version=v$(KUBECTL_VERSION) && \
		go build -ldflags "-s -w -X k8s.io/component-base/version.gitVersion=$$version -X k8s.io/component-base/version.gitMajor=1 -X k8s.io/component-base/version.gitMinor=$(subst 1.,,$*)" -o "$(CURDIR)/$@" .

bin/kubectl-%: hack/programs/kubectl/%/go.mod hack/programs/kubectl/%/main.go
	$(BUILD_KUBECTL)

# The current kubectl shares its compiled packages with kuberow, and the one before it with test/clients. An older one
# would compile a Kubernetes of its own.
$(KUBECTLS_PREBUILT): bin/kubectl-%: hack/programs/kubectl/%/go.mod hack/programs/kubectl/%/main.go
	$(call prebuilt,kubernetes-client=$(KUBECTL_VERSION),kubectl,version --client) || { $(BUILD_KUBECTL); }

bin/helm-%:
	$(call prebuilt,kubernetes-helm=$*,helm,version) || \
		{ GOBIN=$(CURDIR)/bin go install helm.sh/helm/v4/cmd/helm@v$* && mv bin/helm $@; }

bin/noskip: hack/noskip/main.go
	go build -o $@ ./hack/noskip

bin/sqlite337: hack/programs/sqlite337/go.mod $(wildcard hack/programs/sqlite337/*.go)
	cd hack/programs/sqlite337 && go build -o $(CURDIR)/$@ .

bin/etcdctl: hack/programs/etcdctl/go.mod
	cd hack/programs/etcdctl && go build -o $(CURDIR)/$@ go.etcd.io/etcd/etcdctl/v3

bin/reference: FORCE
	cd test/reference && go build -o $(CURDIR)/$@ .

bin/etcd: test/reference/go.mod
	cd test/reference && go build -o $(CURDIR)/$@ go.etcd.io/etcd/server/v3

# $(call version_flags,VERSION) stamps a program of k8s.io/kubernetes. The shell variable VERSION holds one like v1.38.0.
version_flags = -X k8s.io/component-base/version.gitVersion=$$$(1) -X k8s.io/component-base/version.gitMajor=1 \
	-X k8s.io/component-base/version.gitMinor=$$(echo $$$(1) | cut -d. -f2) -X k8s.io/client-go/pkg/version.gitVersion=$$$(1)

$(addprefix bin/,kube-apiserver kube-controller-manager kube-scheduler kube-proxy kubelet kubeadm): test/reference/go.mod
	@[ -e $@ ] || echo "building $@ from k8s.io/kubernetes; the first build takes a few minutes"
	cd test/reference && version=$$(go list -m -f "{{.Version}}" k8s.io/kubernetes) && \
		go build -ldflags "-s -w $(call version_flags,version)" -o $(CURDIR)/$@ k8s.io/kubernetes/cmd/$(@F)

# The SQLite driver and option of kine's release build (scripts/buildx), with -O2 and without the embedded NATS server.
bin/kine: hack/programs/kine/go.mod
	@[ -e $@ ] || echo "building $@ from github.com/k3s-io/kine; the first build takes a few minutes"
	cd hack/programs/kine && version=$$(go list -m -f "{{.Version}}" github.com/k3s-io/kine) && CGO_ENABLED=1 CGO_CFLAGS="-O2 -DSQLITE_USE_ALLOCA=1" \
		go build -ldflags "-s -w -X github.com/k3s-io/kine/pkg/version.Version=$$version" -o $(CURDIR)/$@ github.com/k3s-io/kine

# kwok does nothing without stages. These are the ones that kwokctl uses by default.
KWOK_STAGES = node/fast/node-initialize node/heartbeat-with-lease/node-heartbeat-with-lease \
	pod/fast/pod-ready pod/fast/pod-complete pod/fast/pod-delete
bin/kwok: hack/programs/kwok/go.mod
	cd hack/programs/kwok && go build -ldflags "-s -w" -o $(CURDIR)/$@ sigs.k8s.io/kwok/cmd/kwok
	set -e; source=$$(go -C hack/programs/kwok list -m -f '{{.Dir}}' sigs.k8s.io/kwok); \
		for stage in $(KWOK_STAGES); do echo ---; cat "$$source/kustomize/stage/$$stage.yaml"; done >$@-stages.yaml

# Some tests compare their own version with the kubelet's.
bin/e2e.test: test/conformance/go.mod test/conformance/internal/e2e/e2e_test.go
	@[ -e $@ ] || echo "building $@ from k8s.io/kubernetes; the first build takes a few minutes"
	cd test/conformance && version=$$(go list -m -f "{{.Version}}" k8s.io/kubernetes) && \
		go test -tags e2e -vet=off -c -o $(CURDIR)/$@ -ldflags "-s -w $(call version_flags,version)" ./internal/e2e

bin/gateway.test: test/conformance/gateway/go.mod test/conformance/gateway/gateway_test.go
	cd test/conformance/gateway && go test -vet=off -c -ldflags "-s -w" -o $(CURDIR)/$@ .

bin/e2e/echo-basic: test/conformance/gateway/go.mod
	cd test/conformance/gateway && CGO_ENABLED=0 go build -ldflags "-s -w" -o $(CURDIR)/$@ sigs.k8s.io/gateway-api-conformance-images/echo-basic

bin/e2e/ginkgo: PACKAGE = github.com/onsi/ginkgo/v2/ginkgo
bin/e2e/agnhost bin/e2e/nonewprivs: PACKAGE = k8s.io/kubernetes/test/images/$(@F)
bin/e2e/sample-apiserver: PACKAGE = k8s.io/sample-apiserver
bin/e2e/etcd: PACKAGE = go.etcd.io/etcd/server/v3
bin/e2e/%: test/conformance/go.mod
	cd test/conformance && CGO_ENABLED=0 go build -ldflags "-s -w" -o $(CURDIR)/$@ $(PACKAGE)

bin/e2e/pause: bin/e2e/agnhost
	$(CC) -static -Os -o $@ "$(UPSTREAM_SOURCE)/build/pause/linux/pause.c"

bin/e2e/testbed: FORCE
	go build -o $@ ./test/testbed/cmd

bin/coredns:
	$(call prebuilt,coredns=1.8.4,coredns,-version)

bin/e2e/registry: FORCE
	go build -o $@ ./test/images/registry

test/clients/node/node_modules: test/clients/node/package-lock.json
	if command -v npm >/dev/null; then cd test/clients/node && npm ci --no-audit --no-fund --silent && touch node_modules; \
	else echo "npm is not installed; skipping the client-node test"; fi
