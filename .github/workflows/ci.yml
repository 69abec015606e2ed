name: ci
on: [push, pull_request]
permissions:
  contents: read
jobs:
  linux:
    strategy:
      fail-fast: false
      matrix:
        stage: [verify, test, clients, engines, conformance, race, platforms]
    runs-on: ubuntu-latest
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0 # make compat and make lint compare with earlier commits
      - uses: actions/setup-go@v5
        with:
          go-version-file: go.mod
      - uses: mamba-org/setup-micromamba@v2
      - run: sudo env "PATH=$PATH" CI=true bash .ci/run ${{ matrix.stage }}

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
      - uses: actions/checkout@v4
      - uses: actions/setup-go@v5
        with:
          go-version-file: go.mod
      - run: go run ./internal/tools/build
      - run: go test -v -count=1 ./golden/internal/smoke ./internal/base/errno ./internal/base/program
        env:
          KUBEROW: ${{ github.workspace }}/${{ matrix.binary }}

  vulnerabilities:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-go@v5
        with:
          go-version-file: go.mod
      - run: make vulncheck
