package webui_test

import (
	"context"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"kuberow/golden/cluster"
	"kuberow/walkthrough/inspect/importer"
	"kuberow/walkthrough/inspect/webui"
)

func TestImportOpensOnFailures(t *testing.T) {
	const dump = `{"apiVersion":"v1","kind":"Pod","metadata":{"namespace":"kube-system","name":"dns",
		"creationTimestamp":"2021-03-04T05:00:00Z"},"spec":{"nodeName":"w","containers":[{"name":"c"}]},
		"status":{"containerStatuses":[{"name":"c","state":{"waiting":{"reason":"CrashLoopBackOff"}}}]}}
{"apiVersion":"v1","kind":"Event","metadata":{"name":"e"},"lastTimestamp":"2021-03-04T05:20:00Z"}
==== START logs for container c of pod kube-system/dns ====
private line
==== END logs for container c of pod kube-system/dns ====
`
	config := cluster.DefaultConfig()
	config.DataDir = t.TempDir()
	config.SecurePort = 0
	config.Logger = slog.New(slog.DiscardHandler)
	_, err := importer.Import(t.Context(), importer.Options{
		DataDir: config.DataDir, Files: []string{"-"}, Stdin: strings.NewReader(dump), Logs: true, Log: io.Discard,
	})
	if err != nil {
		t.Fatal(err)
	}
	running, err := cluster.Start(t.Context(), config)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = running.Stop() })
	ctx, cancel := context.WithCancel(t.Context())
	class := webui.New(ctx, webui.Config{Store: running.Store(), Kubeconfig: running.Kubeconfig()}).Handler()
	server := httptest.NewServer(class)
	t.Cleanup(func() { cancel(); server.Close() })

	b := open(t, server.URL)
	b.until(`document.querySelector('#title').textContent === '1 object is failing.'`)
	text := b.ask(`document.body.innerText`)
	for _, want := range []string{
		"as of 2021-03-04 05:20 UTC", "kube-system", "CrashLoopBackOff", " 20m",
		"It may lack nodes, pods, deployments", "The import may lack pods (not known to be complete)",
	} {
		if !strings.Contains(text, want) {
			t.Errorf("missing %q in:\n%s", want, text)
		}
	}
	if strings.Contains(text, "create deployment") || strings.Contains(text, "Raft log") {
		t.Errorf("the page offers what an import lacks:\n%s", text)
	}

	id := b.ask(`state.rows[0].id`)
	for _, path := range []string{"/podlogs?id=" + id, "/row?id=" + id, "/object?id=" + id, "/save"} {
		response := httptest.NewRecorder()
		class.ServeHTTP(response, httptest.NewRequestWithContext(ctx, http.MethodGet, path, nil))
		if strings.Contains(response.Body.String(), "private line") {
			t.Errorf("%s on the class port has the log", path)
		}
	}
}
