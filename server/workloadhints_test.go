package server

import (
	"fmt"
	"strings"
	"testing"

	"k8s.io/client-go/rest"
)

const defaultNamespace = "/api/v1/namespaces/default/"

// startForHints returns a cluster that settles after each request.
func startForHints(t *testing.T, interactive bool) rawAPI {
	return rawAPIOf(t, startHintingCluster(t, interactive))
}

func startHintingCluster(t *testing.T, interactive bool) *Cluster {
	config := testConfig(t.TempDir())
	config.Controllers = []string{"*"}
	config.Deterministic = "1"
	config.Interactive = interactive
	return mustStart(t, config)
}

// hintsFor sends a request as a part of one kubectl command, and returns the warnings.
func (a rawAPI) hintsFor(session string, request *rest.Request) (text string) {
	a.t.Helper()
	result := request.SetHeader("User-Agent", "kubectl").SetHeader("Kubectl-Session", session).Do(a.t.Context())
	must(a.t, result.Error())
	for _, warning := range result.Warnings() {
		text += warning.Text + "\n"
	}
	return text
}

func (a rawAPI) podRequest(name, container string) *rest.Request {
	return a.Post().AbsPath(defaultNamespace+"pods").SetHeader("Content-Type", "application/yaml").Body(fmt.Appendf(nil,
		"metadata: {name: %s, labels: {app: web}}\n"+
			"spec: {containers: [{name: c, %s}], volumes: [{name: v, configMap: {name: files}}]}", name, container))
}

// The reference is the event that each pod gets when it runs.
func TestWorkloadHintsAgreeWithEvents(t *testing.T) {
	api := startForHints(t, true)
	api.create(defaultNamespace+"configmaps", "metadata: {name: files}")
	api.create("/api/v1/namespaces/kube-system/configmaps",
		"metadata: {name: simulated-registry}\ndata: {images: '[{name: cart, ports: [80]}]'}")
	images := []string{"nginx", "debian", "example.com/shop:2", "shop:no-such-tag", "ngnix", "cart", "python"}
	var hints []string
	for i, image := range images {
		name := fmt.Sprint("p", i)
		hint := api.hintsFor(name, api.podRequest(name, fmt.Sprintf("image: %q", image)))
		if hint != "" && (!strings.Contains(hint, image) || !strings.Contains(hint, "Docker")) {
			t.Errorf("%s: the hint lacks the image or the remedy: %s", image, hint)
		}
		hints = append(hints, hint)
	}
	events, err := api.Get().AbsPath(defaultNamespace+"events").Param("fieldSelector", "reason=NotSimulated").
		DoRaw(t.Context())
	must(t, err)
	for i, hint := range hints {
		if assumed := strings.Contains(string(events), fmt.Sprintf(`"p%d"`, i)); assumed != (hint != "") {
			t.Errorf("%s: has an event: %t; hint: %q", images[i], assumed, hint)
		}
	}
}

func TestAMissingNodeOfMinikubeGetsAHint(t *testing.T) {
	api := startForHints(t, true)
	api.create("/api/v1/nodes", "metadata: {name: minikube-m03}")
	for name, want := range map[string]bool{"minikube": true, "minikube-m02": true, "minikube-m03": false, "x": false} {
		result := api.Get().AbsPath("/api/v1/nodes/"+name).SetHeader("User-Agent", "kubectl").Do(t.Context())
		if got := fmt.Sprint(result.Warnings()); strings.Contains(got, "kuberow docs minikube") != want {
			t.Errorf("%s: got the warnings %s", name, got)
		}
	}
}

