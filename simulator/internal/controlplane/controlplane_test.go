package controlplane

import (
	"errors"
	"maps"
	"net/netip"
	"path"
	"strings"
	"testing"
	"time"

	"kuberow/internal/model/nodeos"
	"kuberow/simulator/internal/kernel"
	"kuberow/simulator/internal/network"
	"kuberow/simulator/internal/vfs"
)

// server records what the programs ask of the real components.
type server struct {
	running    map[string]nodeos.Run
	encryption string
}

func (*server) Values() []string {
	return []string{"$NAME", "control-plane", "$NODE", "10.0.0.1", "$ADVERTISE", "", "$SERVICES", "10.96.0.0/16"}
}

func (s *server) Start(name string, r nodeos.Run) error { s.running[name] = r; return nil }
func (s *server) Exit(name string)                      { delete(s.running, name) }
func (*server) Health(string) error                     { return nil }
func (*server) TakeLog(string) []byte                   { return nil }

func (s *server) Encrypt(config []byte) error {
	if string(config) == "bad" {
		return errors.New("invalid configuration")
	}
	s.encryption = string(config)
	return nil
}

// node runs the programs with all of the node's files mounted.
type node struct {
	*Plane
	server  *server
	kernel  *kernel.Kernel
	network *network.Network
	files   *vfs.FS
	log     strings.Builder
}

func newNode(t *testing.T, memory *vfs.FS) *node {
	t.Helper()
	n := &node{server: &server{running: map[string]nodeos.Run{}}}
	n.kernel = kernel.New(kernel.Config{Now: func() time.Time { return time.Unix(1e9, 0) }})
	t.Cleanup(n.kernel.Close)
	n.network = network.New(n.kernel, network.Config{})
	if memory == nil {
		memory = vfs.New(vfs.User{}, time.Now, vfs.Mount{Path: "/", Volume: vfs.NewVolume(1<<20, nil)})
	}
	var err error
	if n.Plane, err = New(n.server, []byte("the CA\n"), memory); err != nil {
		t.Fatal(err)
	}
	root := vfs.NewVolume(1<<20, nil)
	for _, f := range n.Files() {
		root.Put(vfs.Entry{Path: f.Path, Mode: f.Mode, Data: f.Data})
	}
	n.files = vfs.New(vfs.User{}, time.Now, vfs.Mount{Path: "/", Volume: root})
	return n
}

// start runs a component with its original flags, changed by edits: --NAME=VALUE sets a flag, and NAME removes it.
func (n *node) start(t *testing.T, name string, edits ...string) {
	t.Helper()
	c := n.components[name]
	flags := maps.Clone(c.defaults)
	args := []string{name}
	for _, edit := range edits {
		flag, _, _ := strings.Cut(strings.TrimPrefix(edit, "--"), "=")
		delete(flags, flag)
		if flag != edit {
			args = append(args, edit)
		}
	}
	for flag, value := range flags {
		args = append(args, "--"+flag+"="+value)
	}
	n.kernel.Do(func() {
		host := n.network.AddHost(network.Pod{Name: name, Addr: netip.MustParseAddr("10.0.0.1")})
		container := n.kernel.NewContainer(kernel.ContainerConfig{FS: n.files, Network: host})
		run := func(p *kernel.Process) int { return n.run(c, p) }
		command := kernel.Command{Args: args, Program: run, Stdout: &n.log, Stderr: &n.log}
		if _, err := container.Start(command); err != nil {
			t.Error(err)
		}
	})
}

func (n *node) write(t *testing.T, name, content string) {
	t.Helper()
	n.kernel.Do(func() {
		if err := n.files.WriteFile(name, []byte(content), 0o600); err != nil {
			t.Error(err)
		}
	})
}

