package kubelet

import (
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	certificatesv1 "k8s.io/api/certificates/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"kuberow/api/kinds"
	"kuberow/controllers/internal/reconcile"
)

// For a podCertificate source the kubelet generates a key and creates a PodCertificateRequest. The mount fails until
// a signer issues the certificate. At the signer's beginRefreshAt this repeats with a new key, while the old files stay
// in place. Nothing here waits: the request is a write of the next step, and the signer's response wakes the pod.

var certificateRequestResource = certificatesv1.Resource("podcertificaterequests")

// certificateRetry is the delay before a request that was rejected or deleted is created again.
const certificateRetry = 10 * time.Second

// podCertificate is the state of one podCertificate source.
type podCertificate struct {
	key, chain          []byte // PEM; nil until the first certificate is issued
	refreshAt, notAfter time.Time
	expired             bool // reported in an event

	pending *keyPair // of the open request, if there is one
	retryAt time.Time
	refused error // the signer denied or failed the request, which is final
}

// certificateFiles adds the files of a podCertificate source, and renews the certificate when it is due.
func (k *Kubelet) certificateFiles(ctx context.Context, pod *corev1.Pod, volume string,
	s *corev1.PodCertificateProjection, a access, set *volumeSet, into *fileSet,
) error {
	c := k.certificate(pod.UID, volume, s)
	now := k.Clock.Now()
	if !now.Before(c.refreshAt) {
		if err := k.renewCertificate(ctx, pod, s, c); err != nil && c.chain == nil {
			return err
		}
	}
	if now.After(c.notAfter) && !c.expired {
		c.expired = true
		k.event(pod, "", corev1.EventTypeWarning, "CertificateExpired", "PodCertificate expired")
	}
	next := c.refreshAt
	if !next.After(now) {
		next = now.Add(time.Minute)
	}
	if set.refresh.IsZero() || next.Before(set.refresh) {
		set.refresh = next
	}
	for path, data := range map[string][]byte{
		s.CredentialBundlePath: slices.Concat(c.key, c.chain), s.KeyPath: c.key, s.CertificateChainPath: c.chain,
	} {
		if path != "" {
			into.add(path, data, a.forCredential(s.User))
		}
	}
	return nil
}

// certificate returns the state of a source. Only the pod's sync may call it and use the result.
func (k *Kubelet) certificate(pod types.UID, volume string, s *corev1.PodCertificateProjection) *podCertificate {
	w := k.workerOf(pod)
	if w.certificates == nil {
		w.certificates = map[string]*podCertificate{}
	}
	path := volume + "/" + cmp.Or(s.CredentialBundlePath, s.KeyPath, s.CertificateChainPath)
	if w.certificates[path] == nil {
		w.certificates[path] = &podCertificate{}
	}
	return w.certificates[path]
}

// renewCertificate takes the next step towards a new certificate. It returns nil once c holds one.
func (k *Kubelet) renewCertificate(
	ctx context.Context, pod *corev1.Pod, s *corev1.PodCertificateProjection, c *podCertificate,
) (err error) {
	if c.refused != nil {
		return c.refused
	}
	if c.pending == nil {
		if c.pending, err = newKeyPair(s.KeyType, k.KeySeed); err != nil {
			return err
		}
	}
	name := fmt.Sprintf("req-%.8x", sha256.Sum256(c.pending.request))
	obj, err := k.Reader.Get(ctx, certificateRequestResource, pod.Namespace, name)
	switch {
	case err == nil:
		if k.readResponse(pod, obj.(*certificatesv1.PodCertificateRequest), c) {
			return c.refused
		}
	case !apierrors.IsNotFound(err):
		return err
	case !k.Clock.Now().Before(c.retryAt):
		c.retryAt = k.Clock.Now().Add(certificateRetry)
		if err := k.requestCertificate(ctx, pod, s, name, c.pending.request); err != nil {
			return fmt.Errorf("create PodCertificateRequest: %w", err)
		}
	}
	return fmt.Errorf("waiting for signer %q to issue PodCertificateRequest %s", s.SignerName, name)
}

