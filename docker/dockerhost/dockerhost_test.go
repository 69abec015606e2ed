package dockerhost

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/docker/docker/api/types/network"
)

func TestPick(t *testing.T) {
	for _, c := range []struct{ name, services, used, want string }{
		{"first", "", "172.17.0.0/16", "{10.96.0.0/15 10.97.0.0/16 10.97.0.1 10.96.0.0/16}"},
		{"second", "", "10.97.3.0/24", "{10.98.0.0/15 10.99.0.0/16 10.99.0.1 10.98.0.0/16}"},
		{"VPN", "", "10.0.0.0/8 172.17.0.0/16", "{172.18.0.0/15 172.19.0.0/16 172.19.0.1 172.18.0.0/16}"},
		{"stored", "10.98.0.0/16", "", "{10.98.0.0/15 10.99.0.0/16 10.99.0.1 10.98.0.0/16}"},
		{"upper half", "10.43.0.0/24", "", "{10.42.0.0/15 10.42.0.0/16 10.42.0.1 10.43.0.0/24}"},
		{"fork", "10.96.0.0/16", "10.96.0.0/15", "{10.98.0.0/16 10.98.0.0/16 10.98.0.1 10.96.0.0/16}"},
		{"wide", "10.96.0.0/12", "", "{10.128.0.0/16 10.128.0.0/16 10.128.0.1 10.96.0.0/12}"},
		{"public neighbor", "192.168.7.0/24", "", "{10.96.0.0/16 10.96.0.0/16 10.96.0.1 192.168.7.0/24}"},
		{"full", "", "0.0.0.0/0", errNoFreeRange.Error()},
	} {
		var used []netip.Prefix
		for text := range strings.FieldsSeq(c.used) {
			used = append(used, netip.MustParsePrefix(text))
		}
		services, _ := netip.ParsePrefix(c.services)
		if got, err := pick(services, used); fmt.Sprint(got) != c.want && fmt.Sprint(err) != c.want {
			t.Errorf("%s: got %v, %v; want %s", c.name, got, err, c.want)
		}
	}
}

func TestHostRoutesIncludeLoopback(t *testing.T) {
	routes, err := HostRoutes()
	if err != nil || !slices.Contains(routes, netip.MustParsePrefix("127.0.0.0/8")) {
		t.Errorf("HostRoutes = %v, %v", routes, err)
	}
}

// fakeEngine imitates Podman's version and the networks of Docker 20.10, which allows duplicate names.
type fakeEngine struct {
	mu       sync.Mutex
	networks []network.Summary
}

func (f *fakeEngine) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	f.mu.Lock()
	defer f.mu.Unlock()
	switch last := path.Base(r.URL.Path); last {
	case "version", "_ping":
		fmt.Fprint(w, `{"Version":"5.8.2","Os":"linux","Components":[{"Name":"Podman Engine"}]}`)
	case "networks":
		filter := r.FormValue("filters")
		_ = json.NewEncoder(w).Encode(slices.DeleteFunc(slices.Clone(f.networks), func(n network.Summary) bool {
			return filter != "" && !strings.Contains(filter, "="+n.Labels[LabelCluster])
		}))
	case "create":
		n := network.Summary{EnableIPv6: true} // a default that Docker 27 can be given
		_ = json.NewDecoder(r.Body).Decode(&n)
		if slices.ContainsFunc(subnets(f.networks...), subnets(n)[0].Overlaps) {
			http.Error(w, "Pool overlaps with other one on this address space", http.StatusForbidden)
			return
		}
		n.ID = n.IPAM.Config[0].Gateway
		f.networks = append(f.networks, n)
		_ = json.NewEncoder(w).Encode(n)
	default:
		f.networks = slices.DeleteFunc(f.networks, func(n network.Summary) bool { return n.ID == last })
	}
}

func serveFake(t *testing.T) (host string) {
	server := httptest.NewServer(&fakeEngine{})
	t.Cleanup(server.Close)
	t.Setenv("DOCKER_CERT_PATH", "")
	return "tcp://" + server.Listener.Addr().String()
}

func TestConcurrentReservations(t *testing.T) {
	t.Setenv("DOCKER_HOST", serveFake(t))
	e, err := Connect(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	members := []string{"a", "a", "a", "b", "c", "d"}
	got := make([]Ranges, len(members))
	var all sync.WaitGroup
	for i, id := range members {
		all.Go(func() {
			var err error
			routes := pools[:i%2] // members may see different routes, and so pick differently
			if got[i], err = e.Reserve(t.Context(), Owner{ID: id}, netip.Prefix{}, routes); err != nil {
				t.Error(err)
			}
		})
	}
	all.Wait()
	for i := range members {
		for j := range i {
			if got[i].Subnet.Overlaps(got[j].Subnet) != (members[i] == members[j]) {
				t.Errorf("%s has %s and %s has %s", members[i], got[i].Subnet, members[j], got[j].Subnet)
			}
		}
	}
	if networks, err := e.networks(t.Context(), ""); len(networks) != 4 {
		t.Errorf("%d networks for 4 clusters: %v", len(networks), err)
	}
	message := fmt.Sprint(e.EnsureNetwork(t.Context(), Owner{ID: "e"}, got[3]))
	if !strings.Contains(message, "kuberow down --cluster b") || strings.Contains(message, "kuberow-c") {
		t.Errorf("the error should name only the overlapping network: %s", message)
	}
}

func TestTheNetworkHasNoIPv6WhateverTheEnginesDefault(t *testing.T) {
	t.Setenv("DOCKER_HOST", serveFake(t))
	e, err := Connect(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if _, err := e.Reserve(t.Context(), Owner{ID: "a"}, netip.Prefix{}, nil); err != nil {
		t.Fatal(err)
	}
	if networks, err := e.networks(t.Context(), "a"); len(networks) != 1 || networks[0].EnableIPv6 {
		t.Errorf("got the networks %+v, %v", networks, err)
	}
}

func TestConnectFollowsContexts(t *testing.T) {
	dir := t.TempDir()
	host := serveFake(t)
	files := map[string]string{"config.json": "\ufeff" + `{"currentContext":"desktop"}`}
	hosts := map[string]string{"desktop": host, "stopped": "unix://" + dir + "/gone.sock", "ssh": "ssh://localhost"}
	for name, host := range hosts {
		file := fmt.Sprintf("contexts/meta/%x/meta.json", sha256.Sum256([]byte(name)))
		files[file] = fmt.Sprintf(`{"Endpoints":{"docker":{"Host":%q}}}`, host)
	}
	for name, text := range files {
		name = filepath.Join(dir, name)
		_ = os.MkdirAll(filepath.Dir(name), 0o700) // WriteFile reports a failure
		if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	t.Setenv("DOCKER_CONFIG", dir)
	for _, c := range []struct{ host, context, want string }{
		{"", "", "Podman 5.8.2"},
		{host, "stopped", "Podman 5.8.2"},
		{"", "stopped", "gone.sock"},
		{"", "typo", `"typo": it does not exist`},
		{"", "ssh", "ssh is not supported"},
	} {
		t.Setenv("DOCKER_HOST", c.host)
		t.Setenv("DOCKER_CONTEXT", c.context)
		if got := fmt.Sprint(Connect(t.Context())); !strings.Contains(got, c.want) {
			t.Errorf("DOCKER_HOST=%s DOCKER_CONTEXT=%s: got %s, want %s", c.host, c.context, got, c.want)
		}
	}
}
