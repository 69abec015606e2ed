package server

import (
	"context"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"path"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"

	"kuberow/docker/dockerhost"
	"kuberow/server/datadir"
	"kuberow/server/settings"
)

// engineWithPod serves a read-only engine on which the cluster in dir has one running pod.
func engineWithPod(t *testing.T, dir string) (host string) {
	label, err := datadir.DockerLabel(dir)
	must(t, err)
	_, id, _ := strings.Cut(label, "=")
	labels := fmt.Sprintf(`{%q: %q, %q: "sandbox", "kuberow.dev/data-dir": %q}`,
		dockerhost.LabelCluster, id, dockerhost.LabelRole, dockerhost.CanonicalDir(dir))
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method != http.MethodGet && r.Method != http.MethodHead {
			t.Errorf("a simulated cluster sent %s %s", r.Method, r.URL)
		}
		body := "{}"
		if last := path.Base(r.URL.Path); last == "json" || last == "networks" {
			name := dockerhost.Owner{ID: id}.Name()
			body = fmt.Sprintf(`[{"Names": ["/%s_p"], "State": "running", "Labels": %s}]`, name, labels)
		}
		_, _ = w.Write([]byte(body))
	}))
	t.Cleanup(server.Close)
	return "tcp://" + server.Listener.Addr().String()
}

// warningOfSimulated runs a simulated cluster until it has warned about containers or forgotten its engine.
func warningOfSimulated(t *testing.T, dir, host string) (warning string) {
	t.Setenv("DOCKER_HOST", host)
	log, err := os.Create(filepath.Join(t.TempDir(), "log"))
	must(t, err)
	config := testConfig(dir)
	config.ContainerRuntime = "simulated"
	config.Logger = slog.New(slog.NewTextHandler(log, nil))
	c := mustStart(t, config)
	decided := func(ctx context.Context) (bool, error) {
		text, err := os.ReadFile(log.Name())
		if _, warning, _ = strings.Cut(string(text), "pods are simulated, but"); warning != "" || err != nil {
			return true, err
		}
		record, err := settings.ReadRuntime(ctx, c.Database(), false)
		return record.Cluster == "", err
	}
	must(t, wait.PollUntilContextTimeout(t.Context(), 10*time.Millisecond, time.Minute, true, decided))
	must(t, c.Stop())
	must(t, log.Close())
	return warning
}

func TestASimulatedClusterReportsItsContainers(t *testing.T) {
	afterDown := emptyEngine(t, "first")
	t.Chdir(t.TempDir())
	wantPods(t, "original", afterDown, "docker", "containers")
	for _, dir := range []string{"copy", "offline", "elsewhere"} {
		must(t, os.CopyFS(dir, os.DirFS("original")))
	}
	running := engineWithPod(t, "original")
	const found = `run kuberow down --data-dir original" runningPods=1`
	for i, step := range []struct{ dir, host, want string }{
		{"copy", running, ""},
		{"offline", noEngine, "may still be running"},
		{"elsewhere", emptyEngine(t, "second"), "is not the one that ran them"},
		{"original", running, found},
		{"original", running, found},
		{"original", afterDown, ""},
	} {
		got := warningOfSimulated(t, step.dir, step.host)
		if !strings.Contains(got, step.want) || step.want == "" && got != "" {
			t.Errorf("step %d: got the warning %q, want %q", i, got, step.want)
		}
	}
}
