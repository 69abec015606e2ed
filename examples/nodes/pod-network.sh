#!/bin/sh
# Usage: pod-network.sh ADDRESS=RANGE...
#
# Connects the pods of machines that share a subnet, with the CNI project's reference plugins. Each argument is a
# node's address and its pod range. Run it as root on every machine, and again after a reboot or when a node joins.
set -eu
for node in "${@:?usage: pod-network.sh ADDRESS=RANGE...}"; do
	case $node in
	*.*=*.*/*) ;;
	*) echo "pod-network.sh: $node is not ADDRESS=RANGE, such as 192.0.2.11=10.112.0.0/24" >&2; exit 2 ;;
	esac
done

own=
for node; do
	address=${node%=*} range=${node#*=}
	if [ "$(ip -o address show to "$address")" ]; then
		own=$range
	else
		ip route replace "$range" via "$address"
	fi
done
[ "$own" ] || exit 0 # this machine is not a node

# Pods keep their addresses inside the cluster, and use the node's address outside it.
iptables -t nat -F POD-NETWORK 2>/dev/null || {
	iptables -t nat -N POD-NETWORK
	iptables -t nat -A POSTROUTING -s "$own" -j POD-NETWORK
}
for node; do iptables -t nat -A POD-NETWORK -d "${node#*=}" -j RETURN; done
iptables -t nat -A POD-NETWORK -j MASQUERADE

# ptp gives each pod a veth pair, host-local picks its address, and portmap implements hostPort.
mkdir -p /etc/cni/net.d
cat >/etc/cni/net.d/10-pod-network.conflist <<END
{
  "cniVersion": "1.0.0",
  "name": "pod-network",
  "plugins": [
    {"type": "ptp", "ipam": {"type": "host-local", "subnet": "$own", "routes": [{"dst": "0.0.0.0/0"}]}},
    {"type": "portmap", "capabilities": {"portMappings": true}}
  ]
}
END