func TestHintsAreOnlyForPeople(t *testing.T) {
	for _, interactive := range []bool{false, true} {
		api := startForHints(t, interactive)
		forPeople := func(got, part string) {
			t.Helper()
			if strings.Contains(got, part) != interactive {
				t.Errorf("interactive: %t; looked for %q in %q", interactive, part, got)
			}
		}
		none := func(got string) {
			t.Helper()
			if got != "" {
				t.Errorf("got an unwanted hint: %s", got)
			}
		}
		list := func(path string) string {
			return api.hintsFor(path, api.Get().AbsPath(path).SetHeader("Kubectl-Command", "kubectl get"))
		}
		patch := func(body string) string {
			request := api.Patch("application/strategic-merge-patch+json").AbsPath(defaultNamespace + "pods/a")
			return api.hintsFor(body, request.Body([]byte(body)))
		}
		fetch := func(pod, accept string) string {
			request := api.Get().AbsPath(defaultNamespace+"pods/"+pod+"/proxy/x").SetHeader("Accept", accept)
			body, err := request.DoRaw(t.Context())
			return fmt.Sprint(string(body), err)
		}
		forPeople(list("/api/v1/pods"), "built in")
		none(list(defaultNamespace + "pods"))

		api.create(defaultNamespace+"configmaps", "metadata: {name: files}")
		forPeople(api.hintsFor("1", api.podRequest("a", "image: shop, ports: [{containerPort: 81}]")), "of shop")
		none(api.hintsFor("1", api.podRequest("b", "image: cart")))
		none(patch(`{"metadata": {"labels": {"a": "b"}}}`))
		forPeople(patch(`{"spec": {"containers": [{"name": "c", "image": "shop:2"}]}}`), "shop:2")
		forPeople(api.hintsFor("2", api.podRequest("c", "image: postgres, "+
			"env: [{name: POSTGRES_PASSWORD, valueFrom: {secretKeyRef: {name: s, key: k}}}]")), "postgres")

		none(list("/api/v1/pods"))
		forPeople(list("/api/v1/namespaces/kube-system/services"), "built in")
		forPeople(fetch("a:81", "*/*"), "shop:2")
		forPeople(fetch("a:82", "*/*"), "ports are guessed")
		if page := fetch("a:81", "text/html"); !strings.HasPrefix(page, "a\n") || !strings.Contains(page, "shop:2") {
			t.Errorf("a browser got %q", page)
		}
	}
}

func TestServiceProxyReachesEveryPod(t *testing.T) {
	api := startForHints(t, false)
	api.create(defaultNamespace+"configmaps", "metadata: {name: files}")
	for _, name := range []string{"a", "b", "c"} {
		must(t, api.podRequest(name, "image: serve_hostname").Do(t.Context()).Error())
	}
	api.create(defaultNamespace+"services", "metadata: {name: web}\nspec: {selector: {app: web}, ports: [{port: 9376}]}")
	replies := map[string]int{}
	for range 30 {
		body, err := api.Get().AbsPath(defaultNamespace + "services/web/proxy/x").DoRaw(t.Context())
		must(t, err)
		replies[string(body)]++
	}
	if min(replies["a"], replies["b"], replies["c"]) < 5 {
		t.Errorf("got the replies %v", replies)
	}
}

func TestHintsForFailuresThatVirtualNodesLack(t *testing.T) {
	api := startForHints(t, true)
	for cpu, want := range map[string]bool{"2": false, "10": true, "100": false} {
		got := api.hintsFor(cpu, api.podRequest("p"+cpu, "image: nginx, resources: {requests: {cpu: "+cpu+"}}"))
		if strings.Contains(got, "--node-capacity") != want {
			t.Errorf("%s cores: got %q", cpu, got)
		}
	}
	const deployments = "/apis/apps/v1/namespaces/default/deployments"
	api.create(defaultNamespace+"persistentvolumeclaims",
		"metadata: {name: a}\nspec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}")
	api.create(deployments, `metadata: {name: a}
spec: {selector: {matchLabels: {a: a}}, template: {metadata: {labels: {a: a}}, spec: {
  containers: [{name: a, image: nginx}], volumes: [{name: a, persistentVolumeClaim: {claimName: a}}]}}}`)
	for _, path := range []string{"/a", "/a/scale"} {
		for replicas := range 4 {
			body := fmt.Appendf(nil, `{"spec": {"replicas": %d}}`, replicas)
			got := api.hintsFor("", api.Patch("application/merge-patch+json").AbsPath(deployments+path).Body(body))
			if strings.Contains(got, "Multi-Attach") != (replicas == 2) {
				t.Errorf("%s to %d: got %q", path, replicas, got)
			}
		}
	}
}

// The reference is the scheduler.
func TestOnlyAScheduledPodIsSaidToFit(t *testing.T) {
	const large = "image: nginx, resources: {requests: {memory: 200Gi%s}}"
	api := startForHints(t, true)
	for name, container := range map[string]string{
		"fits":   fmt.Sprintf(large, ""),
		"cpu":    fmt.Sprintf(large, ", cpu: 500"),
		"device": "image: nginx, resources: {limits: {memory: 200Gi, example.com/gpu: 1}}",
		"sum":    fmt.Sprintf(large+"}, {name: d, "+large, "", ""),
	} {
		hint := api.hintsFor(name, api.podRequest(name, container))
		pod, err := api.Get().AbsPath(defaultNamespace + "pods/" + name).DoRaw(t.Context())
		must(t, err)
		if strings.Contains(string(pod), `"nodeName"`) != strings.Contains(hint, "fits") {
			t.Errorf("%s: got the hint %q for %s", name, hint, pod)
		}
	}
}
