package auth

import (
	"time"

	certificatesv1 "k8s.io/api/certificates/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/authorization/authorizer"

	"kuberow/controllers/internal/reconcile"
)

// Client certificates of kubelets are approved without a person when whoever
// asks may create certificatesigningrequests/nodeclient (any node's) or
// .../selfnodeclient (its own). Key: a CertificateSigningRequest nobody has decided on.

const maxApprovalDelay = 5 * time.Minute

// CertificateApproving is certificatesigningrequest-approving-controller.
func CertificateApproving() reconcile.Controller {
	return reconcile.Controller{
		Name: "certificatesigningrequest-approving-controller", Account: "certificate-controller",
		Keys: reconcile.Watches{reconcile.SigningRequests: reconcile.Itself},
		Step: reconcile.Each(reconcile.SigningRequests, approveRequest),
	}
}

func approveRequest(s *reconcile.Step, r *certificatesv1.CertificateSigningRequest) {
	if len(r.Status.Certificate) > 0 || r.Spec.SignerName != certificatesv1.KubeAPIServerClientKubeletSignerName ||
		requestIs(r, certificatesv1.CertificateApproved) || requestIs(r, certificatesv1.CertificateDenied) {
		return
	}
	req, err := parseRequest(r.Spec.Request)
	if err != nil || kubeletClient(req, r.Spec.Usages) != nil {
		return
	}
	message := ""
	switch {
	case r.Spec.Username == req.Subject.CommonName && askerMayCreate(s, r, "selfnodeclient"):
		message = "Auto approving self kubelet client certificate after SubjectAccessReview."
	case askerMayCreate(s, r, "nodeclient"):
		message = "Auto approving kubelet client certificate after SubjectAccessReview."
	default: // the permission may be granted later, and not only through RBAC
		age := s.Now().Sub(r.CreationTimestamp.Time)
		s.RequeueAt(s.Now().Add(min(max(age, time.Second), maxApprovalDelay)))
		return
	}
	w := reconcile.Mutation(s.Key, reconcile.SigningRequests, "approval", r,
		func(o *certificatesv1.CertificateSigningRequest) error {
			o.Status.Conditions = append(o.Status.Conditions, certificatesv1.CertificateSigningRequestCondition{
				Type: certificatesv1.CertificateApproved, Status: corev1.ConditionTrue, Reason: "AutoApproved", Message: message,
			})
			return nil
		})
	w.Ignore = reconcile.Gone
	s.Add(w)
}

// askerMayCreate asks the authorizer about who made the request.
func askerMayCreate(v reconcile.View, r *certificatesv1.CertificateSigningRequest, subresource string) bool {
	access := v.Cluster().Access
	if access == nil {
		return false
	}
	who := &user.DefaultInfo{Name: r.Spec.Username, UID: r.Spec.UID, Groups: r.Spec.Groups, Extra: map[string][]string{}}
	for key, values := range r.Spec.Extra {
		who.Extra[key] = values
	}
	decision, _, err := access.Authorize(v.Context(), authorizer.AttributesRecord{
		User: who, Verb: "create", APIGroup: certificatesv1.GroupName, APIVersion: "*",
		Resource:    reconcile.SigningRequests.Resource,
		Subresource: subresource, ResourceRequest: true,
	})
	return err == nil && decision == authorizer.DecisionAllow
}
