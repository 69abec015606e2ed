package settings

import (
	"fmt"
	"path/filepath"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"kuberow/api/auth"
	"kuberow/internal/model/imagemodel"
)

// Flags is what one start asks for. A field for which Kubernetes or etcd has a flag has that flag's meaning.
type Flags struct {
	// The server sets these three. CommandLine is false if a program filled in the fields, and Given then is empty.
	CommandLine bool
	Given       []string // the names of the flags on the command line
	Historical  bool     // serve a fork read-only, for kuberow at

	DataDir         string
	Ephemeral       bool      // DataDir is a new temporary directory, which is removed with the cluster
	Deterministic   string    // a seed: the same commands give the same rows; empty for a real run
	Clock           time.Time // where the cluster's clock starts; zero continues it, or uses this machine's time
	UnsafeNoFsync   bool      // a power cut may lose the newest writes, or the file
	RetainRevisions int64
	EventTTL        time.Duration

	EncryptionConfigFile   string // empty for the file that the cluster remembers, if any
	EncryptionConfigReload bool

	Membership
	Lab bool // the table raft_lab applies, and a partitioned leader continues to act as the leader

	BindAddress         string
	SecurePort          int // 0: any free port
	InsecurePort        int // plain HTTP as cluster admin on loopback; -1: off, 0: any free port
	AdvertiseAddress    string
	ListenClientURLs    []string // of the etcd API; none turns it off
	RequestTimeout      time.Duration
	MaxInflight         int
	MaxMutatingInflight int
	PriorityAndFairness bool
	Profiling           bool // serve /debug/pprof
	NoHints             bool // omit the warnings about what works differently from a real cluster
	Interactive         bool // add the hints that are only for people, because they would fail a script or change a recording
	Hosted              bool // word hints for a student of a class, who neither started this server nor sits at its machine

	Keys                    auth.KeyFiles
	RequestHeaders          auth.RequestHeaders
	ServiceAccountIssuer    string
	APIAudiences            []string // the issuer when nil
	TokenAuthFile           string
	OIDC                    auth.OIDCOptions
	AnonymousAuth           bool
	AuthorizationMode       []string
	EnableAdmissionPlugins  []string
	DisableAdmissionPlugins []string
	AdmissionConfigFile     string

	AuditLogPath    string // "-" is standard output
	AuditPolicyFile string
	OldestVersion   string // report what this version of Kubernetes lacks, such as "1.32"
	RecordRequests  bool   // in the table api_request
	FaultInjection  bool   // the table fault_rule applies

	ServiceClusterIPRange string
	ServiceNodePortRange  string
	ClusterCIDR           string // of the pods
	ClusterSubnet         string // of the Docker network; holds both ranges
	ClusterGateway        string // of the Docker network
	ClusterDomain         string

	Controllers      []string
	KeepStopped      bool    // controllers that were stopped stay stopped after a restart
	Exercise         bool    // a restart is a pause for pods
	ContainerRuntime Runtime // auto, docker, simulated, none
	Nodes            int
	NodeNames        []string // with SystemPods: the control plane, and then the workers; it replaces Nodes
	NodePods         int
	NodeCapacity     []string // cpu=8,memory=32Gi for each node in turn; the last applies to the rest
	Zones            []string // assigned to the nodes in turn
	PodSimulation    string   // full or ready; empty for the stored or default mode
	SystemPods       bool     // give the nodes an operating system, and add a control plane node
	SeparateNodes    bool     // insist on Docker and separate nodes; see Settings.Isolation
	Isolated         bool     // objects cannot make the server connect outside the cluster, or open host ports
	AddOns           bool     // with SystemPods: add kube-proxy and a Corefile, as NodeNames does too
	HideCauses       bool     // with SystemPods: do not tell clients which component or file is broken
	NoProbeDelay     bool     // ignore the initialDelaySeconds of probes that pass by assumption
	Real             RealFlags

	// LazyViews installs the SQL views only for the first Table response or call of Cluster.Database. It is for a
	// short-lived cluster whose file no other program reads.
	LazyViews bool

	// AssumeExit, if set, can choose the exit code of a simulated container whose outcome is unknown. A grader tries
	// several, to find the results that depend on it.
	AssumeExit func(imagemodel.Guess) (code int, exits bool)
	// AssumeSuccess, if set, can let a simulated init container or Helm hook succeed that would wait for a result.
	AssumeSuccess func(image string) bool
	// NeverReady, if set, selects the simulated containers whose readiness probe fails. Their other probes still run.
	NeverReady func(pod *corev1.Pod, container string) bool
	// AssumeWorks, if set, selects the containers that get a stand-in in place of their program.
	AssumeWorks func(pod *corev1.Pod, container string) bool
	// SkippedTest, if set, makes simulated test pods end, and is called for each container that could not run.
	SkippedTest func(description string)
	// StandIn, if set, is called for each simulated container, probe or hook that does not run.
	StandIn func(description string)
	// AssumeDownload, if set, selects the hosts on the internet from which init containers download a placeholder.
	AssumeDownload func(host string) bool
	// Images are the descriptions of a lab. With Graded, the cluster's users cannot add any.
	Images imagemodel.Descriptions
	Graded bool
	// Guessed, if set, is called for each result that the simulator guesses. It must not block
	// or call the cluster.
	Guessed func(imagemodel.Guess)
}

