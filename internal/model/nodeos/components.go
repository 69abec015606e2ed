package nodeos

import "kuberow/internal/base/version"

// ImageTag is the tag of the images of Kubernetes' own components.
const ImageTag = version.Kubernetes

// The components of the control plane, and the images of the add-ons.
const (
	Etcd              = "etcd"
	APIServer         = "kube-apiserver"
	ControllerManager = "kube-controller-manager"
	Scheduler         = "kube-scheduler"

	DNSTag     = "v1.15.0" // CoreDNSVersion in kubeadm's constants
	DNSImage   = "registry.k8s.io/coredns/coredns:" + DNSTag
	ProxyImage = "registry.k8s.io/kube-proxy:" + ImageTag
)

// AuditLog is the name under which Components.TakeLog returns the API server's audit events.
const AuditLog = "audit"

// Components are the parts of the server that the control plane's pods stand for. The methods are called inside the
// simulator, so they must not block.
type Components interface {
	// Values returns each variable of the manifests, such as $NODE, followed by its value.
	Values() []string
	// Start turns a component on, unless its flags are invalid. Exit turns it off.
	Start(name string, run Run) error
	Exit(name string)
	// Encrypt applies an EncryptionConfiguration, or none for nil.
	Encrypt(config []byte) error
	// Health returns why a component is not ready.
	Health(name string) error
	// TakeLog returns the lines that a component has logged since the last call.
	TakeLog(name string) []byte
}

// Run is one start of a component's program.
type Run struct {
	Flags    map[string]string
	Ignored  []string                          // a warning for each flag that has no effect
	ReadFile func(name string) ([]byte, error) // in its container; valid only during Start
}
