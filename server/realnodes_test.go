package server

import (
	"crypto/sha256"
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/spf13/pflag"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/util/cert"
	"k8s.io/cluster-bootstrap/token/jws"

	"kuberow/server/datadir"
)

// advertised makes a server accept workers while it stays on loopback. Nothing connects to the address.
const advertised = " --bind-address=127.0.0.1 --advertise-address=192.0.2.1 "

func configWith(t *testing.T, dir, flags string) Config {
	t.Helper()
	config := testConfig(dir)
	config.ContainerRuntime = "auto"
	f := pflag.NewFlagSet("serve", pflag.ContinueOnError)
	config.AddFlags(f)
	must(t, f.Parse(strings.Fields(flags)))
	return config
}

func startWith(t *testing.T, dir, flags string) *Cluster {
	t.Helper()
	return mustStart(t, configWith(t, dir, flags))
}

func (a rawAPI) remove(path string) {
	a.t.Helper()
	must(a.t, a.Delete().AbsPath(path).Param("gracePeriodSeconds", "0").Do(a.t.Context()).Error())
}

func TestAClusterKeepsItsKindOfNode(t *testing.T) {
	t.Chdir(t.TempDir())
	t.Setenv("DOCKER_HOST", noEngine)
	must(t, startWith(t, "virtual", "").Stop())
	must(t, startWith(t, "real", "--container-runtime=none --cluster-cidr=10.7.0.0/20 --node-cidr-mask-size=26").Stop())
	for flags, want := range map[string]string{
		"virtual --container-runtime=none":             "has virtual nodes",
		"virtual --kubelet-timeout=1s":                 "requires real nodes",
		"real --container-runtime=simulated":           "has real nodes",
		"real --nodes=2":                               "has no virtual ones",
		"real --zones=a":                               "applies to virtual nodes",
		"real --clock=2030-01-01T00:00:00Z":            "keep their own time",
		"real --controllers=kubelet":                   "unknown controller",
		"real --advertise-address=example.com":         "need an IPv4 address",
		"real --advertise-address=192.0.2.254":         "not an address of this machine",
		"real --node-cidr-mask-size=16":                "must be from 20",
		"real --control-plane-endpoint=https://a":      "without a scheme",
		"real --image-repository=https://a":            "must have the form",
		"real --kubelet-client-key=k":                  "must be used together",
		"real --kubelet-certificate-authority=missing": "read --kubelet-certificate-authority",
		"real --kubelet-preferred-address-types=IP":    "must list some of",

		"new --container-runtime=none --deterministic=1": "requires simulated pods",
	} {
		dir, flags, _ := strings.Cut(flags, " ")
		wantRejected(t, want, func() error { return Check(t.Context(), configWith(t, dir, flags)) })
	}
	c := startWith(t, "real", "--controllers=*")
	api := rawAPIOf(t, c)
	api.addWorker("w", 1)
	api.await("/api/v1/nodes/w", `"podCIDR":"10.7.0.0/26"`)
	api.await("/api/v1/nodes/node-1", "NotFound")
	must(t, c.Stop())

	must(t, datadir.Fork(t.Context(), "real", "fork", 0))
	wantRejected(t, "is a fork of a cluster with real nodes: imported objects name foreign machines", func() error {
		return Check(t.Context(), configWith(t, "fork", "--container-runtime=none"))
	})
	fork := startWith(t, "fork", "--controllers=*")
	rawAPIOf(t, fork).await("/api/v1/nodes/w", "KubeletReady")
	if ready := fork.Ready(); !strings.Contains(ready, "a fork of a cluster with real nodes") {
		t.Errorf("the fork's ready line is %q", ready)
	}
}

func TestWorkersCanReadWhatKubeadmNeeds(t *testing.T) {
	t.Parallel()
	const clusterInfo = "/api/v1/namespaces/kube-public/configmaps/cluster-info"
	const system = "/api/v1/namespaces/kube-system"
	const proxy = "/apis/apps/v1/namespaces/kube-system/daemonsets/kube-proxy"
	dir := t.TempDir()
	c := startWith(t, dir, "--container-runtime=none --controllers=*,-coredns-addon"+advertised)
	api := rawAPIOf(t, c)
	for id, expiration := range map[string]string{"aaaaaa": "2099-01-01T00:00:00Z", "bbbbbb": "2020-01-01T00:00:00Z"} {
		api.create(system+"/secrets", fmt.Sprintf(`{metadata: {name: bootstrap-token-%s},
  type: bootstrap.kubernetes.io/token, stringData: {token-id: %[1]s, token-secret: 0123456789abcdef, expiration: %q,
  usage-bootstrap-signing: "true", usage-bootstrap-authentication: "true",
  auth-extra-groups: "system:bootstrappers:kubeadm:default-node-token"}}`, id, expiration))
	}
	api.await(system+"/secrets/bootstrap-token-bbbbbb", "NotFound")
	api.await(clusterInfo, "jws-kubeconfig-aaaaaa")
	api.await("/apis/rbac.authorization.k8s.io/v1/clusterrolebindings/kubeadm:node-proxier", "roleRef")
	api.await(system+"/services/kube-dns", "NotFound")
	info, err := clientOf(t, c).CoreV1().ConfigMaps("kube-public").Get(t.Context(), "cluster-info", metav1.GetOptions{})
	must(t, err)
	signature := info.Data["jws-kubeconfig-aaaaaa"]
	kubeconfig := info.Data["kubeconfig"]
	if len(info.Data) != 2 || !jws.DetachedTokenIsValid(signature, kubeconfig, "aaaaaa", "0123456789abcdef") {
		t.Errorf("cluster-info lacks exactly one valid signature: %v", info.Data)
	}

	admin, _ := target(t, c, "")
	for path, want := range map[string][2]int{ // without and with the token
		clusterInfo: {200, 403}, "/api/v1/namespaces/kube-public/configmaps": {403, 403}, "/api": {403, 200},
		system + "/configmaps/kubeadm-config": {403, 200}, system + "/configmaps/kubelet-config": {403, 200},
		system + "/configmaps/kube-proxy": {403, 200}, system + "/secrets/bootstrap-token-aaaaaa": {403, 403},
		"/api/v1/nodes/w": {403, 404}, "/api/v1/pods": {403, 403},
	} {
		for i, token := range []string{"", "aaaaaa.0123456789abcdef"} {
			config := rest.AnonymousClientConfig(admin)
			config.BearerToken = token
			var code int
			kubernetes.NewForConfigOrDie(config).RESTClient().Get().AbsPath(path).Do(t.Context()).StatusCode(&code)
			if code != want[i] {
				t.Errorf("GET %s with the token %q: got %d, want %d", path, token, code, want[i])
			}
		}
	}

	api.remove(proxy)
	api.patch(system+"/configmaps/kubelet-config", `{"data": {"kubelet": "edited"}}`)
	must(t, c.Stop())
	c = startWith(t, dir, "--controllers=* --control-plane-endpoint=api.test:443"+advertised)
	api = rawAPIOf(t, c)
	api.await(clusterInfo, "https://api.test:443")
	api.await(system+"/configmaps/kube-proxy", "https://api.test:443")
	api.await("/apis/apps/v1/namespaces/kube-system/deployments/coredns", "registry.k8s.io/coredns/coredns:v1.15.0")
	api.await(system+"/configmaps/kubelet-config", "edited")
	api.await(proxy, "NotFound")

	certs, err := cert.CertsFromFile(filepath.Join(dir, "pki", "apiserver.crt"))
	must(t, err)
	for _, name := range []string{"api.test", "192.0.2.1", "10.96.0.1"} {
		must(t, certs[0].VerifyHostname(name))
	}
}

