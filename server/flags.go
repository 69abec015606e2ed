package server

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"kuberow/api/oldest"
	"kuberow/server/settings"

	"github.com/spf13/pflag"
)

// The flags of serve. Where a kube binary has a flag for a thing, the name and the meaning are its.

// AddFlags lets a command line change c.
func (c *Config) AddFlags(f *pflag.FlagSet) {
	c.commandLine = f
	c.AddServerFlags(f)
	addGroup(f, generalFlags, func(f *pflag.FlagSet) {
		f.StringVar(&c.DataDir, "data-dir", c.DataDir,
			"Directory for cluster.db, kubeconfig and pki/ (created with mode 0700; Secrets are stored "+
				"unencrypted by default)")
		f.BoolVar(&c.Ephemeral, "ephemeral", false,
			"Run a test cluster in a temporary directory, with simulated pods and a free port. Prints the "+
				"kubeconfig path on standard output when ready. Exits with the parent process and deletes the "+
				"directory")
		f.TimeVar(&c.Clock, "clock", c.Clock, []string{time.RFC3339},
			"Start the cluster's clock at this time, such as 2028-02-29T23:59:00Z; it cannot go back (default: "+
				"resume the stored clock). See kuberow clock")
		f.StringVar(&c.Deterministic, "deterministic", "",
			"Seed that makes the same commands produce the same rows. Names and IDs derive from the seed, writes "+
				"run one at a time and return once the controllers are idle, and pods are simulated. The clock "+
				"starts at 2026-01-01T00:00:00Z or at any --clock, and advances only by one second per write, by "+
				"kuberow clock, and while an exec or attach session waits for a timer")
	})
	addGroup(f, storageFlags, func(f *pflag.FlagSet) {
		f.BoolVar(&c.UnsafeNoFsync, "unsafe-no-fsync", false,
			"Disable fsync; a power failure may lose recent writes or corrupt the database")
		f.Int64Var(&c.RetainRevisions, "retain-revisions", c.RetainRevisions,
			"Number of revisions to keep, excluding heartbeats, up to 256 MB; -1 keeps all")
	})
	addGroup(f, membershipFlags, func(f *pflag.FlagSet) {
		f.StringVar(&c.Name, "name", "", "Name of this member in a multi-member cluster")
		f.StringVar(&c.ListenPeerURL, "listen-peer-urls", "",
			"URL to listen on for other members, as https://ADDRESS:PORT (default: the stored URL; without one, "+
				"the cluster has a single member)")
		f.StringVar(&c.AdvertisePeerURL, "initial-advertise-peer-urls", "",
			"URL at which other members reach this one (default: --listen-peer-urls)")
		f.StringVar(&c.InitialCluster, "initial-cluster", "",
			"Members of a new cluster, as NAME=https://ADDRESS:PORT,...; all need the same ca and sa files in "+
				"pki/")
		f.StringVar(&c.InitialClusterState, "initial-cluster-state", "",
			"Either new, or existing for a member added with --join")
		f.StringVar(&c.Join, "join", "", "Join a cluster with the token printed by kuberow member add")
		f.BoolVar(&c.Lab, "lab", false,
			"Allow kuberow raft to partition or pause this member and to drop or delay its messages. A "+
				"partitioned leader then does not step down, and appends writes that are never committed. "+
				"This is unrelated to kuberow lab")
		f.BoolVar(&c.Lab, "raft-faults", false, "Same as --lab")
		f.BoolVar(&c.ForceNewCluster, "force-new-cluster", false,
			"Recover from permanent quorum loss by removing all other members; use for one start only")
	})
	addGroup(f, servingFlags, func(f *pflag.FlagSet) {
		f.IntVar(&c.InsecurePort, "insecure-port", c.InsecurePort,
			"Loopback HTTP port that treats every request as a cluster administrator's; 0 picks a free port, -1 "+
				"disables it")
		f.StringSliceVar(&c.ListenClientURLs, "listen-client-urls", nil,
			"URLs for the etcd v3 API, such as http://127.0.0.1:2379. http is unauthenticated and limited to "+
				"loopback; https requires an administrator's certificate, such as pki/admin.crt. Writes bypass "+
				"admission")
	})
	addGroup(f, networkFlags, func(f *pflag.FlagSet) {
		f.StringVar(&c.ClusterCIDR, "cluster-cidr", c.ClusterCIDR, "CIDR range for pod IPs")
		f.StringVar(&c.ClusterSubnet, "cluster-subnet", c.ClusterSubnet,
			"Subnet of the Docker network; must contain the pod and Service ranges. Without this flag, "+
				"--cluster-cidr and --cluster-gateway, a cluster on Docker picks free ranges instead of the defaults")
		f.StringVar(&c.ClusterGateway, "cluster-gateway", c.ClusterGateway,
			"Gateway of the Docker network; must be in --cluster-cidr")
		f.StringVar(&c.ClusterDomain, "cluster-domain", c.ClusterDomain, "DNS domain of the cluster")
	})
	addGroup(f, nodeFlags, func(f *pflag.FlagSet) {
		f.StringSliceVar(&c.Controllers, "controllers", c.Controllers,
			"Controllers to run: '*' enables all, 'name' enables one, '-name' disables one, '-*' disables all")
		f.IntVar(&c.Nodes, "nodes", c.Nodes, "Number of virtual nodes")
		f.IntVar(&c.NodePods, "max-pods", c.NodePods, "Maximum number of pods per node")
		f.StringArrayVar(&c.NodeCapacity, "node-capacity", nil,
			"Node capacity, such as cpu=4,memory=8Gi,pods=20 (default: cpu=32,memory=256Gi). Repeat for each "+
				"node; the last value applies to the rest")
		f.StringSliceVar(&c.Zones, "zones", c.Zones, "Zones to assign to nodes, round-robin; '' for none")
		f.StringVar((*string)(&c.ContainerRuntime), "container-runtime", string(c.ContainerRuntime),
			"Pod runtime: docker, simulated, none (real nodes join with kubeadm), or auto (the cluster's own; for a "+
				"new cluster, Docker if reachable)")
		f.StringVar(&c.PodSimulation, "pod-simulation", c.PodSimulation,
			"Simulated pods: full (commands and probes can fail) or ready (probes pass, and only trivial commands "+
				"exit); a cluster remembers its mode (default full; ready for a cluster of "+
				"an earlier release that stored none)")
		f.BoolVar(&c.SeparateNodes, "separate-nodes", false,
			"Give each node its own disk, address and log files; false shares those of the machine that runs Docker. "+
				"True implies pods on Docker. A cluster keeps the setting of its first run there (default true on "+
				"Docker, if the engine allows)")
		f.BoolVar(&c.SystemPods, "system-pods", false,
			"Simulate a kubeadm cluster: add a control-plane node, and give nodes files, static pods and kuberow "+
				"ssh. Implies simulated pods in full mode; once a cluster has this flag, it keeps it")
		f.StringSliceVar(&c.NodeNames, "node-names", nil,
			"Names of the nodes of a new cluster with --system-pods, starting with the control plane, such as "+
				"controlplane,node01. It replaces --nodes; a later start can only add names")
	})
	addGroup(f, realNodeFlags, c.addRealNodeFlags)
}

