package server

import (
	"fmt"
	"time"

	"github.com/spf13/pflag"
)

// The flags of serve. Where a kube binary has a flag for a thing, the name and the meaning are its.

// AddFlags lets a command line change c.
func (c *Config) AddFlags(f *pflag.FlagSet) {
	c.AddServerFlags(f)
	f.StringVar(&c.DataDir, "data-dir", c.DataDir, "directory of cluster.db, kubeconfig and pki/ (made with mode 0700; Secrets lie readable in it, as in etcd)")
	f.StringVar(&c.Name, "name", "", "name of this member, for a cluster of several")
	f.StringVar(&c.ListenPeerURL, "listen-peer-urls", "", "https://ADDRESS:PORT where other members reach this one (default: where they did); without it the server is alone")
	f.StringVar(&c.AdvertisePeerURL, "initial-advertise-peer-urls", "", "the same address as the other members know it (default: --listen-peer-urls)")
	f.StringVar(&c.InitialCluster, "initial-cluster", "", "all members that begin a new cluster together, name=https://ADDRESS:PORT,...; they need the same ca and sa files in pki/")
	f.StringVar(&c.InitialClusterState, "initial-cluster-state", "", "new, or existing for a member that comes later, with --join")
	f.StringVar(&c.Join, "join", "", "token with which an empty directory becomes a member; kuberow member add prints it")
	f.BoolVar(&c.Lab, "lab", false, `let kuberow raft cut off this member of several, pause it, and lose or delay what it sends. A leader that is cut off then goes on
believing that it leads, and takes writes that nobody will ever commit; else it steps down after a second or two`)
	f.BoolVar(&c.ForceNewCluster, "force-new-cluster", false, `for one start, when most members are gone for ever: this one goes on alone with what it has, and knows the
others no more`)
	f.BoolVar(&c.Ephemeral, "ephemeral", false, `for tests: a cluster of simulated pods in a temporary directory, at any free port. It is gone when it ends, and it ends with the
process that started it. Standard output has one line, the path of its kubeconfig, as soon as it is ready`)
	f.BoolVar(&c.UnsafeNoFsync, "unsafe-no-fsync", false, "do not wait for the disk: a power cut may take the newest writes, or the whole file")
	f.IntVar(&c.InsecurePort, "insecure-port", c.InsecurePort, "plain HTTP port on loopback that answers every program on this machine as cluster admin, to watch the wire; 0 takes any free port, -1 turns it off")
	f.StringSliceVar(&c.ListenClientURLs, "listen-client-urls", nil, `URLs at which etcd's clients are answered, such as http://127.0.0.1:2379 for etcdctl on this machine, where every program is let in then. With
https:// they need a certificate of a cluster administrator, such as pki/admin.crt. Writes that come this way pass no admission`)
	f.StringVar(&c.ClusterCIDR, "cluster-cidr", c.ClusterCIDR, "range of pod addresses")
	f.StringVar(&c.ClusterSubnet, "cluster-subnet", c.ClusterSubnet, "subnet of the Docker network; holds pods and services")
	f.StringVar(&c.ClusterGateway, "cluster-gateway", c.ClusterGateway, "gateway address of the Docker network, inside --cluster-cidr")
	f.StringVar(&c.ClusterDomain, "cluster-domain", c.ClusterDomain, "DNS domain of the cluster")
	f.StringSliceVar(&c.Controllers, "controllers", c.Controllers, "controllers to run: '*' all, 'name' this one, '-name' not this one, '-*' none")
	f.IntVar(&c.Nodes, "nodes", c.Nodes, "number of nodes of the fleet")
	f.IntVar(&c.NodePods, "max-pods", c.NodePods, "pods that each node takes")
	f.StringArrayVar(&c.NodeCapacity, "node-capacity", nil,
		"what a node has, such as cpu=4,memory=8Gi,pods=20 (default: cpu=32,memory=256Gi); repeated: of the first node, of the second, ..., of all others")
	f.StringSliceVar(&c.Zones, "zones", c.Zones, "zones that the nodes are in, in turn; '' for none")
	f.StringVar(&c.ContainerRuntime, "container-runtime", c.ContainerRuntime, "what runs pods: docker, simulated, or auto (docker when an engine answers)")
	f.TimeVar(&c.Clock, "clock", c.Clock, []string{time.RFC3339},
		"time at which the cluster's clock starts, such as 2028-02-29T23:59:00Z, not before this machine's (default: where it was); see kuberow clock")
	f.StringVar(&c.Deterministic, "deterministic", "", `seed, such as 7, for a cluster in which the same commands give the same rows: all IDs and keys follow from the seed, one client
writes at a time and is answered when all has settled, and the clock stands still but for a second after each write and kuberow clock.
It begins at `+firstDay.Format(time.RFC3339)+`, or at any --clock; pods are simulated`)
	f.Int64Var(&c.RetainRevisions, "retain-revisions", c.RetainRevisions, "revisions of history to keep (heartbeats not counted), as long as they hold no more than 256 MB; -1 keeps all")
}

