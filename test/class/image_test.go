//go:build linux

package class

import (
	"archive/tar"
	"bytes"
	"context"
	"crypto/rand"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"sync"
	"syscall"
	"testing"

	"kuberow/docker/dockertest"
	"kuberow/test/e2e"
	"kuberow/walkthrough/classroom/hub/workspace"
)

// image is busybox, without kuberow.
const image = "kuberow.test/class:1"

var importImage = sync.OnceValue(func() error { return dockertest.Busybox(context.Background(), image) })

// shared is image with $KUBEROW added. Its name is empty until a test needs it.
var shared struct {
	sync.Mutex
	name string
}

func TestMain(m *testing.M) {
	m.Run()
	if shared.name == "" {
		return
	}
	if out, err := exec.Command("docker", "rmi", shared.name).CombinedOutput(); err != nil {
		fmt.Fprintf(os.Stderr, "remove the image %s: %v: %s", shared.name, err, out)
	}
}

// needEngine skips the test if there is no engine, and otherwise imports image.
func needEngine(t testing.TB) {
	t.Helper()
	if os.Getenv("KUBEROW_E2E") == "" || !dockertest.Answers(t) {
		t.Skip("needs Docker and the binaries that make test builds")
	}
	check(t, importImage())
}

func sharedImage(t testing.TB) string {
	t.Helper()
	needEngine(t)
	shared.Lock()
	defer shared.Unlock()
	if shared.name != "" {
		return shared.name
	}
	layer := programLayer(t)
	source := docker(t, "create", image)
	defer docker(t, "rm", source)
	copying := exec.Command("docker", "cp", "-", source+":/")
	copying.Stdin = layer
	if out, err := copying.CombinedOutput(); err != nil {
		t.Fatalf("docker cp: %v: %s", err, out)
	}
	name := "kuberow.test/class-shared:" + rand.Text() // another checkout's tests may use the same engine
	docker(t, "commit", source, name)
	shared.name = name
	return name
}

// programLayer returns a tar file, so that the program's mode does not depend on the umask of its build.
func programLayer(t testing.TB) *bytes.Buffer {
	program, err := os.ReadFile(e2e.Kuberow(t))
	check(t, err)
	var layer bytes.Buffer
	layer.Grow(len(program) + 4096)
	w := tar.NewWriter(&layer)
	check(t, w.WriteHeader(&tar.Header{Name: workspace.Program[1:], Mode: 0o755, Size: int64(len(program))}))
	_, err = w.Write(program)
	check(t, err)
	check(t, w.Close())
	return &layer
}

func TestImageWithThisBuildIsUsedAndKept(t *testing.T) {
	h := newHub(t).start()
	ada := h.join("Ada")
	expectUsedAndKept := func(base string) {
		t.Helper()
		ada.expect("kubectl get namespace default -o name", "^namespace/default$")
		want := docker(t, "images", "-q", "--no-trunc", base)
		got := docker(t, "inspect", "-f", "{{.Image}}", h.containerOf(1))
		if strings.TrimPrefix(got, "sha256:") != strings.TrimPrefix(want, "sha256:") { // Podman may omit the prefix
			t.Errorf("the container runs %s, want %s, which is %s", got, base, want)
		}
		h.stop(syscall.SIGTERM)
		if docker(t, "images", "-q", base) == "" {
			t.Fatalf("the hub removed %s", base)
		}
	}
	expectUsedAndKept(sharedImage(t))

	// This image has the name and the label of one that a killed hub of this class would leave.
	leftover := "kuberow.dev/class-" + h.label() + ":leftover"
	source := docker(t, "create", sharedImage(t))
	docker(t, "commit", "--change", "LABEL kuberow.dev/class="+h.label(), source, leftover)
	docker(t, "rm", source)
	h.args = append(h.args, "--image", leftover)
	h.start()
	ada.connect()
	expectUsedAndKept(leftover)
	docker(t, "rmi", leftover)
}
