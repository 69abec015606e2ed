package server_test

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"

	"kuberow/server"
	"kuberow/server/datadir"
)

// tour is what a person does in a session: METHOD PATH BODY, or how far the clock goes.
var tour = strings.Split(strings.TrimSpace(`
PATCH /apis/apps/v1/namespaces/default/deployments/web {"apiVersion":"apps/v1","kind":"Deployment","metadata":{"name":"web"},"spec":{"replicas":3,"selector":{"matchLabels":{"app":"web"}},"template":{"metadata":{"labels":{"app":"web"}},"spec":{"containers":[{"name":"web","image":"nginx:1"}]}}}}
POST /api/v1/namespaces/default/services {"metadata":{"name":"web"},"spec":{"type":"NodePort","selector":{"app":"web"},"ports":[{"port":80}]}}
PATCH /apis/apps/v1/namespaces/default/deployments/web {"apiVersion":"apps/v1","kind":"Deployment","metadata":{"name":"web"},"spec":{"replicas":20,"selector":{"matchLabels":{"app":"web"}},"template":{"metadata":{"labels":{"app":"web"}},"spec":{"containers":[{"name":"web","image":"nginx:1"}]}}}}
GET /api/v1/namespaces/default/pods
PATCH /apis/apps/v1/namespaces/default/deployments/web {"apiVersion":"apps/v1","kind":"Deployment","metadata":{"name":"web"},"spec":{"replicas":20,"selector":{"matchLabels":{"app":"web"}},"template":{"metadata":{"labels":{"app":"web"}},"spec":{"containers":[{"name":"web","image":"nginx:2"}]}}}}
PATCH /apis/apps/v1/namespaces/default/deployments/web {"apiVersion":"apps/v1","kind":"Deployment","metadata":{"name":"web"},"spec":{"replicas":5,"selector":{"matchLabels":{"app":"web"}},"template":{"metadata":{"labels":{"app":"web"}},"spec":{"containers":[{"name":"web","image":"nginx:1"}]}}}}
POST /apis/batch/v1/namespaces/default/jobs {"metadata":{"generateName":"once-"},"spec":{"completions":4,"parallelism":2,"backoffLimit":1,"template":{"spec":{"restartPolicy":"Never","containers":[{"name":"c","image":"busybox","command":["sleep","3"]}]}}}}
POST /apis/batch/v1/namespaces/default/jobs {"metadata":{"name":"fails"},"spec":{"backoffLimit":2,"template":{"spec":{"restartPolicy":"Never","containers":[{"name":"c","image":"busybox","command":["false"]}]}}}}
POST /apis/batch/v1/namespaces/default/cronjobs {"metadata":{"name":"tick"},"spec":{"schedule":"* * * * *","jobTemplate":{"spec":{"template":{"spec":{"restartPolicy":"OnFailure","containers":[{"name":"c","image":"busybox","command":["true"]}]}}}}}}
POST /apis/apps/v1/namespaces/default/daemonsets {"metadata":{"name":"each"},"spec":{"selector":{"matchLabels":{"app":"each"}},"template":{"metadata":{"labels":{"app":"each"}},"spec":{"containers":[{"name":"c","image":"nginx"}]}}}}
POST /apis/apps/v1/namespaces/default/statefulsets {"metadata":{"name":"db"},"spec":{"replicas":3,"serviceName":"db","selector":{"matchLabels":{"app":"db"}},"template":{"metadata":{"labels":{"app":"db"}},"spec":{"containers":[{"name":"c","image":"nginx"}]}},"volumeClaimTemplates":[{"metadata":{"name":"data"},"spec":{"accessModes":["ReadWriteOnce"],"resources":{"requests":{"storage":"1Gi"}}}}]}}
POST /api/v1/namespaces/default/pods {"metadata":{"name":"client"},"spec":{"restartPolicy":"Never","volumes":[{"name":"v","hostPath":{"path":"/out"}}],"containers":[{"name":"c","image":"busybox","volumeMounts":[{"name":"v","mountPath":"/out"}],"command":["sh","-c","for j in a b c; do for i in 1 2 3; do echo $j $RANDOM; wget -qO- web | grep title | tee -a /out/$j; sleep 0.$RANDOM; done & done; wait"]}]}}
POST /apis/rbac.authorization.k8s.io/v1/namespaces/default/rolebindings {"metadata":{"name":"edit"},"roleRef":{"kind":"ClusterRole","name":"cluster-admin"},"subjects":[{"kind":"ServiceAccount","name":"default"}]}
POST /api/v1/namespaces/default/pods {"metadata":{"name":"writer"},"spec":{"restartPolicy":"Never","containers":[{"name":"c","image":"curlimages/curl","env":[{"name":"BODY","value":"{\"metadata\":{\"generateName\":\"from-pod-\"}}"}],"command":["sh","-c","sleep 2; T=$(cat /run/secrets/*/*/token); echo $T; for i in 1 2 3; do curl -sk -H \"Authorization: Bearer $T\" -H 'Content-Type: application/json' -d $BODY https://kubernetes/api/v1/namespaces/default/configmaps & done; wait"]}]}}
3m
POST /api/v1/namespaces/default/secrets {"metadata":{"name":"token","annotations":{"kubernetes.io/service-account.name":"default"}},"type":"kubernetes.io/service-account-token"}
POST /api/v1/namespaces {"metadata":{"name":"shop"}}
POST /api/v1/namespaces/shop/pods {"metadata":{"name":"crash"},"spec":{"containers":[{"name":"a","image":"busybox","command":["false"]},{"name":"b","image":"nginx"}]}}
POST /apis/policy/v1/namespaces/default/poddisruptionbudgets {"metadata":{"name":"web"},"spec":{"minAvailable":4,"selector":{"matchLabels":{"app":"web"}}}}
PATCH /api/v1/nodes/node-2 {"apiVersion":"v1","kind":"Node","metadata":{"name":"node-2"},"spec":{"taints":[{"key":"gone","effect":"NoExecute"}]}}
90s
DELETE /api/v1/namespaces/shop
DELETE /apis/apps/v1/namespaces/default/deployments/web
150s`), "\n")

