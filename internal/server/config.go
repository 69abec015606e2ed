package server

import (
	"cmp"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/util/validation"

	"kuberow/api"
	"kuberow/api/admission"
	"kuberow/api/auth"
	"kuberow/api/auth/bootstrap"
	"kuberow/controllers"
	"kuberow/controllers/kubelet"
	"kuberow/docker"
	"kuberow/internal/traffic"
)

// Config is what the flags of serve set. The zero value is not usable: begin
// with DefaultConfig. Where a kube binary has a flag for a thing, the name and
// the meaning are its.
type Config struct {
	Membership
	DataDir          string
	Ephemeral        bool // DataDir is a new temporary directory, which goes with the cluster
	Lab              bool // the table raft_lab is obeyed, and a leader that is cut off goes on believing that it leads
	UnsafeNoFsync    bool // a power cut may take the newest writes, or the file
	BindAddress      string
	SecurePort       int // 0: any free port
	InsecurePort     int // plain HTTP as cluster admin on loopback; -1: off, 0: any free port
	AdvertiseAddress string
	ListenClientURLs []string // of etcd's door; none: it is closed

	Keys                    auth.KeyFiles
	RequestHeaders          auth.RequestHeaders
	ServiceAccountIssuer    string
	APIAudiences            []string // the issuer when nil
	TokenAuthFile           string
	OIDC                    auth.OIDCOptions
	AuthorizationMode       []string
	AnonymousAuth           bool
	EnableAdmissionPlugins  []string
	DisableAdmissionPlugins []string
	AdmissionConfigFile     string
	EncryptionConfigFile    string
	EncryptionConfigReload  bool
	ServiceClusterIPRange   string
	ServiceNodePortRange    string
	ClusterCIDR             string // of the pods
	ClusterSubnet           string // of the Docker network; holds both ranges
	ClusterGateway          string // of the Docker network
	ClusterDomain           string
	EventTTL                time.Duration
	RequestTimeout          time.Duration
	MaxInflight             int
	MaxMutatingInflight     int
	PriorityAndFairness     bool
	AuditLogPath            string // "-" is standard output
	AuditPolicyFile         string
	RecordRequests          bool // in the table api_request
	FaultInjection          bool // the table fault_rule applies
	Controllers             []string
	Nodes                   int
	NodePods                int
	NodeCapacity            []string // cpu=8,memory=32Gi for each node in turn; those after have what the last has
	Zones                   []string // which the nodes are in, in turn
	ContainerRuntime        string   // auto, docker, simulated, none
	KeepStopped             bool     // controllers that were stopped stay stopped after a restart
	PodSimulation           string   // full or ready; empty for the stored or default mode
	SystemPods              bool     // give the nodes an operating system, and add a control plane node
	InertPods               bool     // in ready mode, run only trivial commands, as recordings of format 1 expect
	RetainRevisions         int64
	Deterministic           string    // a seed: the same commands give the same rows; "" for a real run
	Clock                   time.Time // where the cluster's clock starts; zero: where it was, for a new cluster this machine's time

	Logger   *slog.Logger
	Usable   func(*Cluster)   // is called as soon as clients are answered and have a kubeconfig, while the start goes on; nil: nobody waits
	Served   func(api.Served) // is told about every request; nil: nobody asks
	Overhear int              // as api.Config's

	NoHints bool // omit the warnings about what works differently from a real cluster

	// For kuberow test.
	Intercept    traffic.Interceptor
	NoProbeDelay bool

	flagChanged func(name string) bool // set by AddFlags
	explicit    explicitRanges
	real        realConfig
}

// The values of Config.PodSimulation.
const (
	SimulateFull  = "full"  // commands and probes decide the state of a simulated pod
	SimulateReady = "ready" // probes pass, and only trivial commands exit
)

