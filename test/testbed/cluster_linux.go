package testbed

import (
	"context"
	"encoding/json"
	"fmt"
	"path/filepath"
	"strings"
	"syscall"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"
)

// JoinCommand is a regular expression for the command that kuberow and kubeadm print.
const JoinCommand = `kubeadm join \S+ --token \S+[\s\\]+--discovery-token-ca-cert-hash sha256:[0-9a-f]{64}`

// A Cluster is a control plane on the machine cp.
type Cluster struct {
	*Bed
	Kubeconfig string   // an administrator's, on cp
	Server     *Process // kuberow serve, if Serve started it
	join       string
}

// Run runs a script on cp, with KUBECONFIG set.
func (c *Cluster) Run(ctx context.Context, script string, args ...string) (string, error) {
	cp, err := c.Machine(ctx, "cp")
	if err != nil {
		return "", err
	}
	return cp.Run(ctx, `export KUBECONFIG=$1; shift; `+script, append([]string{c.Kubeconfig}, args...)...)
}

// Serve starts kuberow on cp, or starts it again after it has stopped.
func (c *Cluster) Serve(ctx context.Context, dataDir string, flags ...string) error {
	cp, err := c.Machine(ctx, "cp")
	if err != nil {
		return err
	}
	c.Kubeconfig = filepath.Join(dataDir, "kubeconfig")
	flags = append([]string{"--data-dir", dataDir, "--advertise-address", Addresses["cp"]}, flags...)
	if c.Server, err = cp.Start("kuberow", `kuberow serve --container-runtime none "$@"`, flags...); err != nil {
		return err
	}
	if _, err = c.Server.Await(ctx, "kuberow: ready"); err == nil && c.join == "" {
		c.join, err = c.Server.Await(ctx, JoinCommand)
	}
	return err
}

// kubeadmConfig uses an external etcd, because the flags of kubeadm's own fit only one release.
// The kubelet must create the FlexVolume directory, whose default is in the read-only /usr.
const kubeadmConfig = `apiVersion: kubeadm.k8s.io/v1beta4
kind: ClusterConfiguration
kubernetesVersion: $(kubeadm version -o short)
etcd: {external: {endpoints: ["http://127.0.0.1:2379"]}}
controllerManager: {extraArgs: [{name: flex-volume-plugin-dir, value: /var/lib/flexvolume}]}
networking: {serviceSubnet: 10.96.0.0/16, podSubnet: 10.112.0.0/16}
`

// InitUpstream starts upstream's control plane with kubeadm init, which also makes cp a tainted node.
func (c *Cluster) InitUpstream(ctx context.Context) error {
	cp, err := c.Machine(ctx, "cp")
	if err != nil {
		return err
	}
	if err := cp.PrepareNode(ctx); err != nil {
		return err
	}
	if _, err := cp.Start("etcd", `etcd --data-dir "$1"`, filepath.Join(c.Dir, "etcd")); err != nil {
		return err
	}
	c.Kubeconfig = filepath.Join(c.Dir, "admin.conf")
	if c.join, err = cp.Run(ctx, "cat >kubeadm.yaml <<END\n"+kubeadmConfig+`END
		kubeadm init --config kubeadm.yaml >init.log 2>&1 || { cat init.log; exit 1; }
		cp /etc/kubernetes/admin.conf "$1"
		kubeadm token create --print-join-command --kubeconfig "$1" 2>/dev/null`, c.Kubeconfig); err != nil {
		return err
	}
	return c.StartProxy(ctx, cp)
}

// Join boots workers and runs the control plane's join command on them, in order.
func (c *Cluster) Join(ctx context.Context, workers ...string) error {
	for _, name := range workers {
		if err := c.JoinWith(ctx, name, c.join); err != nil {
			return err
		}
	}
	return nil
}

// JoinWith boots a worker, runs a join command on it, and waits for its Node.
func (c *Cluster) JoinWith(ctx context.Context, worker, command string) error {
	m, err := c.Machine(ctx, worker)
	if err != nil {
		return err
	}
	if err := m.PrepareNode(ctx); err != nil {
		return err
	}
	if err := c.StartProxy(ctx, m); err != nil {
		return err
	}
	if _, err := m.Run(ctx, command); err != nil {
		return err
	}
	// kubeadm returns once the kubelet has its certificate, which can be before the Node exists.
	return Await(ctx, func() error {
		_, err := c.Run(ctx, `kubectl get node "$1"`, worker)
		return err
	})
}

// StartProxy runs the kube-proxy add-on as a process, with the add-on's own configuration and service account. It
// keeps the DaemonSet, whose pods are privileged, off every node. A second call restarts the process.
func (c *Cluster) StartProxy(ctx context.Context, m *Machine) error {
	var out string
	if err := Await(ctx, func() (err error) {
		out, err = c.Run(ctx, `k() { kubectl --namespace kube-system "$@"; }
			k patch daemonset kube-proxy \
				-p '{"spec":{"template":{"spec":{"nodeSelector":{"privileged":"yes"}}}}}' >/dev/null
			k create token kube-proxy --duration 24h; echo
			k get configmap kube-proxy -o json`)
		return err
	}); err != nil {
		return err
	}
	token, object, _ := strings.Cut(out, "\n")
	var files corev1.ConfigMap
	if err := json.Unmarshal([]byte(object), &files); err != nil {
		return fmt.Errorf("read kube-proxy's ConfigMap: %w", err)
	}
	config := map[string]any{}
	if err := yaml.Unmarshal([]byte(files.Data["config.conf"]), &config); err != nil {
		return fmt.Errorf("read kube-proxy's configuration: %w", err)
	}
	config["conntrack"] = map[string]int{"maxPerCore": 0} // the table's size is a setting of the host
	edited, err := json.Marshal(config)
	if err != nil {
		return err
	}
	if m.proxy != nil {
		if err := m.proxy.Stop(ctx, syscall.SIGTERM); err != nil {
			return err
		}
	}
	m.proxy, err = m.Start("kube-proxy", `account=/var/run/secrets/kubernetes.io/serviceaccount
		mkdir -p $account /var/lib/kube-proxy; cd /var/lib/kube-proxy
		printf %s "$1" >$account/token; printf %s "$2" >config.conf; printf %s "$3" >kubeconfig.conf
		until [ -e /var/lib/kubelet/pki/kubelet-client-current.pem ]; do sleep 1; done
		cp /etc/kubernetes/pki/ca.crt $account
		kube-proxy --config config.conf`, token, string(edited), files.Data["kubeconfig.conf"])
	return err
}

// ConnectPods runs examples/nodes/pod-network.sh on every machine, and waits for the nodes and for CoreDNS.
func (c *Cluster) ConnectPods(ctx context.Context) error {
	var ranges string
	if err := Await(ctx, func() (err error) {
		ranges, err = c.Run(ctx, `kubectl get nodes -o jsonpath="$1"`,
			`{range .items[*]}{.status.addresses[?(@.type=="InternalIP")].address}={.spec.podCIDR} {end}`)
		if err == nil && strings.Contains(ranges+" ", "= ") {
			err = fmt.Errorf("a node has no pod range: %s", ranges)
		}
		return err
	}); err != nil {
		return err
	}
	for _, m := range c.machines {
		if _, err := m.Run(ctx, "examples/nodes/pod-network.sh "+ranges); err != nil {
			return err
		}
	}
	_, err := c.Run(ctx, `kubectl wait --for condition=Ready nodes --all --timeout 5m
		kubectl --namespace kube-system rollout status deployment coredns --timeout 5m`)
	return err
}
