package replay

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

const (
	format5       = "# kuberow recording, format 5\n"
	format6       = "# kuberow recording, format 6\n"
	currentHeader = "# kuberow recording, format 8\n"
)

// draftHeader is what an update puts above a draft.
func draftHeader() string {
	return currentHeader + "# shell: " + defaultShell() + "\n# pod-simulation: full\n"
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
func replayOnNewCluster(t *testing.T, name string, p Replay, path, want string) {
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
	replayOnNewCluster(t, "record", Replay{Update: true}, path, "Updated")
	for i := range 3 {
		replayOnNewCluster(t, fmt.Sprint(i), Replay{}, path, "All 4 requests")
	}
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
	p := Replay{Config: stubServer(t), Env: os.Environ(), Out: io.Discard}
	for _, p.Update = range []bool{true, true, false} {
		if same, err := p.File(t.Context(), link); err != nil || !same {
			t.Fatalf("same: %v, error: %v", same, err)
		}
		if got, want := readFile(t, path), draftHeader()+"# findings: unknown\n"+own+"| stable\n"+input; got != want {
			t.Fatalf("got %q, want %q", got, want)
		}
	}
	if info, err := os.Stat(path); err != nil || info.Mode().Perm() != 0o600 {
		t.Errorf("permissions changed: %v, %v", info, err)
	}
}

func TestFailedUpdateLosesNothing(t *testing.T) {
	for _, c := range []struct{ text, appended, want string }{
		{currentHeader + "$ ./missing-client\n| good\n", "", "status 127"},
		{currentHeader + "$ echo a; echo '# note' >>recording.txt\n| good\n", "# note\n", "was edited"},
		{"# kuberow recording, format 9\n$ true\n", "", "newer kuberow"},
		{"kind: Pod\n", "", "not a valid recording"},
	} {
		path := writeRecording(t, c.text)
		p := Replay{Config: stubServer(t), Env: os.Environ(), Out: io.Discard, Update: true}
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
		{"testdata/keeper.txt", "", "lacks values"},
		{writeRecording(t, "$ true\n"), "two\nlines", "line break"},
	} {
		cmd := exec.Command("echo", c.argument)
		cmd.Stdout = io.Discard
		cmd.Stderr = io.Discard
		_, err := (&Command{Screen: wire.NewScreen(io.Discard, cmd.Args), Config: stubServer(t), Record: c.path}).Run(t.Context(), cmd)
		if err == nil || !strings.Contains(err.Error(), c.want) || cmd.Process != nil {
			t.Errorf("got %v and process %v, want %q and none", err, cmd.Process, c.want)
		}
	}
}

// The appended command starts where it ran, wherever the earlier ones have led, and leaves the later ones there.
func TestRecordAppendsInItsOwnDirectory(t *testing.T) {
	for earlier, want := range map[string]string{
		currentHeader:                      "$ (cd ./sub && ls)\n",
		currentHeader + "! cd /\n":         `$ (cd "$KUBEROW_TEST_DIR"/sub && ls)`,
		format5 + "! cd /\n":               "! (cd /)\n$ (cd ./sub && ls)\n",
		currentHeader + "-- input --\nx\n": `$ (cd "$KUBEROW_TEST_DIR"/sub && ls)`,
	} {
		path := writeRecording(t, earlier)
		sub := filepath.Join(filepath.Dir(path), "sub")
		if err := os.MkdirAll(filepath.Join(sub, "found"), 0o700); err != nil {
			t.Fatal(err)
		}
		t.Chdir(sub)
		cmd := exec.Command("ls")
		cmd.Stdout = io.Discard
		cmd.Stderr = io.Discard
		c := Command{Screen: wire.NewScreen(io.Discard, cmd.Args), Config: stubServer(t), Record: path}
		if _, err := c.Run(t.Context(), cmd); err != nil {
			t.Fatal(err)
		}
		if same, messages := replayDraft(t, path, false); !same || !strings.Contains(readFile(t, path), want) {
			t.Errorf("want %q in\n%s\nIts replay printed\n%s", want, readFile(t, path), messages)
		}
	}
}
