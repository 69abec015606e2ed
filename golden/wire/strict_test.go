package wire_test

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/kubernetes"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"

	"kuberow/golden/wire"
)

// poll is a client that creates three objects and polls until the Deployment is ready.
func poll(ctx context.Context, client kubernetes.Interface) error {
	meta := metav1.ObjectMeta{Name: "web", Labels: map[string]string{"app": "web"}}
	create := metav1.CreateOptions{}
	pod := corev1.PodSpec{Containers: []corev1.Container{{Name: "web", Image: "nginx"}}}
	deployment := &appsv1.Deployment{ObjectMeta: meta, Spec: appsv1.DeploymentSpec{
		Replicas: new(int32(3)), Selector: &metav1.LabelSelector{MatchLabels: meta.Labels},
		Template: corev1.PodTemplateSpec{ObjectMeta: meta, Spec: pod},
	}}
	deployments := client.AppsV1().Deployments("default")
	core := client.CoreV1()
	if _, err := deployments.Create(ctx, deployment, create); err != nil {
		return err
	}
	if _, err := core.ConfigMaps("default").Create(ctx, &corev1.ConfigMap{ObjectMeta: meta}, create); err != nil {
		return err
	}
	if _, err := core.Secrets("default").Create(ctx, &corev1.Secret{ObjectMeta: meta}, create); err != nil {
		return err
	}
	return wait.PollUntilContextCancel(ctx, 2*time.Millisecond, true, func(ctx context.Context) (bool, error) {
		d, err := deployments.Get(ctx, "web", metav1.GetOptions{})
		return err == nil && d.Status.AvailableReplicas == 3, err
	})
}

func writeRecording(t *testing.T, text string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "recording.txt")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

func readFile(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// replayOnNewCluster requires the replay to print want.
func replayOnNewCluster(t *testing.T, name string, p wire.Replay, path, want string) {
	t.Helper()
	t.Run(name, func(t *testing.T) {
		var out strings.Builder
		_, p.Config = start(t)
		p.Env = append(os.Environ(), "CLIENT="+os.Args[0])
		p.Out = &out
		if _, err := p.File(t.Context(), path); err != nil || !strings.Contains(out.String(), want) {
			t.Errorf("got %v and\n%s\nwant %q from\n%s", err, &out, want, readFile(t, path))
		}
	})
}

func TestPollingClientReplays(t *testing.T) {
	path := writeRecording(t, "$ \"$CLIENT\" poll\n")
	replayOnNewCluster(t, "record", wire.Replay{Update: true}, path, "format 2")
	for i := range 3 {
		replayOnNewCluster(t, fmt.Sprint(i), wire.Replay{}, path, "All 4 requests")
	}
}

// The f4636c9 binary recorded testdata/format1*.txt.
func TestReleasedRecordingOfFormat1(t *testing.T) {
	replayOnNewCluster(t, "polling", wire.Replay{}, "testdata/format1-poll.txt", "All ")
	text := readFile(t, "testdata/format1.txt")
	replayOnNewCluster(t, "complete", wire.Replay{Strict: true}, writeRecording(t, text), "All ")
	edited := writeRecording(t, strings.Replace(text, "    data.kept: <t>\n", "", 1))
	replayOnNewCluster(t, "edited", wire.Replay{}, edited, "All ")
	replayOnNewCluster(t, "edited, strict", wire.Replay{Strict: true}, edited, "data.kept: recorded none")
}

// stubServer accepts every request.
func stubServer(t *testing.T) *clientcmdapi.Config {
	server := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		_, _ = io.Copy(io.Discard, r.Body)
	}))
	t.Cleanup(server.Close)
	return &clientcmdapi.Config{
		Clusters: map[string]*clientcmdapi.Cluster{"stub": {Server: server.URL}},
		Contexts: map[string]*clientcmdapi.Context{"stub": {Cluster: "stub"}}, CurrentContext: "stub",
	}
}

