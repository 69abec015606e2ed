package importer

import (
	"context"
	"io"
	"net/http"
	"strconv"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	"k8s.io/client-go/transport/spdy"

	"kuberow/server"
	"kuberow/server/datadir"
)

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func contains(t *testing.T, text string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(text, part) {
			t.Errorf("missing %q in:\n%s", part, text)
		}
	}
}

// runImport imports into a new directory, which is checked at the end of the test, and returns the report.
func runImport(t *testing.T, o Options) (*Copy, string) {
	t.Helper()
	var log strings.Builder
	o.DataDir = t.TempDir()
	o.Log = &log
	c, err := Import(t.Context(), o)
	must(t, err)
	t.Cleanup(func() { must(t, datadir.Check(context.Background(), o.DataDir, io.Discard)) })
	return c, log.String()
}

type cluster struct {
	*server.Cluster
	t      *testing.T
	client rest.Interface
}

func configFor(dir string) server.Config {
	config := server.DefaultConfig()
	config.DataDir = dir
	config.SecurePort = 0
	config.Logger = quiet
	config.ContainerRuntime = "simulated"
	config.UnsafeNoFsync = true
	return config
}

func serve(t *testing.T, dir string) *cluster {
	t.Helper()
	running, err := server.Start(t.Context(), configFor(dir))
	must(t, err)
	t.Cleanup(func() { must(t, running.Stop()) })
	source, err := NewSource(running.Kubeconfig(), "")
	must(t, err)
	return &cluster{running, t, source.client}
}

func (c *cluster) fork() *cluster {
	dir := c.t.TempDir()
	must(c.t, datadir.Fork(c.t.Context(), c.DataDir(), dir, 0))
	return serve(c.t, dir)
}

// try sends a request and returns the response body, even with an error. PATCH is a server-side apply.
func (c *cluster) try(method, path, body string) (string, error) {
	request := c.client.Verb(method).AbsPath(path)
	if body != "" {
		request.Param("fieldManager", "kubectl").SetHeader("Content-Type", "application/apply-patch+yaml").
			Body([]byte(body))
	}
	response, err := request.DoRaw(c.t.Context())
	return string(response), err
}

func (c *cluster) do(method, path, body string) string {
	c.t.Helper()
	response, err := c.try(method, path, body)
	if err != nil {
		c.t.Fatalf("%s %s: %v: %s", method, path, err, response)
	}
	return response
}

// portForward connects to a port of a pod in the default namespace, and returns the error that the server reports.
func (c *cluster) portForward(pod string, port int) string {
	c.t.Helper()
	config, err := clientcmd.BuildConfigFromFlags("", c.Kubeconfig())
	must(c.t, err)
	transport, upgrader, err := spdy.RoundTripperFor(config)
	must(c.t, err)
	url := c.client.Post().AbsPath("/api/v1/namespaces/default/pods", pod, "portforward").URL()
	conn, _, err := spdy.NewDialer(upgrader, &http.Client{Transport: transport}, "POST", url).Dial("portforward.k8s.io")
	must(c.t, err)
	defer func() { _ = conn.Close() }()
	header := http.Header{"Port": {strconv.Itoa(port)}, "Requestid": {"0"}, "Streamtype": {"error"}}
	problems, err := conn.CreateStream(header)
	must(c.t, err)
	header.Set("Streamtype", "data")
	data, err := conn.CreateStream(header)
	must(c.t, err)
	_ = data.Close() // the server may have closed it first
	problem, err := io.ReadAll(problems)
	must(c.t, err)
	return string(problem)
}

func (c *cluster) query(query string) string {
	c.t.Helper()
	var rows []string
	must(c.t, c.Database().SelectContext(c.t.Context(), &rows, query))
	return strings.Join(rows, ",")
}

func (c *cluster) await(query, want string) {
	c.t.Helper()
	done := func(context.Context) (bool, error) { return c.query(query) == want, nil }
	if wait.PollUntilContextTimeout(c.t.Context(), 100*time.Millisecond, 2*time.Minute, true, done) != nil {
		c.t.Fatalf("%s\n got %s\nwant %s", query, c.query(query), want)
	}
}

func (c *cluster) deploy(image string) {
	c.t.Helper()
	c.do("PATCH", "/apis/apps/v1/namespaces/default/deployments/web", `{apiVersion: apps/v1, kind: Deployment,
		metadata: {name: web},
		spec: {selector: {matchLabels: {app: web}}, template: {metadata: {labels: {app: web}},
		spec: {terminationGracePeriodSeconds: 0, containers: [{name: web, image: "`+image+`"}]}}}}`)
	c.await(podImages, image+" Running")
}

const podImages = `SELECT json_extract(value, '$.spec.containers[0].image') || ' ' ||
	json_extract(value, '$.status.phase')
	FROM live JOIN kv USING (id) WHERE resource = 'pods' AND namespace = 'default'`
