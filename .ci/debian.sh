# shellcheck shell=bash
# The cache of downloads that .ci/engine and .ci/guest share. Its tree is Debian 13 with Docker and Podman.

cache=${KUBEROW_ENGINES:-/var/cache/kuberow-engines}
# shellcheck disable=SC2034 # the scripts use it
tree=$cache/tree

# cached NAME calls install_NAME with an empty directory, unless an earlier call has finished.
cached() {
  local dir=$cache/$1
  [ ! -e "$dir.ready" ] || return 0
  [ "$(id -u)" = 0 ] || { echo "installing $1 in $cache needs root" >&2; exit 1; }
  mkdir -p "$cache"
  (
    flock 9
    [ ! -e "$dir.ready" ] || exit 0
    echo "installing $1 in $cache"
    rm -rf --one-file-system "$dir"
    mkdir -m 755 "$dir"
    "install_$1" "$dir"
    touch "$dir.ready"
  ) 9>"$dir.lock" >&2
}

# apt_in TREE ARGUMENT... runs apt-get in a tree, and prints its output only if it fails.
apt_in() {
  local output
  output=$(DEBIAN_FRONTEND=noninteractive LC_ALL=C.UTF-8 chroot "$1" apt-get -y -qq --no-install-recommends \
    -o Dpkg::Options::=--force-unsafe-io -o Dpkg::Options::=--force-confold "${@:2}" 2>&1) && return
  tail -30 <<<"$output" >&2
  return 1
}