// AddServerFlags adds those that kube-apiserver has, too.
func (c *Config) AddServerFlags(f *pflag.FlagSet) {
	f.StringVar(&c.BindAddress, "bind-address", c.BindAddress, "address that the API server listens on")
	f.IntVar(&c.SecurePort, "secure-port", c.SecurePort, "HTTPS port of the API server; 0 takes any free port")
	f.StringVar(&c.AdvertiseAddress, "advertise-address", c.AdvertiseAddress, "address at which pods reach the API server (default: the gateway of the Docker network)")
	f.StringVar(&c.Keys.Cert, "tls-cert-file", "", "certificate that the API server shows, and those that signed it (default: one of the cluster's own CA)")
	f.StringVar(&c.Keys.Key, "tls-private-key-file", "", "key of --tls-cert-file")
	f.StringVar(&c.Keys.ClientCA, "client-ca-file", "", "authorities that sign certificates of clients, beside the cluster's own CA")
	f.StringVar(&c.Keys.ProxyCA, "requestheader-client-ca-file", "", "authorities that sign certificates of front proxies, who say in headers in whose name they ask; beside the cluster's own")
	f.StringSliceVar((*[]string)(&c.RequestHeaders.Names), "requestheader-allowed-names", c.RequestHeaders.Names, "common names in the certificates of front proxies; '' for any")
	f.StringSliceVar((*[]string)(&c.RequestHeaders.Users), "requestheader-username-headers", c.RequestHeaders.Users, "headers in which front proxies name the user")
	f.StringSliceVar((*[]string)(&c.RequestHeaders.UIDs), "requestheader-uid-headers", c.RequestHeaders.UIDs, "headers in which they give the user's UID")
	f.StringSliceVar((*[]string)(&c.RequestHeaders.Groups), "requestheader-group-headers", c.RequestHeaders.Groups, "headers in which they name the user's groups")
	f.StringSliceVar((*[]string)(&c.RequestHeaders.ExtraPrefixes), "requestheader-extra-headers-prefix", c.RequestHeaders.ExtraPrefixes, "how the headers begin that say more of the user")
	f.StringVar(&c.Keys.ProxyCert, "proxy-client-cert-file", "", "certificate that the API servers of APIServices are shown (default: one of the cluster's own front-proxy CA)")
	f.StringVar(&c.Keys.ProxyKey, "proxy-client-key-file", "", "key of --proxy-client-cert-file")
	f.StringVar(&c.Keys.AccountSigner, "service-account-signing-key-file", "", "key that signs tokens of service accounts (default: one of the cluster's own)")
	f.StringArrayVar(&c.Keys.Accounts, "service-account-key-file", nil, "key or certificate by which tokens are known that others signed; repeated for more")
	f.StringVar(&c.ServiceAccountIssuer, "service-account-issuer", c.ServiceAccountIssuer, "issuer that tokens of service accounts name")
	f.StringSliceVar(&c.APIAudiences, "api-audiences", nil, "audiences of which a token must have one (default: the issuer)")
	f.StringVar(&c.TokenAuthFile, "token-auth-file", c.TokenAuthFile, "file of static tokens: lines of token,user,uid,\"group,group\"")
	f.StringVar(&c.OIDC.IssuerURL, "oidc-issuer-url", "", "https URL of an OpenID Connect issuer whose tokens log users in")
	f.StringVar(&c.OIDC.ClientID, "oidc-client-id", "", "audience that the issuer's tokens must have")
	f.StringVar(&c.OIDC.UsernameClaim, "oidc-username-claim", c.OIDC.UsernameClaim, "claim that holds the user's name")
	f.StringVar(&c.OIDC.UsernamePrefix, "oidc-username-prefix", "", "stands before the name; - is nothing (default: the issuer's URL and #, nothing for the claim email)")
	f.StringVar(&c.OIDC.GroupsClaim, "oidc-groups-claim", "", "claim that holds the user's groups")
	f.StringVar(&c.OIDC.GroupsPrefix, "oidc-groups-prefix", "", "stands before each group")
	f.StringToStringVar(&c.OIDC.RequiredClaims, "oidc-required-claim", nil, "claim=value that a token must have")
	f.StringVar(&c.OIDC.CAFile, "oidc-ca-file", "", "certificates that the issuer's must chain to (default: the host's)")
	f.StringSliceVar(&c.OIDC.SigningAlgs, "oidc-signing-algs", c.OIDC.SigningAlgs, "signature algorithms that are accepted")
	f.StringSliceVar(&c.AuthorizationMode, "authorization-mode", c.AuthorizationMode, "authorizers in order: Node, RBAC, AlwaysAllow, AlwaysDeny")
	f.BoolVar(&c.AnonymousAuth, "anonymous-auth", c.AnonymousAuth, "let requests without credentials in as system:anonymous")
	f.StringSliceVar(&c.EnableAdmissionPlugins, "enable-admission-plugins", nil, "admission plugins to run beside the default ones")
	f.StringSliceVar(&c.DisableAdmissionPlugins, "disable-admission-plugins", nil, "admission plugins not to run")
	f.StringVar(&c.ServiceClusterIPRange, "service-cluster-ip-range", c.ServiceClusterIPRange, "range of ClusterIPs")
	f.StringVar(&c.ServiceNodePortRange, "service-node-port-range", c.ServiceNodePortRange, "range of node ports")
	f.DurationVar(&c.EventTTL, "event-ttl", c.EventTTL, "how long events are kept")
	f.DurationVar(&c.RequestTimeout, "request-timeout", c.RequestTimeout, "how long a request may take that is not long-running")
	f.BoolVar(&c.PriorityAndFairness, "enable-priority-and-fairness", c.PriorityAndFairness, `queue requests by FlowSchemas and priority levels,
which share out the sum of the next two; without it each of the two is a limit of its own, and 0 is none`)
	f.IntVar(&c.MaxInflight, "max-requests-inflight", c.MaxInflight, "reading requests at a time")
	f.IntVar(&c.MaxMutatingInflight, "max-mutating-requests-inflight", c.MaxMutatingInflight, "writing requests at a time")
	f.StringVar(&c.AuditLogPath, "audit-log-path", c.AuditLogPath, "file that audit events are appended to; - is standard output")
	f.StringVar(&c.AuditPolicyFile, "audit-policy-file", c.AuditPolicyFile, "policy that says which events are audited; without it none are")
}

// A FlagError is a flag, of those that AddFlags adds, with a value that cannot be: exit status 2.
type FlagError struct{ text string }

// Error names the flag and says what to give.
func (e *FlagError) Error() string { return e.text }

func wrongFlag(format string, args ...any) error {
	return &FlagError{text: fmt.Sprintf(format, args...)}
}
