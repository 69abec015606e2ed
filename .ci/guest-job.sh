#!/usr/bin/env bash
# What make guest runs in the guest of .ci/guest. The Makefile puts the programs and their test data next to it.
set -u
[ -e /etc/kuberow-guest ] || { echo "this script changes the machine, so it runs only in the guest" >&2 && exit 2; }
export KUBEROW=/job/kuberow KUBECTL=/job/kubectl KUBEROW_E2E=1 KUBEROW_REQUIRE_DOCKER=1 KUBEROW_REQUIRE_NODE=1

# suite NAME TEST COMMAND... runs one test of a program.
suite() {
  echo "suite: $1"
  ./describe && "${@:3}" -test.run "^$2\$" -test.v -test.timeout 1h && return
  journalctl --no-pager --lines 40
  status=1
}

as_student() { setpriv --reuid student --regid student --init-groups "$@"; }

# As dockerd-rootless-setuptool.sh does, this runs the engine under the user's systemd, which delegates cgroups.
rootless() {
  local -x HOME=/home/student XDG_RUNTIME_DIR=/run/user/1000 DOCKER_HOST=unix:///run/user/1000/docker.sock
  # The engine has another 127.0.0.1, so the registry gets a second address on the loopback interface.
  local -x KUBEROW_REGISTRY=192.0.2.1:5000
  ip address add 192.0.2.1/32 dev lo
  modprobe -a overlay bridge veth nf_tables
  systemctl start user@1000
  as_student systemd-run --user --quiet --unit docker -p Type=notify -p NotifyAccess=all -p Delegate=yes \
    -p TimeoutSec=900 /usr/share/docker.io/contrib/dockerd-rootless.sh --insecure-registry $KUBEROW_REGISTRY
  suite "Limits, OOM kill, NetworkPolicy" TestGuestRootless as_student ./pods.test
  systemctl stop user@1000
}

rootful() {
  local -x KUBEROW_REGISTRY=127.0.0.1:5000
  echo '{"registry-mirrors": ["http://127.0.0.1:5000"]}' | install -D -m 644 /dev/stdin /etc/docker/daemon.json
  systemctl start docker
  suite "Quick start, limits, OOM kill, AppArmor, privileged pod, engine restart" TestGuest ./pods.test
  suite "A class of one student" TestOneStudent ./class.test
}

status=0
rootless
rootful
exit $status
