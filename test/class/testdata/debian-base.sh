#!/usr/bin/env bash
# Usage: debian-base.sh DOCKERFILE OUTPUT
#
# Writes a tar file that stands in for debian:13-slim on an engine with no route out: a minimal Debian 13 whose apt
# cache holds the Dockerfile's packages, not yet installed. Needs root and debootstrap.
set -euo pipefail
read -ra packages < <(sed -n 's/^ARG PACKAGES="\(.*\)"$/\1/p' "$1")
tree=$(mktemp -d)
trap 'rm -rf --one-file-system "$tree"' EXIT
chmod 755 "$tree"

unshare --mount debootstrap --variant=minbase trixie "$tree" >/dev/null
apt-config dump Acquire::Check-Valid-Until Acquire::Check-Date >"$tree/etc/apt/apt.conf.d/machine"
chroot "$tree" apt-get clean
chroot "$tree" apt-get -qq update
chroot "$tree" apt-get -qq install --download-only --no-install-recommends "${packages[@]}"
# Without a network, apt-get update warns and keeps these lists.
echo 'Acquire::Retries "0";' >"$tree/etc/apt/apt.conf.d/offline"

mkdir -p "$(dirname "$2")"
tar -C "$tree" --exclude './dev/*' --exclude './usr/share/doc/*' --exclude './usr/share/locale/*' -cf "$2.part" .
mv "$2.part" "$2"
