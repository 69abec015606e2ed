package images_test

import (
	"fmt"
	"net/http"
	"net/netip"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"kuberow/internal/model/netmodel"
	"kuberow/simulator/internal/images"
	"kuberow/simulator/internal/kernel"
	"kuberow/simulator/internal/network"
	"kuberow/simulator/internal/servers"
	"kuberow/simulator/internal/vfs"
)

const accountDir = "/var/run/secrets/kubernetes.io/serviceaccount"

// cluster runs images on a kernel and a network, with a clock that only the test advances.
type cluster struct {
	testing.TB
	elapsed atomic.Int64 // a time.Duration; outside clients read the clock from their own goroutines
	kernel  *kernel.Kernel
	network *network.Network
	model   *netmodel.Model
	last    netip.Addr // pods are numbered from 10.244.0.1
}

func newCluster(t testing.TB) *cluster {
	c := &cluster{TB: t, model: newModel(), last: netip.MustParseAddr("10.244.0.0")}
	c.kernel = kernel.New(kernel.Config{Now: c.now})
	c.network = network.New(c.kernel, network.Config{
		Model: func() *netmodel.Model { return c.model },
		Pods:  netip.MustParsePrefix("10.244.0.0/16"),
		API: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			fmt.Fprint(w, r.URL.Path, " ", r.Header.Get("Authorization"))
		}),
	})
	t.Cleanup(c.kernel.Close)
	return c
}

// newModel has Services for the pods of newSite. Policies deny all traffic from and to the pod "locked".
func newModel() *netmodel.Model {
	m := &netmodel.Model{
		Addresses: netmodel.NewAddresses(
			"cluster.local", netip.MustParsePrefix("10.96.0.0/12"), netip.MustParseAddr("192.0.2.1")),
		Pods:     []netmodel.Pod{{UID: "locked", Ingress: []int{0}, Egress: []int{0}}},
		Policies: []netmodel.Policy{{}},
	}
	for _, service := range []string{
		"kubernetes 10.96.0.1:443 192.0.2.1:6443", "web 10.96.1.1:80 10.244.0.1:80", "empty 10.96.1.2:80",
		"desk 10.96.1.3:80 10.244.0.2:9376 10.244.0.3:9376", "wrong 10.96.1.4:80 10.244.0.1:81",
		"locked 10.96.1.5:80 10.244.0.4:80", "node 192.0.2.1:30080 10.244.0.2:9376",
	} {
		fields := strings.Fields(service)
		name := fields[0]
		addr := netip.MustParseAddrPort(fields[1])
		f := netmodel.Frontend{Service: netmodel.Ref{Namespace: "default", Name: name}, Protocol: "TCP", Addr: addr}
		for _, backend := range fields[2:] {
			f.Endpoints = append(f.Endpoints, netmodel.Backend{Addr: netip.MustParseAddrPort(backend)})
		}
		m.Frontends = append(m.Frontends, f)
		m.Routes = append(m.Routes, netmodel.Route{
			Host: name + ".test", Path: "/", Targets: []netmodel.Target{{Weight: 1, Backend: f}},
		})
		m.Records = append(m.Records, netmodel.AddressRecord(name+".default.svc.cluster.local.", addr.Addr()))
	}
	return m
}

func newSite(t testing.TB) (c *cluster, web, locked *pod) {
	c = newCluster(t)
	web = c.run("web", "nginx:1.27.3")
	c.run("east", "agnhost", "serve-hostname")
	c.run("west", "agnhost", "serve-hostname")
	return c, web, c.run("locked", "nginx:alpine")
}

func (c *cluster) now() time.Time { return time.Unix(1800000000, c.elapsed.Load()) }

func (c *cluster) advance(d time.Duration) {
	c.elapsed.Add(int64(d))
	c.kernel.Do(nil)
}

type pod struct {
	*kernel.Container
	cluster *cluster
	host    *network.Host
	log     strings.Builder
}

