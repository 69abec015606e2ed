package simulator

import (
	"context"
	"strings"
	"testing"
	"time"

	authenticationv1 "k8s.io/api/authentication/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"kuberow/controllers/kubelet"
)

// An admission webhook may need the simulator while a token is issued.
func TestSimulatorRunsWhileATokenIsIssued(t *testing.T) {
	type tokenRequest = authenticationv1.TokenRequest
	r, _ := runtime(t, "")
	r.config.Tokens = func(ctx context.Context, _, _ string, request *tokenRequest) (*tokenRequest, error) {
		request.Status.Token = "secret"
		request.Status.ExpirationTimestamp = metav1.NewTime(noon.Add(time.Hour))
		_, err := r.List(ctx)
		return request, err
	}
	p := newPod("p", nil)
	p.Spec.Volumes = []corev1.Volume{{Name: "v"}}
	p.Spec.Volumes[0].Projected = &corev1.ProjectedVolumeSource{
		Sources: []corev1.VolumeProjection{{ServiceAccountToken: &corev1.ServiceAccountTokenProjection{Path: "token"}}},
	}
	if _, err := r.RunSandbox(t.Context(), p); err != nil {
		t.Fatal(err)
	}
	id, err := r.StartContainer(t.Context(), kubelet.ContainerConfig{
		Pod: p, Container: &p.Spec.Containers[0],
		Mounts: []kubelet.Mount{{Volume: "v", Path: "/v", ReadOnly: true, Files: []kubelet.File{}}},
	})
	if err != nil {
		t.Fatal(err)
	}
	var out strings.Builder
	err = r.Exec(t.Context(), id, []string{"cat", "/v/token"}, kubelet.Streams{Stdout: &out})
	if err != nil || out.String() != "secret" {
		t.Errorf("read %q, %v", &out, err)
	}
}
