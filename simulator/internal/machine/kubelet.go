package machine

import (
	"bytes"
	"cmp"
	"encoding/base64"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"

	"kuberow/internal/model/nodeos"
	"kuberow/simulator/internal/componentconfig"
	"kuberow/simulator/internal/kernel"
)

const (
	kubeletBinary  = "/usr/bin/kubelet"
	credentialFile = "/var/lib/kubelet/pki/kubelet-client-current.pem"
	runtimeSocket  = "unix:///var/run/containerd/containerd.sock"
)

// kubeletFiles returns what kubeadm would write, without most settings that have no effect here. The CA is only in its
// own file: a fork has a new one, so a copy in a file that the user has edited would become invalid.
func (m *Machine) kubeletFiles() []nodeos.File {
	file := func(name, format string, args ...any) nodeos.File {
		return nodeos.File{Path: name, Mode: 0o644, Data: fmt.Appendf(nil, format, args...)}
	}
	return []nodeos.File{
		{Path: nodeos.ManifestDir, Mode: fs.ModeDir | 0o755},
		{Path: credentialFile, Mode: 0o600, Data: m.credential()},
		{Path: kubeletBinary, Mode: 0o755, Data: kernel.Executable("kubelet")},
		file(nodeos.CAFile, "%s", m.CA),
		file("/etc/default/kubelet", "KUBELET_EXTRA_ARGS=\n"),
		file("/var/lib/kubelet/kubeadm-flags.env", "KUBELET_KUBEADM_ARGS=\"\"\n"),
		file("/usr/lib/systemd/system/"+unitName, "[Service]\nExecStart=/usr/bin/kubelet\n"),
		file("/etc/systemd/system/"+unitName+".d/10-kubeadm.conf", `[Service]
Environment="KUBELET_KUBECONFIG_ARGS=--kubeconfig=/etc/kubernetes/kubelet.conf"
Environment="KUBELET_CONFIG_ARGS=--config=/var/lib/kubelet/config.yaml"
EnvironmentFile=-/var/lib/kubelet/kubeadm-flags.env
EnvironmentFile=-/etc/default/kubelet
ExecStart=
ExecStart=/usr/bin/kubelet $KUBELET_KUBECONFIG_ARGS $KUBELET_CONFIG_ARGS $KUBELET_KUBEADM_ARGS $KUBELET_EXTRA_ARGS
`),
		file("/var/lib/kubelet/config.yaml", `# This node is simulated. A restart names the settings that have no effect.
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
authentication:
  anonymous:
    enabled: false
  webhook:
    cacheTTL: 0s
    enabled: true
  x509:
    clientCAFile: %s
authorization:
  mode: Webhook
cgroupDriver: systemd
clusterDNS:
- %s
clusterDomain: %s
containerRuntimeEndpoint: %s
healthzPort: 10248
maxPods: %d
rotateCertificates: true
staticPodPath: %s
`, nodeos.CAFile, m.ClusterDNS, m.ClusterDomain, runtimeSocket, m.MaxPods, nodeos.ManifestDir),
		file("/etc/kubernetes/kubelet.conf", `apiVersion: v1
kind: Config
clusters:
- name: kubernetes
  cluster:
    server: %s
    certificate-authority: %s
users:
- name: kubelet
  user:
    client-certificate: %s
    client-key: %[3]s
contexts:
- name: default
  context: {cluster: kubernetes, user: kubelet}
current-context: default
`, nodeos.ServerURL(m.ControlPlane), nodeos.CAFile, credentialFile),
	}
}

const credentialPrefix = "This text stands in for the certificate and key of system:node:"

func (m *Machine) credential() []byte { return []byte(credentialPrefix + m.Name + ".\n") }

// CredentialOwner returns the node for whose kubelet's certificate a file is a placeholder.
func CredentialOwner(content []byte) (node string, ok bool) {
	return strings.CutPrefix(strings.TrimSuffix(string(content), ".\n"), credentialPrefix)
}

// Kubelet returns the state of the kubelet.
func (m *Machine) Kubelet() nodeos.Kubelet {
	s := m.service.settings
	if s == nil {
		return nodeos.Kubelet{}
	}
	state := nodeos.Kubelet{
		Running: true, Connected: s.connected, TrustsAPI: s.trustsAPI, Starts: m.service.starts,
		MaxPods: int64(s.MaxPods),
	}
	if s.StaticPodPath == "" {
		return state
	}
	names := []string{path.Join("/", s.StaticPodPath)} // a file or a directory
	entries, _ := m.FS.ReadDir(names[0])
	for _, e := range entries {
		if !strings.HasPrefix(e.Name(), ".") {
			names = append(names, path.Join(names[0], e.Name()))
		}
	}
	for _, name := range names {
		if data, _ := m.FS.ReadFile(name); len(data) > 0 {
			state.Manifests = append(state.Manifests, nodeos.File{Path: name, Data: bytes.Clone(data)})
		}
	}
	return state
}

