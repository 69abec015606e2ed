package settings

import (
	"fmt"
	"slices"

	"kuberow/server/feature"
)

// Lifetime says whether a flag outlasts the start that has it.
type Lifetime int

// The lifetimes. A flag that describes the cluster is remembered. One that describes this process, such as where it
// listens, what it logs and which experiment it runs, is valid for one start.
const (
	OneStart Lifetime = iota + 1
	Remembered
)

// Core is the feature of a flag that works in every kind of cluster.
const Core feature.Name = "core"

// Flag is a row of the table of flags.
type Flag struct {
	Name     string
	Lifetime Lifetime
	Feature  feature.Name

	// field points to the value of a flag that is remembered in a Record. Other remembered flags have their own rows.
	field func(*Flags) any
	// partOf names the flag with which this one is replaced, and without which it has no use.
	partOf string
	// without is set if the value is a path. It says what happens while a remembered file cannot be read.
	without     string
	virtualOnly bool
}

// AllFlags returns the table of flags.
func AllFlags() []Flag { return slices.Clone(flagTable) }

// checkClassified rejects a flag that was added without a decision about its lifetime and its conflicts.
func (f *Flags) checkClassified() error {
	for _, name := range f.Given {
		i := slices.IndexFunc(flagTable, func(flag Flag) bool { return flag.Name == name })
		if i < 0 {
			return fmt.Errorf("--%s has no row in the table of flags", name)
		}
		if of := flagTable[i].Feature; of != Core {
			if err := feature.Check([]feature.Name{of}); err != nil {
				return fmt.Errorf("--%s: %w", name, err)
			}
		}
	}
	return nil
}

func oneStart(name string, of feature.Name) Flag {
	return Flag{Name: name, Lifetime: OneStart, Feature: of}
}

// storedApart is a remembered flag whose value the cluster keeps in a row or an object of its own.
func storedApart(name string, of feature.Name) Flag {
	return Flag{Name: name, Lifetime: Remembered, Feature: of}
}

func remembered(name string, of feature.Name, field func(*Flags) any) Flag {
	return Flag{Name: name, Lifetime: Remembered, Feature: of, field: field}
}

func (f Flag) part(of string) Flag {
	f.partOf = of
	return f
}

func (f Flag) file(without string) Flag {
	f.without = without
	return f
}

func (f Flag) virtual() Flag {
	f.virtualOnly = true
	return f
}

// The flags that other code refers to.
const (
	EncryptionFlag = "encryption-provider-config"
	KubeletCAFlag  = "kubelet-certificate-authority"

	bindFlag           = "bind-address"
	enablePluginsFlag  = "enable-admission-plugins"
	disablePluginsFlag = "disable-admission-plugins"
	oidcFlag           = "oidc-issuer-url"
)

var podRangeFlags = []string{"cluster-cidr", "cluster-subnet", "cluster-gateway"}

