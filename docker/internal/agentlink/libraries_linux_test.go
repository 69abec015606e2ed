package agentlink

import (
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/docker/docker/client"
)

func TestImageOfDynamicProgram(t *testing.T) {
	root := t.TempDir()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) {
		if req.Method == http.MethodGet {
			http.NotFound(w, req)
			return
		}
		if changes := req.URL.Query()["changes"]; !slices.Contains(changes, "ENV LD_LIBRARY_PATH="+libraryDir) {
			t.Errorf("changes = %q, want LD_LIBRARY_PATH", changes)
		}
		extract := exec.CommandContext(req.Context(), "tar", "-xf", "-", "-C", root)
		extract.Stdin = req.Body
		if out, err := extract.CombinedOutput(); err != nil {
			t.Errorf("tar: %v: %s", err, out)
		}
	}))
	defer server.Close()
	engine, err := client.NewClientWithOpts(client.WithHost("tcp://" + server.Listener.Addr().String()))
	if err != nil {
		t.Fatal(err)
	}
	if _, err := (&Link{Engine: engine}).importExecutable(t.Context(), "/bin/sh"); err != nil {
		t.Fatal(err)
	}
	program, err := os.Open(root + "/" + Program)
	if err != nil {
		t.Fatal(err)
	}
	defer program.Close()
	t.Setenv("LD_LIBRARY_PATH", root+libraryDir)
	libraries, err := sharedLibraries(t.Context(), program)
	if err != nil || len(libraries) < 2 {
		t.Fatalf("libraries = %v, error %v; want a loader and libc", libraries, err)
	}
	loader := libraries[0].hostPath
	for _, l := range libraries {
		if l.hostPath != loader && !strings.HasPrefix(l.hostPath, root) {
			t.Errorf("%s is not in the image", l.hostPath)
		}
	}
	out, err := exec.CommandContext(t.Context(), root+loader, program.Name(), "-c", "echo ok").Output()
	if string(out) != "ok\n" {
		t.Errorf("the program in the image printed %q, error %v", out, err)
	}
}
