package settings

import (
	"cmp"
	"net"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/api/validate/content"

	"kuberow/api/auth"
	"kuberow/api/oldest"
	"kuberow/api/wire"
)

// Validate rejects the values that are wrong for any cluster. Resolve does so too; this needs no data directory.
func (f *Flags) Validate() error {
	return cmp.Or(f.checkClassified(), f.validateValues(), f.validateRanges())
}

func (f *Flags) validateValues() error {
	if _, err := auth.NewAuthorizer(f.AuthorizationMode, nil, nil); err != nil {
		return WrongFlag("%v", err)
	}
	if f.OldestVersion != "" {
		if _, err := oldest.Parse(f.OldestVersion); err != nil {
			return WrongFlag("%v", err)
		}
	}
	if f.Clock.Year() > 2261 { // timestamps are stored as 64-bit nanoseconds
		return WrongFlag("--clock=%s: must be before the year 2262", f.Clock.Format(time.RFC3339))
	}
	return cmp.Or(f.validateNodes(), f.validateNodeNames(), f.validate(), f.validateServing(), f.Real.validate())
}

// maxNodes is about the number of addresses in netmodel.NodeRange.
const maxNodes = 65_000

func (f *Flags) validateNodes() error {
	switch {
	case !slices.Contains([]Runtime{Auto, Docker, Simulated, None}, f.ContainerRuntime):
		return WrongFlag("--container-runtime=%s: must be auto, docker, simulated or none", f.ContainerRuntime)
	case !slices.Contains([]string{"", SimulateFull, SimulateReady}, f.PodSimulation):
		return WrongFlag("--pod-simulation=%s: must be full or ready", f.PodSimulation)
	case f.Nodes < 0:
		return WrongFlag("--nodes=%d: must be 0 or more", f.Nodes)
	case f.Nodes > maxNodes:
		return WrongFlag("--nodes=%d: must be at most %d; Kubernetes supports 5000", f.Nodes, maxNodes)
	case f.NodePods < 0:
		return WrongFlag("--max-pods=%d: must be 0 or more", f.NodePods)
	}
	for _, zone := range f.Zones {
		if len(content.IsLabelValue(zone)) > 0 {
			return WrongFlag("--zones=%s: %q is not a valid label value", strings.Join(f.Zones, ","), zone)
		}
	}
	_, err := f.parseCapacities()
	return err
}

func (f *Flags) validateServing() error {
	switch {
	case f.PriorityAndFairness && f.MaxInflight+f.MaxMutatingInflight <= 0:
		return WrongFlag(
			"--max-requests-inflight=%d and --max-mutating-requests-inflight=%d must sum to more than 0: "+
				"raise one, or add --enable-priority-and-fairness=false", f.MaxInflight, f.MaxMutatingInflight)
	case f.SecurePort < 0 || f.SecurePort > 65535:
		return WrongFlag("--secure-port=%d: must be a port number, or 0 for any free port", f.SecurePort)
	case f.InsecurePort < -1 || f.InsecurePort > 65535:
		return WrongFlag("--insecure-port=%d: must be a port number, 0 for any free port, or -1 to disable it",
			f.InsecurePort)
	case net.ParseIP(f.BindAddress) == nil:
		return WrongFlag("--bind-address=%s: must be an IP address", f.BindAddress)
	}
	for _, text := range f.ListenClientURLs {
		at, err := ParseClientURL(text)
		if err != nil {
			return err
		}
		if !at.TLS && !at.isLoopback() {
			return WrongFlag("--listen-client-urls=%s: http is allowed only on loopback; use https", text)
		}
	}
	_, err := f.parseNodePorts()
	return err
}

// ClientURL is an entry of --listen-client-urls.
type ClientURL struct {
	Host string // with its port
	TLS  bool
}

// ParseClientURL parses an entry of --listen-client-urls.
func ParseClientURL(text string) (ClientURL, error) {
	u, err := url.Parse(text)
	if err != nil || !isClientURL(u) {
		return ClientURL{}, WrongFlag("--listen-client-urls=%s: must be a URL such as http://127.0.0.1:2379", text)
	}
	return ClientURL{Host: u.Host, TLS: u.Scheme == "https"}, nil
}

func isClientURL(u *url.URL) bool {
	isHTTP := u.Scheme == "http" || u.Scheme == "https"
	atRoot := u.Path == "" || u.Path == "/"
	return isHTTP && u.Port() != "" && atRoot
}

func (u ClientURL) isLoopback() bool {
	host, _, err := net.SplitHostPort(u.Host)
	return err == nil && (host == "localhost" || net.ParseIP(host).IsLoopback())
}

// PortRange is the value of --service-node-port-range.
type PortRange struct{ First, Last int }

func (f *Flags) parseNodePorts() (PortRange, error) {
	a, b, _ := strings.Cut(f.ServiceNodePortRange, "-")
	first, firstErr := strconv.Atoi(a)
	last, lastErr := strconv.Atoi(b)
	if firstErr != nil || lastErr != nil || first < 1 || last < first || last > 65535 {
		return PortRange{}, WrongFlag("--service-node-port-range=%s: must be a range such as 30000-32767",
			f.ServiceNodePortRange)
	}
	return PortRange{first, last}, nil
}

// parseCapacities returns the resources of each node in turn. The last entry applies to the rest.
func (f *Flags) parseCapacities() ([]corev1.ResourceList, error) {
	usual := corev1.ResourceList{
		corev1.ResourceCPU:              resource.MustParse("32"),
		corev1.ResourceMemory:           resource.MustParse("256Gi"),
		corev1.ResourceEphemeralStorage: resource.MustParse("100Gi"),
		corev1.ResourcePods:             *resource.NewQuantity(int64(f.NodePods), resource.DecimalSI),
	}
	if isCleared(f.NodeCapacity) {
		return []corev1.ResourceList{usual}, nil
	}
	var all []corev1.ResourceList
	for _, text := range f.NodeCapacity {
		one := usual.DeepCopy()
		for part := range strings.SplitSeq(text, ",") {
			name, value, _ := strings.Cut(part, "=")
			amount, err := wire.ParseQuantity(value)
			_, standard := usual[corev1.ResourceName(name)]
			extended := strings.Contains(name, "/") && len(content.IsLabelKey(name)) == 0
			validName := standard || extended
			if err != nil || amount.Sign() < 0 || !validName {
				return nil, WrongFlag(
					"--node-capacity=%s: invalid entry %q; use the form cpu=4,memory=8Gi,pods=20,example.com/gpu=1",
					text, part)
			}
			one[corev1.ResourceName(name)] = amount
		}
		all = append(all, one)
	}
	return all, nil
}

// isCleared reports whether a repeatable flag has no value, or the empty one that makes a cluster forget it.
func isCleared(values []string) bool { return len(values) == 0 || len(values) == 1 && values[0] == "" }