// DefaultConfig is a cluster as the README starts it.
func DefaultConfig() Config {
	return Config{
		DataDir: cmp.Or(os.Getenv("KUBEROW_DATA_DIR"), ".kuberow"), BindAddress: "127.0.0.1", SecurePort: 6443, InsecurePort: -1,
		RequestHeaders:       auth.DefaultRequestHeaders(),
		ServiceAccountIssuer: "https://kubernetes.default.svc",
		OIDC:                 auth.OIDCOptions{UsernameClaim: "sub", SigningAlgs: []string{"RS256"}},
		AuthorizationMode:    []string{"Node", "RBAC"}, AnonymousAuth: true,
		ServiceClusterIPRange: "10.96.0.0/16", ServiceNodePortRange: "30000-32767",
		ClusterCIDR: "10.112.0.0/16", ClusterSubnet: "10.96.0.0/11", ClusterGateway: "10.112.0.1", ClusterDomain: "cluster.local",
		EventTTL: time.Hour, RequestTimeout: time.Minute, MaxInflight: 400, MaxMutatingInflight: 200, PriorityAndFairness: true, Controllers: []string{"*"}, Nodes: 3, NodePods: 110, Zones: []string{"a", "b", "c"}, ContainerRuntime: "auto", RetainRevisions: 100_000,
		real: defaultRealConfig(),
	}
}

// validate says what is wrong with the flags, in the words of the flags.
func (c *Config) validate() error {
	switch c.ContainerRuntime {
	case "auto", "docker", "simulated", "none":
	default:
		return wrongFlag("--container-runtime=%s: must be auto, docker, simulated or none", c.ContainerRuntime)
	}
	switch c.PodSimulation {
	case "", SimulateFull, SimulateReady:
	default:
		return wrongFlag("--pod-simulation=%s: must be full or ready", c.PodSimulation)
	}
	if err := c.Membership.validate(); err != nil {
		return err
	}
	if c.Membership.ListenPeerURL != "" && (c.Deterministic != "" || c.Ephemeral) {
		return wrongFlag("--listen-peer-urls=%s: --deterministic and --ephemeral require a single-member cluster",
			c.ListenPeerURL)
	}
	if c.Deterministic != "" && c.ContainerRuntime == "docker" {
		return wrongFlag("--deterministic=%s requires simulated pods; omit --container-runtime=docker",
			c.Deterministic)
	}
	if c.PriorityAndFairness && c.MaxInflight+c.MaxMutatingInflight <= 0 {
		return wrongFlag(
			"--max-requests-inflight=%d and --max-mutating-requests-inflight=%d must sum to more than 0: "+
				"raise one, or add --enable-priority-and-fairness=false", c.MaxInflight, c.MaxMutatingInflight)
	}
	if c.Deterministic != "" && len(c.ListenClientURLs) > 0 {
		return wrongFlag("--deterministic=%s does not support the etcd API; omit --listen-client-urls",
			c.Deterministic)
	}
	for _, text := range c.ListenClientURLs {
		if at, err := clientAddress(text); err != nil {
			return err
		} else if !at.tls && !at.loopback() {
			return wrongFlag("--listen-client-urls=%s: http is allowed only on loopback; use https", text)
		}
	}
	if c.EncryptionConfigReload && c.EncryptionConfigFile == "" {
		return wrongFlag("--encryption-provider-config-automatic-reload requires --encryption-provider-config")
	}
	if c.Nodes < 0 {
		return wrongFlag("--nodes=%d: must be 0 or more", c.Nodes)
	}
	if c.NodePods < 0 {
		return wrongFlag("--max-pods=%d: must be 0 or more", c.NodePods)
	}
	if _, err := c.capacities(); err != nil {
		return err
	}
	for _, zone := range c.Zones {
		if len(validation.IsValidLabelValue(zone)) > 0 {
			return wrongFlag("--zones=%s: %q is not a valid label value", strings.Join(c.Zones, ","), zone)
		}
	}
	if c.SecurePort < 0 || c.SecurePort > 65535 {
		return wrongFlag("--secure-port=%d: must be a port number, or 0 for any free port", c.SecurePort)
	}
	if c.InsecurePort < -1 || c.InsecurePort > 65535 {
		return wrongFlag("--insecure-port=%d: must be a port number, 0 for any free port, or -1 to disable it",
			c.InsecurePort)
	}
	if net.ParseIP(c.BindAddress) == nil {
		return wrongFlag("--bind-address=%s: must be an IP address", c.BindAddress)
	}
	if _, _, err := c.nodePorts(); err != nil {
		return err
	}
	if c.Clock.Year() > 2261 { // timestamps are stored as 64-bit nanoseconds
		return wrongFlag("--clock=%s: must be before the year 2262", c.Clock.Format(time.RFC3339))
	}
	if _, err := auth.NewAuthorizer(c.AuthorizationMode, nil, nil); err != nil {
		return wrongFlag("%v", err)
	}
	plugins := admission.Options{
		Enable: c.EnableAdmissionPlugins, Disable: c.DisableAdmissionPlugins, ConfigFile: c.AdmissionConfigFile,
	}
	if _, err := admission.Default(plugins); err != nil {
		return wrongFlag("%v", err)
	}
	return cmp.Or(c.validateControllers(c.ContainerRuntime), c.validateNetwork(), c.real.validate())
}

