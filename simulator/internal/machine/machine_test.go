package machine

import (
	"errors"
	"io/fs"
	"strings"
	"testing"
	"time"

	"kuberow/simulator/internal/kernel"
	"kuberow/simulator/internal/vfs"
)

func boot(t *testing.T, changes []vfs.Entry) *Machine { return bootWithCA(t, "one", changes) }

func bootWithCA(t *testing.T, ca string, changes []vfs.Entry) (m *Machine) {
	k := kernel.New(kernel.Config{Now: func() time.Time { return installTime }})
	t.Cleanup(k.Close)
	k.Do(func() {
		m = New(k, Config{
			Name: "node-1", CA: []byte("-----BEGIN CERTIFICATE-----\n" + ca), MaxPods: 110, Limit: 1 << 20,
			ControlPlane: "control-plane", ClusterDNS: "10.96.0.10", OnKubelet: func() {}, OnLog: func() {},
		}, changes)
		m.Root.OnChange = m.Changed
		m.Boot()
	})
	return m
}

func (m *Machine) run(t *testing.T, script string) string {
	var out strings.Builder
	m.kernel.Do(func() {
		command := kernel.Command{Args: []string{"bash", "-c", script}, Stdout: &out, Stderr: &out}
		if _, err := m.NewContainer(nil, nil).Start(command); err != nil {
			t.Error(err)
		}
	})
	return out.String()
}

func TestKubeletFaults(t *testing.T) {
	const (
		config, kubeconfig = " /var/lib/kubelet/config.yaml", " /etc/kubernetes/kubelet.conf"
		dropIn             = " /etc/systemd/system/kubelet.service.d/10-kubeadm.conf; systemctl daemon-reload"
	)
	for _, c := range []struct{ change, state, journal string }{
		{"true", "connected", "Started kubelet"},
		{"echo 'a: [' >>" + config, "down", "failed to load kubelet config file"},
		{"rm" + config, "down", "open /var/lib/kubelet/config.yaml: no such file"},
		{"sed -i s/110/many/" + config, "down", "cannot unmarshal string"},
		{"sed -i s/v1beta1/v2/" + config, "down", `version "kubelet.config.k8s.io/v2"`},
		{"sed -i s/ca.crt/no.crt/" + config, "down", "unable to load client CA file"},
		{"echo >/etc/kubernetes/pki/ca.crt", "down", "any valid certificates"},
		{"sed -i s/containerd.sock/x.sock/" + config, "down", "container runtime"},
		{"sed -i s/manifests/other/" + config, "connected", "Unable to read config path"},
		{"sed -i s/Webhook/RBAC/" + config, "down", "unknown authorization mode RBAC"},
		{"echo 'syncFrequency: often' >>" + config, "down", "syncFrequency: time: invalid duration"},
		{"echo 'protectKernelDefaults: 1' >>" + config, "down", "protectKernelDefaults: json: cannot unmarshal"},
		{"echo 'evictionHard: {memory.available: 1Gi}' >>" + config, "connected", "evictionHard in"},
		{"echo KUBELET_EXTRA_ARGS=--event-qps=0 >/etc/default/kubelet", "connected", "--event-qps is not simulated"},
		{"sed -i s/systemd/cgroupfs/" + config, "connected", "config.yaml is not simulated"},
		{"sed -i s/maxPods/maxpods/" + config, "connected", "maxpods in"},
		{"sed -i s/:6443/:6553/" + kubeconfig, "running", "control-plane:6553: connect: connection refused"},
		{"sed -i s/control-plane/localhost/" + kubeconfig, "running", "localhost:6443"},
		{"sed -i 's/authority: .*/authority-data: AAAA/'" + kubeconfig, "running", "unknown authority"},
		{"echo x >" + credentialFile, "running", "Unauthorized"},
		{"sed -i s/current.pem/old.pem/" + kubeconfig, "down", "old.pem: no such file"},
		{"sed -i 's/^current-context.*//'" + kubeconfig, "down", "no valid server"},
		{"sed -i s,/usr/bin,/usr/local/bin," + dropIn, "down", "/usr/local/bin/kubelet: no such file"},
		{"sed -i '/^ExecStart=$/d'" + dropIn, "down", "exactly one ExecStart"},
		{"sed -i /KUBECONFIG_ARGS=/d" + dropIn, "running", "Standalone mode"},
		{"mv /usr/bin/kubelet /opt", "down", "Failed at step EXEC"},
		{"echo KUBELET_EXTRA_ARGS=--improve-speed >/etc/default/kubelet", "down", "unknown flag: --improve-speed"},
		{"echo 'KUBELET_EXTRA_ARGS=\"--v 2 --max-pods=3\"' >/etc/default/kubelet", "connected", "--v is not simulated"},
	} {
		m := boot(t, nil)
		journal := m.run(t, c.change+"; systemctl restart kubelet; journalctl -u kubelet")
		for when, m := range map[string]*Machine{"at once": m, "after a restart": boot(t, m.Changes())} {
			state := "down"
			if k := m.Kubelet(); k.Connected {
				state = "connected"
			} else if k.Running {
				state = "running"
			}
			if state != c.state || !strings.Contains(journal, c.journal) {
				t.Errorf("%s: %s %s, want %s and %q in:\n%s", c.change, state, when, c.state, c.journal, journal)
			}
		}
	}
}

