package server

import (
	"log/slog"
	"time"

	"github.com/spf13/pflag"

	"kuberow/api"
	"kuberow/api/auth"
	"kuberow/api/oldest"
	"kuberow/api/traffic"
	"kuberow/internal/model/imagemodel"
	"kuberow/server/datadir"
	"kuberow/server/settings"
)

// Config is what the flags of serve set. The zero value is not usable: begin
// with DefaultConfig. Where a kube binary has a flag for a thing, the name and
// the meaning are its.
//
// Start never changes a Config. It passes the fields to package settings, and uses the result.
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
	EncryptionConfigFile    string // empty for the file that the cluster remembers, if any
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
	Profiling               bool   // serve /debug/pprof
	AuditLogPath            string // "-" is standard output
	AuditPolicyFile         string
	RecordRequests          bool   // in the table api_request
	FaultInjection          bool   // the table fault_rule applies
	OldestVersion           string // report what this version of Kubernetes lacks, such as "1.32"
	Controllers             []string
	Nodes                   int
	NodePods                int
	NodeCapacity            []string // cpu=8,memory=32Gi for each node in turn; those after have what the last has
	Zones                   []string // which the nodes are in, in turn
	ContainerRuntime        string   // auto, docker, simulated, none
	KeepStopped             bool     // controllers that were stopped stay stopped after a restart
	Exercise                bool     // a restart keeps kubectl's context and namespace, and is a pause for pods
	PodSimulation           string   // full or ready; empty for the stored or default mode
	SystemPods              bool     // give the nodes an operating system, and add a control plane node
	SeparateNodes           bool     // on Docker, give each node its own disk and network namespace
	NodeNames               []string // with SystemPods: the control plane, and then the workers; it replaces Nodes
	Isolated                bool     // objects cannot make the server connect outside the cluster, or open host ports
	AddOns                  bool     // with SystemPods: add kube-proxy and a Corefile, as NodeNames does too
	HideCauses              bool     // with SystemPods: do not tell clients which component or file is broken
	InertPods               bool     // in ready mode, run only trivial commands, as recordings of format 1 expect
	RetainRevisions         int64
	Deterministic           string    // a seed: the same commands give the same rows; "" for a real run
	Clock                   time.Time // where the cluster's clock starts; zero: where it was, for a new cluster this machine's time

	Logger   *slog.Logger
	Usable   func(*Cluster)   // is called as soon as clients are answered and have a kubeconfig, while the start goes on; nil: nobody waits
	Served   func(api.Served) // is told about every request; nil: nobody asks
	Overhear int              // as api.Config's

	NoHints bool // omit the warnings about what works differently from a real cluster
	// Interactive adds the hints that are only for people, because they would fail a script or change a recording.
	Interactive bool
	// Hosted words hints for a student of a class, who neither started this server nor sits at its machine.
	Hosted bool

	// LazyViews installs the SQL views only for the first Table response or call of Cluster.Database. It is for a
	// short-lived cluster whose file no other program reads.
	LazyViews bool

	// SkippedTest, if set, makes simulated test pods end, and is called for each container that could not run.
	SkippedTest func(description string)
	// AssumeDownload, if set, selects the hosts on the internet from which init containers download a placeholder.
	AssumeDownload func(host string) bool
	// Images are the servers that a lab describes. They apply to containers without a command or arguments.
	Images imagemodel.Descriptions
	// Guessed, if set, is called for each result that the simulator guesses. It must not block
	// or call the cluster.
	Guessed func(imagemodel.Guess)

	// For kuberow test.
	Intercept    traffic.Interceptor
	DialPod      PodDialer
	NoProbeDelay bool
	TooNew       func(oldest.Finding) // receives the findings of OldestVersion, in addition to the log

	commandLine *pflag.FlagSet // set by AddFlags
	real        settings.RealFlags
}

// The values of Config.PodSimulation.
const (
	SimulateFull  = settings.SimulateFull  // commands and probes decide the state of a simulated pod
	SimulateReady = settings.SimulateReady // probes pass, and only trivial commands exit
)

// DefaultConfig is a cluster as the README starts it.
func DefaultConfig() Config {
	d := settings.Defaults()
	return Config{
		DataDir: datadir.Default(), RetainRevisions: d.RetainRevisions, EventTTL: d.EventTTL,

		BindAddress: d.BindAddress, SecurePort: d.SecurePort, InsecurePort: d.InsecurePort,
		RequestTimeout: d.RequestTimeout, PriorityAndFairness: d.PriorityAndFairness, Profiling: d.Profiling,
		MaxInflight: d.MaxInflight, MaxMutatingInflight: d.MaxMutatingInflight,

		RequestHeaders: d.RequestHeaders, ServiceAccountIssuer: d.ServiceAccountIssuer, OIDC: d.OIDC,
		AnonymousAuth: d.AnonymousAuth, AuthorizationMode: d.AuthorizationMode,

		ServiceClusterIPRange: d.ServiceClusterIPRange, ServiceNodePortRange: d.ServiceNodePortRange,
		ClusterCIDR: d.ClusterCIDR, ClusterSubnet: d.ClusterSubnet, ClusterGateway: d.ClusterGateway,
		ClusterDomain: d.ClusterDomain,

		Controllers: d.Controllers, ContainerRuntime: string(d.ContainerRuntime),
		Nodes: d.Nodes, NodePods: d.NodePods, Zones: d.Zones, real: d.Real,
	}
}

