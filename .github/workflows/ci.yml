name: ci
on:
  push:
    branches: [main]
  pull_request:
  workflow_call: # release.yml waits for these jobs
concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}
permissions:
  contents: read
jobs:
  linux:
    strategy:
      fail-fast: false
      matrix:
        # Together, these jobs run every step of .ci/steps.sh. A job's steps share a cache.
        include:
          - {name: verify, steps: build static release}
          - {name: test, steps: test units server slow walkthrough pods}
          - {name: end-to-end, steps: compat scripts manual teaching-a teaching-m}
          - {name: clients, steps: clients answers}
          - {name: engines, steps: engines}
          - {name: conformance, steps: conformance}
          - {name: nodes, steps: nodes}
          - {name: race, steps: race fuzz}
          - {name: platforms, steps: platforms}
    name: linux (${{ matrix.name }})
    runs-on: ubuntu-latest
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # make compat, make lint and the crossings read earlier commits
      # Debian unstable keeps no old packages, so this cache pins the engines. The long suites download the newest.
      # They are in an archive because the runner's user cannot restore the files' owners.
      - id: engines
        if: contains(fromJSON('["test", "end-to-end", "engines", "conformance"]'), matrix.name)
        uses: actions/cache/restore@v6
        with:
          path: ~/engines.tar
          key: engines-${{ hashFiles('.ci/engine', '.ci/debian.sh') }}
      - if: steps.engines.outputs.cache-hit == 'true'
        run: sudo tar -x --numeric-owner --xattrs --xattrs-include='*' -f ~/engines.tar -C /var/cache && rm ~/engines.tar
      - uses: ./.github/actions/run
        with:
          arguments: ${{ matrix.steps }}
          cache: ${{ matrix.name }}
      - id: archive
        if: matrix.name == 'engines' && steps.engines.outputs.cache-hit != 'true'
        run: sudo tar -c --numeric-owner --xattrs -f ~/engines.tar -C /var/cache kuberow-engines
      - if: steps.archive.outcome == 'success'
        uses: actions/cache/save@v6
        with:
          path: ~/engines.tar
          key: ${{ steps.engines.outputs.cache-primary-key }}

  # Follows the README as an ordinary user, with the runner's own make and shell. Ubuntu denies it user namespaces.
  # Then it runs the unit tests that make test leaves out.
  newcomer:
    strategy:
      fail-fast: false
      matrix:
        include:
          - {os: macos-latest, skips: .ci/skips-macos}
          - {os: ubuntu-24.04, skips: .ci/skips-ubuntu}
    runs-on: ${{ matrix.os }}
    timeout-minutes: 120
    env:
      EXPECTED_SKIPS: ${{ matrix.skips }}
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-go@v7
        with:
          go-version: 1.27.x
          check-latest: true
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          package-manager-cache: false
      - run: make bin/noskip test GOTEST=bin/noskip
      - uses: mamba-org/setup-micromamba@v3 # for Helm and the older kubectls
      - run: make test-long PART=units GOTEST=bin/noskip
      - run: make test-long PART=slow GOTEST=bin/noskip

  # Builds as docs/install.md says, without make.
  smoke:
    strategy:
      fail-fast: false
      matrix:
        include:
          - {os: macos-latest, binary: bin/kuberow}
          - {os: windows-latest, binary: bin/kuberow.exe}
    runs-on: ${{ matrix.os }}
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-go@v7
        with:
          go-version: 1.27.x
          check-latest: true
      - run: go run ./internal/tools/build
      - run: go test -v -count=1 ./test/smoke ./internal/base/errno ./internal/base/program
        env:
          KUBEROW: ${{ github.workspace }}/${{ matrix.binary }}

  vulnerabilities:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-go@v7
        with:
          go-version: 1.27.x
          check-latest: true
      - run: make vulncheck
