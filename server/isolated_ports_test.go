package server

import (
	"fmt"
	"strings"
	"testing"
)

// A class's Application tab needs a port for a scenario's Service.
func TestIsolatedClusterOpensFreePortsOnlyIfAllowed(t *testing.T) {
	config := testConfig(t.TempDir())
	config.Isolated = true
	config.Controllers = []string{"host-ports"}
	config.ServiceNodePortRange = "20000-20001" // below the ports that the system chooses
	c := mustStart(t, config)
	api := rawAPIOf(t, c)
	api.create("/api/v1/namespaces/default/services",
		`{metadata: {name: web}, spec: {type: NodePort, ports: [{port: 80, nodePort: 20000}]}}`)
	request := func() string {
		body, err := api.Post().AbsPath(URLsPath).Param("service", "web").MaxRetries(100).DoRaw(t.Context())
		return fmt.Sprint(string(body), err)
	}
	if got := request(); !strings.Contains(got, "is isolated") {
		t.Errorf("got %s, want a refusal", got)
	}
	c.AllowURLs()
	if got := request(); !strings.Contains(got, "http://127.0.0.1:") || strings.Contains(got, ":20000") {
		t.Errorf("got %s, want a free port", got)
	}
}
