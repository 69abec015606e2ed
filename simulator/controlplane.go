package simulator

import (
	"crypto/x509"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"kuberow/internal/model/nodeos"
	"kuberow/simulator/internal/controlplane"
	"kuberow/simulator/internal/images"
	"kuberow/simulator/internal/kernel"
	"kuberow/simulator/internal/machine"
	"kuberow/simulator/internal/vfs"
)

// installControlPlane adds the manifests and their files to the configuration of the control plane's node.
func (r *Runtime) installControlPlane(config *machine.Config) {
	nodes := r.config.Nodes
	if config.Name != nodes.ControlPlane() || nodes.Components == nil {
		return
	}
	memory := vfs.New(vfs.User{}, r.kernel.Now, vfs.Mount{Path: "/", Volume: r.storedVolume(nodeos.APIServer)})
	var err error
	if r.plane, err = controlplane.New(nodes.Components, nodes.CA, memory); err != nil {
		r.config.Logger.Warn("failed to apply the last encryption configuration of kube-apiserver", "error", err)
	}
	if nodes.SmallRequests {
		r.plane.ShrinkRequests()
	}
	config.Seeds = append(config.Seeds, r.plane.Files()...)
	config.Programs["kubeadm"] = r.plane.Kubeadm
	r.installEtcd(config)
}

// modelCertificate returns the certificate for which a node's file is a placeholder, or nil.
func (r *Runtime) modelCertificate(content []byte) *x509.Certificate {
	if r.plane == nil {
		return nil
	}
	if node, ok := machine.CredentialOwner(content); ok {
		return r.plane.KubeletCertificate(node)
	}
	return r.plane.Certificate(controlplane.Identify(content), r.config.Cluster.ClusterDomain)
}

// lookupImage finds a container's image. The control plane's work only in static pods on its node, so that a pod with
// its own etcd or scheduler does not switch the cluster's.
func (r *Runtime) lookupImage(spec *corev1.Pod, reference string) images.Image {
	if r.plane != nil && spec.Namespace == metav1.NamespaceSystem {
		if image, ok := r.plane.AddOn(reference); ok {
			return image
		}
	}
	if r.onControlPlane(spec) {
		if image, ok := r.plane.Image(reference); ok {
			return image
		}
	}
	return images.Described(reference, r.descriptions)
}

func (r *Runtime) onControlPlane(spec *corev1.Pod) bool {
	return r.plane != nil && spec.Spec.NodeName == r.config.Nodes.ControlPlane() &&
		(&pod{runtime: r, spec: spec}).isStatic()
}

// lacksComponent reports whether a pod of the control plane names an image that would only get a placeholder, and so
// look healthy while its component is off.
func (r *Runtime) lacksComponent(spec *corev1.Pod, reference string) (lacks bool) {
	isComponent := func(c corev1.Container) bool {
		return c.Image == reference && r.plane.IsComponent(c.Command, c.Image)
	}
	if r.onControlPlane(spec) && spec.Spec.HostNetwork && slices.ContainsFunc(spec.Spec.Containers, isComponent) {
		r.kernel.Inspect(func() { lacks = !r.lookupImage(spec, reference).Known })
	}
	return lacks
}

// syncControlPlane writes to the logs directly, because a busy API server must not hit the limit on a program's output.
func (r *Runtime) syncControlPlane() {
	if r.plane != nil {
		r.plane.Sync(func(p *kernel.Process, text []byte) {
			r.containers[p.Container.ID].log.write(r.kernel.Now(), true, text)
		})
	}
}
