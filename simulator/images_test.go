package simulator

import (
	"context"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"
	apiruntime "k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"kuberow/api/simulate"
)

// one is a Reader of one object.
type one struct{ apiruntime.Object }

func (o one) Get(context.Context, schema.GroupResource, string, string) (apiruntime.Object, error) {
	return o.Object, nil
}

func (o one) List(context.Context, schema.GroupResource, string, labels.Selector) ([]apiruntime.Object, error) {
	return nil, nil
}

// An image is missing when the pod, the cluster or its own name says so, however it is written; all others are there.
func TestMissingImages(t *testing.T) {
	r, _ := runtime(t, "")
	r.config.Reader = one{&corev1.ConfigMap{Data: map[string]string{Missing: "busybox:1.38\nregistry.example:5000/team/app"}}}
	for image, want := range map[string]bool{
		"busybox:1.37": false, "busybox": false, "nginx:1.16.1": false, "web:404": false, "registry.example:5000/team/app:2": false,
		"web:fix-typo": false, "web:1.2-fix-missing-header": false, "web:v2-invalidation": false, "missing:1": false, "typo3:12": false,
		"nginx@sha256:aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa": false,

		"busybox:1.38": true, "docker.io/library/busybox:1.38": true, "registry.example:5000/team/app:latest": true,
		"mine:7": true, "mine": false,
		"busybox:1.37.typo": true, "nginx:typo": true, "nginx:v2-wrong": true, "nginx:wrongtag": true, "nginx:1.27-no-such-tag": true,
		"foo:non-existent": true, "nosuch": true, "team/does-not-exist:1": true, "nosuchimage:2": true,
		"nginx:1.161": true, "nginx:1.91": true, "gcr.io/google-samples/kubernetes-bootcamp:v10": true,
	} {
		pod := newPod("p", map[string]string{simulate.MissingImage: "other:1, mine:7"})
		if there, err := r.ImagePresent(context.Background(), pod, image); there == want || err != nil {
			t.Errorf("%s: there is %v, %v", image, there, err)
		}
	}
	if there, _ := r.ImagePresent(context.Background(), newPod("p", map[string]string{simulate.MissingImage: "*"}), "busybox:1.37"); there {
		t.Error("a pod that can pull nothing has an image")
	}
}
