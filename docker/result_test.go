package docker

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/docker/docker/api/types/container"

	"kuberow/controllers/kubelet"
)

func TestExecWaitsForItsExitCode(t *testing.T) {
	var calls atomic.Int32
	r := stubEngine(t, func(w http.ResponseWriter, _ *http.Request) {
		state := `{"Running":true}`
		if calls.Add(1) > 1 {
			state = `{"ExitCode":3}`
		}
		_, _ = fmt.Fprint(w, state) // the client reports a failure
	})
	if exit, ok := errors.AsType[*kubelet.ExitError](r.awaitExec(t.Context(), "id")); !ok || exit.Code != 3 {
		t.Errorf("got %v, want exit code 3", exit)
	}
}

func TestOnlyAnExitIsASuccess(t *testing.T) {
	const at = "2026-01-01T00:00:00Z"
	r := stubEngine(t, http.NotFound)
	for _, c := range []struct {
		state container.State
		want  string
	}{
		{container.State{Status: "exited", StartedAt: at, FinishedAt: at}, "exited 0"},
		{container.State{Status: "removing", StartedAt: at, FinishedAt: at}, "exited 0"},
		{container.State{Status: "removing"}, "created 0"},
		{container.State{Status: "initialized"}, "created 0"},
		{container.State{Status: "created", Error: "no such command", ExitCode: 127}, "exited 127"},
		{container.State{Status: "created", Error: "no such command"}, "exited 128"},
		{container.State{Status: "stopping", StartedAt: at}, "running 0"},
		{container.State{Status: "dead", StartedAt: at}, "exited 137"},
	} {
		described := r.describe(t.Context(), container.InspectResponse{
			ContainerJSONBase: &container.ContainerJSONBase{State: &c.state}, Config: &container.Config{},
		})
		if got := fmt.Sprintf("%s %d", described.State, described.ExitCode); got != c.want {
			t.Errorf("%+v: got %s, want %s", c.state, got, c.want)
		}
	}
}

func TestOnlyANamedStopSignalIsReported(t *testing.T) {
	r := stubEngine(t, http.NotFound)
	for signal, want := range map[string]string{"SIGQUIT": "SIGQUIT", "15": "", "": ""} {
		described := r.describe(t.Context(), container.InspectResponse{
			ContainerJSONBase: &container.ContainerJSONBase{State: &container.State{}},
			Config:            &container.Config{StopSignal: signal},
		})
		if described.StopSignal != want {
			t.Errorf("%q: got %q, want %q", signal, described.StopSignal, want)
		}
	}
}

func TestLogOfARemovedContainer(t *testing.T) {
	const want = "the log was removed with its container"
	err := stubEngine(t, http.NotFound).Logs(t.Context(), "id", kubelet.LogOptions{}, io.Discard, io.Discard)
	if err == nil || !strings.HasPrefix(err.Error(), want) {
		t.Errorf("got %v, want %q", err, want)
	}
}
