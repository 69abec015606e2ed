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

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"kuberow/docker/dockerhost"
	"kuberow/server/datadir"
	"kuberow/server/settings"
	"kuberow/sqlstore"
)

const noEngine = "unix:///no/such/engine.sock"

// emptyEngine serves an engine that accepts everything and keeps nothing, as one looks after kuberow down.
func emptyEngine(t *testing.T, id string) (host string) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body := fmt.Sprintf(`{"Version":"28.0","Os":"linux","ID":%q}`, id)
		if last := path.Base(r.URL.Path); last == "json" || last == "networks" {
			body = "[]"
		}
		_, _ = w.Write([]byte(body))
	}))
	t.Cleanup(server.Close)
	t.Setenv("DOCKER_CERT_PATH", "")
	t.Setenv("DOCKER_TLS_VERIFY", "")
	return "tcp://" + server.Listener.Addr().String()
}

// wantPods starts and stops the cluster in dir, and checks what its ready line says about pods.
func wantPods(t *testing.T, dir, host, flag, want string) {
	t.Helper()
	t.Setenv("DOCKER_HOST", host)
	config := testConfig(dir)
	config.ContainerRuntime = settings.Runtime(flag)
	config.ClusterSubnet = "10.96.0.0/12" // so that no network has to be reserved
	c := mustStart(t, config)
	if !strings.Contains(c.Ready(), "pods are "+want) {
		t.Errorf("with %s and %s: got %q, want pods that are %s", flag, host, c.Ready(), want)
	}
	must(t, c.Stop())
}

func TestOnlyAFlagChangesTheRuntime(t *testing.T) {
	first := emptyEngine(t, "first")
	second := emptyEngine(t, "second")
	dir := t.TempDir()
	for _, step := range []struct{ host, flag, want string }{
		{noEngine, "auto", "simulated, since no Docker engine is reachable"},
		{first, "auto", "simulated, as before"},
		{first, "docker", "containers of Docker 28.0"},
		{noEngine, "auto", "waiting for Docker"},
		{noEngine, "docker", "waiting for Docker"},
		{second, "auto", "waiting for Docker, and the nodes are NotReady (the engine at " + second + " is not"},
		{first, "auto", "containers"},
		{second, "docker", "containers"},
		{first, "auto", "waiting for Docker"},
		{second, "simulated", "simulated"},
		{second, "auto", "simulated, as before"},
	} {
		wantPods(t, dir, step.host, step.flag, step.want)
	}
}

func TestRuntimeOfForksAndSnapshots(t *testing.T) {
	first := emptyEngine(t, "first")
	second := emptyEngine(t, "second")
	t.Chdir(t.TempDir())
	wantPods(t, "original", first, "auto", "containers")

	must(t, datadir.Fork(t.Context(), "original", "fork", 0))
	wantPods(t, "fork", first, "auto", "simulated, as this is a fork")
	wantPods(t, "fork", first, "docker", "containers")
	wantPods(t, "fork", noEngine, "auto", "waiting for Docker")

	_, saveErr := datadir.SaveSnapshot(t.Context(), "original", "snapshot", addNothing)
	must(t, saveErr)
	must(t, datadir.RestoreSnapshot(t.Context(), "snapshot", datadir.RestoreOptions{DataDir: "restored"}))
	wantPods(t, "restored", noEngine, "auto", "waiting for Docker")
	wantPods(t, "restored", second, "auto", "containers") // it has nothing on the first engine
}

// forgetRuntime leaves a cluster as earlier releases did, without a record.
func forgetRuntime(t *testing.T, c *Cluster) {
	t.Helper()
	must(t, c.member.saveSettings(t.Context(), sqlstore.Pair{Name: settings.RuntimeSetting, Value: "{}"}))
}