// The same commands give the same rows, however busy the machine is.
func TestTheSameSeedGivesTheSameRows(t *testing.T) {
	keys := newKeys(t) // the seed does not decide them, but the rows have certificates and tokens
	first := takeTour(t, "7", keys)
	busy, rest := context.WithCancel(t.Context())
	defer rest()
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	for range 2 {
		go func() {
			for busy.Err() == nil {
				runtime.Gosched()
			}
		}()
	}
	second := takeTour(t, "7", keys)
	if len(first) < 1000 {
		t.Errorf("a tour of %d rows", len(first))
	}
	for _, want := range []string{`container_log .*Welcome to nginx`, `volume_file .*out/c`, `kv .*/default/from-pod-`} {
		if !slices.ContainsFunc(first, regexp.MustCompile("^"+want).MatchString) {
			t.Errorf("no row matches %s", want)
		}
	}
	for i := range min(len(first), len(second)) {
		if first[i] != second[i] {
			t.Fatalf("row %d of %d differs:\n%s\n%s", i, len(first), first[i], second[i])
		}
	}
	if len(first) != len(second) {
		t.Errorf("%d rows, and then %d", len(first), len(second))
	}
}

func startSeeded(t *testing.T, dir, seed string) (*server.Cluster, error) {
	t.Helper()
	config := server.DefaultConfig()
	config.DataDir, config.SecurePort, config.Deterministic, config.Logger = dir, 0, seed, slog.New(slog.DiscardHandler)
	config.EventTTL = 2 * time.Minute // so that some go
	return server.Start(t.Context(), config)
}

