#!/usr/bin/env bash
# Usage: test/bench-build.sh -released COMMIT [-head COMMIT] [-keep NEW_DIRECTORY] [-together]
#
# Times a first make build and make test in two commits, each with an empty build cache.
# -together runs both at once, so that other load affects both alike.
set -euo pipefail
usage() { sed -n '2s/^# //p' "$0" >&2 && exit 2; }
released='' head=HEAD keep='' together=false
while [ $# -gt 0 ]; do
  case $1 in
  -*=*) set -- "${1%%=*}" "${1#*=}" "${@:2}" ;;
  -released | -head | -keep) declare "${1#-}=${2:-}" && shift 2 || usage ;;
  -together) together=true && shift ;;
  *) usage ;;
  esac
done
[ -n "$released" ] || usage
dir=${keep:-$(mktemp -d)}
if [ -n "$keep" ]; then mkdir "$dir"; else trap 'wait; rm -rf "$dir"' EXIT; fi
unset MAKEFLAGS MAKELEVEL GOFLAGS GCFLAGS AGENT_ARCHS GOTEST PKG FOCUS # the defaults are what is measured

# measure NAME COMMIT
measure() (
  mkdir -p "$dir/$1/src"
  git archive "$2" | tar -x -C "$dir/$1/src"
  cd "$dir/$1"
  go -C src mod download
  for target in build test; do
    TIMEFORMAT="$2: make $target took %0R s; CPU: %0U s user, %0S s system"
    time GOCACHE=$PWD/cache make -C src $target >$target.log 2>&1 || { cat $target.log && exit 1; }
  done
)

if $together; then measure released "$released" & else measure released "$released"; fi
measure head "$head"
if $together; then wait $!; fi
