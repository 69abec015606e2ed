package integration

import (
	"testing"
	"time"

	certificatesv1 "k8s.io/api/certificates/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"kuberow/controllers/controllertest"
	"kuberow/controllers/internal/auth"
	"kuberow/controllers/internal/reconcile"
)

func TestSigningRequestsExpire(t *testing.T) {
	now := metav1.NewTime(controllertest.Now)
	for name, test := range map[string]struct {
		condition   certificatesv1.RequestConditionType
		certificate string
		lifetime    time.Duration
	}{
		"pending":  {"", "", 24 * time.Hour},
		"approved": {certificatesv1.CertificateApproved, "", 24 * time.Hour},
		"issued":   {certificatesv1.CertificateApproved, "certificate", time.Hour},
		"denied":   {certificatesv1.CertificateDenied, "", time.Hour},
	} {
		r := &certificatesv1.CertificateSigningRequest{ObjectMeta: metav1.ObjectMeta{Name: name, CreationTimestamp: now}}
		r.Status.Certificate = []byte(test.certificate)
		if test.condition != "" {
			r.Status.Conditions = []certificatesv1.CertificateSigningRequestCondition{
				{Type: test.condition, LastUpdateTime: now},
			}
		}
		for age, deletions := range map[time.Duration]int{test.lifetime: 0, test.lifetime + time.Second: 1} {
			v := controllertest.NewView(t, r)
			v.Time = now.Add(age)
			out := auth.CertificateCleaner().Step(v, []reconcile.Key{{Name: name}})
			if len(out.Writes) != deletions {
				t.Errorf("%s, after %v: %q, want %d deletions", name, age, v.Told(out), deletions)
			}
		}
	}
}

func TestACustomConditionDoesNotExpireASigningRequest(t *testing.T) {
	r := &certificatesv1.CertificateSigningRequest{ObjectMeta: metav1.ObjectMeta{Name: "r"}}
	r.Status.Conditions = []certificatesv1.CertificateSigningRequestCondition{
		{Type: "Reviewed", LastUpdateTime: metav1.NewTime(controllertest.Now.Add(-2 * time.Hour))},
	}
	v := controllertest.NewView(t, r)
	if out := auth.CertificateCleaner().Step(v, []reconcile.Key{{Name: "r"}}); len(out.Writes) > 0 {
		t.Errorf("unexpected writes: %q", v.Told(out))
	}
}