func TestUnitChangesNeedAReload(t *testing.T) {
	m := boot(t, nil)
	out := m.run(t, "sed -i s,/usr/bin,/opt, /etc/systemd/system/kubelet.service.d/*; service kubelet restart")
	if !m.Kubelet().Connected || !strings.Contains(out, "Run 'systemctl daemon-reload'") {
		t.Errorf("got %+v and %q", m.Kubelet(), out)
	}
}

func TestRestartRepairsTheOperatingSystem(t *testing.T) {
	m := boot(t, nil)
	m.run(t, "rm /usr/bin/cat /usr/bin/bash")
	if out := boot(t, m.Changes()).run(t, "cat /etc/default/kubelet"); out != "KUBELET_EXTRA_ARGS=\n" {
		t.Errorf("got %q", out)
	}
}

func TestKubeadmRepairsAnErasedNode(t *testing.T) {
	m := boot(t, nil)
	m.run(t, "rm -rf /usr /etc /var/lib")
	if m = boot(t, m.Changes()); m.Kubelet().Running {
		t.Fatal("the kubelet runs without its files")
	}
	out := m.run(t, "kubeadm join phase kubelet-start")
	if !m.Kubelet().Connected {
		t.Errorf("the kubelet is not connected after:\n%s", out)
	}
}

func TestEditedKubeconfigWorksWithTheCAOfAFork(t *testing.T) {
	m := boot(t, nil)
	m.run(t, "echo '# edited' >>/etc/kubernetes/kubelet.conf")
	if fork := bootWithCA(t, "two", m.Changes()); !fork.Kubelet().Connected {
		t.Error(fork.run(t, "journalctl"))
	}
}

func TestEarlierHostPathsHideNoSystemFiles(t *testing.T) {
	files := []vfs.Entry{{Path: ".", Mode: fs.ModeDir | 0o777}}
	for dir := range strings.FieldsSeq("tmp var var/lib var/lib/kubelet var/lib/kubelet/config.yaml var/run var/run/a") {
		files = append(files, vfs.Entry{Path: dir, Mode: fs.ModeDir | 0o755})
	}
	m := boot(t, append(files, vfs.Entry{Path: "var/run/a/note", Mode: 0o644, Data: []byte("kept\n")}))
	for _, m := range []*Machine{m, boot(t, m.Changes())} {
		out := m.run(t, "stat -c %a / /tmp; readlink /var/run; cat /var/run/a/note")
		if out != "755\n1777\n/run\nkept\n" || !m.Kubelet().Connected {
			t.Errorf("got %q and %+v", out, m.Kubelet())
		}
	}
	if got := m.Resolve("/var/run/not/there"); got != "/run/not/there" {
		t.Errorf("a new hostPath resolves to %s", got)
	}
}

func TestEditingOnAFullNodeKeepsTheFile(t *testing.T) {
	m := boot(t, nil)
	err := overwrite(m.FS, "/etc/default/kubelet", make([]byte, m.Limit))
	if data, _ := m.FS.ReadFile("/etc/default/kubelet"); !errors.Is(err, vfs.ErrNoSpace) || len(data) == 0 {
		t.Errorf("got %v, and the file has %.30q", err, data)
	}
}

func TestJournalIsBounded(t *testing.T) {
	m := boot(t, nil)
	for range 1000 {
		m.Log("kubelet", strings.Repeat("x", 100))
	}
	journal, _ := m.FS.ReadFile(journalFile)
	if len(journal) > maxJournalBytes+200 || !strings.HasPrefix(string(journal), "Jan") {
		t.Errorf("%d bytes, starting with %.20q", len(journal), journal)
	}
}

func TestErrorsNameTheTypedProgram(t *testing.T) {
	for script, want := range map[string]string{
		"sudo nosuch; echo $?": "sudo: nosuch: command not found\n1\n",
		"sudo A=1 ./nosuch":    "sudo: ./nosuch: command not found\n",
		"sudo A=1 printenv A":  "1\n",
		"less nosuch":          "less: can't open 'nosuch': No such file or directory\n",
	} {
		if got := boot(t, nil).run(t, script); got != want {
			t.Errorf("%s: got %q, want %q", script, got, want)
		}
	}
}

func TestProgramsOfARealNodeAreNotReportedAbsent(t *testing.T) {
	for _, program := range []string{"apt-mark", "python3"} {
		want := "kuberow: the program " + program + " is not simulated\n"
		if got := boot(t, nil).run(t, "sudo "+program+" || echo invented"); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
