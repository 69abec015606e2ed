# `make` alone lists the common targets, and `make help-all` the rest.
.DEFAULT_GOAL := help
.PHONY: build install run env check check-all test test-long test-all fmt generate clean help help-all

export CGO_ENABLED ?= 0
# The linker discards debug information, so the compiler need not write any. An empty GCFLAGS uses Go's defaults.
GCFLAGS ?= all=-dwarf=false
# Go's build cache is keyed by these flags. Every target uses the same ones, so that a package is compiled once for the
# build, the tests, the linters and the nested modules. With -trimpath, other checkouts share the cache too.
BUILD_FLAGS = -trimpath $(if $(GCFLAGS),'-gcflags=$(GCFLAGS)')
export GOFLAGS := $(filter-out $(BUILD_FLAGS),$(shell go env GOFLAGS)) $(BUILD_FLAGS)

# The last release. The benchmarks compare with it, and the crossings upgrade from it.
RELEASED = c6a243f9
# make lint checks the files that were added after this commit.
LINT_BASELINE = f4636c9

include hack/build.mk      # bin/kuberow, releases, the image and the site
include test/programs.mk   # kubectl and the other programs that tests run
include test/suites.mk     # what the short and long suites contain, and all other suites
include test/benchmarks.mk
include hack/checks.mk     # vet, lint and the selection of tests for make check

build: bin/kuberow ## Build bin/kuberow, one static binary

BINDIR ?= $(if $(PREFIX),$(PREFIX)/bin,$(or $(shell go env GOBIN),$(shell go env GOPATH | cut -d: -f1)/bin))
install: bin/kuberow ## Install kuberow where go install would, or in PREFIX/bin
	mkdir -p "$(DESTDIR)$(BINDIR)"
	install bin/kuberow "$(DESTDIR)$(BINDIR)/kuberow"
	@case ":$$PATH:" in *":$(BINDIR):"*) ;; *) echo "Add $(BINDIR) to your PATH to run kuberow." ;; esac

run: bin/kuberow ## Start a cluster in .kuberow, with Docker pods if Docker is available
	bin/kuberow serve

env: ## Print the variables with which go and editors share make's compiled packages: eval "$(make env)"
	@printf 'export %s="%s"\n' CGO_ENABLED "$$CGO_ENABLED" GOFLAGS "$$GOFLAGS"

check: ## Vet, lint and test what you changed, and list what is left to CI; run it before sending a change
	@changed=$$($(AFFECTED) -files) && $(MAKE) --no-print-directory vet lint test-changed CHANGED="$$changed"

check-all: vet lint test-affected ## Vet and lint everything, and test every package that your change can affect

test: $(if $(NEEDS_PROGRAMS),bin/kuberow $(KUBECTL)) ## Run the short test suite, or the packages in PKG; FOCUS selects tests by name
ifeq ($(PKG)$(FOCUS),)
	@$(E2E_SHORT) $(LARGE_HEAP) $(GOTEST) -vet=off -timeout 30m -skip $(NOT_SHORT) $(SHORT)
	$(E2E) $(LARGE_HEAP) $(GOTEST) -vet=off -timeout 30m -run $(QUICK_TESTS) $(QUICK_PACKAGES)
else
	@$(if $(NEEDS_PROGRAMS),$(E2E)) $(SQLITE_IF_BUILT) $(FOCUSED) $(GOTEST) -vet=off -timeout 60m -run '$(FOCUS)' $(or $(PKG),$(SHORT) $(QUICK_PACKAGES))
endif

test-long: bin/kuberow test-tools ## Run the long test suite: Raft, the server, Docker, lessons, labs and end-to-end tests
ifeq ($(PART),)
	$(LONG_TEST) -skip $(NOT_LONG) $(LONG)
	$(LONG_TEST) $(PART_slow)
else
	$(LONG_TEST) $(or $(PART_$(PART)),$(error test/suites.mk has no part named $(PART)))
endif

test-all: test-tools test test-long clients answers storage-tests ## Run test, test-long, clients, answers and storage-tests; omits these targets: OMITTED
	@echo "Not run: $(OMITTED)"

# bin holds the source of earlier releases, which another gofmt formatted.
FORMATTED = $(filter-out bin bin/,$(wildcard *.go */))
fmt: ## Format the Go files
	gofmt -w $(FORMATTED)

generate: ## Update generated files
	cp schema.sql sqlstore/schema.sql
	go generate ./...
	go test -vet=off ./simulator/internal/images -run TestPortsAreCurrent -update
	go test -vet=off ./tables -run TestSchemaReference -update
	go test -vet=off ./cli -run 'Test(Reference|ModesPage)IsCurrent' -update
	go test -vet=off ./controllers/podsupport -run TestPageIsCurrent -update

clean: ## Remove bin, the built agents and the terminal
	rm -rf bin docker/internal/agent/embedded/bin/*.gz $(WEB)/xterm/*

# Prints the text after ## for each target named in its input. OMITTED in that text stands for that variable.
DESCRIBE = awk -F ':.*\#\# ' -v omitted="$(OMITTED)" ' \
	FILENAME ~ /Makefile|\.mk/ { if (/^[a-z-]+:.*\#\# /) text[$$1] = $$2; next } \
	{ sub(/ OMITTED/, sprintf("\n%23s", "") omitted, text[$$0]); printf "  make %-15s %s\n", $$0, text[$$0] }' \
	$(MAKEFILE_LIST) -

help: ## List the common targets
	@printf '%s\n' run build install env check test test-long test-all fmt generate clean help-all | $(DESCRIBE)

help-all: ## List all targets
	@sed -n 's/^\([a-z-]*\):.*## .*/\1/p' $(MAKEFILE_LIST) | sort | $(DESCRIBE)
