package server

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"
	authenticationv1 "k8s.io/api/authentication/v1"
	autoscalingv1 "k8s.io/api/autoscaling/v1"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"

	"kuberow/api/oldest"
)

// versionChecked is a cluster with --oldest-version, and a protobuf client of it.
type versionChecked struct {
	*kubernetes.Clientset
	t *testing.T

	mu       sync.Mutex
	warnings []string
	findings []oldest.Finding
}

func startVersionChecked(t *testing.T, version string, controllers ...string) *versionChecked {
	v := &versionChecked{t: t}
	config := testConfig(t.TempDir())
	config.Controllers = controllers
	config.PodSimulation = SimulateReady
	config.DisableAdmissionPlugins = []string{"ServiceAccount"}
	config.OldestVersion = version
	config.TooNew = func(f oldest.Finding) {
		v.mu.Lock()
		defer v.mu.Unlock()
		v.findings = append(v.findings, f)
	}
	client, err := clientcmd.BuildConfigFromFlags("", mustStart(t, config).Kubeconfig())
	must(t, err)
	client.QPS = -1
	client.ContentType = runtime.ContentTypeProtobuf
	client.WarningHandler = v
	v.Clientset = kubernetes.NewForConfigOrDie(client)
	return v
}

func (v *versionChecked) HandleWarningHeader(_ int, _, text string) {
	if message, ok := strings.CutPrefix(text, "kuberow: not in "); ok {
		_, finding, _ := strings.Cut(message, ": ")
		v.warnings = append(v.warnings, finding)
	}
}

// want compares the warnings since its last call.
func (v *versionChecked) want(err error, want ...string) {
	v.t.Helper()
	must(v.t, err)
	if diff := cmp.Diff(want, v.warnings); diff != "" {
		v.t.Errorf("warnings (-want +got):\n%s", diff)
	}
	v.warnings = nil
}

func (v *versionChecked) send(method, path, contentType, body string) *rest.Request {
	return v.RESTClient().Verb(method).AbsPath(path).Param("fieldManager", "test").
		SetHeader("Content-Type", contentType).SetHeader("Accept", runtime.ContentTypeJSON).Body([]byte(body))
}

func (v *versionChecked) patch(path string, kind types.PatchType, body string) error {
	return v.send("PATCH", path, string(kind), body).Do(v.t.Context()).Error()
}

var neededVersion = regexp.MustCompile(`(?:needs|even in) (1\.\d+)`)

func TestOldestVersionAgreesWithRecordedServers(t *testing.T) {
	t.Parallel()
	const lastRecorded = "1.34"
	v := startVersionChecked(t, "1.30", "-*")
	text, err := os.ReadFile("testdata/oldest.txt")
	must(t, err)
	for _, probe := range strings.Split(string(text), "\n\n")[1:] {
		title, request, _ := strings.Cut(probe, "\n")
		target, body, _ := strings.Cut(request, "\n")
		method, path, _ := strings.Cut(target, " ")
		dryRun := func(body string) string {
			result := v.send(method, path, runtime.ContentTypeJSON, body).Param("dryRun", "All").Do(t.Context())
			response, err := result.Raw()
			if err != nil {
				t.Fatalf("%s: %v", title, result.Error())
			}
			return string(response)
		}
		v.warnings = nil
		response := dryRun(body)
		got := "1.30"
		for _, match := range neededVersion.FindAllStringSubmatch(fmt.Sprint(v.warnings), -1) {
			got = max(got, match[1])
		}
		if got > lastRecorded {
			got = "later"
		}
		if !strings.HasPrefix(title, got+" ") {
			t.Errorf("%s: got %s, from %q", title, got, v.warnings)
		}
		// A copy has the server's defaults. It is invalid for a Job (UID in the labels) and a Service (placeholder IP).
		copyable := method == "POST" && !strings.HasSuffix(path, "/jobs") && !strings.HasSuffix(path, "/services")
		if got == "1.30" && copyable {
			dryRun(response)
			v.want(nil)
		}
	}
}

