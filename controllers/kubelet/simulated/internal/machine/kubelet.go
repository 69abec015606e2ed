package machine

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"net/url"
	"path"
	"slices"
	"strconv"
	"strings"

	"kuberow/controllers/kubelet/simulated/internal/kernel"
	"kuberow/internal/base/yamllimit"
	"kuberow/internal/simulation/nodeos"
)

const (
	kubeletBinary  = "/usr/bin/kubelet"
	credentialFile = "/var/lib/kubelet/pki/kubelet-client-current.pem"
	runtimeSocket  = "unix:///var/run/containerd/containerd.sock"
)

// kubeletFiles returns what kubeadm would write, without the settings that have no effect here. The CA is only in its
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
		file("/var/lib/kubelet/config.yaml", `# This node is simulated. Settings that are not listed here have no effect.
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
authentication:
  x509:
    clientCAFile: %s
clusterDNS:
- %s
clusterDomain: %s
containerRuntimeEndpoint: %s
maxPods: %d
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

func (m *Machine) credential() []byte {
	return []byte("This text stands in for the certificate and key of system:node:" + m.Name + ".\n")
}

// settings is the part of a KubeletConfiguration that has an effect.
type settings struct {
	APIVersion, Kind         string
	Authentication           struct{ X509 struct{ ClientCAFile string } }
	ClusterDNS               []string
	ClusterDomain            string
	ContainerRuntimeEndpoint string
	MaxPods                  uint32
	StaticPodPath            string

	connected, trustsAPI bool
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

// otherFlags are common flags of the kubelet that have no effect here.
var otherFlags = strings.Fields(`address anonymous-auth authorization-mode bootstrap-kubeconfig cert-dir cgroup-driver
	cloud-provider config-dir eviction-hard fail-swap-on feature-gates hostname-override kube-reserved manifest-url
	node-ip node-labels port provider-id read-only-port register-node register-with-taints resolv-conf root-dir
	rotate-certificates runtime-cgroups system-reserved tls-cert-file tls-private-key-file v`)

func (m *Machine) configure(p *kernel.Process) (*settings, error) {
	flags := map[string]string{}
	for args := p.Args[1:]; len(args) > 0; args = args[1:] {
		name, value, attached := strings.Cut(args[0], "=")
		if !attached && len(args) > 1 && !strings.HasPrefix(args[1], "-") {
			value = args[1]
			args = args[1:]
		}
		flags[strings.TrimLeft(name, "-")] = value
	}
	s := &settings{ContainerRuntimeEndpoint: runtimeSocket, MaxPods: 110}
	if name, ok := flags["config"]; ok {
		if err := m.readSettings(name, s); err != nil {
			return nil, fmt.Errorf("failed to load kubelet config file %s: %w", name, err)
		}
	}
	if err := m.applyFlags(flags, s); err != nil {
		return nil, err
	}
	if name := s.Authentication.X509.ClientCAFile; name != "" {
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
	if s.connected = problem == ""; !s.connected {
		p.Printf("\"Unable to register node with API server\" error: %s\n", problem)
	}
	return s, err
}

func (m *Machine) applyFlags(flags map[string]string, s *settings) error {
	texts := map[string]*string{
		"config": new(string), "kubeconfig": new(string), "pod-manifest-path": &s.StaticPodPath,
		"client-ca-file": &s.Authentication.X509.ClientCAFile, "cluster-domain": &s.ClusterDomain,
		"container-runtime-endpoint": &s.ContainerRuntimeEndpoint,
	}
	for _, name := range slices.Sorted(maps.Keys(flags)) {
		value := flags[name]
		switch {
		case texts[name] != nil:
			*texts[name] = value
		case name == "cluster-dns":
			s.ClusterDNS = strings.Split(value, ",")
		case name == "max-pods":
			n, err := strconv.ParseUint(value, 10, 32)
			s.MaxPods = uint32(n)
			if err != nil {
				return fmt.Errorf("invalid argument %q for --max-pods", value)
			}
		case slices.Contains(otherFlags, name):
			m.ignore("the flag --" + name)
		default:
			return fmt.Errorf("failed to parse kubelet flag: unknown flag: --%s", name)
		}
	}
	return nil
}

// read words its error as a Go program would.
func (m *Machine) read(name string) ([]byte, error) {
	data, err := m.FS.ReadFile(path.Join("/", name))
	if err != nil {
		return nil, fmt.Errorf("open %s: %s", name, strings.ToLower(err.Error()))
	}
	return data, nil
}

var simulatedFields = strings.Fields(`apiVersion kind authentication.x509.clientCAFile clusterDNS clusterDomain
	containerRuntimeEndpoint maxPods staticPodPath`)

func (m *Machine) readSettings(name string, s *settings) error {
	data, err := m.read(name)
	var fields map[string]any
	if err = cmp.Or(err, yamllimit.Unmarshal(data, &fields)); err != nil {
		return err
	}
	m.dropOthers(fields, "", name)
	if data, err = json.Marshal(fields); err == nil {
		err = json.Unmarshal(data, s)
	}
	if err == nil && (s.Kind != "KubeletConfiguration" || s.APIVersion != "kubelet.config.k8s.io/v1beta1") {
		return fmt.Errorf("no kind %q is registered for version %q", s.Kind, s.APIVersion)
	}
	return err
}

// dropOthers reports and removes the fields that are not simulated. JSON alone would accept a name in the wrong case.
func (m *Machine) dropOthers(fields map[string]any, prefix, file string) {
	for _, key := range slices.Sorted(maps.Keys(fields)) {
		if nested, ok := fields[key].(map[string]any); ok {
			m.dropOthers(nested, prefix+key+".", file)
		} else if !slices.Contains(simulatedFields, prefix+key) {
			m.ignore(prefix + key + " in " + file)
			delete(fields, key)
		}
	}
}

// kubeconfigEntry is an item in any of a kubeconfig's three lists.
type kubeconfigEntry struct {
	Name    string
	Context struct{ Cluster, User string }
	Cluster struct {
		Server string
		CAFile string `json:"certificate-authority"`
		CA     []byte `json:"certificate-authority-data"`
	}
	User struct {
		Certificate string `json:"client-certificate"`
		Key         string `json:"client-key"`
	}
}

func named(list []kubeconfigEntry, name string) kubeconfigEntry {
	if i := slices.IndexFunc(list, func(e kubeconfigEntry) bool { return e.Name == name }); i >= 0 {
		return list[i]
	}
	return kubeconfigEntry{}
}

// connect returns why a kubeconfig does not reach the API server, or an error if the kubelet cannot start with it.
func (m *Machine) connect(kubeconfig string) (problem string, err error) {
	var config struct {
		Clusters, Users, Contexts []kubeconfigEntry
		Current                   string `json:"current-context"`
	}
	data, err := m.read(kubeconfig)
	if err = cmp.Or(err, yamllimit.Unmarshal(data, &config)); err != nil {
		return "", fmt.Errorf("invalid kubeconfig %s: %w", kubeconfig, err)
	}
	current := named(config.Contexts, config.Current).Context
	cluster := named(config.Clusters, current.Cluster).Cluster
	user := named(config.Users, current.User).User
	server, err := url.Parse(cluster.Server)
	if err != nil || server.Host == "" {
		return "", fmt.Errorf("invalid kubeconfig %s: the current context has no valid server", kubeconfig)
	}
	var certificate, key []byte
	for i, into := range []*[]byte{&cluster.CA, &certificate, &key} {
		if name := []string{cluster.CAFile, user.Certificate, user.Key}[i]; name != "" {
			if *into, err = m.read(name); err != nil {
				return "", fmt.Errorf("invalid kubeconfig %s: %w", kubeconfig, err)
			}
		}
	}
	hosts := []string{m.ControlPlane, m.ServerAddress}
	if m.Name == m.ControlPlane {
		hosts = append(hosts, "localhost", "127.0.0.1")
	}
	switch {
	case !slices.Contains(hosts, server.Hostname()) || server.Port() != nodeos.APIPort:
		problem = "dial tcp " + server.Host + ": connect: connection refused"
	case server.Scheme != "https":
		problem = "Client sent an HTTP request to an HTTPS server"
	case !bytes.Contains(cluster.CA, m.CA):
		problem = "tls: failed to verify certificate: x509: certificate signed by unknown authority"
	case !bytes.Equal(certificate, m.credential()) || !bytes.Equal(key, m.credential()):
		problem = "Unauthorized"
	default:
		return "", nil
	}
	return fmt.Sprintf("Post %q: %s", cluster.Server+"/api/v1/nodes", problem), nil
}
