package kubelet_test

// The expected results are those of k8s.io/kubernetes/pkg/kubelet/kubelet_pods.go and of the plugins in pkg/volume.

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/yaml"

	"kuberow/api/simulate"
	"kuberow/controllers"
	"kuberow/controllers/kubelet"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func setFields[T any](object *T, fields string) *T {
	return must(object, yaml.UnmarshalStrict([]byte("{"+fields+"}"), object))
}

func fromYAML[T any](fields string) *T { return setFields(new(T), fields) }

// podWith returns the pod p with the given YAML fields of its container and its spec.
func podWith(container, spec string) *corev1.Pod {
	return newPod("p", func(p *corev1.Pod) {
		setFields(&p.Spec.Containers[0], container)
		setFields(&p.Spec, spec)
	})
}

func TestValuesOfVariables(t *testing.T) {
	w := newWorld(t)
	w.put(configMaps, configMap("m", map[string]string{"k": "v"}))
	w.put(secrets, secret("s", nil))
	w.put(services, service("default", "external", "", corev1.ServicePort{Port: 80}))
	w.put(nodes, fromYAML[corev1.Node](`metadata: {name: node-1},
		status: {allocatable: {cpu: 4, memory: 5, ephemeral-storage: 6, hugepages-2Mi: 7}}`))
	for _, c := range []struct{ source, want string }{
		{"configMapKeyRef: {name: m, key: k}", "[{A v}]"},
		{"configMapKeyRef: {name: m, key: x}", "couldn't find key x in ConfigMap default/m"},
		{"configMapKeyRef: {name: m, key: x, optional: false}", "couldn't find key x in ConfigMap default/m"},
		{"configMapKeyRef: {name: m, key: x, optional: true}", "[]"},
		{"configMapKeyRef: {name: x, key: x, optional: false}", `configmap "x" not found`},
		{"secretKeyRef: {name: s, key: x, optional: false}", "couldn't find key x in Secret default/s"},
		{"secretKeyRef: {name: s, key: x, optional: true}", "[]"},
		{"resourceFieldRef: {resource: requests.cpu}", "[{A 0}]"},
		{"resourceFieldRef: {resource: limits.cpu}", "[{A 4}]"},
		{"resourceFieldRef: {resource: limits.memory}", "[{A 3}]"},
		{"resourceFieldRef: {resource: limits.ephemeral-storage}", "[{A 2}]"},
		{"resourceFieldRef: {resource: limits.hugepages-2Mi}", "[{A 0}]"},
		{"resourceFieldRef: {resource: limits.cpu, containerName: x}", "container x not found"},
		{"resourceFieldRef: {resource: limits.cpu, containerName: debug}", "container debug not found"},
	} {
		pod := podWith("resources: {limits: {cpu: 0, ephemeral-storage: 2}}, "+
			"env: [{name: A, valueFrom: {"+c.source+"}}]",
			"resources: {limits: {cpu: 0, memory: 3}}, ephemeralContainers: [{name: debug}], enableServiceLinks: null")
		config, err := kubelet.Resolve(t.Context(), w, nil, pod, "c")
		got := fmt.Sprint(config.Env)
		if err != nil {
			got = err.Error()
		}
		if got != c.want {
			t.Errorf("%s: got %s, want %s", c.source, got, c.want)
		}
	}
}

func TestContentsOfMounts(t *testing.T) {
	w := newWorld(t)
	w.put(configMaps, configMap("m", map[string]string{"k": "v"}))
	for _, c := range []struct{ volume, mount, want string }{
		{"configMap: {name: m, items: [{key: k, path: f}]}", "", "Path:f Data:[118] Mode:420"},
		{"configMap: {name: m, items: [{key: k, path: f, mode: 256}]}", "", "Mode:256"},
		{"configMap: {name: m, optional: false, items: [{key: x, path: f, mode: 256}]}", "", "non-existent config key"},
		{"configMap: {name: m, optional: true, items: [{key: x, path: f}]}", "", "Files:[]"},
		{"projected: {sources: [{configMap: {name: m}}]}", "", "Path:k"},
		{"emptyDir: {}", "", "EmptyDir:&"},
		{"emptyDir: {}", "readOnly: true", " ReadOnly:true"},
		{"emptyDir: {}", "readOnly: true", "RecursiveReadOnly:false"},
	} {
		pod := podWith("volumeMounts: [{name: v, "+c.mount+"}]",
			"securityContext: {}, volumes: [{name: v, "+c.volume+"}]")
		config, err := kubelet.Resolve(t.Context(), w, nil, pod, "c")
		if got := fmt.Sprintf("%+v %v", config.Mounts, err); !strings.Contains(got, c.want) {
			t.Errorf("%s: got %s, want %s", c.volume, got, c.want)
		}
	}
}

