//go:build nodes && linux

package nodes

import (
	"strings"
	"testing"

	"kuberow/test/e2e"
	"kuberow/test/images"
)

func TestFromScratch(t *testing.T) {
	newCluster(t).read("from-scratch.md").follow()
}

// migrate moves the running cluster's objects to upstream's control plane.
func (c cluster) migrate() *reader {
	e2e.Must(c.t, c.machine("cp").PrepareNode(c.t.Context()))
	r := c.read("migration.md")
	// The etcd of both Debian and conda-forge is older than kubeadm accepts.
	r.page = strings.Replace(r.page, "--skip-phases", "--ignore-preflight-errors ExternalEtcdVersion --skip-phases", 1)
	r.running["cp kuberow"] = c.Server
	r.follow("Exporting the objects", "Starting the control plane")
	return r
}

func TestMigrationFromRealNodes(t *testing.T) {
	c := startCluster(t, images.ControlPlane(*tools)...)
	e2e.Must(t, c.ConnectPods(t.Context()))
	c.run("kubectl apply -f examples/web.yaml; kubectl rollout status deployment web --timeout 5m")
	before := c.containers()
	token := c.run("kubectl create token default")

	r := c.migrate()
	r.follow("Keeping real nodes")
	for _, name := range []string{"cp", "w1", "w2"} { // the page restarts the DaemonSet
		e2e.Must(t, c.StartProxy(t.Context(), c.machine(name)))
	}
	e2e.Must(t, c.ConnectPods(t.Context()))
	r.follow("Checking the result")
	c.wantContainers(before)
	c.await(`curl -s --cacert .kuberow/pki/ca.crt -H "Authorization: Bearer `+token+`" https://192.0.2.1:6443/api`,
		"APIVersions")
}

func TestMigrationFromVirtualNodes(t *testing.T) {
	c := newCluster(t, images.ControlPlane(*tools)...)
	var err error
	c.Server, err = c.machine("cp").Start("kuberow", "kuberow serve --container-runtime simulated")
	e2e.Must(t, err)
	c.apply("virtual.yaml")
	c.run("kubectl apply -f examples/web.yaml; kubectl rollout status statefulset db --timeout 5m")
	const addresses = `kubectl get service/outside ingress/outside -o jsonpath='{.items[*].status.loadBalancer}'`
	c.await(addresses, `ingress.*ingress`)
	const identities = `kubectl get deployments,replicasets,services -o jsonpath='{.items[*].metadata.uid}'`
	before := c.run(identities)

	r := c.migrate()
	r.follow("Adding real nodes")
	e2e.Must(t, c.StartProxy(t.Context(), c.machine("cp")))
	e2e.Must(t, c.ConnectPods(t.Context()))
	c.read("nodes.md").follow("Storage")
	r.follow("Checking the result")
	c.await(identities, "^"+before+"$")
	c.await(addresses, `^\{\} \{\}$`)
	c.await("kubectl exec db-0 -- touch /data/file", "^$")
	c.await("kubectl get persistentvolumes -o jsonpath='{.items[*].spec.storageClassName}'", "^host-path$")
	c.run("kubectl delete service outside --timeout 5m") // no finalizer of kuberow's is left
}
