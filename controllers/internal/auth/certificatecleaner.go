package auth

import (
	"crypto/x509"
	"encoding/pem"
	"time"

	certificatesv1 "k8s.io/api/certificates/v1"

	"kuberow/controllers/internal/reconcile"
)

// CertificateSigningRequests are thrown away when they have served: an hour
// after they were decided, a day after they were left alone, and when their certificate has ended.
// Key: a request; it is looked at again when its time is up.

const (
	decidedLife = time.Hour
	pendingLife = 24 * time.Hour
)

// CertificateCleaner is certificatesigningrequest-cleaner-controller.
func CertificateCleaner() reconcile.Controller {
	return reconcile.Controller{
		Name: "certificatesigningrequest-cleaner-controller", Account: "certificate-controller",
		Keys: reconcile.Watches{reconcile.SigningRequests: reconcile.Itself},
		Step: reconcile.Each(reconcile.SigningRequests, func(s *reconcile.Step, r *certificatesv1.CertificateSigningRequest) {
			end := endOfRequest(r)
			switch {
			case end.IsZero():
			case s.Now().After(end):
				s.Add(reconcile.Deletion(s.Key, reconcile.SigningRequests, r))
			default:
				s.RequeueFor(reconcile.Deadline, end.Add(time.Second))
			}
		}),
	}
}

// endOfRequest is when a request has served; zero when no rule speaks of it.
func endOfRequest(r *certificatesv1.CertificateSigningRequest) (end time.Time) {
	sooner := func(t time.Time) {
		if end.IsZero() || t.Before(end) {
			end = t
		}
	}
	if len(r.Status.Conditions) == 0 {
		sooner(r.CreationTimestamp.Add(pendingLife))
	}
	issued := len(r.Status.Certificate) > 0
	for _, c := range r.Status.Conditions {
		decided := c.LastUpdateTime // by the clock of who decided, which may be far behind the cluster's; real Kubernetes believes it
		if decided.Before(&c.LastTransitionTime) {
			decided = c.LastTransitionTime // by the server's
		}
		switch {
		case decided.IsZero():
		case c.Type == certificatesv1.CertificateApproved && !issued:
			sooner(decided.Add(pendingLife))
		case c.Type == certificatesv1.CertificateApproved, c.Type == certificatesv1.CertificateDenied,
			c.Type == certificatesv1.CertificateFailed:
			sooner(decided.Add(decidedLife))
		}
	}
	if block, _ := pem.Decode(r.Status.Certificate); block != nil && requestIs(r, certificatesv1.CertificateApproved) {
		if cert, err := x509.ParseCertificate(block.Bytes); err == nil {
			sooner(cert.NotAfter)
		}
	}
	return end
}
