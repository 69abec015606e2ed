//go:build unix

package lifecycle

import (
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"

	"kuberow/docker/dockertest"
	"kuberow/test/e2e"
)

const image = "kuberow.test/lifecycle:1"

func setUp(t *testing.T) {
	e2e.Kuberow(t)
	if !dockertest.Answers(t) {
		t.Skip("needs a Docker engine")
	}
	e2e.Must(t, dockertest.Busybox(t.Context(), image))
}

// run returns a command's output, followed by its error if it fails.
func run(program string, args ...string) string {
	out, err := exec.Command(program, args...).CombinedOutput()
	if err != nil {
		return string(out) + err.Error()
	}
	return string(out)
}

func want(t *testing.T, got, part string) {
	t.Helper()
	if !strings.Contains(got, part) {
		t.Fatalf("want %q in:\n%s", part, got)
	}
}

func eventually(t *testing.T, part string, get func() string) {
	t.Helper()
	deadline := time.Now().Add(3 * time.Minute)
	for range time.Tick(250 * time.Millisecond) {
		if got := get(); strings.Contains(got, part) || time.Now().After(deadline) {
			want(t, got, part)
			return
		}
	}
}

// process runs in the background until stop is called.
type process struct{ *e2e.Process }

func spawn(t *testing.T, program string, args ...string) *process {
	p, err := e2e.Start(exec.Command(program, args...))
	e2e.Must(t, err)
	return &process{p}
}

func (p *process) stop() (output string) {
	_ = p.Stop(syscall.SIGTERM)
	return p.Output()
}

type cluster struct {
	*process
	t   *testing.T
	dir string
}

func newCluster(t *testing.T) *cluster {
	c := &cluster{t: t, dir: filepath.Join(t.TempDir(), "data")}
	t.Cleanup(func() {
		if c.process != nil {
			t.Log(c.stop())
		}
		e2e.Must(t, os.RemoveAll(c.dir)) // down has to work from the labels alone
		if out := c.purge(); strings.Contains(out, "exit status") {
			t.Error(out)
		}
	})
	return c
}

// purge runs down, and then the commands that it suggests for deleting data.
func (c *cluster) purge() string {
	out := c.kuberow("down", "--volumes")
	for _, command := range regexp.MustCompile(`down --cluster \w+ --volumes`).FindAllString(out, -1) {
		out += run(e2e.Kuberow(c.t), strings.Fields(command)...)
	}
	return out
}

func (c *cluster) serve(flags ...string) *cluster {
	args := []string{"serve", "--data-dir", c.dir, "--secure-port=0", "--nodes=1", "--container-runtime=docker"}
	c.process = spawn(c.t, e2e.Kuberow(c.t), append(args, flags...)...)
	return c
}

func (c *cluster) kuberow(args ...string) string {
	return run(e2e.Kuberow(c.t), append(args, "--data-dir", c.dir)...)
}

func (c *cluster) kubectl(args string) string {
	_, err := c.Await(e2e.Ready)
	e2e.Must(c.t, err)
	flags := []string{"--kubeconfig", filepath.Join(c.dir, "kubeconfig"), "--cache-dir", c.dir + "-cache"}
	return run(e2e.Kubectl(c.t), append(flags, strings.Fields(args)...)...)
}

func (c *cluster) await(part, args string) {
	c.t.Helper()
	eventually(c.t, part, func() string { return c.kubectl(args) })
}

func (c *cluster) deploy() {
	c.await("Active", "get namespace default")
	c.await("serviceaccount/default", "get serviceaccounts -o name")
	want(c.t, c.kubectl("create -f testdata/web.yaml"), "pod/web created")
}

// awaitStarts fetches the pod's start count through DNS and its Service. The count is kept in a persistent volume.
func (c *cluster) awaitStarts(count string) {
	c.t.Helper()
	c.await("starts="+count, "exec web -- busybox timeout 3 wget -qO- web.default.svc.cluster.local.")
}

// fetch requests the address that kuberow url prints for an object, and returns the response or the error.
func (c *cluster) fetch(object string) string {
	out := c.kuberow("url", object)
	address := regexp.MustCompile(`http://127\.0\.0\.1:\d+`).FindString(out)
	if address == "" {
		return out
	}
	client := http.Client{Timeout: time.Minute, Transport: &http.Transport{DisableKeepAlives: true}}
	response, err := client.Get(address)
	if err != nil {
		return err.Error()
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	if err != nil {
		return err.Error()
	}
	return string(body)
}

func (c *cluster) serviceRange() string {
	return c.kubectl("get servicecidr kubernetes -o jsonpath={.spec.cidrs[0]}")
}
