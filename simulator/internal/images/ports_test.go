package images_test

import (
	"encoding/json"
	"flag"
	"net/netip"
	"os"
	"strings"
	"testing"

	"kuberow/internal/model/imagemodel"
	"kuberow/internal/model/netmodel"
	"kuberow/simulator/internal/images"
)

var update = flag.Bool("update", false, "write servers.json of package imagemodel")

func TestPortsAreCurrent(t *testing.T) {
	var lines []string
	for _, reference := range images.References() {
		server := observeServer(t, reference)
		line, err := json.Marshal(server)
		if err != nil {
			t.Fatal(err)
		}
		hasServer := len(server.Ports) > 0 || server.Name == "agnhost" // whose default command only pauses
		if images.Lookup(reference).HasServer != hasServer {
			t.Errorf("%s: HasServer should be %t", reference, hasServer)
		}
		if len(server.Ports) > 0 {
			lines = append(lines, string(line))
		}
	}
	want := "[\n" + strings.Join(lines, ",\n") + "\n]\n"
	if *update {
		const file = "../../../internal/model/imagemodel/servers.json"
		if err := os.WriteFile(file, []byte(want), 0o644); err != nil {
			t.Fatal(err)
		}
	} else if imagemodel.ServersJSON != want {
		t.Errorf("run make generate; the catalog has these servers:\n%s", want)
	}
}

func observeServer(t *testing.T, reference string) (server imagemodel.Server) {
	c := newCluster(t)
	backend := netmodel.AddressRecord("hello.default.svc.cluster.local.", netip.MustParseAddr("10.96.1.1"))
	c.model.Records = append(c.model.Records, backend) // hello-frontend does not start without it
	p := c.run("server", reference)
	server.Name, server.Tag, _ = strings.Cut(reference, ":")
	server.Official = images.IsOfficial(server.Name)
	for _, l := range p.host.Listeners() {
		if l.Fallback {
			continue
		}
		server.Ports = append(server.Ports, l.Addr.Port())
		if l.Owner().Getenv("PORT") != "" {
			server.Variable = "PORT"
		}
	}
	return server
}