// flagTable has every flag of kuberow serve.
var flagTable = []Flag{
	// General.
	oneStart("data-dir", Core),
	oneStart("ephemeral", feature.Ephemeral),
	oneStart("deterministic", feature.Deterministic), // the keys of older clusters derive from it, so it is not stored
	storedApart("clock", feature.Clock),
	oneStart("page-port", Core),
	oneStart("class-port", Core),
	oneStart("class-files", Core),
	oneStart("v", Core),
	oneStart("verbose", Core),

	// Nodes and controllers.
	oneStart("controllers", feature.NoKubelet),
	storedApart("container-runtime", Core),
	storedApart("pod-simulation", feature.ReadyPods).virtual(),
	storedApart("system-pods", feature.SystemPods),
	storedApart("node-names", feature.SystemPods),
	remembered(separateNodesFlag, feature.SeparateNodes, func(f *Flags) any { return &f.SeparateNodes }),
	remembered("nodes", Core, func(f *Flags) any { return &f.Nodes }),
	remembered("max-pods", Core, func(f *Flags) any { return &f.NodePods }).virtual(),
	remembered("node-capacity", Core, func(f *Flags) any { return &f.NodeCapacity }).virtual(),
	remembered("zones", Core, func(f *Flags) any { return &f.Zones }).virtual(),

	// Real nodes.
	storedApart("control-plane-endpoint", feature.RealNodes),
	storedApart("node-cidr-mask-size", feature.RealNodes),
	remembered("image-repository", feature.RealNodes, func(f *Flags) any { return &f.Real.ImageRepository }),
	remembered(KubeletCAFlag, feature.RealNodes, func(f *Flags) any { return &f.Real.KubeletCA }).
		file("no kubelet can be verified, so logs, exec and metrics fail"),
	remembered("kubelet-client-certificate", feature.RealNodes, func(f *Flags) any { return &f.Real.KubeletCert }).
		file(ownCertificate),
	remembered("kubelet-client-key", feature.RealNodes, func(f *Flags) any { return &f.Real.KubeletKey }).
		part("kubelet-client-certificate").file(ownCertificate),
	remembered("kubelet-preferred-address-types", feature.RealNodes,
		func(f *Flags) any { return &f.Real.KubeletAddressTypes }),
	remembered("kubelet-timeout", feature.RealNodes, func(f *Flags) any { return &f.Real.KubeletTimeout }),

	// Serving. With real nodes, the advertised address and its port are stored apart, and a wildcard is recorded.
	{Name: bindFlag, Lifetime: OneStart, Feature: Core, field: func(f *Flags) any { return &f.BindAddress }},
	oneStart("secure-port", Core),
	oneStart("advertise-address", Core),
	oneStart("insecure-port", Core),
	oneStart("listen-client-urls", feature.EtcdAPI),
	oneStart("request-timeout", Core),
	oneStart("enable-priority-and-fairness", Core),
	oneStart("profiling", Core),
	oneStart("max-requests-inflight", Core),
	oneStart("max-mutating-requests-inflight", Core),
	remembered("tls-cert-file", Core, func(f *Flags) any { return &f.Keys.Cert }).file(ownCertificate),
	remembered("tls-private-key-file", Core, func(f *Flags) any { return &f.Keys.Key }).
		part("tls-cert-file").file(ownCertificate),

	// Storage.
	oneStart("unsafe-no-fsync", Core),
	remembered("retain-revisions", Core, func(f *Flags) any { return &f.RetainRevisions }),
	remembered("event-ttl", Core, func(f *Flags) any { return &f.EventTTL }),
	remembered(EncryptionFlag, feature.Encryption, func(f *Flags) any { return &f.EncryptionConfigFile }).
		file("encrypted Secrets cannot be read"),
	remembered(EncryptionFlag+"-automatic-reload", feature.Encryption,
		func(f *Flags) any { return &f.EncryptionConfigReload }).part(EncryptionFlag),

	// Network.
	storedApart("service-cluster-ip-range", Core),
	remembered("service-node-port-range", Core, func(f *Flags) any { return &f.ServiceNodePortRange }),
	remembered("cluster-cidr", Core, func(f *Flags) any { return &f.ClusterCIDR }),
	remembered("cluster-subnet", Core, func(f *Flags) any { return &f.ClusterSubnet }).virtual(),
	remembered("cluster-gateway", Core, func(f *Flags) any { return &f.ClusterGateway }).virtual(),
	remembered("cluster-domain", Core, func(f *Flags) any { return &f.ClusterDomain }),

	// Members.
	storedApart("name", feature.Members),
	storedApart("listen-peer-urls", feature.Members),
	storedApart("initial-advertise-peer-urls", feature.Members),
	oneStart("initial-cluster", feature.Members),
	oneStart("initial-cluster-state", feature.Members),
	oneStart("join", feature.Members),
	oneStart("force-new-cluster", feature.Members),
	oneStart("lab", feature.RaftFaults),
	oneStart("raft-faults", feature.RaftFaults),

	// Authentication.
	remembered("anonymous-auth", Core, func(f *Flags) any { return &f.AnonymousAuth }),
	remembered("client-ca-file", Core, func(f *Flags) any { return &f.Keys.ClientCA }).file(certificatesRejected),
	remembered("token-auth-file", Core, func(f *Flags) any { return &f.TokenAuthFile }).file(tokensRejected),
	remembered("service-account-signing-key-file", Core, func(f *Flags) any { return &f.Keys.AccountSigner }).
		file("the cluster's own key signs tokens"),
	remembered("service-account-key-file", Core, func(f *Flags) any { return &f.Keys.Accounts }).file(tokensRejected),
	remembered("service-account-issuer", Core, func(f *Flags) any { return &f.ServiceAccountIssuer }),
	remembered("api-audiences", Core, func(f *Flags) any { return &f.APIAudiences }),

	// OpenID Connect.
	remembered(oidcFlag, Core, func(f *Flags) any { return &f.OIDC.IssuerURL }),
	remembered("oidc-client-id", Core, func(f *Flags) any { return &f.OIDC.ClientID }).part(oidcFlag),
	remembered("oidc-username-claim", Core, func(f *Flags) any { return &f.OIDC.UsernameClaim }).part(oidcFlag),
	remembered("oidc-username-prefix", Core, func(f *Flags) any { return &f.OIDC.UsernamePrefix }).part(oidcFlag),
	remembered("oidc-groups-claim", Core, func(f *Flags) any { return &f.OIDC.GroupsClaim }).part(oidcFlag),
	remembered("oidc-groups-prefix", Core, func(f *Flags) any { return &f.OIDC.GroupsPrefix }).part(oidcFlag),
	remembered("oidc-required-claim", Core, func(f *Flags) any { return &f.OIDC.RequiredClaims }).part(oidcFlag),
	remembered("oidc-signing-algs", Core, func(f *Flags) any { return &f.OIDC.SigningAlgs }).part(oidcFlag),
	remembered("oidc-ca-file", Core, func(f *Flags) any { return &f.OIDC.CAFile }).
		part(oidcFlag).file("the issuer's tokens are rejected"),

	// Aggregation.
	remembered("requestheader-client-ca-file", Core, func(f *Flags) any { return &f.Keys.ProxyCA }).
		file(certificatesRejected),
	remembered("requestheader-allowed-names", Core, func(f *Flags) any { return (*[]string)(&f.RequestHeaders.Names) }),
	remembered("requestheader-username-headers", Core,
		func(f *Flags) any { return (*[]string)(&f.RequestHeaders.Users) }),
	remembered("requestheader-uid-headers", Core, func(f *Flags) any { return (*[]string)(&f.RequestHeaders.UIDs) }),
	remembered("requestheader-group-headers", Core,
		func(f *Flags) any { return (*[]string)(&f.RequestHeaders.Groups) }),
	remembered("requestheader-extra-headers-prefix", Core,
		func(f *Flags) any { return (*[]string)(&f.RequestHeaders.ExtraPrefixes) }),
	remembered("proxy-client-cert-file", Core, func(f *Flags) any { return &f.Keys.ProxyCert }).file(ownCertificate),
	remembered("proxy-client-key-file", Core, func(f *Flags) any { return &f.Keys.ProxyKey }).
		part("proxy-client-cert-file").file(ownCertificate),

	// Authorization, admission and audit.
	remembered("authorization-mode", Core, func(f *Flags) any { return &f.AuthorizationMode }),
	remembered(enablePluginsFlag, Core, func(f *Flags) any { return &f.EnableAdmissionPlugins }),
	remembered(disablePluginsFlag, Core, func(f *Flags) any { return &f.DisableAdmissionPlugins }),
	remembered(admissionFileFlag, Core, func(f *Flags) any { return &f.AdmissionConfigFile }).
		file("the server does not start"),
	oneStart("audit-log-path", feature.Audit), // a database, which may be someone else's, never names a file to write
	oneStart("audit-policy-file", feature.Audit),
	oneStart("record-requests", feature.RecordRequests),
	oneStart("fault-injection", feature.FaultInjection),
	oneStart("oldest-version", Core),
}

// What happens while a remembered file cannot be read.
const (
	ownCertificate       = "the server uses a certificate of the cluster's own CA"
	certificatesRejected = "the certificates that it signed are rejected"
	tokensRejected       = "the tokens that need it are rejected"
)
