package admission

import (
	"strings"

	certificatesv1 "k8s.io/api/certificates/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apiserver/pkg/authorization/authorizer"
	"k8s.io/client-go/tools/cache"
)

// restrictPodCertificate checks every identity in a kubelet's request, because signers trust them. As upstream, what
// may be due to a stale cache is not Forbidden, so that the kubelet retries.
func restrictPodCertificate(a *Attributes, nodeName string) error {
	if a.Operation != create {
		return forbidden(a, "unexpected operation %v", a.Operation)
	}
	spec := &a.Object.(*certificatesv1.PodCertificateRequest).Spec
	if string(spec.NodeName) != nodeName {
		return forbidden(a, "PodCertificateRequest.Spec.NodeName=%q, which is not the requesting node %q",
			spec.NodeName, nodeName)
	}
	podName := a.Namespace + "/" + spec.PodName
	node, err := namedInRequest[*corev1.Node](a, "node", "", nodeName)
	if err != nil {
		return err
	}
	if node.UID != spec.NodeUID {
		return failed("PodCertificateRequest for pod %q names node UID %q, inconsistent with the running node (%q)",
			podName, spec.NodeUID, node.UID)
	}
	pod, err := namedInRequest[*corev1.Pod](a, "pod", a.Namespace, spec.PodName)
	switch {
	case err != nil:
		return err
	case pod.UID != spec.PodUID:
		return failed("PodCertificateRequest for pod %q contains pod UID (%q) which differs from running pod %q",
			podName, spec.PodUID, pod.UID)
	case pod.Spec.NodeName != nodeName:
		return forbidden(a, "pod %q is not running on node %q named in the PodCertificateRequest", podName, nodeName)
	case mirrorPod(pod):
		return forbidden(a, "pod %q is a mirror pod", podName)
	case pod.Spec.ServiceAccountName != spec.ServiceAccountName:
		return forbidden(a, "PodCertificateRequest for pod %q contains serviceAccountName (%q) that differs from "+
			"running pod (%q)", podName, spec.ServiceAccountName, pod.Spec.ServiceAccountName)
	}
	account, err := namedInRequest[*corev1.ServiceAccount](a, "service account", a.Namespace, spec.ServiceAccountName)
	if err != nil {
		return err
	}
	if account.UID != spec.ServiceAccountUID {
		return failed("PodCertificateRequest for pod %q names service account UID %q, which differs from the "+
			"running service account (%q)", podName, spec.ServiceAccountUID, account.UID)
	}
	return restrictSigner(a, pod, spec.SignerName)
}

// namedInRequest reads an object that a PodCertificateRequest names.
func namedInRequest[T any](a *Attributes, noun, namespace, name string) (object T, _ error) {
	const format = "while retrieving %s %q named in the PodCertificateRequest: %v"
	kind := strings.ReplaceAll(noun, " ", "")
	found, err := a.Reader.Get(a.Ctx, corev1.Resource(kind+"s"), namespace, name)
	if apierrors.IsNotFound(err) {
		return object, failed(format, noun, cache.NewObjectName(namespace, name), notFound("", kind, name))
	}
	if err != nil {
		return object, forbidden(a, format, noun, cache.NewObjectName(namespace, name), err)
	}
	return found.(T), nil
}

// restrictSigner allows a signer that the pod mounts, or that the node was granted for the pod's service account.
func restrictSigner(a *Attributes, pod *corev1.Pod, signer string) error {
	if projects(pod, func(s corev1.VolumeProjection) bool {
		return s.PodCertificate != nil && s.PodCertificate.SignerName == signer
	}) {
		return nil
	}
	denied := require(a, "", authorizer.AttributesRecord{
		Verb:     "request-serviceaccounts-podcertificate-signer",
		APIGroup: a.Resource.Group, APIVersion: a.Version.GVK.Version,
		Resource:  strings.ReplaceAll(signer, "/", ":"), // in RBAC, a slash starts a subresource
		Namespace: a.Namespace, Name: pod.Spec.ServiceAccountName,
	})
	if denied != nil {
		return forbidden(a, "pod %q does not mount a podCertificate projected volume for signer %q",
			cache.MetaObjectToName(pod), signer)
	}
	return nil
}