func TestRuntimeOfEarlierReleasesIsInferred(t *testing.T) {
	c := mustStart(t, testConfig(t.TempDir()))
	forgetRuntime(t, c)
	put := func(key, status string) {
		value := []byte(`{"metadata":{"name":"` + path.Base(key) + `"},"status":` + status + `}`)
		_, err := Raft(c).Propose(t.Context(), &sqlstore.Command{
			Txn: &sqlstore.Txn{Then: []sqlstore.Op{{Type: sqlstore.OpPut, Key: key, Value: value}}},
		})
		must(t, err)
	}
	for _, step := range []struct{ key, status, want string }{
		{"pods/default/pending", `{}`, ""},
		{"pods/default/foreign", `{"containerStatuses":[{"containerID":"containerd://1"}]}`, ""},
		{"minions/node-1", `{"nodeInfo":{"containerRuntimeVersion":"docker://20.10"}}`, "docker"},
		{"minions/node-1", `{"nodeInfo":{"containerRuntimeVersion":"simulated://1.0"}}`, "simulated"},
		{"pods/default/web", `{"containerStatuses":[{"containerID":"docker://1"}]}`, "docker"},
	} {
		put("/registry/"+step.key, step.status)
		got, err := settings.ReadRuntime(t.Context(), c.Database(), false)
		if err != nil || string(got.Name) != step.want {
			t.Errorf("after %s %s: got %q, %v; want %q", step.key, step.status, got.Name, err, step.want)
		}
	}
	fork := filepath.Join(t.TempDir(), "fork")
	must(t, datadir.Fork(t.Context(), c.DataDir(), fork, 0))
	if RemembersRuntime(t.Context(), fork) {
		t.Error("a fork inferred its runtime from the original's pods")
	}
}

func TestRangesAreRecalledWithoutAnEngine(t *testing.T) {
	config := testConfig(t.TempDir())
	c := mustStart(t, config)
	want := dockerhost.ParseRanges("10.128.0.0/16", "10.128.0.0/16", "10.128.0.1", config.ServiceClusterIPRange)
	_, err := clientOf(t, c).CoreV1().Nodes().Create(t.Context(), &corev1.Node{
		ObjectMeta: metav1.ObjectMeta{Name: "node-1"},
		Status: corev1.NodeStatus{
			Addresses: []corev1.NodeAddress{{Type: corev1.NodeInternalIP, Address: want.Gateway.String()}},
			NodeInfo:  corev1.NodeSystemInfo{ContainerRuntimeVersion: "docker://20.10"},
		},
	}, metav1.CreateOptions{})
	must(t, err)
	forgetRuntime(t, c)
	must(t, c.Stop())

	t.Setenv("DOCKER_HOST", noEngine)
	config.ContainerRuntime = "auto"
	if got := mustStart(t, config).config.Ranges(); got != want {
		t.Errorf("got the ranges %v, want %v", got, want)
	}
}

func TestRunWaitsForSchedulableNodes(t *testing.T) {
	config := testConfig(t.TempDir())
	config.Controllers = []string{"*"}
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	must(t, Run(ctx, config, func(c *Cluster) error {
		defer stop()
		var schedulable int
		err := c.Database().Get(&schedulable, `SELECT count(*) FROM live JOIN kv USING (id)
			WHERE live.resource = 'nodes' AND json_extract(value, '$.spec.taints[0]') IS NULL`)
		if schedulable != config.Nodes {
			t.Errorf("%d of %d nodes are schedulable", schedulable, config.Nodes)
		}
		return err
	}))
}

func TestRunDoesNotWaitForNodesThatCannotCome(t *testing.T) {
	for _, change := range []func(*Config){
		func(c *Config) { c.Nodes = 0 },
		func(c *Config) { c.Controllers = []string{"-*"} },
		func(c *Config) { c.Controllers = []string{"*", "-nodelifecycle"} },
	} {
		config := testConfig(t.TempDir())
		log, err := os.Create(filepath.Join(t.TempDir(), "log"))
		must(t, err)
		config.Controllers = []string{"*"}
		config.Logger = slog.New(slog.NewTextHandler(log, nil))
		change(&config)
		ctx, stop := context.WithCancel(t.Context())
		must(t, Run(ctx, config, func(*Cluster) error { stop(); return nil }))
		must(t, log.Close())
		if text, err := os.ReadFile(log.Name()); err != nil || strings.Contains(string(text), "not ready yet") {
			t.Errorf("%d nodes, controllers %v: %v\n%s", config.Nodes, config.Controllers, err, text)
		}
	}
}