func (c *Config) addRealNodeFlags(f *pflag.FlagSet) {
	r := &c.Real
	f.StringVar(&r.Endpoint, "control-plane-endpoint", "",
		"HOST[:PORT] at which nodes reach the API, such as a load balancer (default: the stored value, or the "+
			"first member's --advertise-address)")
	f.IntVar(&r.NodeMaskSize, "node-cidr-mask-size", 0,
		"Prefix length of each node's part of --cluster-cidr (default: the stored value, or 24)")
	f.StringVar(&r.ImageRepository, "image-repository", "",
		"Registry for the kube-proxy and CoreDNS images of a new cluster (default: registry.k8s.io)")
	f.StringVar(&r.KubeletCA, "kubelet-certificate-authority", "",
		"CA certificates used to verify kubelets (default: kubelets are not verified)")
	f.StringVar(&r.KubeletCert, "kubelet-client-certificate", "",
		"Client certificate for kubelets (default: issued by the cluster's CA)")
	f.StringVar(&r.KubeletKey, "kubelet-client-key", "", "Private key for --kubelet-client-certificate")
	f.StringSliceVar(&r.KubeletAddressTypes, "kubelet-preferred-address-types", r.KubeletAddressTypes,
		"Types of node address at which to reach kubelets, in order of preference")
	f.DurationVar(&r.KubeletTimeout, "kubelet-timeout", r.KubeletTimeout, "Timeout for connecting to a kubelet or pod")
}

