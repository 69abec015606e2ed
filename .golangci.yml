# make lint applies this to the files that were added after LINT_BASELINE in the Makefile.
version: "2"
run:
  # make vet reads this line too. It omits e2e, whose one file only links upstream's tests in a nested module.
  build-tags: [class, compat, drills, engine, guest, image, nodes]
linters:
  default: standard
  enable:
    - bodyclose # a response body that is left open
    - errorlint # an error compared or wrapped so that its cause is lost
    - gocheckcompilerdirectives # a mistyped //go: line, which Go ignores
    - misspell
    - nilerr # a failure that is returned as success
    - nilnesserr # an earlier, nil error returned in place of the one that was checked
    - rowserrcheck # a query that failed midway, and is taken for complete
    - sqlclosecheck # rows or a statement that are left open
  exclusions:
    presets: [std-error-handling]
    rules:
      # Test helpers close bodies and rows in t.Cleanup or for their callers, which these linters cannot follow.
      - path: _test\.go$
        linters: [bodyclose, rowserrcheck, sqlclosecheck]
      # A receive that only waits, on a channel of errors.
      - source: ^\s*(case )?<-\w+:?$
        linters: [errcheck]
      # The API still has its deprecated fields, so kuberow must read them.
      - text: ^SA1019. \(k8s\.io/api/core/v1\.(Volume|PodSpec|ServiceSpec)\)\.
        linters: [staticcheck]
issues:
  max-issues-per-linter: 0
  max-same-issues: 0