func TestHostPathTypes(t *testing.T) {
	for _, c := range []struct{ path, kind, event, after string }{
		{"new", "''", "Started", "missing"},
		{"new", "Directory", "is not a directory", "missing"},
		{"new", "File", "is not a file", "missing"},
		{"new", "DirectoryOrCreate", "Started", "d"},
		{"new", "FileOrCreate", "Started", "-"},
		{".", "FileOrCreate", "is not a file", "d"},
	} {
		path := filepath.Join(t.TempDir(), c.path)
		w, _ := withFake(t)
		w.put(pods, podWith("", fmt.Sprintf(`volumes: [{name: v, hostPath: {path: %q, type: %s}}],
			initContainers: [{name: i, image: i, volumeMounts: [{name: v}]}]`, path, c.kind)))
		w.awaitEvent(c.event)
		after := "missing"
		if info, err := os.Stat(path); err == nil {
			after = info.Mode().String()[:1]
		}
		if after != c.after {
			t.Errorf("%+v: the path is now %q", c, after)
		}
	}
}

// wantWoken checks which pods the kubelet looks at after a change.
func (w *world) wantWoken(change string, gr schema.GroupResource, before, after runtime.Object, want string) {
	w.t.Helper()
	got := ""
	for _, key := range w.k.Controller().Keys[gr](view{w}, controllers.Object{Resource: gr, Prev: before, Now: after}) {
		got += key.Name
	}
	if got != want {
		w.t.Errorf("%s wakes %q, want %q", change, got, want)
	}
}

func TestWhichChangesWakeAPod(t *testing.T) {
	w := newSimulator(t)
	bound := podWith("", `volumes: [{name: a, persistentVolumeClaim: {claimName: data}},
		{name: b, projected: {sources: [{clusterTrustBundle: {name: b, path: b}}]}}]`)
	w.put(pods, bound)
	w.settle("p")
	w.wantWoken("an unbound pod", pods, nil, podWith("", "nodeName: ''"), "")
	w.wantWoken("a deleted pod", pods, bound, nil, "p")

	healthy := fromYAML[corev1.Node]("metadata: {name: node-1}")
	silent := healthy.DeepCopy()
	silent.Annotations = map[string]string{simulate.NodeFailure: simulate.Silent}
	w.wantWoken("a recovered node", nodes, silent, healthy, "p")
	w.wantWoken("a failed node", nodes, silent, silent, "")
	w.wantWoken("a heartbeat", nodes, healthy, healthy, "")

	claims := corev1.Resource("persistentvolumeclaims")
	pending := fromYAML[corev1.PersistentVolumeClaim]("metadata: {namespace: default, name: data}")
	ready := setFields(pending.DeepCopy(), "spec: {volumeName: v}, status: {phase: Bound}")
	w.wantWoken("a new claim", claims, nil, pending, "")
	w.wantWoken("a bound claim", claims, pending, ready, "p")
	w.wantWoken("an edited claim", claims, ready, ready, "")

	w.put(pods, newPod("other", func(p *corev1.Pod) { setFields(&p.Spec, "volumes: [{name: a, projected: {}}]") }))
	w.settle("other")
	bundles := schema.GroupResource{Group: "certificates.k8s.io", Resource: "clustertrustbundles"}
	w.wantWoken("a trust bundle", bundles, nil, nil, "p")
}

func TestSimulatedPodWaitsForItsClaimUnlessPodsStayReady(t *testing.T) {
	for keepReady, want := range map[bool]string{false: "ContainerCreating", true: "Ready"} {
		s := startPod(t, keepReady, "image: nginx, volumeMounts: [{name: v, mountPath: /v}]",
			"volumes: [{name: v, persistentVolumeClaim: {claimName: data}}]")
		s.run(0)
		s.expect(s.state(), want)
		s.put(corev1.Resource("persistentvolumes"),
			fromYAML[corev1.PersistentVolume]("metadata: {name: v}, spec: {nfs: {}}"))
		s.put(corev1.Resource("persistentvolumeclaims"), fromYAML[corev1.PersistentVolumeClaim](
			"metadata: {namespace: default, name: data}, spec: {volumeName: v}, status: {phase: Bound}"))
		s.run(time.Minute)
		s.expect(s.state(), "Ready")
	}
}

func TestPodsThatStartTogetherGetTheirOwnServiceLinks(t *testing.T) {
	s := startPod(t, false, sleeper, "")
	s.put(services, service("default", "db", "10.96.0.5", corev1.ServicePort{Port: 80}))
	s.put(pods, setFields(newPod("other"), "spec: {enableServiceLinks: false}"))
	s.step("other", "p")
	s.run(0)
	s.expect(s.exec("echo $DB_SERVICE_HOST"), "10.96.0.5")
}