// AddServerFlags adds those that kube-apiserver has, too.
func (c *Config) AddServerFlags(f *pflag.FlagSet) {
	addGroup(f, storageFlags, func(f *pflag.FlagSet) {
		f.DurationVar(&c.EventTTL, "event-ttl", c.EventTTL, "How long to keep events")
		f.StringVar(&c.EncryptionConfigFile, "encryption-provider-config", "",
			"EncryptionConfiguration file with the keys that encrypt Secrets at rest; the cluster remembers its path")
		f.BoolVar(&c.EncryptionConfigReload, "encryption-provider-config-automatic-reload", false,
			"Apply changes to the --encryption-provider-config file without a restart")
	})
	addGroup(f, servingFlags, func(f *pflag.FlagSet) {
		f.StringVar(&c.BindAddress, "bind-address", c.BindAddress, "IP address that the API server listens on")
		f.IntVar(&c.SecurePort, "secure-port", c.SecurePort, "HTTPS port of the API server; 0 picks a free port")
		f.StringVar(&c.AdvertiseAddress, "advertise-address", c.AdvertiseAddress,
			"Address at which pods and real nodes reach the API server (default: the gateway of the Docker "+
				"or simulated network, or a --bind-address other than loopback). "+
				"With real nodes, it is also the default --bind-address")
		f.StringVar(&c.Keys.Cert, "tls-cert-file", "",
			"Serving certificate, followed by its CA certificates (default: issued by the cluster's CA)")
		f.StringVar(&c.Keys.Key, "tls-private-key-file", "", "Private key for --tls-cert-file")
		f.DurationVar(&c.RequestTimeout, "request-timeout", c.RequestTimeout,
			"Timeout for requests that are not long-running")
		f.BoolVar(&c.PriorityAndFairness, "enable-priority-and-fairness", c.PriorityAndFairness,
			"Queue requests by FlowSchema and priority level, sharing the sum of the two in-flight limits. If "+
				"false, each limit applies separately and 0 means no limit")
		f.IntVar(&c.MaxInflight, "max-requests-inflight", c.MaxInflight, "Maximum number of concurrent read requests")
		f.IntVar(&c.MaxMutatingInflight, "max-mutating-requests-inflight", c.MaxMutatingInflight,
			"Maximum number of concurrent write requests")
		f.BoolVar(&c.Profiling, "profiling", c.Profiling,
			"Serve Go's profiles at /debug/pprof/, to users who may get that path")
	})
	addGroup(f, networkFlags, func(f *pflag.FlagSet) {
		f.StringVar(&c.ServiceClusterIPRange, "service-cluster-ip-range", c.ServiceClusterIPRange,
			"IPv4 CIDR range for ClusterIPs; an existing cluster keeps its range")
		f.StringVar(&c.ServiceNodePortRange, "service-node-port-range", c.ServiceNodePortRange,
			"Port range for NodePort Services")
	})
	addGroup(f, authenticationFlags, func(f *pflag.FlagSet) {
		f.StringVar(&c.Keys.ClientCA, "client-ca-file", "",
			"CA certificates used to verify clients, in addition to the cluster's CA")
		f.BoolVar(&c.AnonymousAuth, "anonymous-auth", c.AnonymousAuth,
			"Treat requests without credentials as system:anonymous")
		f.StringVar(&c.TokenAuthFile, "token-auth-file", c.TokenAuthFile,
			"CSV file of static tokens, one per line: token,user,uid,\"group,group\"")
		f.StringVar(&c.Keys.AccountSigner, "service-account-signing-key-file", "",
			"Private key used to sign service account tokens (default: pki/sa.key)")
		f.StringArrayVar(&c.Keys.Accounts, "service-account-key-file", nil,
			"Key or certificate used to verify service account tokens (repeatable)")
		f.StringVar(&c.ServiceAccountIssuer, "service-account-issuer", c.ServiceAccountIssuer,
			"Issuer of service account tokens")
		f.StringSliceVar(&c.APIAudiences, "api-audiences", nil, "Accepted token audiences (default: the issuer)")
	})
	addGroup(f, oidcFlags, func(f *pflag.FlagSet) {
		f.StringVar(&c.OIDC.IssuerURL, "oidc-issuer-url", "", "HTTPS URL of the OpenID Connect issuer")
		f.StringVar(&c.OIDC.ClientID, "oidc-client-id", "", "Client ID that tokens must have as an audience")
		f.StringVar(&c.OIDC.UsernameClaim, "oidc-username-claim", c.OIDC.UsernameClaim,
			"Claim to use as the username")
		f.StringVar(&c.OIDC.UsernamePrefix, "oidc-username-prefix", "",
			"Prefix for usernames; '-' for none (default: the issuer URL and '#', or none for the email claim)")
		f.StringVar(&c.OIDC.GroupsClaim, "oidc-groups-claim", "", "Claim to use as the user's groups")
		f.StringVar(&c.OIDC.GroupsPrefix, "oidc-groups-prefix", "", "Prefix for group names")
		f.StringToStringVar(&c.OIDC.RequiredClaims, "oidc-required-claim", nil, "Required claim, as name=value")
		f.StringVar(&c.OIDC.CAFile, "oidc-ca-file", "",
			"CA certificates used to verify the issuer (default: the host's)")
		f.StringSliceVar(&c.OIDC.SigningAlgs, "oidc-signing-algs", c.OIDC.SigningAlgs, "Accepted signing algorithms")
	})
	addGroup(f, aggregationFlags, func(f *pflag.FlagSet) {
		f.StringVar(&c.Keys.ProxyCA, "requestheader-client-ca-file", "",
			"CA certificates used to verify front proxies, in addition to the cluster's front-proxy CA")
		f.StringSliceVar((*[]string)(&c.RequestHeaders.Names), "requestheader-allowed-names", c.RequestHeaders.Names,
			"Common names allowed in front proxy certificates; '' allows any")
		f.StringSliceVar((*[]string)(&c.RequestHeaders.Users), "requestheader-username-headers",
			c.RequestHeaders.Users,
			"Headers in which a front proxy passes the username")
		f.StringSliceVar((*[]string)(&c.RequestHeaders.UIDs), "requestheader-uid-headers", c.RequestHeaders.UIDs,
			"Headers in which a front proxy passes the user's UID")
		f.StringSliceVar((*[]string)(&c.RequestHeaders.Groups), "requestheader-group-headers",
			c.RequestHeaders.Groups,
			"Headers in which a front proxy passes the user's groups")
		f.StringSliceVar((*[]string)(&c.RequestHeaders.ExtraPrefixes), "requestheader-extra-headers-prefix",
			c.RequestHeaders.ExtraPrefixes,
			"Prefixes of headers in which a front proxy passes extra user attributes")
		f.StringVar(&c.Keys.ProxyCert, "proxy-client-cert-file", "",
			"Client certificate for aggregated API servers (default: issued by the cluster's front-proxy CA)")
		f.StringVar(&c.Keys.ProxyKey, "proxy-client-key-file", "", "Private key for --proxy-client-cert-file")
	})
	addGroup(f, policyFlags, func(f *pflag.FlagSet) {
		f.StringSliceVar(&c.AuthorizationMode, "authorization-mode", c.AuthorizationMode,
			"Ordered list of authorizers: Node, RBAC, AlwaysAllow, AlwaysDeny")
		f.StringSliceVar(&c.EnableAdmissionPlugins, "enable-admission-plugins", nil,
			"Admission plugins to enable in addition to the defaults")
		f.StringSliceVar(&c.DisableAdmissionPlugins, "disable-admission-plugins", nil, "Admission plugins to disable")
		f.StringVar(&c.AdmissionConfigFile, "admission-control-config-file", "",
			"AdmissionConfiguration file with the settings of admission plugins")
		f.StringVar(&c.AuditLogPath, "audit-log-path", c.AuditLogPath,
			"File to append audit events to; '-' for standard output")
		f.StringVar(&c.AuditPolicyFile, "audit-policy-file", c.AuditPolicyFile,
			"Audit policy; without one, no events are logged")
		f.BoolVar(&c.RecordRequests, "record-requests", c.RecordRequests,
			"Record every HTTP request, without its body, in the table api_request")
		f.BoolVar(&c.FaultInjection, "fault-injection", c.FaultInjection,
			"Apply the rules in the table fault_rule, which administrators can also change at /faults")
		f.StringVar(&c.OldestVersion, "oldest-version", c.OldestVersion, oldest.FlagHelp)
	})
}