func TestAVolumeMovesOnlyAfterItIsUnmounted(t *testing.T) {
	t.Parallel()
	const pods, unique = "/api/v1/namespaces/default/pods", "kubernetes.io/csi/disk.test^1"
	c := startWith(t, t.TempDir(), "--container-runtime=none --controllers=attachdetach,persistentvolume-binder")
	api := rawAPIOf(t, c)
	api.create("/api/v1/namespaces/default/serviceaccounts", `{metadata: {name: default}}`)
	api.create("/api/v1/persistentvolumes", `{metadata: {name: disk}, spec: {accessModes: [ReadWriteOnce],
  capacity: {storage: 1Mi}, csi: {driver: disk.test, volumeHandle: "1"}}}`)
	api.create("/api/v1/namespaces/default/persistentvolumeclaims",
		`{metadata: {name: disk}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}}`)
	runOn := func(node string) (attachment string) {
		api.addWorker(node, 1)
		api.create(pods, fmt.Sprintf(`{metadata: {name: %s}, spec: {nodeName: %[1]s, containers: [{name: c, image: db}],
  volumes: [{name: v, persistentVolumeClaim: {claimName: disk}}]}}`, node))
		return fmt.Sprintf("/apis/storage.k8s.io/v1/volumeattachments/csi-%x", sha256.Sum256([]byte("1disk.test"+node)))
	}
	first := runOn("a")
	api.await(first, `"attacher":"disk.test"`)
	api.patch(first+"/status", `{"status": {"attached": true}}`)
	api.await("/api/v1/nodes/a", `"volumesAttached":[{"name":"`+unique)
	api.patch("/api/v1/nodes/a/status", `{"status": {"volumesInUse": ["`+unique+`"]}}`)

	api.remove(pods + "/a")
	second := runOn("b")
	api.await("/api/v1/namespaces/default/events", "it is still attached to node a")
	api.await(second, "NotFound")
	api.patch("/api/v1/nodes/a/status", `{"status": {"volumesInUse": null}}`)
	api.await(second, `"nodeName":"b"`)
	api.await(first, "NotFound")
	node, err := clientOf(t, c).CoreV1().Nodes().Get(t.Context(), "a", metav1.GetOptions{})
	if err != nil || len(node.Status.VolumesAttached) > 0 {
		t.Errorf("the first node still lists the volume: %v, %v", node.Status.VolumesAttached, err)
	}
}

func TestHeartbeatsDoNotShortenTheHistory(t *testing.T) {
	t.Parallel()
	const leases = "/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases"
	c := startWith(t, t.TempDir(), "--container-runtime=none --retain-revisions=20")
	api := rawAPIOf(t, c)
	api.create("/api/v1/namespaces/default/configmaps", `{metadata: {name: mine}, data: {a: old}}`)
	created := c.store.Revision()
	api.patch("/api/v1/namespaces/default/configmaps/mine", `{"data": {"a": "new"}}`)
	api.create(leases, `{metadata: {name: w}}`)
	for i := range 150 {
		api.patch(leases+"/w", fmt.Sprintf(`{"spec": {"leaseTransitions": %d}}`, i))
	}
	must(t, c.member.node.KeepHouse(t.Context()))
	var was string
	var rows int
	must(t, c.Database().QueryRow(`SELECT was, (SELECT count(*) FROM history WHERE object GLOB 'leases/*/w')
		FROM changes WHERE object = 'configmaps/default/mine'`).Scan(&was, &rows))
	if was != "old" || rows > 70 {
		t.Errorf("the old value is %q, and %d heartbeats are left", was, rows)
	}
	if m, err := datadir.MomentOf(t.Context(), c.Database(), fmt.Sprint(created)); err != nil || m.Revision != created {
		t.Errorf("revision %d is not in the history: %v, %v", created, m, err)
	}
}
