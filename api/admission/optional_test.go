package admission

import (
	"encoding/json"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	imagepolicyv1alpha1 "k8s.io/api/imagepolicy/v1alpha1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"

	"kuberow/api/kinds"
)

func writeTemp(t *testing.T, text string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "config.yaml")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// configFile returns an AdmissionConfiguration with one plugin's settings.
func configFile(t *testing.T, plugin, settings string) string {
	t.Helper()
	return writeTemp(t, "{apiVersion: apiserver.config.k8s.io/v1, kind: AdmissionConfiguration, plugins: [{name: "+
		plugin+", configuration: "+settings+"}]}")
}

// only returns a function that passes a write through one plugin.
func (w *world) only(t *testing.T, name, settings string, now func() time.Time) func(*Attributes) error {
	t.Helper()
	o := Options{Source: w, Enable: []string{name}, Now: now}
	o.Dynamic.Registry = must(kinds.NewRegistry(builtinResources...))
	if settings != "" {
		o.ConfigFile = configFile(t, name, settings)
	}
	all, err := Default(o)
	if err != nil {
		t.Fatal(err)
	}
	p := all[slices.IndexFunc(all, func(p Plugin) bool { return p.Name == name })]
	return func(a *Attributes) error {
		for _, stage := range []func(*Attributes) error{p.Mutate, p.Validate} {
			if stage != nil {
				if err := stage(a); err != nil {
					return err
				}
			}
		}
		return nil
	}
}

func wantError(t *testing.T, err error, want string) {
	t.Helper()
	if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
		t.Errorf("got %v, want %q", err, want)
	}
}

const (
	tolerationKind = "apiVersion: podtolerationrestriction.admission.k8s.io/v1alpha1, kind: Configuration, "
	eventKind      = "apiVersion: eventratelimit.admission.k8s.io/v1alpha1, kind: Configuration, "
	securityKind   = "apiVersion: pod-security.admission.config.k8s.io/v1, kind: PodSecurityConfiguration, "
	webhookKind    = "apiVersion: apiserver.config.k8s.io/v1, kind: WebhookAdmissionConfiguration, "
)

func TestOptionalPodPlugins(t *testing.T) {
	const selectors = "{podNodeSelectorPluginConfig: {clusterDefaultNodeSelector: a=1, ns: 'a=1,b=2'}}"
	const tolerations = "{" + tolerationKind + "default: [{key: a, operator: Exists}], " +
		"whitelist: [{key: a, operator: Exists}]}"
	for _, c := range []struct{ plugin, settings, annotation, spec, wantJSON, wantError string }{
		{plugin: "AlwaysPullImages", spec: "volumes: [{name: v, image: {}}]",
			wantJSON: `{"pullPolicy":"Always"}}],"containers":[{"name":"c","image":"i","resources":{},` +
				`"imagePullPolicy":"Always"}]`},
		{plugin: "LimitPodHardAntiAffinityTopology", wantError: "has TopologyKey zone but only key",
			spec: "affinity: {podAntiAffinity: " +
				"{requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: zone}]}}"},
		{plugin: "ExtendedResourceToleration", spec: "initContainers: [{resources: {requests: {cpu: 1, a.b/gpu: 1}}}]",
			wantJSON: `"tolerations":[{"key":"a.b/gpu","operator":"Exists","effect":"NoSchedule"}]`},
		{plugin: "PodNodeSelector", settings: selectors, spec: "nodeSelector: {b: '2'}", wantJSON: `{"a":"1","b":"2"}`},
		{plugin: "PodNodeSelector", settings: selectors, spec: "nodeSelector: {a: '2'}",
			wantError: "conflicts with its"},
		{plugin: "PodNodeSelector", settings: selectors, spec: "nodeSelector: {c: '3'}", wantError: "whitelist"},
		{plugin: "PodNodeSelector", settings: selectors, annotation: nodeSelectorAnnotation + ": b=2",
			wantJSON: `"nodeSelector":{"b":"2"}`},
		{plugin: "PodTolerationRestriction", settings: tolerations, spec: "tolerations: [{key: a, value: x}]",
			wantJSON: `"tolerations":[{"key":"a","operator":"Exists"}]`},
		{plugin: "PodTolerationRestriction", settings: tolerations, spec: "tolerations: [{key: b}]",
			wantError: "conflict with its cluster whitelist"},
		{plugin: "PodTolerationRestriction", settings: tolerations, annotation: allowedTolerationsAnnotation + ": ''",
			spec: "resources: {requests: {cpu: 1}}", wantJSON: corev1.TaintNodeMemoryPressure},
		{plugin: "PodSecurity", settings: "{" + securityKind + "defaults: {enforce: baseline}}",
			spec: "hostPID: true", wantError: `violates PodSecurity "baseline:latest"`},
		{plugin: "PodSecurity", spec: "hostPID: true",
			settings: "{" + securityKind + "defaults: {enforce: baseline}, exemptions: {usernames: [alice]}}"},
	} {
		t.Run(c.plugin, func(t *testing.T) {
			w := newWorld(t)
			p := pod(nil)
			ns := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: "ns"}}
			wantError(t, yaml.Unmarshal([]byte(c.spec), &p.Spec), "")
			wantError(t, yaml.Unmarshal([]byte(c.annotation), &ns.Annotations), "")
			w.put("namespaces", ns)
			wantError(t, w.only(t, c.plugin, c.settings, nil)(w.write("pods", "", p, nil)), c.wantError)
			if got, err := json.Marshal(p.Spec); err != nil || !strings.Contains(string(got), c.wantJSON) {
				t.Errorf("got %s and %v, want %s in it", got, err, c.wantJSON)
			}
		})
	}
}