// DNS returns what the kubelet gives to new pods.
func (m *Machine) DNS() (servers []string, domain string) {
	if s := m.service.settings; s != nil {
		return s.ClusterDNS, s.ClusterDomain
	}
	return []string{m.ClusterDNS}, m.ClusterDomain
}

func (m *Machine) kubelet(p *kernel.Process) int {
	if slices.Contains(p.Args, "--version") {
		p.Printf("Kubernetes %s\n", m.Version)
		return 0
	}
	if p.Container != m.service.running {
		return p.NotSimulated("a kubelet that systemctl did not start")
	}
	s, err := m.configure(p)
	if err != nil {
		p.Printf("\"command failed\" error: %v\n", err)
		return 1
	}
	m.service.settings = s
	m.service.starts++
	p.Printf("\"Started kubelet\" version=%q\n", m.Version)
	m.OnKubelet()
	return Idle(p)
}

func (m *Machine) configure(p *kernel.Process) (*settings, error) {
	flags, err := componentconfig.ParseFlags("kubelet", p.Args[1:])
	if err != nil {
		return nil, fmt.Errorf("failed to parse kubelet flag: %w", err)
	}
	s, err := m.loadSettings(flags)
	if err != nil {
		return nil, err
	}
	if name := s.ClientCAFile; name != "" {
		ca, err := m.read(name)
		if err == nil && !bytes.Contains(ca, []byte("BEGIN CERTIFICATE")) {
			err = errors.New("data does not contain any valid certificates")
		}
		if err != nil {
			return nil, fmt.Errorf("unable to load client CA file %s: %w", name, err)
		}
		s.trustsAPI = bytes.Contains(ca, m.CA)
	}
	if strings.Replace(s.ContainerRuntimeEndpoint, "///run/", "///var/run/", 1) != runtimeSocket {
		return nil, fmt.Errorf("validate the connection to the container runtime: dial %s: no such file or directory",
			s.ContainerRuntimeEndpoint)
	}
	if _, err := m.FS.Stat(path.Join("/", s.StaticPodPath)); err != nil {
		p.Printf("\"Unable to read config path\" error: path does not exist, ignoring: %s\n", s.StaticPodPath)
	}
	if flags["kubeconfig"] == "" {
		p.Printf("\"Standalone mode, no API client\": --kubeconfig is not set\n")
		return s, nil
	}
	problem, err := m.connect(flags["kubeconfig"])
	if err != nil {
		return nil, fmt.Errorf("invalid kubeconfig %s: %w", flags["kubeconfig"], err)
	}
	if s.connected = problem == ""; !s.connected {
		p.Printf("\"Unable to register node with API server\" error: %s\n", problem)
	}
	return s, nil
}

// read words its error as a Go program would.
func (m *Machine) read(name string) ([]byte, error) {
	data, err := m.FS.ReadFile(path.Join("/", name))
	if err != nil {
		return nil, fmt.Errorf("open %s: %s", name, strings.ToLower(err.Error()))
	}
	return data, nil
}

// connect returns why a kubeconfig does not reach the API server, or an error if the kubelet cannot start with it.
func (m *Machine) connect(kubeconfig string) (problem string, err error) {
	data, err := m.read(kubeconfig)
	if err != nil {
		return "", err
	}
	config, err := componentconfig.ParseKubeconfig(data)
	if err != nil {
		return "", err
	}
	ca, caErr := m.fileOrData(config.CAFile, config.CAData)
	certificate, certificateErr := m.fileOrData(config.CertFile, config.CertData)
	key, keyErr := m.fileOrData(config.KeyFile, config.KeyData)
	if err := cmp.Or(caErr, certificateErr, keyErr); err != nil {
		return "", err
	}
	hosts := []string{m.ControlPlane, m.ServerAddress}
	if m.Name == m.ControlPlane {
		hosts = append(hosts, "localhost", "127.0.0.1")
	}
	switch refused := config.Reach(hosts...); {
	case refused != nil:
		problem = refused.Error()
	case !config.Insecure && !bytes.Contains(ca, m.CA):
		problem = "tls: failed to verify certificate: x509: certificate signed by unknown authority"
	case !bytes.Contains(certificate, m.credential()) || !bytes.Contains(key, m.credential()):
		problem = "Unauthorized"
	default:
		return "", nil
	}
	return fmt.Sprintf("Post %q: %s", config.URL+"/api/v1/nodes", problem), nil
}

func (m *Machine) fileOrData(name, data string) ([]byte, error) {
	if name != "" {
		return m.read(name)
	}
	return base64.StdEncoding.DecodeString(data)
}
