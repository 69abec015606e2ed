//go:build nodes && linux

package nodes

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"kuberow/test/e2e"
	"kuberow/test/testbed"
)

// TestLeaderLoss kills the leader of three members. Workers reach them through a name with three addresses.
func TestLeaderLoss(t *testing.T) {
	c := newCluster(t)
	ctx := t.Context()
	e2e.Must(t, c.Serve(ctx, "/root/.kuberow",
		"--name=cp", "--listen-peer-urls=https://192.0.2.1:2380", "--control-plane-endpoint=api"))
	members := map[string]*testbed.Process{"cp": c.Server}
	for _, name := range []string{"cp2", "cp3"} {
		address := testbed.Addresses[name]
		printed := c.run("kuberow member add $1 https://$2:2380", name, address)
		command := regexp.MustCompile(`kuberow serve .*`).FindString(printed)
		p, err := c.machine(name).Start("kuberow", command+" --advertise-address "+address)
		e2e.Must(t, err)
		_, err = p.Await(ctx, "kuberow: ready")
		e2e.Must(t, err)
		members[name] = p
	}
	e2e.Must(t, c.Join(ctx, "w1", "w2"))
	e2e.Must(t, c.ConnectPods(ctx))
	c.apply("checks.yaml")
	c.run(allReady)

	const endpoints = "kubectl get endpointslice kubernetes -o jsonpath='{.endpoints[*].addresses[0]}'"
	c.await(endpoints, `^192.0.2.1 192.0.2.2 192.0.2.3$`)
	for name := range members {
		kubectl := "kubectl --server https://" + testbed.Addresses[name] + ":6443 "
		c.await(kubectl+"logs deployment/web", "started$")
		c.await(kubectl+"exec client -- hostname", "^client$")
	}

	c.await("kuberow member list | grep -c follower", "^2$")
	leader := strings.Fields(c.run("kuberow member list | grep -w leader"))[1]
	c.run(`sed 's|server: .*|server: https://api:6443|' $KUBECONFIG >any-member`)
	c.Kubeconfig = "/root/any-member"
	before := c.containers()
	checkWrites := c.startWriter("api")
	e2e.Must(t, members[leader].Stop(ctx, syscall.SIGKILL))
	killed := time.Now()
	checkWrites()

	c.await(endpoints, `^\S+ \S+$`)
	c.await("kubectl exec client -- curl -fsS -m 10 web/hostname", "^web-")
	// Outlast the grace period, after which a new leader that misread the Leases would mark the nodes NotReady.
	c.await(fmt.Sprintf(`renewed=$(kubectl get lease w1 -n kube-node-lease -o jsonpath={.spec.renewTime})
		[ $(date -d $renewed +%%s) -gt %d ]`, killed.Add(time.Minute).Unix()), "")
	c.await("kubectl get events --field-selector reason=NodeNotReady -o name", "^$")
	c.wantContainers(before)
}

// writer creates ConfigMaps on the server $1, and prints the name of each that was acknowledged.
const writer = `cd .kuberow/pki
for i in $(seq 100000); do
	curl -fs -m 10 -o /dev/null --cacert ca.crt --cert admin.crt --key admin.key -H 'Content-Type: application/json' \
		https://$1:6443/api/v1/namespaces/default/configmaps -d '{"metadata": {"name": "write-'$i'"}}' &&
		echo configmap/write-$i || sleep 0.5
done`

// startWriter returns once some writes have been acknowledged. check waits for more, and then looks for all of them.
func (c cluster) startWriter(server string) (check func()) {
	ctx := c.t.Context()
	p, err := c.machine("cp").Start("writer", writer, server)
	e2e.Must(c.t, err)
	acknowledged := func() []string {
		out, err := p.Output()
		e2e.Must(c.t, err)
		return strings.Fields(out)
	}
	awaitMore := func() {
		want := len(acknowledged()) + 10
		e2e.Must(c.t, testbed.Await(ctx, func() error {
			if n := len(acknowledged()); n < want {
				return fmt.Errorf("%d writes were acknowledged, want %d", n, want)
			}
			return nil
		}))
	}
	awaitMore()
	return func() {
		awaitMore()
		e2e.Must(c.t, p.Stop(ctx, syscall.SIGKILL))
		stored := strings.Fields(c.run("kubectl get configmaps -o name"))
		for _, name := range acknowledged() {
			if !slices.Contains(stored, name) {
				c.t.Errorf("%s was acknowledged, but is lost", name)
			}
		}
		c.t.Logf("%d writes were acknowledged", len(acknowledged()))
	}
}