// A FlagError is a flag, of those that AddFlags adds, with a value that cannot be: exit status 2.
type FlagError = settings.FlagError

// givenFlags returns the names of the flags of AddFlags that a command line has. f may be nil.
func givenFlags(f *pflag.FlagSet) (names []string) {
	if f == nil {
		return nil
	}
	f.VisitAll(func(flag *pflag.Flag) {
		if flag.Changed && flag.Annotations[groupAnnotation] != nil {
			names = append(names, flag.Name)
		}
	})
	return names
}

// The headings of serve --help.
const (
	generalFlags        = "General"
	nodeFlags           = "Node and controller"
	realNodeFlags       = "Real node"
	servingFlags        = "Serving"
	storageFlags        = "Storage"
	networkFlags        = "Network"
	membershipFlags     = "Multi-member"
	authenticationFlags = "Authentication"
	oidcFlags           = "OpenID Connect"
	aggregationFlags    = "Aggregation"
	policyFlags         = "Authorization, admission and audit"
)

const groupAnnotation = "kuberow-group"

// addGroup adds the flags that define declares, and records their heading.
func addGroup(f *pflag.FlagSet, heading string, define func(*pflag.FlagSet)) {
	var group pflag.FlagSet
	define(&group)
	group.VisitAll(func(flag *pflag.Flag) {
		flag.Annotations = map[string][]string{groupAnnotation: {heading}}
		f.AddFlag(flag)
	})
}

