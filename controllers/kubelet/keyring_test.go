package kubelet_test

import (
	"context"
	"fmt"
	"slices"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"kuberow/controllers/kubelet"
)

// pullRecorder reports the credentials of each pull.
type pullRecorder struct {
	*fakeRuntime
	offered chan []kubelet.RegistryAuth
}

func (r pullRecorder) PullImage(
	ctx context.Context, pod *corev1.Pod, image string, auths []kubelet.RegistryAuth,
) (kubelet.Image, error) {
	r.offered <- auths
	return r.fakeRuntime.PullImage(ctx, pod, image, auths)
}

func TestPullSecretsMatchTheirRegistry(t *testing.T) {
	const hub = "https://index.docker.io/v1/"
	registries := []string{hub, "docker.io/team", "127.0.0.1:5001", "*.corp.test", "a.corp.test",
		"http://a.corp.test/v2/team/", "[::1]:5001", "", "%%", "[.test"}
	for image, want := range map[string][]string{
		"nginx":                      {hub},
		"index.docker.io/user/app":   {hub},
		"team/app:1":                 {"docker.io/team"},
		"localhost/app":              nil,
		"127.0.0.1:5001/app:1":       {"127.0.0.1:5001"},
		"127.0.0.1:5002/app:1":       nil,
		"127.0.0.1/app":              nil,
		"[::1]:5001/app":             {"[::1]:5001"},
		"a.corp.test/team/app":       {"http://a.corp.test/v2/team/", "a.corp.test", "*.corp.test"},
		"a.corp.test/other":          {"a.corp.test", "*.corp.test"},
		"b.corp.test/app":            {"*.corp.test"},
		"x.b.corp.test/app":          nil,
		"corp.test/app":              nil,
		"a.corp.test.other.test/app": nil,
		"other.test/a.corp.test/app": nil,
	} {
		t.Run(image, func(t *testing.T) {
			w := newWorld(t)
			runtime := pullRecorder{newFake(w.clock), make(chan []kubelet.RegistryAuth, 1)}
			runtime.images = map[string]bool{}
			w.start(runtime)
			pod := newPod("p")
			pod.Spec.Containers[0].Image = image
			for i, registry := range registries {
				config := fmt.Appendf(nil, `{"auths":{%[1]q:{"username":%[1]q,"password":"p"}}}`, registry)
				s := secret(fmt.Sprint("s", i), map[string][]byte{corev1.DockerConfigJsonKey: config})
				s.Type = corev1.SecretTypeDockerConfigJson
				w.put(secrets, s)
				pod.Spec.ImagePullSecrets = append(pod.Spec.ImagePullSecrets, corev1.LocalObjectReference{Name: s.Name})
			}
			w.put(pods, pod)
			w.until("p", "ready", func() bool { return w.ready("p") })
			var got []string
			for _, auth := range <-runtime.offered {
				got = append(got, auth.Username)
			}
			if !slices.Equal(got, want) {
				t.Errorf("offered the credentials of %q, want %q", got, want)
			}
		})
	}
}
