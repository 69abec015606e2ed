package cli

import (
	"strings"
	"testing"
)

func TestRunReturnsTheStatus(t *testing.T) {
	t.Setenv("KUBEROW_DATA_DIR", t.TempDir())
	for _, c := range []struct {
		line           string
		status         int
		stdout, stderr string
	}{
		{"kuberow version", 0, "+kuberow\n", ""},
		{"kuberow --help", 0, "test with golden files.\n\n  Start a cluster, ", ""},
		{"kuberow ui", 1, "", "cluster.db does not exist; start a cluster"},
		{"kuberow ui --port=-1", 2, "", "must be between 0 and 65535"},
		{"kuberow ui a --data-dir b", 2, "", "either PATH or --data-dir"},
		{"kuberow lesson list", 0, "Week 1: ", ""},
		{"kuberow kubectl version --client", 0, "Client Version", ""},
		{"kuberow history", 1, "", "kuberow: "},
		{"kubectl get pods", 1, "", "kuberow: no cluster found"},
		{"kubectl get pods --foo", 1, "", "error: unknown flag: --foo"},
		{"kuberow servr", 2, "", "Did you mean this?"},
		{"kuberow get pods", 2, "", "run kuberow kubectl get pods"},
		{"kuberow delete pod web", 2, "", "run kuberow kubectl delete pod web"},
		{"kuberow kubectl -- get pods", 2, "", "run kuberow kubectl get pods"},
		{"kuberow delete", 2, "", "kuberow down --volumes"},
		{"kuberow service web --url", 2, "", "run kuberow url service/NAME"},
		{"kuberow start --driver=docker", 2, "", "run kuberow serve"},
		{"kuberow -p minikube docker-env", 2, "", "skip it"},
		{"kuberow addons enable ingress", 2, "", "built in\nFor the others, see kuberow docs minikube"},
		{"kuberow completion bash more", 2, "", `unknown command "more"`},
		{"kuberow lesson hint", 2, "", "only in a lesson's shell"},
		{"kuberow drill check", 2, "", "only in a drill's shell"},
		{"sqlite3", 2, "", "expected a database file"},
	} {
		t.Setenv("KUBECONFIG", "") // the built-in kubectl sets it
		var stdout, stderr strings.Builder
		streams := Streams{In: strings.NewReader(""), Out: &stdout, ErrOut: &stderr}
		status := Run(strings.Fields(c.line), streams)
		if status != c.status || !strings.Contains(stdout.String(), c.stdout) || !strings.Contains(stderr.String(), c.stderr) {
			t.Errorf("%s: status %d\n%s%s", c.line, status, &stdout, &stderr)
		}
	}
}
