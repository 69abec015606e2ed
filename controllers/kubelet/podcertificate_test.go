package kubelet_test

import (
	"encoding/pem"
	"slices"
	"strings"
	"testing"
	"time"

	certificatesv1 "k8s.io/api/certificates/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"kuberow/controllers"
)

func certificatePEM(content string) string {
	return string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: []byte(content)}))
}

// project creates the pod "p" with a projected volume "v".
func (w *world) project(sources ...corev1.VolumeProjection) {
	account := &corev1.ServiceAccount{ObjectMeta: metav1.ObjectMeta{Namespace: "default", Name: "robot"}}
	w.put(corev1.Resource("serviceaccounts"), account)
	w.put(corev1.Resource("nodes"), &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: "node-1"}})
	w.put(pods, newPod("p", func(p *corev1.Pod) { p.Spec.ServiceAccountName = account.Name },
		withVolumes(volume("v", corev1.VolumeSource{Projected: &corev1.ProjectedVolumeSource{Sources: sources}}))))
	w.rest("p")
}

// sign responds to all open requests and returns their number.
func (w *world) sign(decision, content string) (n int) {
	requests := certificatesv1.Resource("podcertificaterequests")
	for _, obj := range (view{w}).List(requests, "default", nil) {
		req := obj.(*certificatesv1.PodCertificateRequest).DeepCopy()
		if req.Status.Conditions != nil {
			continue
		}
		req.Status = certificatesv1.PodCertificateRequestStatus{
			Conditions: []metav1.Condition{{Type: decision}}, CertificateChain: certificatePEM(content),
			BeginRefreshAt: &metav1.Time{Time: w.clock.Now().Add(time.Hour)},
			NotAfter:       &metav1.Time{Time: w.clock.Now().Add(2 * time.Hour)},
		}
		w.put(requests, req)
		n += len(w.k.Controller().Keys[requests](view{w}, controllers.Object{Prev: obj, Now: req}))
	}
	w.rest("p")
	return n
}

var certificateSource = corev1.VolumeProjection{PodCertificate: &corev1.PodCertificateProjection{
	SignerName: "example.com/a", KeyType: "ECDSAP256", CredentialBundlePath: "both", CertificateChainPath: "chain",
}}

func TestPodCertificateIsIssuedAndRefreshed(t *testing.T) {
	w, f := withFake(t)
	w.project(certificateSource)
	if w.ready("p") || w.sign("Issued", "first") != 1 {
		t.Fatalf("the pod did not wait for one request: %q", w.events)
	}
	w.until("p", "ready", func() bool { return w.ready("p") })
	if got := files(f.config("c").Mounts[0]); !strings.HasSuffix(got[0], "PRIVATE KEY-----\n"+certificatePEM("first")) {
		t.Errorf("files: %q", got)
	}
	w.pass("p", 59*time.Minute)
	if w.sign("Issued", "early") != 0 {
		t.Error("refreshed before beginRefreshAt")
	}
	w.pass("p", 5*time.Minute)
	if n := w.sign("Issued", "second"); n != 1 || !slices.Contains(f.updated, "v=chain:"+certificatePEM("second")) {
		t.Errorf("%d requests, updates %q", n, f.updated)
	}
	w.pass("p", 3*time.Hour)
	if !w.told("Warning CertificateExpired PodCertificate expired") {
		t.Errorf("events: %q", w.events)
	}
}

func TestSimulatedPodWaitsForItsCertificate(t *testing.T) {
	for decision, want := range map[string]bool{"Issued": true, "Denied": false, "Failed": false} {
		w := newSimulator(t)
		w.project(certificateSource)
		n := w.sign(decision, "first")
		w.pass("p", time.Minute)
		if n += w.sign("Issued", "second"); n != 1 || w.ready("p") != want {
			t.Errorf("%s: %d requests, ready %v", decision, n, w.ready("p"))
		}
	}
}

func TestTrustBundlesAreMergedAndRefreshed(t *testing.T) {
	w, f := withFake(t)
	a := certificatePEM("a")
	b := certificatePEM("b")
	put := func(name, signer, text string) {
		bundles := certificatesv1.Resource("clustertrustbundles")
		w.put(bundles, &certificatesv1.ClusterTrustBundle{
			ObjectMeta: metav1.ObjectMeta{Name: name},
			Spec:       certificatesv1.ClusterTrustBundleSpec{SignerName: signer, TrustBundle: text},
		})
		w.k.Controller().Keys[bundles](view{w}, controllers.Object{})
		w.rest("p")
	}
	w.project(
		corev1.VolumeProjection{ClusterTrustBundle: &corev1.ClusterTrustBundleProjection{
			Path: "all", SignerName: new("example.com/a"), LabelSelector: &metav1.LabelSelector{},
		}},
		corev1.VolumeProjection{ClusterTrustBundle: &corev1.ClusterTrustBundleProjection{
			Path: "none", Name: new("missing"), Optional: new(true),
		}})
	put("other", "example.com/other", b)
	if w.ready("p") {
		t.Fatal("the pod started without its bundle")
	}
	put("one", "example.com/a", "a comment\n"+a)
	w.until("p", "ready", func() bool { return w.ready("p") })
	if got := files(f.config("c").Mounts[0]); !slices.Equal(got, []string{"all:644:" + a, "none:644:"}) {
		t.Errorf("files: %q", got)
	}
	put("two", "example.com/a", b+a)
	if !slices.Contains(f.updated, "v=all:"+a+b) {
		t.Errorf("updates: %q", f.updated)
	}
}