// The values of --pod-simulation.
const (
	SimulateFull  = "full"  // commands and probes decide the state of a simulated pod
	SimulateReady = "ready" // probes pass, and only trivial commands exit
)

// Defaults returns the flags of a plain kuberow serve, without a data directory.
func Defaults() Flags {
	return Flags{
		RetainRevisions: 100_000,
		EventTTL:        time.Hour,

		BindAddress:         "127.0.0.1",
		SecurePort:          6443,
		InsecurePort:        -1,
		RequestTimeout:      time.Minute,
		MaxInflight:         400,
		MaxMutatingInflight: 200,
		PriorityAndFairness: true,
		Profiling:           true,

		RequestHeaders:       auth.DefaultRequestHeaders(),
		ServiceAccountIssuer: "https://kubernetes.default.svc",
		OIDC:                 auth.OIDCOptions{UsernameClaim: "sub", SigningAlgs: []string{"RS256"}},
		AnonymousAuth:        true,
		AuthorizationMode:    []string{"Node", "RBAC"},

		ServiceClusterIPRange: "10.96.0.0/16",
		ServiceNodePortRange:  "30000-32767",
		ClusterCIDR:           "10.112.0.0/16",
		ClusterSubnet:         "10.96.0.0/11",
		ClusterGateway:        "10.112.0.1",
		ClusterDomain:         "cluster.local",

		Controllers:      []string{"*"},
		ContainerRuntime: Auto,
		Nodes:            3,
		NodePods:         110,
		Zones:            []string{"a", "b", "c"},
		Real:             RealFlags{KubeletAddressTypes: slices.Clone(addressTypes), KubeletTimeout: 5 * time.Second},
	}
}

// given reports whether the command line has a flag.
func (f *Flags) given(name string) bool { return slices.Contains(f.Given, name) }

// Database is the path of cluster.db.
func (f *Flags) Database() string { return filepath.Join(f.DataDir, "cluster.db") }

// Kubeconfig is the path of the administrator's kubeconfig.
func (f *Flags) Kubeconfig() string { return filepath.Join(f.DataDir, "kubeconfig") }

// PKIDir is the directory of the cluster's keys and certificates.
func (f *Flags) PKIDir() string { return filepath.Join(f.DataDir, "pki") }

// A FlagError is a flag with a value that cannot be used. The exit status for it is 2.
type FlagError struct{ text string }

// Error names the flag and says what to pass.
func (e *FlagError) Error() string { return e.text }

// WrongFlag returns a *FlagError.
func WrongFlag(format string, args ...any) error {
	return &FlagError{text: fmt.Sprintf(format, args...)}
}
