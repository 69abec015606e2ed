#!/bin/bash
# Debian's BusyBox crashes on wget -T, so this wrapper applies the timeout.
seconds=0 args=()
while (($#)); do
  case $1 in
    -T | --timeout) seconds=$2; shift ;;
    --timeout=*) seconds=${1#*=} ;;
    -T*) seconds=${1#-T} ;;
    *) args+=("$1") ;;
  esac
  shift
done
timeout "$seconds" busybox wget "${args[@]}" && exit
(($? != 124)) || echo 'wget: download timed out' >&2
exit 1