func TestUpdateKeepsWhatTheUserWrote(t *testing.T) {
	const own = "# Notes.\nignore order\n$ echo pid $$; cat input\nignore output pid * # varies\n"
	const input = "-- input --\nstable\r\n"
	path := writeRecording(t, own+input)
	link := filepath.Join(t.TempDir(), "link.txt")
	if err := os.Symlink(path, link); err != nil {
		t.Fatal(err)
	}
	p := wire.Replay{Config: stubServer(t), Env: os.Environ(), Out: io.Discard}
	for _, p.Update = range []bool{true, true, false} {
		if same, err := p.File(t.Context(), link); err != nil || !same {
			t.Fatalf("same: %v, error: %v", same, err)
		}
		if got, want := readFile(t, path), "# kuberow recording, format 2\n"+own+"| stable\n"+input; got != want {
			t.Fatalf("got %q, want %q", got, want)
		}
	}
	if info, err := os.Stat(path); err != nil || info.Mode().Perm() != 0o600 {
		t.Errorf("permissions changed: %v, %v", info, err)
	}
}

func TestFailedUpdateLosesNothing(t *testing.T) {
	for _, c := range []struct{ text, appended, want string }{
		{"$ ./missing-client\n| good\n", "", "exit status 127"},
		{"$ echo '# note' >>recording.txt\n| good\n", "# note\n", "was edited"},
		{"# kuberow recording, format 7\n$ true\n", "", "newer kuberow"},
		{"kind: Pod\n", "", "not a valid recording"},
	} {
		path := writeRecording(t, c.text)
		p := wire.Replay{Config: stubServer(t), Env: os.Environ(), Out: io.Discard, Update: true}
		if _, err := p.File(t.Context(), path); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("got %v, want %q", err, c.want)
		}
		if got := readFile(t, path); got != c.text+c.appended {
			t.Errorf("%q became %q", c.text, got)
		}
	}
}

func TestRecordChecksBeforeItRuns(t *testing.T) {
	for _, c := range []struct{ path, argument, want string }{
		{filepath.Join(t.TempDir(), "missing", "r.txt"), "", "cannot write"},
		{t.TempDir(), "", "not a regular file"},
		{writeRecording(t, "kind: Pod\n"), "", "not a valid recording"},
		{writeRecording(t, "$ true\n"), "two\nlines", "line break"},
	} {
		cmd := exec.Command("echo", c.argument)
		cmd.Stdout = io.Discard
		cmd.Stderr = io.Discard
		_, err := wire.NewScreen(io.Discard, cmd.Args).Run(t.Context(), stubServer(t), cmd, c.path)
		if err == nil || !strings.Contains(err.Error(), c.want) || cmd.Process != nil {
			t.Errorf("got %v and process %v, want %q and none", err, cmd.Process, c.want)
		}
	}
}

func TestProxySizeLimits(t *testing.T) {
	p, err := wire.Open(stubServer(t), &witness{})
	if err != nil {
		t.Fatal(err)
	}
	defer p.Close()
	response := ask(t, http.DefaultClient, p.Address()+"/api", "X-Large", strings.Repeat("x", 1<<20+8<<10))
	if response.StatusCode != http.StatusRequestHeaderFieldsTooLarge {
		t.Errorf("large header: %s", response.Status)
	}
	body := strings.Repeat("x", 64<<20+1)
	for _, length := range []int64{int64(len(body)), -1} {
		req, err := http.NewRequestWithContext(t.Context(), "POST", p.Address()+"/api", strings.NewReader(body))
		if err != nil {
			t.Fatal(err)
		}
		req.ContentLength = length
		req.Header.Set("Expect", "100-continue")
		response, err := http.DefaultClient.Do(req)
		if err != nil {
			t.Fatal(err)
		}
		response.Body.Close()
		if response.StatusCode != http.StatusRequestEntityTooLarge {
			t.Errorf("Content-Length %d: %s", length, response.Status)
		}
	}
}