func TestEventRateLimit(t *testing.T) {
	w := newWorld(t)
	now := time.Unix(1e9, 0)
	admit := w.only(t, "EventRateLimit", "{"+eventKind+"limits: [{type: Namespace, qps: 1, burst: 2}]}",
		func() time.Time { return now })
	send := func(namespace string) error {
		return admit(w.write("events", "", &corev1.Event{ObjectMeta: metav1.ObjectMeta{Namespace: namespace}}, nil))
	}
	const limited = "limit reached on type Namespace for key ns"
	for _, want := range []string{"", "", limited} {
		wantError(t, send("ns"), want)
	}
	wantError(t, send("other"), "")
	now = now.Add(time.Second)
	wantError(t, send("ns"), "")
	wantError(t, send("ns"), limited)
}

func TestImagePolicyWebhook(t *testing.T) {
	var calls atomic.Int32
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		calls.Add(1)
		var review imagepolicyv1alpha1.ImageReview
		if err := json.NewDecoder(r.Body).Decode(&review); err != nil || review.Spec.Containers[0].Image == "broken" {
			http.Error(w, "broken", http.StatusBadRequest)
			return
		}
		review.Status.Allowed = review.Spec.Containers[0].Image == "good"
		review.Status.Reason = fmt.Sprint(review.Spec)
		w.Header().Set("Content-Type", "application/json")
		wantError(t, json.NewEncoder(w).Encode(review), "")
	}))
	defer server.Close()
	kubeconfig := writeTemp(t, "clusters: [{name: a, cluster: {server: '"+server.URL+"'}}]\n"+
		"contexts: [{name: a, context: {cluster: a}}]\ncurrent-context: a")
	for defaultAllow, onFailure := range map[bool]string{false: "the server rejected our request", true: ""} {
		w := newWorld(t)
		now := time.Unix(1e9, 0)
		admit := w.only(t, "ImagePolicyWebhook",
			fmt.Sprintf("{imagePolicy: {kubeConfigFile: '%s', defaultAllow: %t}}", kubeconfig, defaultAllow),
			func() time.Time { return now })
		calls.Store(0)
		for range 2 { // a denial expires after 30 seconds, and an approval does not
			for image, want := range map[string]string{"good": "", "broken": onFailure, "bad": "denied one"} {
				p := pod(func(p *corev1.Pod) { p.Spec.Containers[0].Image = image })
				wantError(t, admit(w.write("pods", "", p, nil)), want)
			}
			now = now.Add(time.Minute)
		}
		if calls.Load() != 5 {
			t.Errorf("%d reviews, want 5", calls.Load())
		}
	}
}

func TestAdmissionConfigErrors(t *testing.T) {
	const header = "apiVersion: apiserver.config.k8s.io/v1\nkind: AdmissionConfiguration\n"
	for _, c := range []struct{ enable, file, want string }{
		{"AlwaysDeny", "", `"AlwaysDeny" is deprecated`},
		{"EventRateLimit", "", "EventRateLimit: the plugin is enabled, but has no configuration"},
		{"ImagePolicyWebhook", "", "has no configuration"},
		{"PodSecurity", filepath.Join(t.TempDir(), "absent"), "absent"},
		{"PodSecurity", writeTemp(t, ""), "expected kind AdmissionConfiguration"},
		{"PodSecurity", writeTemp(t, header+"plugin: []"), `unknown field "plugin"`},
		{"PodSecurity", writeTemp(t, header+"plugins: [{name: PodSecurity, path: absent}]"), "absent"},
		{"PodSecurity", configFile(t, "PodSecurity", "{"+securityKind+"defaults: {warn: loose}}"),
			"warn: must be one of"},
		{"PodSecurity", configFile(t, "EventRateLimit", "{ignored: unless enabled}"), ""},
		{"EventRateLimit", configFile(t, "EventRateLimit", "{"+eventKind+"limits: [{type: User}]}"),
			"must be positive"},
		{"PodNodeSelector", writeTemp(t, "podNodeSelectorPluginConfig: {ns: a}"), "podNodeSelectorPluginConfig.ns"},
		{"ImagePolicyWebhook", writeTemp(t, "imagePolicy: {denyTTL: 1}"), "kubeConfigFile is required"},
		{"ImagePolicyWebhook", writeTemp(t, "imagePolicy: {kubeConfigFile: a, denyTTL: 9999}"), "denyTTL is 9999"},
		{"PodTolerationRestriction", configFile(t, "PodTolerationRestriction", "{"+tolerationKind+"default: [{}]}"),
			"default[0].operator"},
		{"PodSecurity", configFile(t, "MutatingAdmissionWebhook", "{"+webhookKind+"kubeConfigFile: a}"), "absolute"},
	} {
		_, err := Default(Options{Enable: []string{c.enable}, ConfigFile: c.file})
		wantError(t, err, c.want)
	}
	var log strings.Builder
	_, err := Default(Options{
		ConfigFile: configFile(t, "ResourceQuota", "{limitedResources: []}"),
		Logger:     slog.New(slog.NewTextHandler(&log, nil)),
	})
	if err != nil || !strings.Contains(log.String(), "plugin=ResourceQuota") {
		t.Errorf("unsupported settings: error %v, log %q", err, &log)
	}
}
