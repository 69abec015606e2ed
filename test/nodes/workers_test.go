//go:build nodes && linux

package nodes

import (
	"strings"
	"syscall"
	"testing"

	"kuberow/test/e2e"
)

// TestWorkers checks what a user expects from real nodes, after the printed join command and the documented add-ons.
func TestWorkers(t *testing.T) {
	c := startCluster(t)
	c.read("nodes.md").follow("Pod network", "Storage")
	c.apply("checks.yaml")
	c.apply("volumes.yaml")
	c.run(allReady)
	pod, address, _ := strings.Cut(c.run("kubectl get pods -l app=web --field-selector spec.nodeName=w2 "+
		"-o jsonpath='{.items[0].metadata.name} {.items[0].status.podIP}'"), " ")

	const get, account = "curl -fsS -m 10 ", "/var/run/secrets/kubernetes.io/serviceaccount"
	const fetch, api = "kubectl exec client -- " + get, "kubectl get --raw /api/v1/"
	for _, check := range []struct{ name, script, want string }{
		{"nodes are Ready", "kubectl get nodes --no-headers", `^w1 +Ready .*\nw2 +Ready `},
		{"a Deployment runs", "kubectl get deployment web", `web +2/2 `},
		{"pod to pod across nodes", fetch + address + ":8080/hostname", pod},
		{"DNS and ClusterIP", fetch + "web.default.svc.cluster.local/hostname", pod},
		{"NodePort", get + "w1:30080/hostname", pod},
		{"the kubernetes Service", fetch + "--cacert " + account + "/ca.crt https://kubernetes.default.svc/apis " +
			`-H "Authorization: Bearer $(kubectl exec client -- cat ` + account + `/token)"`, "APIGroupList"},
		{"a Secret volume", "kubectl exec client -- cat /secret/key", "^value$"},
		{"a hostPath PersistentVolume", "kubectl exec writer -- touch /static/file", "^$"},
		{"a claim of the default class", "kubectl exec writer -- touch /dynamic/file", "^$"},
		{"logs", "kubectl logs " + pod, "^started$"},
		{"exec", "kubectl exec " + pod + " -- hostname", "^" + pod + "$"},
		{"port-forward", "kubectl port-forward " + pod + " 18080:8080 >&2 & trap 'kill $!' EXIT; " +
			get + "--retry 5 --retry-connrefused 127.0.0.1:18080/hostname", "(?m)^" + pod + "$"},
		{"pod proxy", api + "namespaces/default/pods/" + pod + ":8080/proxy/hostname", "^" + pod + "$"},
		{"Service proxy", api + "namespaces/default/services/web/proxy/hostname", "^web-"},
		{"node proxy", api + "nodes/w1/proxy/healthz", "^ok$"},
		{"top", "kubectl top node; kubectl top pod client", `(?s)w1 +\d+m .*w2 +\d+m .*client +\d+m `},
	} {
		t.Run(check.name, func(t *testing.T) { cluster{c.Cluster, t}.await(check.script, check.want) })
	}
	for _, check := range []struct {
		name string
		run  func(cluster)
	}{
		{"a static pod", staticPod}, {"restart", restartServer}, {"drain", drain},
		{"the test bed rejects privileged containers", privileged},
	} {
		t.Run(check.name, func(t *testing.T) { check.run(cluster{c.Cluster, t}) })
	}
	c.run("kuberow check")
}

func staticPod(c cluster) {
	const path = "/etc/kubernetes/manifests/static.json"
	w1 := c.machine("w1")
	e2e.Must(c.t, w1.WriteFile(c.t.Context(), path, `{"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "static"},
		"spec": {"terminationGracePeriodSeconds": 1, "containers": [{"name": "web", "image": "nginx:1"}]}}`))
	c.await("kubectl get pod static-w1", "Running")
	_, err := w1.Run(c.t.Context(), "rm "+path)
	e2e.Must(c.t, err)
	c.run("kubectl wait --for delete pod/static-w1 --timeout 5m")
}

// privileged checks the test bed's guard. The command does not exist, so nothing would run even without the guard.
func privileged(c cluster) {
	c.run("kubectl run privileged --image busybox:1.37 --restart Never --privileged --command -- /missing")
	c.await("kubectl get pod privileged -o jsonpath={.status.containerStatuses}", "does not run privileged containers")
}

// restartServer kills the only member while a client writes.
func restartServer(c cluster) {
	before := c.containers()
	checkWrites := c.startWriter("192.0.2.1")
	e2e.Must(c.t, c.Server.Stop(c.t.Context(), syscall.SIGKILL))
	e2e.Must(c.t, c.Serve(c.t.Context(), "/root/.kuberow"))
	checkWrites()
	c.wantContainers(before)
}

func drain(c cluster) {
	c.run(`kubectl drain w2 --ignore-daemonsets --timeout 5m; kubectl rollout status deployment web --timeout 5m`)
	c.await("kubectl get pods -l app=web -o jsonpath='{.items[*].spec.nodeName}'", "^w1 w1$")
}