func (c *cluster) run(name, reference string, args ...string) *pod {
	c.Helper()
	image := images.Lookup(reference)
	p := &pod{cluster: c}
	if args == nil {
		args = image.Cmd
	}
	c.last = c.last.Next()
	c.kernel.Do(func() {
		p.host = c.network.AddHost(network.Pod{UID: name, Name: name, Addr: c.last})
		p.Container = c.kernel.NewContainer(kernel.ContainerConfig{
			ID: name, Hostname: name, Env: image.Env, Dir: image.Dir, Programs: image.Programs, FS: c.files(image),
			Network: p.host, UnknownImage: !image.Known, MemoryLimit: 200 << 20,
		})
		command := kernel.Command{Args: slices.Concat(image.Entrypoint, args), Stdout: &p.log, Stderr: &p.log}
		command.OnExit = func(e kernel.Exit) { p.replaceIfNotSimulated(e, image.HasServer) }
		if _, err := p.Start(command); err != nil {
			c.Fatal(err)
		}
	})
	return p
}

// replaceIfNotSimulated starts a placeholder server, as the simulated runtime does.
func (p *pod) replaceIfNotSimulated(e kernel.Exit, hasServer bool) {
	if e.NotSimulated == nil {
		return
	}
	p.Container = p.Kernel().NewContainer(p.ContainerConfig)
	_, err := p.Start(kernel.Command{Args: []string{"simulated"}, Program: func(main *kernel.Process) int {
		if hasServer {
			network.MayListen(main, nil)
		} else {
			servers.Placeholder(main, "app:1", nil)
		}
		return main.Linger(kernel.Forever)
	}})
	if err != nil {
		p.cluster.Error(err)
	}
}

var podFiles = vfs.NewImage(
	vfs.Entry{Path: "account/ca.crt", Mode: 0o644, Data: []byte("CA")},
	vfs.Entry{Path: "hosts", Mode: 0o644, Data: []byte("127.0.0.1 localhost\n10.244.0.3 alias # comment\n")},
	vfs.Entry{Path: "resolv", Mode: 0o644, Data: []byte(
		"search default.svc.cluster.local svc.cluster.local\nnameserver 10.96.0.10\noptions ndots:5\n")},
)

func (c *cluster) files(image images.Image) *vfs.FS {
	return vfs.New(vfs.User{UID: image.UID, GID: image.GID}, c.kernel.Now,
		vfs.Mount{Path: "/", Volume: image.Files.Overlay(1<<20, nil)},
		vfs.Mount{Path: accountDir, Volume: podFiles, SubPath: "account", ReadOnly: true},
		vfs.Mount{Path: "/etc/hosts", Volume: podFiles, SubPath: "hosts", ReadOnly: true},
		vfs.Mount{Path: "/etc/resolv.conf", Volume: podFiles, SubPath: "resolv", ReadOnly: true})
}

// exec advances the clock for the command's own timers. The status is -1 if the command does not end.
func (p *pod) exec(args ...string) (string, kernel.Exit) {
	c := p.cluster
	exit := kernel.Exit{Code: -1}
	var output strings.Builder
	var process *kernel.Process
	var err error
	command := kernel.Command{Args: args, Stdout: &output, Stderr: &output, OnExit: func(e kernel.Exit) { exit = e }}
	c.kernel.Do(func() { process, err = p.Start(command) })
	for i := 0; i < 100 && err == nil; i++ {
		err = c.kernel.Settle(c.Context())
		if exit.Code >= 0 || process.Next().IsZero() {
			break
		}
		c.advance(process.Next().Sub(c.now()))
	}
	if err != nil {
		c.Fatalf("%v; log: %s", err, &p.log)
	}
	return output.String(), exit
}

func (p *pod) check(script string, status int, pattern string) {
	p.cluster.Helper()
	if output, exit := p.exec("sh", "-c", script); exit.Code != status || !matches(pattern, output) {
		p.cluster.Errorf("%s: got %d %q, want %d %q", script, exit.Code, output, status, pattern)
	}
}

func (p *pod) checkLog(pattern string) {
	p.cluster.Helper()
	if !matches(pattern, p.log.String()) {
		p.cluster.Errorf("log: got %q, want %q", &p.log, pattern)
	}
}

// matches compares text with a pattern in which * stands for any text.
func matches(pattern, text string) bool {
	pattern = strings.ReplaceAll(regexp.QuoteMeta(pattern), `\*`, ".*")
	return regexp.MustCompile("(?s)^" + pattern + "$").MatchString(text)
}
