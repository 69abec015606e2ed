package docker

import (
	"io"
	"net/http"
	"path"
	"testing"

	"github.com/docker/docker/api/types/container"
)

// afterOOM returns a runtime whose engine has one container, which runs although a process in it was OOM-killed.
func afterOOM(t *testing.T, cgroupVersion string) (r *Runtime, killed chan string) {
	const labels = `"kuberow.dev/role": "container"`
	killed = make(chan string, 10)
	r = stubEngine(t, func(w http.ResponseWriter, req *http.Request) {
		response := "{}"
		switch dir, last := path.Split(req.URL.Path); {
		case last == "info":
			response = `{"CgroupVersion": "` + cgroupVersion + `"}`
		case last == "events":
			response = `{"Action": "oom", "Actor": {"ID": "users", "Attributes": {"name": "own", ` + labels + `}}}
				{"Action": "oom", "Actor": {"ID": "c", "Attributes": {"name": "kuberow-_c", ` + labels + `}}}`
		case last == "kill":
			killed <- path.Base(dir)
		case path.Base(dir) == "containers":
			response = `[{"Id": "c", "Names": ["/kuberow-_c"]}]`
		case path.Base(dir) == "c":
			response = `{"Id": "c", "State": {"Running": true, "OOMKilled": true},
				"Config": {"Labels": {` + labels + `}}}`
		}
		_, _ = io.WriteString(w, response) // the client reports a failure
	})
	noError(t, r.Probe(t.Context()))
	return r, killed
}

func TestAnOOMEventKillsTheContainer(t *testing.T) {
	r, killed := afterOOM(t, "2")
	events, err := r.Events(t.Context())
	noError(t, err)
	for range events {
	}
	if id := <-killed; id != "c" {
		t.Errorf("killed %s", id)
	}
}

func TestAMissedOOMEventFailsTheContainerOnCgroupV2(t *testing.T) {
	for version, want := range map[string]struct{ kills, exitCode int }{"1": {0, 0}, "2": {1, 137}} {
		r, killed := afterOOM(t, version)
		_, err := r.List(t.Context())
		noError(t, err)
		exited := r.describe(t.Context(), container.InspectResponse{
			ContainerJSONBase: &container.ContainerJSONBase{State: &container.State{Status: "exited", OOMKilled: true}},
			Config:            &container.Config{},
		})
		if len(killed) != want.kills || int(exited.ExitCode) != want.exitCode {
			t.Errorf("cgroup v%s: %d kills, exit code %d", version, len(killed), exited.ExitCode)
		}
	}
}
