package images_test

import (
	"context"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	clocktesting "k8s.io/utils/clock/testing"

	"kuberow/api/kinds"
	"kuberow/controllers/kubelet"
	"kuberow/internal/model/netmodel"
	"kuberow/simulator"
)

// oneConfigMap is a cluster in which every ConfigMap has the same data.
type oneConfigMap struct {
	kinds.Reader
	data map[string]string
}

func (r oneConfigMap) Get(context.Context, schema.GroupResource, string, string) (runtime.Object, error) {
	return &corev1.ConfigMap{Data: r.data}, nil
}

// The reference is the event that the pod gets in a cluster that has its backends.
func TestPredictionsAgreeWithEventsOnGeneratedConfigurations(t *testing.T) {
	rules := nginxRuleCases()
	var cases []nginxCase
	for seed, i := range rand.New(rand.NewPCG(2, 0)).Perm(len(rules))[:min(len(rules), *nginxCases)] {
		cases = append(cases, generateNginxCase(uint64(seed)), rules[i])
	}
	warned := 0
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			predicted, event := predictAndRun(t, c)
			if predicted != "" {
				warned++
			}
			if (predicted == "") != (event == "") || !strings.Contains(event, strings.TrimPrefix(predicted, "the ")) {
				t.Errorf("predicted %q, and got the event %q for %q", predicted, event, c.files)
			}
		})
	}
	t.Logf("%d of %d configurations get a warning", warned, len(cases))
	if warned == 0 || warned > len(cases)/2 {
		t.Error("too few results of one kind were compared")
	}
}

func predictAndRun(t *testing.T, c nginxCase) (predicted, event string) {
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	words := strings.NewReplacer("listen BACKEND", "listen 82", "BACKEND", "web", "CLOSED", "empty",
		"ADDR0", "80", "ADDR1", "81", "DIR", "/srv", "RUN", "/tmp")
	reader := oneConfigMap{data: map[string]string{}}
	source := &corev1.ConfigMapVolumeSource{}
	mount := kubelet.Mount{Volume: "v", Path: "/etc/nginx", ReadOnly: true}
	for i, name := range slices.Sorted(maps.Keys(c.files)) {
		key := fmt.Sprint("file", i)
		reader.data[key] = words.Replace(c.files[name])
		source.Items = append(source.Items, corev1.KeyToPath{Key: key, Path: name})
		mount.Files = append(mount.Files, kubelet.File{Path: name, Data: []byte(reader.data[key]), Mode: 0o644})
	}
	pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: "default", Name: "proxy", UID: "proxy"}}
	pod.Spec.Volumes = []corev1.Volume{{Name: mount.Volume, VolumeSource: corev1.VolumeSource{ConfigMap: source}}}
	pod.Spec.Containers = []corev1.Container{{
		Name: "c", Image: "nginx", VolumeMounts: []corev1.VolumeMount{{Name: mount.Volume, MountPath: mount.Path}},
	}}

	r, err := simulator.Open(t.Context(), simulator.Config{
		Clock: clocktesting.NewFakeClock(time.Unix(1800000000, 0)), Reader: reader,
		Cluster: &kinds.Cluster{ClusterDomain: "cluster.local", ClusterDNS: "10.96.0.10"},
	})
	must(err)
	t.Cleanup(func() { must(r.Close(context.Background())) })
	model := newModel()
	r.AttachNetwork(netmodel.Host{Model: func() *netmodel.Model { return model }})
	assumptions, err := r.Predict(t.Context(), pod.Namespace, &pod.Spec)
	must(err)
	for _, a := range assumptions {
		predicted += a.What
	}
	_, err = r.RunSandbox(t.Context(), pod)
	must(err)
	_, err = r.StartContainer(t.Context(), kubelet.ContainerConfig{
		Pod: pod, Container: &pod.Spec.Containers[0], Mounts: []kubelet.Mount{mount},
	})
	must(err)
	for _, e := range r.Report(t.Context()).Events {
		event += e.Message
	}
	return predicted, event
}
