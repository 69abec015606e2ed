package images

var nodeSystem = system("node", ubuntu, "/bin/bash").withTools("curl hexdump ip openssl ping ss wget").
	withTools("conntrack iptables iptables-save ipvsadm nft").
	withTools("aa-status apparmor_parser poweroff reboot shutdown").
	withTools("apt-config apt-mark dpkg-query python3").
	withTools("envsubst gawk jq k kubectl kuberow not-simulated scp ssh")

// Node returns the operating system of a node.
func Node() Image {
	nodeSystem.once.Do(nodeSystem.build)
	return nodeSystem.Image
}
