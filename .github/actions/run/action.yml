name: run
description: Runs .ci/run as root, with Go's caches.
inputs:
  arguments:
    description: The arguments of .ci/run
    required: true
  cache:
    description: The job whose cache to use. A make target does not save it, because a repository's cache space is limited.
    required: true
runs:
  using: composite
  steps:
    - id: go
      uses: actions/setup-go@v7
      with:
        go-version: 1.27.x
        check-latest: true
        cache: false # it has one key for all jobs
    - uses: actions/setup-node@v7
      with:
        node-version: 26
    - uses: mamba-org/setup-micromamba@v3
    - id: cache
      uses: actions/cache/restore@v6
      with:
        path: ~/ci-cache
        key: go-${{ steps.go.outputs.go-version }}-${{ inputs.cache }}-${{ hashFiles('**/go.sum') }}
        restore-keys: go-${{ steps.go.outputs.go-version }}-${{ inputs.cache }}-
    - shell: bash # Ubuntu 24.04 allows only root a user namespace, and a test that needs one as another user would skip
      run: sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
    - shell: bash
      env:
        ARGUMENTS: ${{ inputs.arguments }}
      run: |
        cache=$HOME/ci-cache
        read -ra arguments <<<"$ARGUMENTS"
        sudo env "PATH=$PATH" CI=true "GOCACHE=$cache/build" "GOMODCACHE=$cache/modules" \
          "GOLANGCI_LINT_CACHE=$cache/lint" bash .ci/run "${arguments[@]}"
        sudo chown -R "$USER" "$cache"
    - if: ${{ !startsWith(inputs.arguments, 'make ') && steps.cache.outputs.cache-hit != 'true' }}
      uses: actions/cache/save@v6
      with:
        path: ~/ci-cache
        key: ${{ steps.cache.outputs.cache-primary-key }}
