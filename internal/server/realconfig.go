package server

import (
	"cmp"
	"net"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/distribution/reference"
	"github.com/spf13/pflag"
	"k8s.io/apimachinery/pkg/util/validation"
)

// realConfig holds the flags of a cluster with real nodes. Zero values select the stored setting or the default.
type realConfig struct {
	endpoint        string
	nodeMaskSize    int
	imageRepository string

	kubeletCA, kubeletCert, kubeletKey string
	kubeletAddressTypes                []string
	kubeletTimeout                     time.Duration
}

const defaultNodeMaskSize = 24

var (
	addressTypes = []string{"InternalIP", "ExternalIP", "Hostname", "InternalDNS", "ExternalDNS"}

	// Each of these flags has a meaning for only one kind of node.
	virtualOnlyFlags = []string{
		"max-pods", "node-capacity", "zones", "pod-simulation", "cluster-subnet", "cluster-gateway",
	}
	realOnlyFlags = []string{
		"control-plane-endpoint", "node-cidr-mask-size", "image-repository", "kubelet-certificate-authority",
		"kubelet-client-certificate", "kubelet-client-key", "kubelet-preferred-address-types", "kubelet-timeout",
	}
)

func defaultRealConfig() realConfig {
	return realConfig{kubeletAddressTypes: addressTypes, kubeletTimeout: 5 * time.Second}
}

func (r *realConfig) addFlags(f *pflag.FlagSet) {
	f.StringVar(&r.endpoint, "control-plane-endpoint", "",
		"HOST[:PORT] at which nodes reach the API, such as a load balancer (default: the stored value, or the "+
			"first member's --advertise-address)")
	f.IntVar(&r.nodeMaskSize, "node-cidr-mask-size", 0,
		"Prefix length of each node's part of --cluster-cidr (default: the stored value, or 24)")
	f.StringVar(&r.imageRepository, "image-repository", "",
		"Registry for the kube-proxy and CoreDNS images of a new cluster (default: registry.k8s.io)")
	f.StringVar(&r.kubeletCA, "kubelet-certificate-authority", "",
		"CA certificates used to verify kubelets (default: kubelets are not verified)")
	f.StringVar(&r.kubeletCert, "kubelet-client-certificate", "",
		"Client certificate for kubelets (default: issued by the cluster's CA)")
	f.StringVar(&r.kubeletKey, "kubelet-client-key", "", "Private key for --kubelet-client-certificate")
	f.StringSliceVar(&r.kubeletAddressTypes, "kubelet-preferred-address-types", r.kubeletAddressTypes,
		"Types of node address at which to reach kubelets, in order of preference")
	f.DurationVar(&r.kubeletTimeout, "kubelet-timeout", r.kubeletTimeout, "Timeout for connecting to a kubelet or pod")
}

func (r *realConfig) validate() error {
	unknown := func(kind string) bool { return !slices.Contains(addressTypes, kind) }
	_, imageErr := reference.ParseNormalizedNamed(r.imageRepository + "/kube-proxy")
	switch {
	case r.endpoint != "" && !isEndpoint(r.endpoint):
		return wrongFlag("--control-plane-endpoint=%s: must be HOST or HOST:PORT, without a scheme", r.endpoint)
	case r.imageRepository != "" && imageErr != nil:
		return wrongFlag("--image-repository=%s: must have the form HOST[:PORT][/PATH]", r.imageRepository)
	case len(r.kubeletAddressTypes) == 0 || slices.ContainsFunc(r.kubeletAddressTypes, unknown):
		return wrongFlag("--kubelet-preferred-address-types=%s: must list some of %s",
			strings.Join(r.kubeletAddressTypes, ","), strings.Join(addressTypes, ", "))
	case r.kubeletTimeout <= 0:
		return wrongFlag("--kubelet-timeout=%s: must be more than 0", r.kubeletTimeout)
	case (r.kubeletCert == "") != (r.kubeletKey == ""):
		return wrongFlag("--kubelet-client-certificate and --kubelet-client-key must be used together")
	}
	return nil
}

func isEndpoint(text string) bool {
	host, port := splitEndpoint(text)
	n, err := strconv.ParseUint(cmp.Or(port, "1"), 10, 16)
	return err == nil && n > 0 && (net.ParseIP(host) != nil || len(validation.IsDNS1123Subdomain(host)) == 0)
}

// splitEndpoint splits HOST[:PORT].
func splitEndpoint(text string) (host, port string) {
	host, port, err := net.SplitHostPort(text)
	if err != nil {
		return text, ""
	}
	return host, port
}

// given reports whether the command line has a flag.
func (c *Config) given(flag string) bool { return c.flagChanged != nil && c.flagChanged(flag) }

// checkRealNodes rejects the settings that real nodes cannot follow.
func (c *Config) checkRealNodes() error {
	if i := slices.IndexFunc(virtualOnlyFlags, c.given); i >= 0 {
		return wrongFlag("--%s applies to virtual nodes, and this cluster has real ones", virtualOnlyFlags[i])
	}
	switch {
	case c.given("nodes") && c.Nodes > 0:
		return wrongFlag("--nodes=%d: a cluster with real nodes has no virtual ones; see kuberow node add", c.Nodes)
	case c.Deterministic != "":
		return wrongFlag("--deterministic=%s requires simulated pods, and this cluster has real nodes", c.Deterministic)
	case !c.Clock.IsZero():
		return wrongFlag("--clock requires virtual nodes: real nodes keep their own time")
	}
	return nil
}

// checkPodRanges follows the recall of the stored ranges.
func (c *Config) checkPodRanges() error {
	const smallest = 30
	r, size := c.ranges(), c.real.nodeMaskSize
	switch {
	case !r.Pods.Addr().Is4():
		return wrongFlag("--cluster-cidr=%s: must be an IPv4 range", c.ClusterCIDR)
	case r.Pods.Overlaps(r.Services):
		return wrongFlag("--cluster-cidr=%s must not overlap the cluster's Service range %s", r.Pods, r.Services)
	case size < r.Pods.Bits() || size > smallest:
		return wrongFlag("--node-cidr-mask-size=%d: must be from %d, the length of --cluster-cidr=%s, to %d",
			size, r.Pods.Bits(), r.Pods, smallest)
	}
	return nil
}

// isLocal reports whether this machine has an address. If its addresses are unknown, listening will show.
func isLocal(addr netip.Addr) bool {
	own, err := net.InterfaceAddrs()
	return err != nil && addr.IsValid() || slices.ContainsFunc(own, func(a net.Addr) bool {
		network, ok := a.(*net.IPNet)
		return ok && network.IP.Equal(addr.AsSlice())
	})
}