// validateControllers checks --controllers against the names that makeRunner will have. For auto, any runtime's do.
func (c *Config) validateControllers(runtime string) error {
	var all []controllers.Controller
	if runtime != runtimeNone {
		all = controllersFor(controllers.Options{}, controllers.Controller{Name: kubelet.Name})
		all = append(all, controllers.Controller{Name: hostPortsName})
	}
	if runtime == runtimeDocker || runtime == runtimeAuto {
		all = append(all, docker.NewServiceProxy(nil).Controller())
	}
	if runtime == runtimeNone || runtime == runtimeAuto {
		all = append(all, controllersFor(controllers.Options{RealNodes: true})...)
	}
	if _, err := controllers.Select(all, c.Controllers); err != nil {
		return wrongFlag("%v", err)
	}
	return nil
}

func (c *Config) validateNetwork() error {
	_, services, err := net.ParseCIDR(c.ServiceClusterIPRange)
	first, tooSmall := bootstrap.FirstServiceIP([]string{c.ServiceClusterIPRange})
	if err != nil || tooSmall != nil || !first.Is4() {
		return wrongFlag("--service-cluster-ip-range=%s: must be an IPv4 CIDR range such as 10.96.0.0/16",
			c.ServiceClusterIPRange)
	}
	_, subnet, err := net.ParseCIDR(c.ClusterSubnet)
	if err != nil {
		return wrongFlag("--cluster-subnet=%s: must be a CIDR range such as 10.96.0.0/11", c.ClusterSubnet)
	}
	_, pods, err := net.ParseCIDR(c.ClusterCIDR)
	if err != nil {
		return wrongFlag("--cluster-cidr=%s: must be a CIDR range such as 10.112.0.0/16", c.ClusterCIDR)
	}
	for flag, inner := range map[string]*net.IPNet{"--service-cluster-ip-range": services, "--cluster-cidr": pods} {
		if inner == services && (!c.explicit.services || !c.explicit.subnet) {
			continue // pods can use a Service range outside the subnet
		}
		if c.mayUseDocker() && !subnet.Contains(inner.IP) {
			return wrongFlag("%s=%s: must be within --cluster-subnet=%s", flag, inner, subnet)
		}
	}
	if services.Contains(pods.IP) || pods.Contains(services.IP) {
		return wrongFlag("--cluster-cidr=%s and --service-cluster-ip-range=%s must not overlap", pods, services)
	}
	if gateway := net.ParseIP(c.ClusterGateway); gateway == nil || !pods.Contains(gateway) {
		return wrongFlag("--cluster-gateway=%s: must be an address within --cluster-cidr=%s", c.ClusterGateway, pods)
	}
	return nil
}

// mayUseDocker reports whether the ranges have to fit a Docker network.
func (c *Config) mayUseDocker() bool {
	return c.ContainerRuntime != runtimeSimulated && c.ContainerRuntime != runtimeNone
}

// nodePorts reads --service-node-port-range.
func (c *Config) nodePorts() (first, last int, err error) {
	a, b, _ := strings.Cut(c.ServiceNodePortRange, "-")
	first, err1 := strconv.Atoi(a)
	last, err2 := strconv.Atoi(b)
	if err1 != nil || err2 != nil || first < 1 || last < first || last > 65535 {
		return 0, 0, wrongFlag("--service-node-port-range=%s: must be a range such as 30000-32767",
			c.ServiceNodePortRange)
	}
	return first, last, nil
}

// serviceIP is the n-th address of the service range: 1 is
// kubernetes.default.svc, 10 is cluster DNS.
func (c *Config) serviceIP(n byte) string {
	_, services, err := net.ParseCIDR(c.ServiceClusterIPRange)
	if err != nil {
		return ""
	}
	ip := append(net.IP(nil), services.IP.To4()...)
	ip[3] += n
	return ip.String()
}

func (c *Config) database() string   { return filepath.Join(c.DataDir, "cluster.db") }
func (c *Config) kubeconfig() string { return filepath.Join(c.DataDir, "kubeconfig") }
func (c *Config) pkiDir() string     { return filepath.Join(c.DataDir, "pki") }
