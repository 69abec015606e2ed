package importer

import (
	"context"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"

	"kuberow/server"
	"kuberow/server/datadir"
)

const (
	partial  = "testdata/partial.yaml"
	crashing = "/api/v1/namespaces/shop/pods/db-0"
)

func TestIncompleteExport(t *testing.T) {
	imported, log := runImport(t, Options{Files: []string{partial, partial}})
	contains(t, log, "Namespace shop", "gateways.example.com", "batch/v1beta1", "ConfigMap shop/wrong",
		"spec.futureField", "values of Secrets", "duplicate")
	file, err := os.ReadFile(filepath.Join(imported.options.DataDir, "cluster.db"))
	must(t, err)
	if strings.Contains(string(file), "swordfish") || strings.Contains(string(file), "c3dvcmRmaXNo") {
		t.Error("the database contains a Secret value")
	}
	_, err = Import(t.Context(), imported.options)
	contains(t, fmt.Sprint(err), "already exists")

	c := serve(t, imported.options.DataDir)
	pod := c.do("GET", crashing, "")
	contains(t, pod, `"uid":"pod-1"`, "2024-01-02T03:04:05Z", "CrashLoopBackOff", `"uid":"missing"`)
	contains(t, c.do("GET", "/apis/example.com/v1/gateways", ""), "Zürich")
	contains(t, c.do("GET", "/api/v1/secrets", ""), `"password":""`)
	c.await(`SELECT name FROM gateways`, "edge")
	c.await(`SELECT current_revision - compact_revision FROM store`, "1")
	response, _ := c.try("DELETE", crashing, "")
	contains(t, response, "read-only")
	contains(t, fmt.Sprint(datadir.Clock(t.Context(), c.DataDir(), time.Hour, io.Discard)), "kuberow fork")
	contains(t, fmt.Sprint(datadir.Switch(t.Context(), c.DataDir(), "scheduler", true)), "kuberow fork")

	fork := c.fork()
	must(t, datadir.Controllers(t.Context(), fork.DataDir(), io.Discard))
	fork.deploy("nginx:1")
	fork.await(`SELECT name || ' ' || status FROM nodes ORDER BY name`, "big Ready,broken NotReady")
	contains(t, fork.do("GET", "/api/v1/nodes/big", ""), `"cpu":"3500m"`)
	must(t, fork.Stop())
	onDocker := configFor(fork.DataDir())
	onDocker.ContainerRuntime = "docker"
	contains(t, fmt.Sprint(server.Check(t.Context(), onDocker)), "never start containers")
	fork = serve(t, fork.DataDir())
	fork.deploy("nginx:2")
	contains(t, fork.do("GET", crashing, ""), pod)
	fork.do("DELETE", crashing, "")
	fork.await(`SELECT name FROM pods WHERE namespace = 'shop'`, "")
	if got := c.Store().Revision(); got != imported.Revision {
		t.Errorf("the imported cluster moved from revision %d to %d", imported.Revision, got)
	}
}

func TestSecretValuesOnRequest(t *testing.T) {
	imported, _ := runImport(t, Options{Files: []string{partial}, Secrets: true})
	contains(t, serve(t, imported.options.DataDir).do("GET", "/api/v1/secrets", ""), "c3dvcmRmaXNo")
}

func TestFailedImportLeavesNothing(t *testing.T) {
	for input, want := range map[string]string{"NAME READY\nweb 1/1\n": "no Kubernetes objects", `{"a":`: "truncated"} {
		dir := filepath.Join(t.TempDir(), "copy")
		o := Options{DataDir: dir, Files: []string{"-"}, Stdin: strings.NewReader(input), Log: io.Discard}
		_, err := Import(t.Context(), o)
		contains(t, fmt.Sprint(err), want)
		if _, err := os.Stat(dir); err == nil {
			t.Errorf("%q left a directory", input)
		}
	}
}

func TestNoConnectionToTheSourcesServers(t *testing.T) {
	listener, err := (&net.ListenConfig{}).Listen(t.Context(), "tcp", "127.0.0.1:0")
	must(t, err)
	defer func() { _ = listener.Close() }()
	var connections atomic.Int32
	go func() {
		for conn, err := listener.Accept(); err == nil; conn, err = listener.Accept() {
			connections.Add(1)
			_ = conn.Close()
		}
	}()
	text, err := os.ReadFile("testdata/extensions.yaml")
	must(t, err)
	input := strings.ReplaceAll(string(text), "PORT", fmt.Sprint(listener.Addr().(*net.TCPAddr).Port))
	imported, _ := runImport(t, Options{Files: []string{"-"}, Stdin: strings.NewReader(input)})
	original := serve(t, imported.options.DataDir)
	fork := original.fork()
	// The imported pod has this machine's address. It can be dialed as soon as the kubelet has restored it.
	dialed := func(context.Context) (bool, error) {
		problem := fork.portForward("local", listener.Addr().(*net.TCPAddr).Port)
		return !strings.Contains(problem, "no network") && !strings.Contains(problem, "starting"), nil
	}
	must(t, wait.PollUntilContextTimeout(t.Context(), 50*time.Millisecond, 2*time.Minute, true, dialed))
	for _, c := range []*cluster{original, fork} {
		contains(t, c.do("GET", "/apis/example.com/v2/cakes", ""), "lemon")
		for _, path := range []string{
			"/apis/example.com/v1/cakes", "/apis/other.example.com/v1",
			"/api/v1/namespaces/default/services/outside/proxy",
		} {
			if _, err := c.try("GET", path, ""); err == nil {
				t.Errorf("GET %s succeeded", path)
			}
		}
		if _, err := c.try("DELETE", "/apis/example.com/v2/cakes/birthday", ""); (err != nil) != (c == original) {
			t.Errorf("only the fork should accept a write; got %v", err)
		}
	}
	if n := connections.Load(); n > 0 {
		t.Errorf("got %d connections", n)
	}
}

func TestManifestsWithoutNamespaceOrDefinition(t *testing.T) {
	const input = `
--- {apiVersion: example.com/v1, kind: Pie, metadata: {name: apple}, items: []}
--- {apiVersion: example.com/v1, kind: Pie, metadata: {name: apple, namespace: a}}
--- {apiVersion: example.com/v2, kind: Pie, metadata: {name: apple, namespace: b}}
--- {apiVersion: v1, kind: ConfigMap, metadata: {name: c}, data: {copy: first}}
--- {apiVersion: v1, kind: ConfigMap, metadata: {name: c, namespace: default}, data: {copy: last}}
--- {apiVersion: v1, kind: List, items: [{apiVersion: v1, kind: Pod, metadata: {generateName: p}}]}`
	imported, log := runImport(t, Options{Files: []string{"-"}, Stdin: strings.NewReader(input)})
	contains(t, log, "duplicate", "Pod: metadata.name is missing")
	c := serve(t, imported.options.DataDir)
	c.await(`SELECT namespace FROM pies ORDER BY 1`, "a,b,default")
	contains(t, c.do("GET", "/apis/example.com/v2/namespaces/default/pies/apple", ""), `"items":[]`)
	contains(t, c.do("GET", "/api/v1/configmaps", ""), `"copy":"last"`)
}
