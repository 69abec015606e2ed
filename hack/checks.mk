# The static checks. The Makefile includes this file, so paths start at the repository's root.
.PHONY: test-changed test-affected verify vet crosscheck lint vulncheck

AFFECTED = go run ./hack/affected -base "$(BASE)"

test-changed: bin/kuberow $(KUBECTL) ## Test the packages that have changed since main or BASE, their direct importers and the generated files
	@$(E2E_SHORT) $(LARGE_HEAP) $(AFFECTED) -quick -long '$(LONG_TREES)' -slow $(SLOW_TESTS) -generated $(GENERATED_TESTS) \
		$(GOTEST) -vet=off -timeout 60m
	@echo "Left to CI or to you: test-long clients answers storage-tests $(OMITTED)"

test-affected: bin/kuberow $(KUBECTL) ## Test the packages that are affected by the changes since main, or since BASE
	@$(E2E_SHORT) $(AFFECTED) $(GOTEST) -vet=off -timeout 60m
	@echo "Not run: the tests of test-long that need test-tools or the last release, its soak test, and these targets:"
	@echo "  clients answers storage-tests $(OMITTED)"

# make check lists the changed files in CHANGED, which limits vet and lint to them, unless a setting is among them.
CHANGED =
CHECK_SETTINGS = go.mod go.sum .golangci.yml Makefile %.mk
ONLY := $(if $(filter $(CHECK_SETTINGS),$(CHANGED)),,$(CHANGED))
# $(call if_changed,PATTERNS,TEXT) is TEXT, unless the checks are limited to other files.
if_changed = $(if $(ONLY),$(if $(filter $(1),$(ONLY)),$(2)),$(2))
# The packages of this module whose Go files are checked.
CHECKED = $(if $(ONLY),$(filter $(abspath $(dir $(filter %.go,$(ONLY)))),$(PACKAGE_DIRS)),./...)
PACKAGE_DIRS = $(shell go list -e -find -tags $(TAGS) -f '{{.Dir}}' ./...)

verify: compat vet ## Run compat and vet

# Every build tag of this module's tests. go vet also compiles the suites that CI does not run.
TAGS = $(shell sed -n 's/^ *build-tags: \[\(.*\)\]/\1/p' .golangci.yml | tr -d ' ')
vet: ## Check formatting, the layers, the modules' versions, CI's parts, go vet, go.mod and the embedded copy of schema.sql
	@unformatted=$$(gofmt -l $(FORMATTED)) && [ -z "$$unformatted" ] || { echo "$$unformatted"; echo "Run make fmt."; exit 1; }
	go test -vet=off -count=1 ./hack/layout
	go test -vet=off -count=1 -run 'TestCI(RunsEveryTest|ListsEveryStep)' ./hack/affected
	$(if $(CHECKED),go vet -tags $(TAGS) $(CHECKED))
	go mod tidy -diff
	cmp schema.sql sqlstore/schema.sql

crosscheck: ## Type-check kuberow for macOS and Windows, without compiling it
	go run ./hack/crosscheck darwin/arm64 windows/amd64

# A file that was only moved is not new. Git finds such files by their similarity.
# The comparison starts at the root even for a nested module, whose files may have come from elsewhere.
ADDED = git diff --find-renames=30% -l0 --diff-filter=A --name-only $(LINT_BASELINE) -- '*.go' | grep -vxFf hack/lint-exempt.txt
GOLANGCI_LINT ?= $(CURDIR)/bin/golangci-lint-2.16.0
ACTIONLINT ?= $(CURDIR)/bin/actionlint-1.7.12
LINTERS = $(patsubst $(CURDIR)/%,%,$(filter $(CURDIR)/bin/%,$(GOLANGCI_LINT) $(ACTIONLINT)))
lint: $(LINTERS) ## Run actionlint, and plainlint, golangci-lint, ESLint and tsc on the files added after LINT_BASELINE (needs npm)
	$(ACTIONLINT) .github/workflows/*.yml examples/manifest-lab/starter/.github/workflows/*.yml
	@$(ADDED) >bin/added.txt
	@echo plainlint; go run ./hack/plainlint $$(cat bin/added.txt)
	$(call if_changed,$(call scripts_in,walkthrough/inspect/webui),cd walkthrough/inspect/webui && $(NPM_LINT))
	$(call if_changed,$(call scripts_in,$(WEB)),cd $(WEB) && $(NPM_LINT))
	$(if $(CHECKED),@$(call golangci_lint,.,$(CHECKED)))
	@$(foreach module,$(LINTED_MODULES),$(call if_changed,$(module)/%,$(call golangci_lint,$(module),./...) &&)) true

NPM_LINT = npm ci --no-audit --no-fund --silent && npm run --silent lint
scripts_in = $(foreach dir,$(1),$(dir)/%.js $(dir)/%.mjs $(dir)/%.ts $(dir)/%.json)
LINTED_MODULES = examples/gotest examples/operator test/clients test/conformance test/conformance/gateway test/reference
# $(call golangci_lint,MODULE,PACKAGES) skips a module that has no added files.
golangci_lint = (cd $(1) && git diff --relative --no-renames $(LINT_BASELINE) -- $$(sed 's|^|:/|' $(CURDIR)/bin/added.txt) \
	>$(CURDIR)/bin/added.patch && if [ -s $(CURDIR)/bin/added.patch ]; then \
	echo "golangci-lint in $(1)"; $(GOLANGCI_LINT) run --new-from-patch $(CURDIR)/bin/added.patch $(2); fi)

# golangci-lint caches a finding by the package's contents, but with its file's absolute path. In another checkout, that
# path is not among the added files, and the finding would be dropped. So each checkout has a cache of its own.
LINT_CACHES := $(or $(GOLANGCI_LINT_CACHE),$(or $(XDG_CACHE_HOME),$(HOME)/.cache)/golangci-lint)
lint: export GOLANGCI_LINT_CACHE = $(LINT_CACHES)/checkouts$(CURDIR)

# git diff ignores untracked files, so lint uses a copy of Git's index that lists them.
lint: export GIT_INDEX_FILE = $(CURDIR)/bin/lint.index
lint: bin/lint.index
bin/lint.index: FORCE
	@mkdir -p bin && cp "$$(unset GIT_INDEX_FILE; git rev-parse --git-path index)" $@
	@GIT_INDEX_FILE=$(CURDIR)/$@ git add --intent-to-add .

# $(call go_install,PACKAGE) builds the version that ends the target's name. Go may run Git, which must not get lint's index.
go_install = (unset GIT_INDEX_FILE; GOBIN=$(CURDIR)/bin go install $(1)@v$* && mv bin/$(notdir $(1)) $@)

bin/golangci-lint-%:
	$(call prebuilt,golangci-lint=$*,golangci-lint,version) || \
		$(call go_install,github.com/golangci/golangci-lint/v2/cmd/golangci-lint)

bin/actionlint-%:
	$(call prebuilt,actionlint=$*,actionlint,-version) || $(call go_install,github.com/rhysd/actionlint/cmd/actionlint)

vulncheck: ## Look up known vulnerabilities in the code that the binary calls (needs the Go vulnerability database)
	go run ./hack/vulncheck go run golang.org/x/vuln/cmd/govulncheck@v1.11.0 -json . ./docker/internal/agent/cmd