// newKeys returns the pki directory of a new cluster.
func newKeys(t *testing.T) fs.FS {
	t.Helper()
	dir := t.TempDir()
	running, err := startSeeded(t, dir, "keys")
	if err == nil {
		err = running.Stop()
	}
	if err != nil {
		t.Fatal(err)
	}
	return os.DirFS(filepath.Join(dir, "pki"))
}

// takeTour gives all rows that a new cluster has after the tour.
func takeTour(t *testing.T, seed string, keys fs.FS) []string {
	t.Helper()
	dir := t.TempDir()
	if err := os.CopyFS(filepath.Join(dir, "pki"), keys); err != nil {
		t.Fatal(err)
	}
	running, err := startSeeded(t, dir, seed)
	if err != nil {
		t.Fatal(err)
	}
	config, err := clientcmd.BuildConfigFromFlags("", filepath.Join(dir, "kubeconfig"))
	if err != nil {
		t.Fatal(err)
	}
	client, err := rest.HTTPClientFor(config)
	if err != nil {
		t.Fatal(err)
	}
	for _, line := range tour {
		method, request, ok := strings.Cut(line, " ")
		if !ok {
			by, err := time.ParseDuration(line)
			if err == nil {
				err = datadir.Clock(t.Context(), dir, by, io.Discard)
			}
			if err != nil {
				t.Fatal(err)
			}
			continue
		}
		path, body, _ := strings.Cut(request, " ")
		req, err := http.NewRequestWithContext(t.Context(), method, config.Host+path+"?fieldManager=tour", strings.NewReader(body))
		if err != nil {
			t.Fatal(err)
		}
		req.Header.Set("Content-Type", "application/json")
		if method == http.MethodPatch {
			req.Header.Set("Content-Type", "application/apply-patch+yaml")
		}
		answer, err := client.Do(req)
		if err != nil {
			t.Fatal(err)
		}
		text, err := io.ReadAll(answer.Body)
		answer.Body.Close()
		if err != nil || answer.StatusCode >= 300 {
			t.Fatalf("%s: %s %s %v", line, answer.Status, text, err)
		}
	}
	if err := running.Stop(); err != nil {
		t.Fatal(err)
	}
	var checked bytes.Buffer
	if err := datadir.Check(context.Background(), dir, &checked); err != nil {
		t.Errorf("%v\n%s", err, &checked)
	}
	return rowsOf(t, dir)
}

// rowsOf reads all tables.
func rowsOf(t *testing.T, dir string) (all []string) {
	t.Helper()
	db, err := datadir.OpenToRead(dir)
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	var tables []string
	if err := db.Select(&tables, `SELECT name FROM sqlite_schema WHERE type = 'table' ORDER BY name = 'raft_log', name`); err != nil {
		t.Fatal(err)
	}
	for _, table := range tables {
		rows, err := db.Queryx(`SELECT * FROM ` + table)
		if err != nil {
			t.Fatal(err)
		}
		for rows.Next() {
			cells, err := rows.SliceScan()
			if err != nil {
				t.Fatal(err)
			}
			all = append(all, fmt.Sprintf("%s %q", table, cells))
		}
		if err := rows.Err(); err != nil {
			t.Fatal(err)
		}
	}
	return all
}

// A cluster stays what it began as: another clock or other numbers in the middle would make it neither.
func TestASeedIsForLife(t *testing.T) {
	dir := t.TempDir()
	for _, start := range []struct{ seed, refusal string }{
		{"7", ""}, {"8", "was not created with this seed"}, {"", "kuberow fork"}, {"7", ""},
	} {
		running, err := startSeeded(t, dir, start.seed)
		if err == nil {
			err = running.Stop()
		}
		if start.refusal == "" && err != nil || start.refusal != "" && (err == nil || !strings.Contains(err.Error(), start.refusal)) {
			t.Errorf("--deterministic=%s: %v, want %q", start.seed, err, start.refusal)
		}
	}
}