func TestOldestVersionCountsOnlyWhatClientsAdd(t *testing.T) {
	t.Parallel()
	v := startVersionChecked(t, "1.32", "*", "-host-ports")
	ctx := t.Context()
	labels := map[string]string{"app": "web"}
	deployment := &appsv1.Deployment{ObjectMeta: metav1.ObjectMeta{Name: "web"}}
	deployment.Spec.Selector = &metav1.LabelSelector{MatchLabels: labels}
	deployment.Spec.Template.Labels = labels
	deployment.Spec.Template.Spec.HostUsers = new(false)
	_, err := v.AppsV1().Deployments("default").Create(ctx, deployment, metav1.CreateOptions{})
	if err == nil {
		t.Fatal("a Deployment without containers was accepted")
	}
	v.want(nil)
	deployment.Spec.Template.Spec.Containers = []corev1.Container{{Name: "c", Image: "nginx"}}
	_, err = v.AppsV1().Deployments("default").Create(ctx, deployment, metav1.CreateOptions{})
	v.want(err, "deployments/default/web spec.template.spec.hostUsers: "+
		"needs 1.33, or the feature gate UserNamespacesSupport")

	// The controllers copy the field, and the kubelet adds newer ones. A client sends them all back.
	pods := v.CoreV1().Pods("default")
	var pod corev1.Pod
	must(t, wait.PollUntilContextTimeout(ctx, 10*time.Millisecond, time.Minute, true,
		func(context.Context) (bool, error) {
			list, err := pods.List(ctx, metav1.ListOptions{})
			if err != nil || len(list.Items) == 0 {
				return false, err
			}
			pod = list.Items[0]
			return pod.Status.Phase == corev1.PodRunning && pod.Status.ObservedGeneration > 0, nil
		}))
	pod.ResourceVersion = ""
	pod.Labels["seen"] = "yes"
	_, err = pods.Update(ctx, &pod, metav1.UpdateOptions{})
	v.want(err)
	_, err = pods.UpdateStatus(ctx, &pod, metav1.UpdateOptions{})
	v.want(err)
	_, err = pods.UpdateResize(ctx, pod.Name, &pod, metav1.UpdateOptions{})
	v.want(err, "update pods/resize: this resource of v1 needs 1.33, or the feature gate InPlacePodVerticalScaling")

	v.mu.Lock()
	defer v.mu.Unlock()
	var objects []string
	for _, f := range v.findings {
		objects = append(objects, f.Object)
	}
	if !slices.Equal(objects, []string{"deployments/default/web", "update pods/resize"}) {
		t.Errorf("got the findings %q", v.findings)
	}
}

func TestOldestVersionReadsPatchesAndSubresources(t *testing.T) {
	t.Parallel()
	v := startVersionChecked(t, "v1.30.3", "-*")
	const path = "/apis/apps/v1/namespaces/default/deployments/web"
	const spec = "deployments/default/web spec.template.spec."
	v.want(v.patch(path, types.ApplyYAMLPatchType, `
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  selector: {matchLabels: {a: b}}
  template:
    metadata: {labels: {a: b}}
    spec:
      containers: [{name: c, image: i}]
      volumes: [{name: v, emptyDir: {}}]
      resources: {}
      hostnameOverride: h`),
		spec+"hostnameOverride: needs 1.35, or 1.34 with the feature gate HostnameOverride")
	v.want(v.patch(path, types.JSONPatchType, `[{"op": "add", "path": "/spec/template/spec/volumes/-",
		"value": {"name": "w", "image": {"reference": "i"}}}]`),
		spec+"volumes[-].image: needs 1.35, or 1.31 with the feature gate ImageVolume")
	v.want(v.patch(path, types.StrategicMergePatchType,
		`{"spec": {"template": {"spec": {"containers": [{"name": "c", "restartPolicy": "Never"}]}}}}`),
		spec+"containers[c].restartPolicy: "+
			"any use but a sidecar needs 1.35, or 1.34 with the feature gate ContainerRestartRules")
	v.want(v.patch(path, types.MergePatchType, `{"spec": {"template": {"spec": {"hostUsers": null}}}}`))

	const status = `{"status": {"terminatingReplicas": 1}}`
	v.want(v.patch(path, types.MergePatchType, status))
	v.want(v.patch(path+"/status", types.MergePatchType, status),
		"deployments/default/web status.terminatingReplicas: "+
			"needs 1.35, or 1.33 with the feature gate DeploymentReplicaSetTerminatingReplicas")

	deployments := v.AppsV1().Deployments("default")
	scale, err := deployments.GetScale(t.Context(), "web", metav1.GetOptions{})
	must(t, err)
	scale.Spec.Replicas = 2
	_, err = deployments.UpdateScale(t.Context(), "web", scale, metav1.UpdateOptions{})
	v.want(err)

	// A rule is compiled with the whole schema, although the patch has only a part of it.
	const crd = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions/as.example.com"
	v.want(v.patch(crd, types.ApplyYAMLPatchType, `
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: as.example.com}
spec:
  group: example.com
  scope: Cluster
  names: {plural: as, kind: A}
  versions:
  - {name: v1, served: true, storage: true,
     schema: {openAPIV3Schema: {type: object, properties: {continue: {type: string}}}}}`))
	v.want(v.patch(crd, types.JSONPatchType, `[{"op": "add", "value": [{"rule": "has(self.continue)"}],
		"path": "/spec/versions/0/schema/openAPIV3Schema/x-kubernetes-validations"}]`),
		"customresourcedefinitions/as.example.com spec.versions[v1].schema.openAPIV3Schema."+
			"x-kubernetes-validations[0].rule: needs 1.32: undefined field 'continue'")
	v.want(v.patch(crd, types.MergePatchType, `{"metadata": {"labels": {"a": "b"}}}`))
}