// readResponse stores the signer's decision in c, and reports whether there is one.
func (k *Kubelet) readResponse(pod *corev1.Pod, req *certificatesv1.PodCertificateRequest, c *podCertificate) bool {
	for _, condition := range req.Status.Conditions {
		switch condition.Type {
		case certificatesv1.PodCertificateRequestConditionTypeIssued:
			*c = podCertificate{
				key: c.pending.key, chain: []byte(strings.Join(certificateBlocks(req.Status.CertificateChain), "")),
				refreshAt: req.Status.BeginRefreshAt.Time, notAfter: req.Status.NotAfter.Time,
			}
			return true
		case certificatesv1.PodCertificateRequestConditionTypeDenied,
			certificatesv1.PodCertificateRequestConditionTypeFailed:
			c.refused = fmt.Errorf("PodCertificateRequest %s: %s, reason=%q, message=%q",
				req.Name, condition.Type, condition.Reason, condition.Message)
			k.event(pod, "", corev1.EventTypeWarning, condition.Type, c.refused.Error())
			return true
		}
	}
	return false
}

// requestCertificate queues the creation of a request. The pod owns it, so it is deleted with the pod.
func (k *Kubelet) requestCertificate(
	ctx context.Context, pod *corev1.Pod, s *corev1.PodCertificateProjection, name string, stub []byte,
) error {
	account, err := k.Reader.Get(ctx, corev1.Resource("serviceaccounts"), pod.Namespace, pod.Spec.ServiceAccountName)
	if err != nil {
		return err
	}
	node, err := k.Reader.Get(ctx, reconcile.Nodes, "", pod.Spec.NodeName)
	if err != nil {
		return err
	}
	req := &certificatesv1.PodCertificateRequest{
		TypeMeta: metav1.TypeMeta{APIVersion: "certificates.k8s.io/v1", Kind: "PodCertificateRequest"},
		ObjectMeta: metav1.ObjectMeta{
			Namespace: pod.Namespace, Name: name,
			OwnerReferences: []metav1.OwnerReference{{APIVersion: "v1", Kind: "Pod", Name: pod.Name, UID: pod.UID}},
		},
		Spec: certificatesv1.PodCertificateRequestSpec{
			SignerName: s.SignerName, PodName: pod.Name, PodUID: pod.UID, StubPKCS10Request: stub,
			ServiceAccountName: pod.Spec.ServiceAccountName, ServiceAccountUID: account.(metav1.Object).GetUID(),
			NodeName: types.NodeName(pod.Spec.NodeName), NodeUID: node.(metav1.Object).GetUID(),
			MaxExpirationSeconds: s.MaxExpirationSeconds, UnverifiedUserAnnotations: maps.Clone(s.UserAnnotations),
		},
	}
	k.told.mu.Lock()
	defer k.told.mu.Unlock()
	k.told.writes = append(k.told.writes, reconcile.Write{
		Verb: reconcile.Create, Key: reconcile.Key{Namespace: pod.Namespace, Name: pod.Name},
		Write: kinds.Write{
			User: reconcile.NodeUser(pod.Spec.NodeName), Agent: Name,
			Resource: certificateRequestResource, Namespace: pod.Namespace, Name: name, Object: req,
		},
		Ignore: apierrors.IsAlreadyExists,
		Failed: func(err error) []reconcile.Write {
			k.event(pod, "", corev1.EventTypeWarning, "FailedMount", "Cannot request a certificate: "+err.Error())
			return nil
		},
	})
	return nil
}

// certificateRequestKeys returns the pod of a request that was updated or deleted.
func (k *Kubelet) certificateRequestKeys(_ reconcile.View, o reconcile.Object) []reconcile.Key {
	req, ok := o.Prev.(*certificatesv1.PodCertificateRequest)
	if !ok {
		return nil
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	w := k.pods[req.Spec.PodUID]
	if w == nil {
		return nil
	}
	w.remount()
	return []reconcile.Key{w.key}
}
