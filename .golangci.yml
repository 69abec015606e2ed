# make lint applies this to the files that were added after LINT_BASELINE in the Makefile.
version: "2"
run:
  build-tags: [compat, nodes]
linters:
  default: standard
  enable: [errorlint, misspell]
  exclusions:
    presets: [std-error-handling]
issues:
  max-issues-per-linter: 0
  max-same-issues: 0
