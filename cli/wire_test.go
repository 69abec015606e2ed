//go:build unix

package cli_test

// These tests are here, and not in golden/replay, so that the short suite need not link that package's tests.

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"kuberow/cli"
)

// runWire runs kuberow wire with the text of a kubeconfig. This test binary acts as kubectl; see TestMain.
func runWire(t *testing.T, kubeconfig, arguments string) (status int, stderr string) {
	t.Helper()
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	t.Chdir(dir)
	for _, name := range []string{"HOME", "PATH", "TMPDIR", "KUBEROW_DATA_DIR"} {
		t.Setenv(name, dir)
	}
	if err := os.Symlink(self, filepath.Join(dir, "kubectl")); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile("config", []byte(kubeconfig), 0o600); err != nil {
		t.Fatal(err)
	}
	output, err := os.Create("stderr") // a file, because kubectl and the proxy write concurrently
	if err != nil {
		t.Fatal(err)
	}
	streams := cli.Streams{In: strings.NewReader(""), Out: io.Discard, ErrOut: output}
	status = cli.Run(strings.Fields("kuberow wire --kubeconfig config "+arguments), streams)
	if err := output.Close(); err != nil {
		t.Fatal(err)
	}
	text, err := os.ReadFile("stderr")
	if err != nil {
		t.Fatal(err)
	}
	return status, string(text)
}

func TestWireUsesTheSettingsOfTheRequestedCluster(t *testing.T) {
	for name, server := range map[string]string{
		"explicit port": "https://127.0.0.1:2",
		"default port":  "https://127.0.0.1",
	} {
		t.Run(name, func(t *testing.T) {
			// Each cluster has a proxy that rejects all requests, so nothing connects to the servers.
			var used atomic.Value
			proxyOf := func(cluster string) string {
				proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
					used.Store(cluster)
					w.WriteHeader(http.StatusForbidden)
				}))
				t.Cleanup(proxy.Close)
				return proxy.URL
			}
			kubeconfig := fmt.Sprintf(`{"current-context": "c", "clusters": [
				{"name": "current", "cluster": {"server": "https://127.0.0.1:1", "proxy-url": %q}},
				{"name": "other", "cluster": {"server": %q, "proxy-url": %q}}],
				"contexts": [{"name": "c", "context": {"cluster": "current"}}]}`,
				proxyOf("current"), server, proxyOf("other"))
			_, stderr := runWire(t, kubeconfig, "-- kubectl --cluster other get --raw /version")
			if got := used.Load(); got != "other" {
				t.Errorf("the request went to the proxy of the cluster %v, want other\n%s", got, stderr)
			}
		})
	}
}

func TestWireWarnsOfAChangeToAnUnrecordedObject(t *testing.T) {
	const path = "/api/v1/namespaces/default/configmaps"
	const object = `{"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"namespace": "default", "name": "page"}}`
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		if r.Method == http.MethodPost {
			w.WriteHeader(http.StatusCreated)
		}
		if _, err := io.WriteString(w, object); err != nil {
			t.Error(err)
		}
	}))
	defer server.Close()
	kubeconfig := fmt.Sprintf(`{"current-context": "c", "clusters": [{"name": "c", "cluster": {"server": %q}}],
		"contexts": [{"name": "c", "context": {"cluster": "c"}}]}`, server.URL)
	for name, c := range map[string]struct {
		command string
		warns   bool
	}{
		"creation": {"create configmap page", false},
		"deletion": {"delete --raw " + path + "/page", true},
	} {
		t.Run(name, func(t *testing.T) {
			status, stderr := runWire(t, kubeconfig, "--record r.txt -- kubectl "+c.command)
			warns := strings.Contains(stderr, `it uses "page", which no recorded command creates`)
			if status != 0 || warns != c.warns {
				t.Errorf("got status %d and a warning: %t, want 0 and %t\n%s", status, warns, c.warns, stderr)
			}
		})
	}
}
