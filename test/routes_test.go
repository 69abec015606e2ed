package test

import (
	"encoding/pem"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"kuberow/test/e2e"
)

// routes are commands that do not simply follow KUBECONFIG.
var routes = []string{
	`kubectl --kubeconfig ~/.kube/config get --raw /api`,
	`kubectl --kubeconfig "${KUBE_CONFIG_PATH:-${KUBE_CONFIG_PATHS:?}}" get --raw /api`,
	`env -u KUBECONFIG helm list`,
	`/usr/bin/python3 client.py`,
}

const routesClient = `
import os
from kubernetes import client, config
if "KUBERNETES_SERVICE_HOST" in os.environ:
    config.incluster_config.InClusterConfigLoader("token", "ca.crt").load_and_set()
else:
    config.load_kube_config("~/.kube/config")
client.CoreV1Api().list_namespace()
`

const decoyKubeconfig = `
current-context: work
contexts: [{name: work, context: {cluster: work, user: work}}]
clusters: [{name: work, cluster: {server: %q, insecure-skip-tls-verify: true}}]
users: [{name: work, user: {token: work}}]
`

func TestCommandsStayOnTheirCluster(t *testing.T) {
	t.Parallel()
	needBinary(t)
	helm := e2e.Optional(t, "HELM")
	if helm == "" || exec.Command("/usr/bin/python3", "-c", "import kubernetes").Run() != nil {
		t.Skip("this needs HELM, which make test-long sets, and the Python package kubernetes")
	}
	var connections atomic.Int64
	decoy := httptest.NewUnstartedServer(http.NotFoundHandler())
	decoy.Config.ConnState = func(_ net.Conn, state http.ConnState) {
		if state == http.StateNew {
			connections.Add(1)
		}
	}
	decoy.StartTLS()
	defer decoy.Close()

	home := t.TempDir()
	kubeconfig := filepath.Join(home, ".kube", "config")
	files := map[string]string{
		".kube/config": fmt.Sprintf(decoyKubeconfig, decoy.URL),
		"token":        "work",
		"ca.crt":       string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: decoy.Certificate().Raw})),
		"client.py":    routesClient,
		"routes.sh":    "set -e\nhelm repo list | grep mine\n" + strings.Join(routes, "\n"),
		"routes.txt":   "# kuberow recording, format 3\n$ sh routes.sh >log && echo ok\nignore request GET *\n| ok\n",

		"background.txt": "# kuberow recording, format 3\nignore request * *\n" +
			"! kubectl --kubeconfig ~/.kube/config config view >seen &\n! grep -q server seen\n" +
			"$ ! grep 'name: work' seen && rm seen && " + routes[0] + " >log && echo ok\n| ok\n",
		".config/helm/repositories.yaml": "repositories: [{name: mine, url: " + decoy.URL + "}]",
	}
	for name, text := range files {
		e2e.Must(t, os.MkdirAll(filepath.Dir(filepath.Join(home, name)), 0o700))
		e2e.Must(t, os.WriteFile(filepath.Join(home, name), []byte(text), 0o600))
	}
	bin := t.TempDir()
	for name, target := range map[string]string{"helm": helm, "kubectl": e2e.Kubectl(t), "kuberow": e2e.Kuberow(t)} {
		e2e.Must(t, os.Symlink(target, filepath.Join(bin, name)))
	}
	host, port, err := net.SplitHostPort(decoy.Listener.Addr().String())
	e2e.Must(t, err)
	command := func(line string) *exec.Cmd {
		cmd := exec.Command("sh", "-c", line)
		cmd.Dir = home
		cmd.Env = []string{
			"PATH=" + bin + string(os.PathListSeparator) + os.Getenv("PATH"), "HOME=" + home,
			"KUBECONFIG=" + kubeconfig, "KUBE_CONFIG_PATH=" + kubeconfig,
			"HELM_KUBEAPISERVER=" + decoy.URL, "HELM_KUBECONTEXT=work", "HELM_KUBETOKEN=work",
			"KUBERNETES_SERVICE_HOST=" + host, "KUBERNETES_SERVICE_PORT=" + port,
		}
		return cmd
	}
	for _, route := range routes {
		if out, _ := command(route).CombinedOutput(); connections.Swap(0) == 0 || len(out) == 0 {
			t.Fatalf("without kuberow, %s must fail at the decoy:\n%s", route, out)
		}
	}

	e2e.Serve(t, command("exec kuberow serve --container-runtime simulated --secure-port 0"))
	stays := func(line string) {
		for _, mode := range []string{"", "KUBEROW_HOME_MODE=private "} {
			out, err := command(mode + line).CombinedOutput()
			if n := connections.Swap(0); err != nil || n > 0 {
				t.Errorf("%s: %v, and %d connections to the decoy:\n%s", mode+line, err, n, out)
			}
		}
	}
	const create = "kubectl --kubeconfig ~/.kube/config create configmap"
	for _, line := range []string{
		"kuberow replay routes.txt",
		"kuberow replay background.txt",
		"kuberow at now -- sh routes.sh",
		"kuberow test --only clean --idle 1s --timeout 5m --operator '" +
			"until kubectl get configmap order; do sleep 1; done; " + create + " done; sleep 1000' -- sh -ec '" +
			create + " order; sh routes.sh; until kubectl get configmap done; do sleep 1; done'",
	} {
		stays(line)
	}
	if got := readPage(t, kubeconfig); got != files[".kube/config"] {
		t.Errorf("the user's kubeconfig changed to:\n%s", got)
	}
	e2e.Must(t, os.RemoveAll(filepath.Dir(kubeconfig)))
	stays("kuberow replay background.txt")
}
