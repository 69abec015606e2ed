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
	api.create(defaultNamespace+"configmaps", "metadata: {name: files}\ndata: {a.sh: sleep 999, b.sh: perl -v}")
	var containers, hints []string
	for _, image := range []string{"nginx", "debian", "example.com/shop:2", "shop:no-such-tag"} {
		for _, rest := range []string{
			"", "command: [sleep, infinity]", "command: [perl]", "args: [--serve]", `command: ["false"]`,
			"command: [sh, -c, 'sleep 3; perl -v']", "command: [sh, -c, 'while true; do date; sleep 9; done']",
			"command: [sh, /s/a.sh], volumeMounts: [{name: v, mountPath: /s}]",
			"command: [sh, /s/b.sh], volumeMounts: [{name: v, mountPath: /s}]",
			"command: [sleep, infinity], readinessProbe: {tcpSocket: {port: 1}}",
			"command: [sleep, infinity], readinessProbe: {grpc: {port: 1}}",
			"command: [sleep, infinity], readinessProbe: {exec: {command: [cat, /ready]}}",
			"command: [sleep, infinity], lifecycle: {postStart: {exec: {command: [perl]}}}",
			"volumeMounts: [{name: v, mountPath: /etc/nginx/conf.d}]",
			"volumeMounts: [{name: v, mountPath: /usr/share/nginx/html}]",
		} {
			name := fmt.Sprint("p", len(hints))
			container := fmt.Sprintf("image: %q, %s", image, rest)
			hint := api.hintsFor(name, api.podRequest(name, container))
			if hint != "" && (!strings.Contains(hint, image) || !strings.Contains(hint, "Docker")) {
				t.Errorf("%s: the hint lacks the image or the remedy: %s", container, hint)
			}
			if len(strings.Fields(hint)) > 30 {
				t.Errorf("%s: the hint is too long: %s", container, hint)
			}
			containers = append(containers, container)
			hints = append(hints, hint)
		}
	}
	events, err := api.Get().AbsPath(defaultNamespace+"events").Param("fieldSelector", "reason=NotSimulated").
		DoRaw(t.Context())
	must(t, err)
	for i, hint := range hints {
		if assumed := strings.Contains(string(events), fmt.Sprintf(`"p%d"`, i)); assumed != (hint != "") {
			t.Errorf("%s: has an event: %t; hint: %q", containers[i], assumed, hint)
		}
	}
}

// Each container needs something that a trial lacks. The reference is again the events.
func TestAWorkloadHintDoesNotGuessWhatTheClusterSupplies(t *testing.T) {
	const (
		site     = "image: nginx, volumeMounts: [{name: v, mountPath: /etc/nginx/conf.d/a.conf, subPath: %s}]"
		template = "image: nginx, volumeMounts: [{name: v, mountPath: /etc/nginx/templates/a.conf.template, " +
			"subPath: %s}]"
		script = "image: shop, command: [sh, -c, '%s && sleep 999']"
		secret = ", volumeMounts: [{name: s, mountPath: /s}]"
		port   = "env: [{name: P, valueFrom: {secretKeyRef: {name: s, key: P}}}]"
	)
	api := startForHints(t, true)
	api.create(defaultNamespace+"pods", "metadata: {name: api, labels: {a: a}}\n"+
		"spec: {containers: [{name: c, image: httpd}]}")
	api.create(defaultNamespace+"services", "metadata: {name: api}\nspec: {selector: {a: a}, ports: [{port: 80}]}")
	api.create(defaultNamespace+"secrets", "metadata: {name: s}\nstringData: {P: '81', run: sleep 999}")
	api.create(defaultNamespace+"configmaps", `metadata: {name: files}
data:
  proxy: "server { location / { proxy_pass http://api; } }"
  weight: "upstream a { server api weight=9; }"
  port: "server { listen ${P}; }"
  link: "server { location / { proxy_pass http://${API_SERVICE_HOST}; } }"`)
	for name, c := range map[string]struct{ container, sidecar, want string }{
		"proxy":     {container: fmt.Sprintf(site, "proxy")},
		"variable":  {container: fmt.Sprintf(template, "port") + ", " + port},
		"env-from":  {container: fmt.Sprintf(template, "port") + ", envFrom: [{secretRef: {name: s}}]"},
		"link":      {container: fmt.Sprintf(template, "link")},
		"client":    {container: fmt.Sprintf(script, "wget -qO- api")},
		"secret":    {container: fmt.Sprintf(script, "cat /s/P") + secret},
		"token":     {container: fmt.Sprintf(script, "cat /var/run/secrets/kubernetes.io/serviceaccount/token")},
		"expansion": {container: fmt.Sprintf(script, "echo $(A)") + ", env: [{name: A, value: a}]"},
		"program":   {container: "image: shop, command: [/s/run]" + secret},
		"database":  {container: "image: postgres"},
		"failure":   {container: "image: shop, command: [sh, -c, 'exit 3']"},
		"localhost": {container: fmt.Sprintf(script, "wget -qO- localhost || perl"), sidecar: "image: nginx"},
		"probe": {
			container: fmt.Sprintf(script, "true") + ", readinessProbe: {tcpSocket: {port: 80}}",
			sidecar:   "image: nginx",
		},

		"weight": {container: fmt.Sprintf(site, "weight"), want: `the form of the nginx directive "server"`},
		"image":  {container: "image: shop, args: [--port=$(P)], " + port + secret, want: "the image shop"},
		"unused": {container: "image: debian, command: [sh, -c, perl], " + port + secret, want: "the program perl"},
	} {
		t.Run(name, func(t *testing.T) {
			api := rawAPI{t, api.Interface}
			containers := "{name: c, " + c.container + "}"
			if c.sidecar != "" {
				containers = "{name: d, " + c.sidecar + "}, " + containers
			}
			request := api.Post().AbsPath("/apis/apps/v1/namespaces/default/replicasets")
			hint := api.hintsFor(name, request.SetHeader("Content-Type", "application/yaml").Body(fmt.Appendf(nil, `
metadata: {name: %s}
spec: {selector: {matchLabels: {case: %[1]s}}, template: {metadata: {labels: {case: %[1]s}}, spec: {containers: [%s],
  volumes: [{name: v, configMap: {name: files}}, {name: s, secret: {secretName: s, defaultMode: 0755}}]}}}`,
				name, containers)))
			started, assumed := api.outcomeOf("default", name)
			if len(started) == 0 || assumed != (c.want != "") {
				t.Fatalf("started: %v; has an event: %t", started, assumed)
			}
			if assumed != (hint != "") || !strings.Contains(hint, c.want) {
				t.Errorf("got the hint %q, want %q", hint, c.want)
			}
		})
	}
}

