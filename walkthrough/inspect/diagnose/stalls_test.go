package diagnose

import (
	"testing"

	"github.com/rogpeppe/go-internal/txtar"

	"kuberow/internal/base/screen"
)

// A workload does not depend on its autoscaler, so there is no finding, which would change the exit status.
func TestWorkloadWithBrokenAutoscaler(t *testing.T) {
	archive, err := txtar.ParseFile("testdata/autoscalers.txtar")
	if err != nil {
		t.Fatal(err)
	}
	s := openStore(t)
	s.load(toJSON(t, string(archive.Files[0].Data)))
	const want = `No problems found, except for the blocked or failing work below.

Blocked or failing work:
  horizontalpodautoscaler/sidecar: Its controller reports: missing request for cpu in container sidecar

Not checked:
  denied API reads, which only kuberow serve --record-requests stores
`
	if got := s.run(Options{Key: "/registry/deployments/default/web"}).Text(screen.Screen{}); got != want {
		t.Errorf("got:\n%s\nwant:\n%s", got, want)
	}
}
