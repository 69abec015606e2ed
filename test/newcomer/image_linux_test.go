//go:build image

package newcomer

import (
	"flag"
	"os/exec"
	"strings"
	"testing"
)

var imageContext = flag.String("context", "", "the directory that make image builds from")

func docker(t *testing.T, args ...string) string {
	t.Helper()
	cmd := exec.Command("docker", args...)
	cmd.Stderr = t.Output()
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("docker %s: %v\n%s", strings.Join(args, " "), err, out)
	}
	return strings.TrimSpace(string(out))
}

// TestImage takes the steps of a CI service and of Testcontainers. It needs the private engine of make test-image.
func TestImage(t *testing.T) {
	u := newUser(t)
	image := docker(t, "build", "--quiet", *imageContext)
	t.Logf("the image has %s bytes", docker(t, "inspect", "--format={{.Size}}", image))
	// 127.0.0.2 stands for any host that the certificate does not name.
	container := docker(t, "run", "--detach", "--cap-drop=ALL",
		"--publish=127.0.0.1:6443:6443", "--publish=127.0.0.2:7443:6443", image)
	t.Cleanup(func() {
		docker(t, "logs", container)
		docker(t, "rm", "--force", "--volumes", container)
	})
	await := func(field, want string) {
		t.Helper()
		eventually(t, want, func() string { return docker(t, "inspect", "--format={{json "+field+"}}", container) })
	}
	await(".Config.User", `"65532:65532"`)
	await(".State.Health.Status", `"healthy"`)

	docker(t, "cp", container+":/data/kubeconfig", u.path("kubeconfig"))
	const kubectl = "./kuberow kubectl --kubeconfig kubeconfig "
	u.run(kubectl+"create deployment web --image=nginx", "created")
	u.run(kubectl+"wait --for=condition=Available deployment/web --timeout=3m", "condition met")

	u.run(kubectl+"config set-cluster kuberow --server https://127.0.0.2:7443", "set")
	u.run(kubectl+"get nodes", "certificate is valid for")
	u.run(kubectl+"config set-cluster kuberow --server https://127.0.0.2:7443 --tls-server-name localhost", "set")
	u.run(kubectl+"get nodes -o wide", "simulated://")
	u.run(kubectl+"exec deployment/web -- hostname", "web-")
	eventually(t, "Running", func() string {
		return docker(t, "exec", container, "kuberow", "sql", "SELECT status FROM pods")
	})

	docker(t, "stop", "--time=60", container)
	if status := docker(t, "wait", container); status != "0" {
		t.Errorf("the server exited with status %s", status)
	}
	docker(t, "start", container)
	await(".State.Health.Status", `"healthy"`)
	u.run(kubectl+"get deployments", "web ")
}
