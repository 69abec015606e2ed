package pods

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"kuberow/docker/dockerhost"
	"kuberow/docker/dockertest"
	"kuberow/test/e2e"
)

// TestReplayOnDocker runs the test of Helm's own starter chart on real containers.
func TestReplayOnDocker(t *testing.T) {
	helm := e2e.Optional(t, "HELM")
	if helm == "" || !dockertest.Answers(t) || runtime.GOOS != "linux" {
		t.Skip("needs HELM, a Docker engine, and Linux programs for the images")
	}
	kuberow := e2e.Kuberow(t)
	images := standIns(t)
	dir := t.TempDir()
	chart := filepath.Join(dir, "chart")
	e2e.Must(t, run(exec.Command(helm, "create", chart)))
	edit := func(name, from, to string) {
		text, err := os.ReadFile(filepath.Join(chart, name))
		e2e.Must(t, err)
		e2e.Must(t, os.WriteFile(filepath.Join(chart, name), []byte(strings.Replace(string(text), from, to, 1)), 0o600))
	}
	edit("templates/tests/test-connection.yaml", "image: busybox", "image: "+images["BUSYBOX"])
	edit("templates/deployment.yaml", `image: "{{`, "image: "+images["NGINX"]+` # "{{`)
	file := filepath.Join(dir, "chart.txt")
	draft := fmt.Sprintf("# container-runtime: docker\n"+
		"$ %[1]s install shop ./chart --wait\n$ %[1]s test shop\n", helm)
	e2e.Must(t, os.WriteFile(file, []byte(draft), 0o600))

	temp := dockerhost.CanonicalDir(t.TempDir())
	t.Setenv("TMPDIR", temp)
	e2e.Must(t, run(exec.Command(kuberow, "replay", "--update", file)))
	e2e.Must(t, run(exec.Command(kuberow, "replay", file)))
	edit("templates/service.yaml", "targetPort: http", "targetPort: 81")
	if err := run(exec.Command(kuberow, "replay", "--update", file)); !strings.Contains(fmt.Sprint(err), `test shop" exited with status 1`) {
		t.Errorf("with a wrong port: %v", err)
	}
	if left := replayClusters(t, temp); left != nil {
		t.Errorf("these clusters are left: %v", left)
	}
}

// replayClusters lists those that have a container, volume or network. Other tests' clusters share the engine.
func replayClusters(t *testing.T, temp string) (ids []string) {
	engine, err := dockerhost.Connect(t.Context())
	e2e.Must(t, err)
	defer func() { e2e.Must(t, engine.Close()) }()
	clusters, err := engine.Clusters(t.Context())
	e2e.Must(t, err)
	for _, c := range clusters {
		if strings.HasPrefix(c.DataDir, temp) {
			ids = append(ids, c.ID)
		}
	}
	return ids
}