// FlagGroup returns the heading of a flag. Flags that Config.AddFlags did not add count as general.
func FlagGroup(flag *pflag.Flag) string {
	return cmp.Or(strings.Join(flag.Annotations[groupAnnotation], ""), generalFlags)
}

// commonFlags are those that most people need. The help lists them first, in this order.
var commonFlags = []string{
	"data-dir", "secure-port", "page-port", "container-runtime", "nodes", "pod-simulation", "system-pods",
	"controllers", "ephemeral", "deterministic",
}

// FlagUsages formats the common flags, and then the others under their headings.
func FlagUsages(f *pflag.FlagSet) string {
	var common pflag.FlagSet
	for _, name := range commonFlags {
		if flag := f.Lookup(name); flag != nil { // only serve has --page-port
			common.AddFlag(flag)
		}
	}
	var out strings.Builder
	fmt.Fprintf(&out, "\nCommon flags:\n%s", common.FlagUsages())
	for _, heading := range []string{
		generalFlags, nodeFlags, realNodeFlags, servingFlags, storageFlags, networkFlags, membershipFlags,
		authenticationFlags, oidcFlags, aggregationFlags, policyFlags,
	} {
		var group pflag.FlagSet
		f.VisitAll(func(flag *pflag.Flag) {
			if FlagGroup(flag) == heading && common.Lookup(flag.Name) == nil {
				group.AddFlag(flag)
			}
		})
		fmt.Fprintf(&out, "\n%s flags:\n%s", heading, group.FlagUsages())
	}
	return out.String()
}
