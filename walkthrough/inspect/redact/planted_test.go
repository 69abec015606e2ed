package redact_test

import (
	"bytes"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"log/slog"
	"math/rand/v2"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/go-git/go-git/v5"
	"github.com/go-git/go-git/v5/plumbing/object"
	"github.com/jmoiron/sqlx"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/clientcmd"

	"kuberow/server"
	"kuberow/server/datadir"
	"kuberow/walkthrough/classroom/submission"
	"kuberow/walkthrough/inspect/gitexport"
	"kuberow/walkthrough/inspect/importer"
	"kuberow/walkthrough/inspect/redact"
	"kuberow/walkthrough/inspect/webui"
)

var seed = flag.Uint64("seed", 1, "seed of the random wrappings")

var plantedValue = regexp.MustCompile(`planted\d{11}`)

func configMapWith(name, content string) *corev1.ConfigMap {
	c := &corev1.ConfigMap{
		TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: "ConfigMap"}, ObjectMeta: metav1.ObjectMeta{Name: name},
	}
	if utf8.ValidString(content) { // as kubectl create configmap --from-file decides
		c.Data = map[string]string{"a": content}
	} else {
		c.BinaryData = map[string][]byte{"a": []byte(content)}
	}
	return c
}

func requireHidden(t *testing.T, where, output string, neighbors []string) {
	t.Helper()
	readable := expose(output)
	if value := plantedValue.FindString(readable); value != "" {
		t.Errorf("%s shows %s", where, value)
	}
	for _, name := range neighbors {
		if !strings.Contains(readable, name) {
			t.Errorf("%s lost %s", where, name)
		}
	}
}

func TestRandomWrappings(t *testing.T) {
	random := rand.New(rand.NewPCG(*seed, 0))
	for i := range 300 {
		p := planter{Rand: random}
		value := fmt.Sprintf("planted%011d", i)
		content := p.plant(value)
		stored, err := json.Marshal(configMapWith("c", content))
		must(t, err)
		if !strings.Contains(expose(string(stored)), value) {
			t.Fatalf("the test cannot find the value in %.2000q", content)
		}
		redacted := redact.Value(otherKey, stored)
		must(t, json.Unmarshal(redacted, &corev1.ConfigMap{}))
		requireHidden(t, fmt.Sprintf("%s, from %q,", redacted, content), string(redacted), p.neighbors)
	}
}

func TestPlantedSecretsAreNeverShared(t *testing.T) {
	config := server.DefaultConfig()
	config.DataDir = t.TempDir()
	config.SecurePort = 0
	config.Logger = slog.New(slog.DiscardHandler)
	config.ContainerRuntime = "simulated"
	config.UnsafeNoFsync = true
	config.Controllers = []string{"-*"}
	cluster, err := server.Start(t.Context(), config)
	must(t, err)
	t.Cleanup(func() { must(t, cluster.Stop()) })
	access, err := clientcmd.BuildConfigFromFlags("", cluster.Kubeconfig())
	must(t, err)
	access.QPS = -1
	client := kubernetes.NewForConfigOrDie(access).CoreV1().RESTClient()

	p := planter{Rand: rand.New(rand.NewPCG(*seed, 1))}
	handouts := t.TempDir()
	var manifests bytes.Buffer
	var paths []string
	for i := range 30 {
		content := p.plant(fmt.Sprintf("planted%011d", i))
		name := fmt.Sprint("f", i, pick(p.Rand, "", ".yaml", ".yaml~", ".JSON", ".bak", ".txt", ".md", ".png", ".zip"))
		must(t, os.WriteFile(filepath.Join(handouts, name), []byte(content), 0o600))
		paths = append(paths, "/get/"+name)
		c := configMapWith(fmt.Sprint("c", i), content)
		must(t, json.NewEncoder(&manifests).Encode(c))
		must(t, client.Post().Namespace("default").Resource("configmaps").Body(c).
			SetHeader("Kubectl-Command", "kubectl create").SetHeader("Kubectl-Session", c.Name).Do(t.Context()).Error())
	}

	requireHidden(t, "the import", imported(t, &manifests), p.neighbors)
	requireHidden(t, "the Git export", exported(t, cluster.Database()), p.neighbors)
	var submitted strings.Builder
	must(t, submission.Write(t.Context(), []*sqlx.DB{cluster.Database()}, &submitted))
	requireHidden(t, "the submission", submitted.String(), p.neighbors)

	listener, err := webui.Listen(t.Context(), "127.0.0.1", 0, "--class-port")
	must(t, err)
	must(t, webui.Class(t.Context(), listener, webui.Config{Store: cluster.Store()}, handouts, io.Discard))
	get := func(path string, limit int64) string {
		request, err := http.NewRequestWithContext(t.Context(), "GET", "http://"+listener.Addr().String()+path, nil)
		must(t, err)
		response, err := http.DefaultClient.Do(request)
		must(t, err)
		defer response.Body.Close()
		body, err := io.ReadAll(io.LimitReader(response.Body, limit))
		must(t, err)
		return string(body)
	}
	get("/feed", 100) // a page can be saved once the feed has started
	requireHidden(t, "the saved page", get("/save", 1<<30), p.neighbors)
	var rows []struct{ ID, Revision int64 }
	must(t, cluster.Database().SelectContext(t.Context(), &rows,
		`SELECT id, mod_revision AS revision FROM kv WHERE key LIKE '/registry/configmaps/default/%'`))
	for _, row := range rows {
		paths = append(paths, fmt.Sprint("/object?id=", row.ID), fmt.Sprint("/row?id=", row.ID),
			fmt.Sprint("/ripple?origin=", row.Revision), fmt.Sprint("/state?kind=configmaps&at=", row.Revision))
	}
	var responses strings.Builder
	for _, path := range paths {
		responses.WriteString(get(path, 1<<30) + "|")
	}
	requireHidden(t, "the class port", responses.String(), p.neighbors)
}

func imported(t *testing.T, manifests io.Reader) string {
	options := importer.Options{DataDir: t.TempDir(), Files: []string{"-"}, Stdin: manifests, Log: io.Discard}
	_, err := importer.Import(t.Context(), options)
	must(t, err)
	db, err := datadir.OpenToRead(options.DataDir)
	must(t, err)
	defer db.Close()
	var values string
	must(t, db.GetContext(t.Context(), &values, `SELECT group_concat(value) FROM kv`))
	return values
}

func exported(t *testing.T, db *sqlx.DB) string {
	dir := t.TempDir()
	_, err := gitexport.Export(t.Context(), db, dir, gitexport.Options{IncludeEvents: true})
	must(t, err)
	repository, err := git.PlainOpen(dir)
	must(t, err)
	blobs, err := repository.BlobObjects()
	must(t, err)
	var all strings.Builder
	must(t, blobs.ForEach(func(blob *object.Blob) error {
		text, err := object.NewFile("", 0, blob).Contents()
		all.WriteString(text + "|")
		return err
	}))
	return all.String()
}