func TestAWorkloadHintSaysOnlyWhatApplies(t *testing.T) {
	const (
		probe   = "readinessProbe: {tcpSocket: {port: 80}}"
		nonRoot = "securityContext: {runAsNonRoot: true}"
	)
	api := startForHints(t, true)
	for name, c := range map[string]struct {
		job        bool
		spec, want string
	}{
		"plain": {spec: "containers: [{name: c, image: shop}]", want: "to exist and listen on every port."},
		"everything": {spec: "containers: [{name: c, image: shop, " + probe + "}], " + nonRoot,
			want: "to exist, be non-root, listen on every port and pass probes."},
		"user": {spec: "containers: [{name: c, image: shop, securityContext: {runAsUser: 7}}], " + nonRoot,
			want: "to exist and listen on every port."},
		"ports": {spec: "containers: [{name: c, image: shop, ports: [{containerPort: 1}, {containerPort: 2}]}]",
			want: "to exist and listen on its ports."},
		"init": {spec: "initContainers: [{name: i, image: shop}], containers: [{name: c, image: nginx}]",
			want: "to exist and exit with 0."},
		"init-first": {
			spec: "initContainers: [{name: i, image: debian, command: [perl]}], containers: [{name: c, image: shop}]",
			want: "the program perl in debian"},
		"job": {job: true, spec: "containers: [{name: c, image: debian, command: [perl]}]",
			want: "the program perl in debian; the pod will wait as NotSimulated."},
		"long": {spec: "containers: [{name: c, image: debian, command: [apt-get, purge, a, b, c, d, e, f, g, h]}]",
			want: "run apt-get purge a b c d e f g h in debian. To run it"},
	} {
		t.Run(name, func(t *testing.T) {
			path := defaultNamespace + "pods"
			spec := "{restartPolicy: Never, " + c.spec + "}"
			if c.job {
				path = "/apis/batch/v1/namespaces/default/jobs"
				spec = "{template: {spec: " + spec + "}}"
			}
			body := fmt.Appendf(nil, "metadata: {name: %s}\nspec: %s", name, spec)
			hint := api.hintsFor(name, api.Post().AbsPath(path).SetHeader("Content-Type", "application/yaml").Body(body))
			if !strings.Contains(hint, c.want) || len(strings.Fields(hint)) > 30 {
				t.Errorf("got %q, want at most 30 words with %q", hint, c.want)
			}
		})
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
		forPeople(api.hintsFor("1", api.podRequest("a", "image: shop, ports: [{containerPort: 81}]")), "port 81")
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
