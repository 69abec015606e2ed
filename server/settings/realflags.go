package settings

import (
	"cmp"
	"net"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/distribution/reference"
	"k8s.io/apimachinery/pkg/util/validation"
)

// RealFlags holds the flags of a cluster with real nodes. Zero values select the stored setting or the default.
type RealFlags struct {
	Endpoint        string
	NodeMaskSize    int
	ImageRepository string

	KubeletCA, KubeletCert, KubeletKey string
	KubeletAddressTypes                []string
	KubeletTimeout                     time.Duration
}

const defaultNodeMaskSize = 24

var addressTypes = []string{"InternalIP", "ExternalIP", "Hostname", "InternalDNS", "ExternalDNS"}

func (r *RealFlags) validate() error {
	unknown := func(kind string) bool { return !slices.Contains(addressTypes, kind) }
	_, imageErr := reference.ParseNormalizedNamed(r.ImageRepository + "/kube-proxy")
	switch {
	case r.Endpoint != "" && !isEndpoint(r.Endpoint):
		return WrongFlag("--control-plane-endpoint=%s: must be HOST or HOST:PORT, without a scheme", r.Endpoint)
	case r.ImageRepository != "" && imageErr != nil:
		return WrongFlag("--image-repository=%s: must have the form HOST[:PORT][/PATH]", r.ImageRepository)
	case len(r.KubeletAddressTypes) == 0 || slices.ContainsFunc(r.KubeletAddressTypes, unknown):
		return WrongFlag("--kubelet-preferred-address-types=%s: must list some of %s",
			strings.Join(r.KubeletAddressTypes, ","), strings.Join(addressTypes, ", "))
	case r.KubeletTimeout <= 0:
		return WrongFlag("--kubelet-timeout=%s: must be more than 0", r.KubeletTimeout)
	case (r.KubeletCert == "") != (r.KubeletKey == ""):
		return WrongFlag("--kubelet-client-certificate and --kubelet-client-key must be used together")
	}
	return nil
}

// EndpointHost returns the host of --control-plane-endpoint.
func (r *RealFlags) EndpointHost() string {
	host, _ := splitEndpoint(r.Endpoint)
	return host
}

func isEndpoint(text string) bool {
	host, port := splitEndpoint(text)
	n, err := strconv.ParseUint(cmp.Or(port, "1"), 10, 16)
	validPort := err == nil && n > 0
	validHost := net.ParseIP(host) != nil || len(validation.IsDNS1123Subdomain(host)) == 0
	return validHost && validPort
}

// splitEndpoint splits HOST[:PORT].
func splitEndpoint(text string) (host, port string) {
	host, port, err := net.SplitHostPort(text)
	if err != nil {
		return text, ""
	}
	return host, port
}
