package simulator

import (
	"context"
	"fmt"
	"strings"
	"testing"

	authenticationv1 "k8s.io/api/authentication/v1"
	corev1 "k8s.io/api/core/v1"
	clocktesting "k8s.io/utils/clock/testing"
	"sigs.k8s.io/yaml"

	"kuberow/controllers/kubelet"
)

// The expected modes follow from pkg/volume of Kubernetes 1.37: emptydir, projected and volume_linux.go.

func openForVolumes(t *testing.T) *Runtime {
	type tokenRequest = authenticationv1.TokenRequest
	r, err := Open(t.Context(), Config{
		Clock: clocktesting.NewFakeClock(noon),
		Tokens: func(_ context.Context, _, _ string, request *tokenRequest) (*tokenRequest, error) {
			return request, nil
		},
	})
	must(t, err)
	t.Cleanup(func() { must(t, r.Close(context.Background())) })
	return r
}

// runWithVolume starts a pod's containers in turn, with a volume at /v. It runs one script in each, and returns the
// output of all.
func runWithVolume(t *testing.T, r *Runtime, spec string, mount kubelet.Mount, scripts ...string) string {
	pod := newPod(fmt.Sprint("p", len(r.pods)), nil)
	pod.Spec = corev1.PodSpec{}
	must(t, yaml.UnmarshalStrict([]byte("{"+spec+"}"), &pod.Spec))
	if pod.Spec.Containers == nil {
		pod.Spec.Containers = make([]corev1.Container, len(scripts))
	}
	mount.Volume = "v"
	mount.Path = "/v"
	_, err := r.RunSandbox(t.Context(), pod)
	must(t, err)
	var output strings.Builder
	for i, script := range scripts {
		c := &pod.Spec.Containers[i]
		c.Name = fmt.Sprint("c", i)
		c.Image = "busybox"
		c.VolumeMounts = []corev1.VolumeMount{{Name: mount.Volume, MountPath: mount.Path}}
		id, err := r.StartContainer(t.Context(), kubelet.ContainerConfig{
			Pod: pod, Container: c, Command: []string{"sleep", "1d"}, Mounts: []kubelet.Mount{mount},
		})
		must(t, err)
		must(t, r.Exec(t.Context(), id, []string{"sh", "-c", script}, kubelet.Streams{Stdout: &output}))
	}
	return strings.Join(strings.Fields(output.String()), " ")
}

func TestModesOfEmptyDirs(t *testing.T) {
	for _, test := range []struct {
		medium     corev1.StorageMedium
		spec, want string
	}{
		{"", "", "777:0"},
		{"", "securityContext: {fsGroup: 9}", "2777:9"},
		{corev1.StorageMediumMemory, "", "1777:0"},
		{corev1.StorageMediumMemory, "securityContext: {fsGroup: 9}", "3777:9"},
	} {
		mount := kubelet.Mount{EmptyDir: &corev1.EmptyDirVolumeSource{Medium: test.medium}}
		if got := runWithVolume(t, openForVolumes(t), test.spec, mount, "stat -c %a:%g /v"); got != test.want {
			t.Errorf("%+v: got %s", test, got)
		}
	}
}

func TestModesOfAToken(t *testing.T) {
	const (
		volume = "volumes: [{name: v, projected: {sources: [{serviceAccountToken: {path: dir/token}}]}}], "
		asUser = "{securityContext: {runAsUser: 7}}"
	)
	for spec, want := range map[string]string{
		"":                                "755:0:0 644:0:0",
		"securityContext: {fsGroup: 9}":   "2755:0:9 640:0:9",
		"securityContext: {runAsUser: 7}": "755:0:0 600:7:0",
		"containers: [" + asUser + "]":    "755:0:0 600:7:0",
		"containers: [" + asUser + ", {}], securityContext: {runAsUser: 8}": "755:0:0 644:0:0",
	} {
		mount := kubelet.Mount{Files: []kubelet.File{}}
		got := runWithVolume(t, openForVolumes(t), volume+spec, mount, "cd /v/dir; stat -c %a:%u:%g . token")
		if got != want {
			t.Errorf("%s: got %s, want %s", spec, got, want)
		}
	}
}

func TestFSGroupAppliesToAClaimOncePerPod(t *testing.T) {
	const modes = "stat -c %a /v /v/key"
	claim := kubelet.Mount{Persistent: "claim"}
	for _, test := range []struct{ policy, rootMode, want string }{
		{"null", "2775", "2775 660"},
		{"Always", "2775", "2775 660"},
		{"OnRootMismatch", "2775", "2775 600"},
		{"OnRootMismatch", "2750", "2770 660"},
	} {
		r := openForVolumes(t)
		spec := "securityContext: {fsGroup: 9, fsGroupChangePolicy: " + test.policy + "}"
		restrict := "touch /v/key; chmod 600 /v/key; chmod " + test.rootMode + " /v"
		if got := runWithVolume(t, r, spec, claim, restrict, modes); got != test.rootMode+" 600" {
			t.Errorf("%+v: the same pod got %s", test, got)
		}
		if got := runWithVolume(t, r, spec, claim, modes); got != test.want {
			t.Errorf("%+v: the next pod got %s", test, got)
		}
	}
}