func TestFlags(t *testing.T) {
	for _, test := range []struct{ component, edit, fails, warns string }{
		{component: nodeos.Etcd, edit: "none"},
		{component: nodeos.APIServer, edit: "none"},
		{component: nodeos.ControllerManager, edit: "controllers"},
		{component: nodeos.Scheduler, edit: "--kubeconfig=/copy.conf"},
		{component: nodeos.APIServer, edit: "--this-is-wrong", fails: "unknown flag: --this-is-wrong"},
		{component: nodeos.APIServer, edit: "--allow-privileged=ture", fails: `invalid argument "ture"`},
		{component: nodeos.APIServer, edit: "--service-cluster-ip-range=10.96", fails: "invalid argument"},
		{component: nodeos.APIServer, edit: "--etcd-cafile=" + nodeos.CAFile, fails: "signed by unknown authority"},
		{component: nodeos.APIServer, edit: "--oidc-ca-file=/p", fails: "open /p: no such file or directory"},
		{component: nodeos.APIServer, edit: "etcd-servers", fails: "--etcd-servers must be specified"},
		{component: nodeos.APIServer, edit: "--encryption-provider-config=/e", fails: "open /e: no such file"},
		{component: nodeos.Etcd, edit: "--data-dir=/elsewhere", fails: "/elsewhere/member/snap/db"},
		{component: nodeos.Scheduler, edit: "--kubeconfig=/port.conf", fails: "control-plane:6444: connect"},
		{component: nodeos.Scheduler, edit: "--kubeconfig=" + configDir + "controller-manager.conf", fails: "its user"},
		{component: nodeos.Scheduler, edit: "authentication-kubeconfig", warns: "still runs with"},
		{component: nodeos.APIServer, edit: "--client-ca-file=/bundle.crt"},
		{component: nodeos.APIServer, edit: "--audit-log-path=/etc", fails: "--audit-log-path: write /etc"},
		{component: nodeos.Scheduler, edit: "--profiling=false", warns: "ignores --profiling=false"},
		{component: nodeos.Scheduler, edit: "--leader-elect=false", warns: "ignores --leader-elect=false"},
		{component: nodeos.Scheduler, edit: "leader-elect", warns: "runs with --leader-elect=true"},
	} {
		t.Run(test.component+" "+path.Base(test.edit), func(t *testing.T) {
			n := newNode(t, nil)
			original := string(n.Plane.files[configDir+"scheduler.conf"])
			n.write(t, "/copy.conf", "# checked\n"+strings.Replace(original, "control-plane", "127.0.0.1", 1))
			n.write(t, "/bundle.crt", "another CA\nthe CA\n")
			n.write(t, "/port.conf", strings.Replace(original, "6443", "6444", 1))
			n.start(t, test.component, test.edit)
			run, running := n.server.running[test.component]
			if running != (test.fails == "") || !strings.Contains(n.log.String(), test.fails) {
				t.Errorf("running: %t, log: %q; want the error %q", running, &n.log, test.fails)
			}
			got := strings.Join(run.Ignored, "")
			if (got == "") != (test.warns == "") || !strings.Contains(got, test.warns) {
				t.Errorf("warnings: %q; want %q", got, test.warns)
			}
		})
	}
}

func TestAPIServerNeedsEtcdsAddressInEitherOrder(t *testing.T) {
	for servers, want := range map[string]bool{
		"https://localhost:2379": true, "https://10.9.9.9:2379,https://10.0.0.1:2379": true,
		"https://127.0.0.1:2380": false, "http://127.0.0.1:2379": false,
	} {
		for _, etcdFirst := range []bool{true, false} {
			n := newNode(t, nil)
			if etcdFirst {
				n.start(t, nodeos.Etcd)
			}
			n.start(t, nodeos.APIServer, "--etcd-servers="+servers)
			if !etcdFirst {
				n.start(t, nodeos.Etcd)
			}
			if _, running := n.server.running[nodeos.APIServer]; running != want {
				t.Errorf("%s, etcd first: %t: running is %t; log: %s", servers, etcdFirst, running, &n.log)
			}
		}
	}
}

func TestASecondProcessLeavesTheFirstRunning(t *testing.T) {
	n := newNode(t, nil)
	n.start(t, nodeos.Scheduler)
	n.start(t, nodeos.Scheduler)
	_, running := n.server.running[nodeos.Scheduler]
	if !running || !strings.Contains(n.log.String(), "already in use") {
		t.Errorf("running: %t, log: %s", running, &n.log)
	}
}

func TestEncryptionIsRememberedUntilAValidStart(t *testing.T) {
	n := newNode(t, nil)
	for _, config := range []string{"good", "bad", ""} {
		n = newNode(t, n.memory)
		n.write(t, "/e", config)
		n.start(t, nodeos.APIServer, "--encryption-provider-config=/e")
		_, running := n.server.running[nodeos.APIServer]
		if running != (config == "good") || n.server.encryption != "good" {
			t.Errorf("with %q, running is %t and the configuration is %q", config, running, n.server.encryption)
		}
	}
	restarted := newNode(t, n.memory)
	if restarted.server.encryption != "good" {
		t.Errorf("before any program runs, the configuration is %q", restarted.server.encryption)
	}
	restarted.start(t, nodeos.APIServer)
	if restarted.server.encryption != "" {
		t.Errorf("without the flag, the configuration is %q", restarted.server.encryption)
	}
}

func TestEtcdClients(t *testing.T) {
	for files, want := range map[[3]string]string{
		{"etcd/ca.crt", "etcd/server.crt", "etcd/server.key"}:                     "",
		{"etcd/ca.crt", "apiserver-etcd-client.crt", "apiserver-etcd-client.key"}: "",
		{"etcd/server.crt", "etcd/ca.crt", "etcd/ca.key"}:                         "",
		{"etcd/ca.crt", "etcd/server.crt", "etcd/peer.key"}:                       "does not match",
		{"ca.crt", "etcd/server.crt", "etcd/server.key"}:                          "unknown authority",
		{"etcd/ca.crt", "apiserver.crt", "apiserver.key"}:                         "unknown certificate authority",
	} {
		err := CheckEtcdClient(Credential(files[0]), Credential(files[1]), Credential(files[2]))
		if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", files, err, want)
		}
	}
}

func TestAuditLogKeepsItsNewestLines(t *testing.T) {
	files := newNode(t, nil).files
	line := "{" + strings.Repeat("x", 9000) + "}\n"
	for range 200 {
		if err := appendBounded(files, "/var/log/audit.log", []byte(line)); err != nil {
			t.Fatal(err)
		}
	}
	log, err := files.ReadFile("/var/log/audit.log")
	if err != nil || len(log) > maxAuditBytes || !strings.HasPrefix(string(log), line) {
		t.Errorf("%d bytes, starting with %.9q; error: %v", len(log), log, err)
	}
}
