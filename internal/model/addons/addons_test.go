package addons

import "testing"

func TestOf(t *testing.T) {
	for image, want := range map[string]Addon{
		"registry.k8s.io/metrics-server/metrics-server:v0.8.1":         MetricsServer,
		"localhost:5000/metrics-server":                                MetricsServer,
		"registry.k8s.io/ingress-nginx/controller:v1.15.1@sha256:594c": IngressNginx,
		"k8s.gcr.io/ingress-nginx/controller-chroot:v1.2.1":            IngressNginx,
		"jettech/kube-webhook-certgen:v1.5.1":                          CertGen,
		"quay.io/metallb/controller:v0.13.3":                           "",
		"example.com/metrics-server/other":                             "",
		"nginx":                                                        "",
	} {
		if got := Of(image); got != want {
			t.Errorf("Of(%q) = %q, want %q", image, got, want)
		}
	}
}
