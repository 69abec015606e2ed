package settings

import (
	"fmt"
	"path/filepath"
	"slices"
	"time"

	"kuberow/api/auth"
	"kuberow/internal/model/imagemodel"
)

// Flags is what one start asks for. server.Config documents the fields.
type Flags struct {
	// CommandLine is false if a program filled in the fields. Given then is empty.
	CommandLine bool
	Given       []string // the names of the flags on the command line
	Historical  bool     // serve a fork read-only, for kuberow at

	DataDir         string
	Ephemeral       bool
	Deterministic   string
	Clock           time.Time
	UnsafeNoFsync   bool
	RetainRevisions int64
	EventTTL        time.Duration

	EncryptionConfigFile   string
	EncryptionConfigReload bool

	Membership
	Lab bool

	BindAddress         string
	SecurePort          int
	InsecurePort        int
	AdvertiseAddress    string
	ListenClientURLs    []string
	RequestTimeout      time.Duration
	MaxInflight         int
	MaxMutatingInflight int
	PriorityAndFairness bool
	Profiling           bool
	NoHints             bool
	Interactive         bool
	Hosted              bool

	Keys                    auth.KeyFiles
	RequestHeaders          auth.RequestHeaders
	ServiceAccountIssuer    string
	APIAudiences            []string
	TokenAuthFile           string
	OIDC                    auth.OIDCOptions
	AnonymousAuth           bool
	AuthorizationMode       []string
	EnableAdmissionPlugins  []string
	DisableAdmissionPlugins []string
	AdmissionConfigFile     string

	AuditLogPath    string
	AuditPolicyFile string
	OldestVersion   string
	RecordRequests  bool
	FaultInjection  bool

	ServiceClusterIPRange string
	ServiceNodePortRange  string
	ClusterCIDR           string
	ClusterSubnet         string
	ClusterGateway        string
	ClusterDomain         string

	Controllers      []string
	KeepStopped      bool
	Exercise         bool
	ContainerRuntime Runtime
	Nodes            int
	NodeNames        []string
	NodePods         int
	NodeCapacity     []string
	Zones            []string
	PodSimulation    string
	SystemPods       bool
	SeparateNodes    bool
	Isolated         bool
	AddOns           bool
	HideCauses       bool
	InertPods        bool
	SkippedTest      func(description string)
	AssumeDownload   func(host string) bool
	Images           imagemodel.Descriptions
	Guessed          func(imagemodel.Guess)
	NoProbeDelay     bool
	LazyViews        bool
	Real             RealFlags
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