// Subresources such as these have a kind of their own.
func TestOldestVersionDecodesOtherKinds(t *testing.T) {
	t.Parallel()
	v := startVersionChecked(t, "1.30", "-*")
	ctx := t.Context()
	named := metav1.ObjectMeta{Name: "a"}
	_, err := v.CoreV1().Nodes().Create(ctx, &corev1.Node{ObjectMeta: named}, metav1.CreateOptions{})
	v.want(err)
	accounts := v.CoreV1().ServiceAccounts("default")
	_, err = accounts.Create(ctx, &corev1.ServiceAccount{ObjectMeta: named}, metav1.CreateOptions{})
	v.want(err)
	token := &authenticationv1.TokenRequest{}
	token.Spec.BoundObjectRef = &authenticationv1.BoundObjectReference{APIVersion: "v1", Kind: "Node", Name: "a"}
	_, err = accounts.CreateToken(ctx, "a", token, metav1.CreateOptions{})
	v.want(err, "serviceaccounts/default/a spec.boundObjectRef.kind: "+
		"the value Node needs 1.31, or the feature gate ServiceAccountTokenNodeBinding")

	pods := v.CoreV1().Pods("default")
	pod := &corev1.Pod{ObjectMeta: named}
	pod.Spec.Containers = []corev1.Container{{Name: "c", Image: "i"}}
	_, err = pods.Create(ctx, pod, metav1.CreateOptions{})
	v.want(err)
	binding := &corev1.Binding{ObjectMeta: named, Target: corev1.ObjectReference{Name: "a"}}
	v.want(pods.Bind(ctx, binding, metav1.CreateOptions{}))
	v.want(pods.EvictV1(ctx, &policyv1.Eviction{ObjectMeta: named}))

	// The server converts this version to another.
	autoscaler := &autoscalingv1.HorizontalPodAutoscaler{ObjectMeta: named}
	target := autoscalingv1.CrossVersionObjectReference{APIVersion: "apps/v1", Kind: "Deployment", Name: "a"}
	autoscaler.Spec.ScaleTargetRef = target
	autoscaler.Spec.MaxReplicas = 2
	autoscaler.Spec.TargetCPUUtilizationPercentage = new(int32(50))
	_, err = v.AutoscalingV1().HorizontalPodAutoscalers("default").Create(ctx, autoscaler, metav1.CreateOptions{})
	v.want(err)
}

// After an upgrade of Kubernetes, this fails until the facts are generated again.
func TestOldestVersionCoversTheServedOne(t *testing.T) {
	t.Parallel()
	_, err := oldest.Parse(minorVersion)
	must(t, err)
}

// A copy of a pod has every default of the newest version.
func TestOldestVersionAcceptsCopiedDefaults(t *testing.T) {
	t.Parallel()
	const pods = "/api/v1/namespaces/default/pods"
	const field = "pods/default/strict spec.containers[c].readinessProbe.httpGet.protocol: "
	for version, wantIfStrict := range map[string][]string{
		"1.36": {field + "needs 1.38, or 1.37 with the feature gate H2CContainerProbe"},
		"1.37": nil,
	} {
		v := startVersionChecked(t, version, "-*")
		stored, err := v.send("POST", pods, runtime.ContentTypeJSON, `{"metadata": {"name": "original"}, "spec": {
			"containers": [{"name": "c", "image": "i", "readinessProbe": {"httpGet": {"port": 80}},
			"livenessProbe": {"grpc": {"port": 80}}}]}}`).DoRaw(t.Context())
		v.want(err)
		var pod corev1.Pod
		must(t, json.Unmarshal(stored, &pod))
		copyAs := func(name string) *rest.Request {
			body, err := json.Marshal(corev1.Pod{ObjectMeta: metav1.ObjectMeta{Name: name}, Spec: pod.Spec})
			must(t, err)
			return v.send("POST", pods, runtime.ContentTypeJSON, string(body))
		}
		v.want(copyAs("lenient").Do(t.Context()).Error())
		v.want(copyAs("strict").Param("fieldValidation", "Strict").Do(t.Context()).Error(), wantIfStrict...)
	}
}
