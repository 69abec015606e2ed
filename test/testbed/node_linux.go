package testbed

import "context"

const mirror = `server = "http://` + registry + `"
[host]`

// nodeFiles are what a user's machine would get from its packages and its administrator.
var nodeFiles = map[string]string{
	"/etc/containerd/config.toml": `version = 2
[plugins."io.containerd.grpc.v1.cri"]
restrict_oom_score_adj = true
disable_apparmor = true
cni.bin_dir = "/usr/lib/cni"
registry.config_path = "/etc/containerd/certs.d"
[plugins."io.containerd.grpc.v1.cri".containerd.runtimes.runc]
runtime_type = "io.containerd.runc.v2"
options.BinaryName = "/etc/containerd/unprivileged-runc"
`,
	"/etc/containerd/certs.d/registry.k8s.io/hosts.toml": mirror,
	"/etc/containerd/certs.d/docker.io/hosts.toml":       mirror,

	// A privileged container has no masked paths. containerd reads the error from log.json.
	"/etc/containerd/unprivileged-runc": `#!/bin/sh
for argument; do
	if [ "$previous" = --bundle ] && ! grep -q '"maskedPaths"' "$argument/config.json"; then
		echo '{"level":"error","msg":"the test bed does not run privileged containers"}' >"$argument/log.json"
		exit 1
	fi
	previous=$argument
done
exec runc "$@"
`,
	// kubeadm and the documentation restart the kubelet through systemctl. kubeletService starts it again.
	"/usr/local/bin/systemctl": `#!/bin/sh
case "$*" in
"restart kubelet") kill "$(cat /run/kubelet.pid)" 2>/dev/null || true ;;
daemon-reload | *" kubelet") ;;
*) echo "Loaded: not-found"; exit 4 ;;
esac
`,
	// There is no systemd, and the memory, swap and disks are the host's.
	"/etc/kubernetes/kubelet.conf.d/testbed.conf": `apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
cgroupDriver: cgroupfs
failCgroupV1: false
failSwapOn: false
protectKernelDefaults: true
oomScoreAdj: 1
evictionHard: {memory.available: "0%", nodefs.available: "0%", imagefs.available: "0%"}
imageGCHighThresholdPercent: 100
`,
}

// kubeletService stands in for the systemd unit in kubeadm's package.
const kubeletService = `while sleep 1; do
	[ -e /var/lib/kubelet/config.yaml ] && . /var/lib/kubelet/kubeadm-flags.env || continue
	kubelet --config /var/lib/kubelet/config.yaml --config-dir /etc/kubernetes/kubelet.conf.d \
		--kubeconfig /etc/kubernetes/kubelet.conf --bootstrap-kubeconfig /etc/kubernetes/bootstrap-kubelet.conf \
		$KUBELET_KUBEADM_ARGS &
	echo $! >/run/kubelet.pid
	wait
done`

// PrepareNode starts containerd and the kubelet's service, so that kubeadm can run.
func (m *Machine) PrepareNode(ctx context.Context) error {
	for path, content := range nodeFiles {
		if err := m.WriteFile(ctx, path, content); err != nil {
			return err
		}
	}
	containerd, err := m.Start("containerd", "mkdir -p /etc/kubernetes/manifests /etc/cni/net.d; containerd")
	if err != nil {
		return err
	}
	if _, err := containerd.Await(ctx, "containerd successfully booted"); err != nil {
		return err
	}
	_, err = m.Start("kubelet", kubeletService)
	return err
}