// flags returns the input of settings.Resolve. dataDir differs from c.DataDir for an ephemeral cluster. Config cannot
// embed settings.Flags, because its fields are public API and may appear in composite literals.
func (c *Config) flags(dataDir string, historical bool) settings.Flags {
	return settings.Flags{
		CommandLine: c.commandLine != nil, Given: givenFlags(c.commandLine), Historical: historical,

		DataDir: dataDir, Ephemeral: c.Ephemeral, Deterministic: c.Deterministic, Clock: c.Clock,
		UnsafeNoFsync: c.UnsafeNoFsync, RetainRevisions: c.RetainRevisions, EventTTL: c.EventTTL,
		EncryptionConfigFile: c.EncryptionConfigFile, EncryptionConfigReload: c.EncryptionConfigReload,

		Membership: settings.Membership(c.Membership), Lab: c.Lab,

		BindAddress: c.BindAddress, SecurePort: c.SecurePort, InsecurePort: c.InsecurePort,
		AdvertiseAddress: c.AdvertiseAddress, ListenClientURLs: c.ListenClientURLs,
		RequestTimeout: c.RequestTimeout, PriorityAndFairness: c.PriorityAndFairness, Profiling: c.Profiling,
		MaxInflight: c.MaxInflight, MaxMutatingInflight: c.MaxMutatingInflight, NoHints: c.NoHints,
		Interactive: c.Interactive, Hosted: c.Hosted,

		Keys: c.Keys, RequestHeaders: c.RequestHeaders, OIDC: c.OIDC, TokenAuthFile: c.TokenAuthFile,
		ServiceAccountIssuer: c.ServiceAccountIssuer, APIAudiences: c.APIAudiences, AnonymousAuth: c.AnonymousAuth,
		AuthorizationMode: c.AuthorizationMode, AdmissionConfigFile: c.AdmissionConfigFile,
		EnableAdmissionPlugins: c.EnableAdmissionPlugins, DisableAdmissionPlugins: c.DisableAdmissionPlugins,

		AuditLogPath: c.AuditLogPath, AuditPolicyFile: c.AuditPolicyFile,
		RecordRequests: c.RecordRequests, FaultInjection: c.FaultInjection, OldestVersion: c.OldestVersion,

		ServiceClusterIPRange: c.ServiceClusterIPRange, ServiceNodePortRange: c.ServiceNodePortRange,
		ClusterCIDR: c.ClusterCIDR, ClusterSubnet: c.ClusterSubnet, ClusterGateway: c.ClusterGateway,
		ClusterDomain: c.ClusterDomain,

		Controllers: c.Controllers, KeepStopped: c.KeepStopped, Exercise: c.Exercise,
		ContainerRuntime: settings.Runtime(c.ContainerRuntime), PodSimulation: c.PodSimulation,
		Nodes: c.Nodes, NodeNames: c.NodeNames, NodePods: c.NodePods, NodeCapacity: c.NodeCapacity, Zones: c.Zones,
		Isolated: c.Isolated, SeparateNodes: c.SeparateNodes,
		SystemPods: c.SystemPods, InertPods: c.InertPods, NoProbeDelay: c.NoProbeDelay, Real: c.real,
		SkippedTest: c.SkippedTest, AssumeDownload: c.AssumeDownload, LazyViews: c.LazyViews,
		AddOns: c.AddOns, HideCauses: c.HideCauses, Images: c.Images, Guessed: c.Guessed,
	}
}

// hooks are the fields of a Config that connect the server to the program around it. They are not settings.
type hooks struct {
	usable    func(*Cluster)
	served    func(api.Served)
	overhear  int
	intercept traffic.Interceptor
	dialPod   PodDialer
	tooNew    func(oldest.Finding)
}

func (c *Config) hooks() hooks {
	return hooks{
		usable: c.Usable, served: c.Served, overhear: c.Overhear, intercept: c.Intercept,
		dialPod: c.DialPod, tooNew: c.TooNew,
	}
}

func (h hooks) tellUsable(c *Cluster) {
	if h.usable != nil {
		h.usable(c)
	}
}
