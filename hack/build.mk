# Building and packaging kuberow. The Makefile includes this file, so paths start at the repository's root.
.PHONY: agents terminal release site image image-context

# BUILD replaces the version that is derived from Git. kuberow embeds a Docker agent for each of AGENT_ARCHS.
# "host" builds only this machine's, except in a release. For another engine, kuberow names the value to pass.
AGENT_ARCHS ?= host
RELEASE_AGENTS = $(patsubst host,amd64 arm64,$(AGENT_ARCHS))
GOBUILD = go run ./internal/tools/build -agents "$(AGENT_ARCHS)" -version "$(BUILD)"
CROSSBUILD = go run ./internal/tools/build -agents "$(RELEASE_AGENTS)" -version "$(BUILD)"

# Only kuberow class serve needs the terminal, so a failure to get it does not stop the build.
bin/kuberow: FORCE
	@if command -v npm >/dev/null; then $(MAKE) -s terminal || echo "building without the terminal of kuberow class serve"; fi
	$(GOBUILD) -o $@

agents: ## Build only the Docker agents, which plain go commands embed too
	$(GOBUILD) -only-agents

WEB = walkthrough/classroom/hub/web
NPM_CI = npm ci --ignore-scripts --no-audit --no-fund --prefer-offline --fetch-retries=0 --loglevel=error
terminal: $(WEB)/xterm/xterm.js ## Fetch xterm.js and CodeMirror with npm, for kuberow class serve; make build does so if it can
# xterm.js is written last, so that it stands for the whole directory. esbuild only bundles, and is not embedded.
$(WEB)/xterm/xterm.js: $(WEB)/package-lock.json $(WEB)/codemirror.js
	cd $(WEB) && $(NPM_CI) --omit=dev
	set -e; for package in $$(cd $(WEB) && npm ls --omit=dev --all --parseable | tr '\\' / | sed -n 's|.*/node_modules/||p' | grep -v esbuild | sort); do \
		printf '\n======== %s: LICENSE ========\n\n' $$package; cat $(WEB)/node_modules/$$package/LICENSE*; done >$(@D)/LICENSES.txt
	cd $(WEB) && node_modules/.bin/esbuild codemirror.js --bundle --minify --global-name=CodeMirror --log-level=warning --outdir=xterm
	cd $(WEB)/node_modules/@xterm && cp xterm/css/xterm.css addon-fit/lib/addon-fit.js xterm/lib/xterm.js "$(CURDIR)/$(@D)"

PLATFORMS ?= linux/amd64 linux/arm64 darwin/amd64 darwin/arm64 windows/amd64 windows/arm64
release: terminal bin/kuberow ## Build binaries, archives and checksums for PLATFORMS in bin/release
	@rm -rf bin/release; mkdir -p bin/release/extras/completions
	@set -e; for platform in $(PLATFORMS); do os=$${platform%/*}; name=kuberow-$$os-$${platform#*/}; [ $$os != windows ] || name=$$name.exe; \
		$(CROSSBUILD) -platform $$platform -o bin/release/$$name; done
	cp -R LICENSE NOTICE README.md SECURITY.md docs examples bin/release/extras
	mkdir bin/release/extras/walkthrough && cp -R walkthrough/book bin/release/extras/walkthrough
	set -e; for shell in bash zsh fish; do bin/kuberow completion $$shell >bin/release/extras/completions/kuberow.$$shell; done
	bin/kuberow completion powershell >bin/release/extras/completions/kuberow.ps1
	go run ./hack/licenses bin/release/kuberow-* $(RELEASE_AGENTS:%=bin/agent-%) >bin/release/extras/THIRD_PARTY_LICENSES.txt
	cat $(WEB)/xterm/LICENSES.txt >>bin/release/extras/THIRD_PARTY_LICENSES.txt
	go run ./hack/archive bin/release bin/release/extras
	@rm -r bin/release/extras

SITE_MODULES = hack/site/node_modules
$(SITE_MODULES): hack/site/package-lock.json
	if command -v npm >/dev/null; then cd $(@D) && $(NPM_CI) && touch node_modules; \
	else echo "npm is not installed, so the book's queries will not run in the site"; fi

site: bin/kuberow $(SITE_MODULES) ## Write the manual and the book as a static site in bin/site (runnable queries need npm); links to the code lead below SOURCE_URL, and link previews below SITE_URL
	@rm -rf bin/site; mkdir -p bin
	go run ./hack/site -o bin/site -source "$(SOURCE_URL)" -url "$(SITE_URL)"

IMAGE ?= kuberow
IMAGE_ARCH ?= $(shell go env GOARCH)
image: image-context ## Build a container image named IMAGE, with simulated pods; options: IMAGE_ARCH, IMAGE_BINARY
	docker build --platform linux/$(IMAGE_ARCH) --tag $(IMAGE) bin/image

image-context: ## Put the image's files in bin/image; builds kuberow for Linux unless IMAGE_BINARY names it
	@rm -rf bin/image; mkdir -p bin/image/licenses bin/image/writable/data bin/image/writable/tmp
	$(if $(IMAGE_BINARY),cp $(IMAGE_BINARY),$(GOBUILD) -platform linux/$(IMAGE_ARCH) -o) bin/image/kuberow
	cp hack/image/Dockerfile bin/image
	cp LICENSE NOTICE $(wildcard $(WEB)/xterm/LICENSES.txt) bin/image/licenses
	go run ./hack/licenses bin/image/kuberow $$(ls bin/agent-* 2>/dev/null) \
		>bin/image/licenses/THIRD_PARTY_LICENSES.txt
	chmod -R a+rX bin/image/kuberow bin/image/licenses

FORCE:
