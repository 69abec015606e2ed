#!/bin/sh
# Usage: test/focus.sh go test ARGUMENT...
#
# Runs the command, and fails if no test ran. For Go, a misspelled -run pattern is a success.
dir=$(mktemp -d) || exit
trap 'rm -r "$dir"' EXIT
trap 'exit 130' INT TERM
{ "$@" && : >"$dir/passed"; } | tee "$dir/output"
[ -e "$dir/passed" ] || exit 1
if ! grep '^ok' "$dir/output" | grep -qv 'no tests to run'; then
  echo "FOCUS matches no test in these packages." >&2
  exit 1
fi
