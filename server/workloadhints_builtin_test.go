package server

import (
	"flag"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	"kuberow/server/datadir"
)

var hintStride = flag.Int("hint-stride", 12, "check the hints of every Nth lesson, lab and example; 1 checks all")

// outcomeOf returns the images that have started in the pods with a value of the label case, and whether one of those
// pods has a NotSimulated event.
func (a rawAPI) outcomeOf(namespace, label string) (started []string, assumed bool) {
	a.t.Helper()
	var pods corev1.PodList
	var events corev1.EventList
	prefix := "/api/v1/namespaces/" + namespace
	must(a.t, a.Get().AbsPath(prefix, "pods").Param("labelSelector", "case="+label).Do(a.t.Context()).Into(&pods))
	must(a.t, a.Get().AbsPath(prefix, "events").Param("fieldSelector", "reason=NotSimulated").
		Do(a.t.Context()).Into(&events))
	for _, pod := range pods.Items {
		for _, c := range slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses) {
			if c.ContainerID != "" {
				started = append(started, c.Image)
			}
		}
		isOwn := func(e corev1.Event) bool { return e.InvolvedObject.UID == pod.UID }
		assumed = assumed || slices.ContainsFunc(events.Items, isOwn)
	}
	return started, assumed
}

// manifestsIn returns the workloads below a path, and the objects that their pods may use. Templates are left out.
func manifestsIn(t *testing.T, root string) (inputs, workloads []*unstructured.Unstructured) {
	must(t, filepath.WalkDir(root, func(name string, _ fs.DirEntry, err error) error {
		if err != nil || filepath.Ext(name) != ".yaml" {
			return err
		}
		text, err := os.ReadFile(name)
		for document := range strings.SplitSeq(string(text), "\n---") {
			object := &unstructured.Unstructured{}
			if yaml.Unmarshal([]byte(document), object) != nil {
				continue
			}
			switch object.GetKind() {
			case "ConfigMap", "Secret", "Service", "ServiceAccount", "PersistentVolumeClaim", "PriorityClass":
				inputs = append(inputs, object)
			case "Pod", "Deployment", "ReplicaSet", "StatefulSet", "DaemonSet", "Job", "CronJob":
				workloads = append(workloads, object)
			}
		}
		return err
	}))
	return inputs, workloads
}

// makeRunnable gives a workload a name and label of its own, and at most one pod on each node, to be started at once.
func makeRunnable(t *testing.T, object *unstructured.Unstructured, label string) {
	if job, found, _ := unstructured.NestedMap(object.Object, "spec", "jobTemplate", "spec"); found {
		object.SetKind("Job")
		object.Object["spec"] = job
	}
	object.SetName(label)
	unstructured.RemoveNestedField(object.Object, "spec", "replicas")
	var pod []string
	if object.GetKind() != "Pod" {
		pod = []string{"spec", "template"}
	}
	must(t, unstructured.SetNestedField(object.Object, label, append(pod, "metadata", "labels", "case")...))
	for _, field := range []string{"nodeName", "nodeSelector", "affinity", "schedulerName"} {
		unstructured.RemoveNestedField(object.Object, append(pod, "spec", field)...)
	}
}

// submit creates an object as kubectl does, and returns its workload hint. Some manifests are invalid on purpose.
func (a rawAPI) submit(object *unstructured.Unstructured) (hint string, created bool) {
	resource, _ := meta.UnsafeGuessKindToResource(object.GroupVersionKind())
	prefix := "/api"
	if resource.Group != "" {
		prefix = "/apis"
	}
	scope := "namespaces/default"
	if object.GetKind() == "PriorityClass" {
		scope = ""
	}
	object.SetNamespace("")
	body, err := object.MarshalJSON()
	must(a.t, err)
	result := a.Post().AbsPath(path.Join(prefix, object.GetAPIVersion(), scope, resource.Resource)).
		SetHeader("User-Agent", "kubectl").SetHeader("Kubectl-Session", object.GetName()).
		SetHeader("Content-Type", "application/json").Body(body).Do(a.t.Context())
	for _, warning := range result.Warnings() {
		if strings.Contains(warning.Text, "simulated pods cannot run") {
			hint = warning.Text
		}
	}
	return hint, result.Error() == nil
}

// A container that never starts, such as one whose ConfigMap a student must create, has no event to compare with.
func TestHintsForBuiltInManifestsAreFollowedByEvents(t *testing.T) {
	var roots []string
	for _, pattern := range []string{"walkthrough/lessons/*", "walkthrough/labs/*", "examples/*"} {
		matches, err := filepath.Glob("../" + pattern)
		must(t, err)
		roots = append(roots, matches...)
	}
	var score struct{ roots, created, rejected, confirmed, neverStarted int }
	for _, root := range roots {
		inputs, workloads := manifestsIn(t, root)
		if len(workloads) == 0 {
			continue
		}
		hasUnknownImages := filepath.Base(root) == "repair" // so that every sample has hints
		if score.roots++; score.roots%*hintStride != 0 && !hasUnknownImages {
			continue
		}
		t.Run(filepath.Base(root), func(t *testing.T) {
			c := startHintingCluster(t, true)
			api := rawAPIOf(t, c)
			for _, object := range inputs {
				api.submit(object)
			}
			hints := map[string]string{}
			for i, object := range workloads {
				label := fmt.Sprintf("w%d-%s", i, object.GetName())
				makeRunnable(t, object, label)
				hint, created := api.submit(object)
				if !created {
					score.rejected++
					continue
				}
				score.created++
				if hint != "" {
					hints[label] = hint
				}
			}
			if len(hints) > 0 {
				must(t, datadir.Clock(t.Context(), c.DataDir(), 2*time.Minute, io.Discard))
			}
			for label, hint := range hints {
				started, assumed := api.outcomeOf("default", label)
				switch {
				case assumed:
					score.confirmed++
				case slices.ContainsFunc(started, func(image string) bool { return strings.Contains(hint, image) }):
					t.Errorf("%s got no event after this hint: %s", label, hint)
				default:
					score.neverStarted++
					t.Logf("%s never started: %s", label, hint)
				}
			}
		})
	}
	t.Logf("%+v", score)
	if score.confirmed == 0 {
		t.Error("no hint was checked")
	}
}
