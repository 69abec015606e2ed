package integration

import (
	"bytes"
	"encoding/json"
	"fmt"
	"log/slog"
	"strings"
	"testing"

	admissionv1 "k8s.io/api/admission/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apiserver/pkg/audit/policy"

	"kuberow/api"
)

const (
	mutating   = "MutatingWebhookConfiguration"
	validating = "ValidatingWebhookConfiguration"
	maps       = "/api/v1/namespaces/ns/configmaps"
	mapRules   = `{"apiGroups":[""],"apiVersions":["v1"],"operations":["*"],"resources":["configmaps"]}`
)

// One server for all that a webhook is asked: a subtest names its own webhook and removes it.
func TestWebhooks(t *testing.T) {
	c := startWithAdmission(t, nil)
	sub := func(name string, test func(t *testing.T)) {
		t.Run(name, func(t *testing.T) {
			defer func(outer *testing.T) { c.t = outer }(c.t)
			c.t = t
			c.seen()
			test(t)
			c.answer = nil
			c.must("DELETE", configurations+"mutatingwebhookconfigurations", "")
			c.must("DELETE", configurations+"validatingwebhookconfigurations", "")
		})
	}
	sub("a denial has upstream's words", func(t *testing.T) {
		c.webhook(validating, "deny", mapRules, "")
		c.answer = func(string, *admissionv1.AdmissionRequest) *admissionv1.AdmissionResponse {
			return &admissionv1.AdmissionResponse{Result: &metav1.Status{Message: "no", Code: 418, Reason: "Teapot"}}
		}
		s := c.refused("POST", maps, `{"metadata":{"name":"a"}}`)
		if s.Message != `admission webhook "deny.example.com" denied the request: no` || s.Code != 418 || s.Reason != "Teapot" {
			t.Errorf("%+v", s)
		}
		c.must("DELETE", configurations+"validatingwebhookconfigurations/deny", "")
		c.must("POST", maps, `{"metadata":{"name":"a"}}`)
	})
	sub("what a webhook changes is stored, with defaults, and seen by those before it", func(t *testing.T) {
		pods := `{"apiGroups":[""],"apiVersions":["v1"],"operations":["CREATE"],"resources":["pods"]}`
		c.webhook(mutating, "first", pods, `,"reinvocationPolicy":"IfNeeded"`)
		c.webhook(mutating, "second", pods, "")
		c.answer = func(path string, r *admissionv1.AdmissionRequest) *admissionv1.AdmissionResponse {
			if path == "first" {
				return &admissionv1.AdmissionResponse{Allowed: true, Warnings: []string{"careful"}}
			}
			return patch(`[{"op":"add","path":"/spec/containers/-","value":{"name":"side","image":"i"}}]`)
		}
		c.must("POST", "/api/v1/namespaces/ns/serviceaccounts", `{"metadata":{"name":"default"}}`)
		pod := corev1.Pod{}
		text := c.must("POST", "/api/v1/namespaces/ns/pods", `{"metadata":{"name":"p"},"spec":{"containers":[{"name":"c","image":"i"}]}}`)
		if err := json.Unmarshal([]byte(text), &pod); err != nil {
			t.Fatal(err)
		}
		if len(pod.Spec.Containers) != 2 || pod.Spec.Containers[1].ImagePullPolicy != corev1.PullAlways || len(pod.Spec.Containers[1].VolumeMounts) != 1 {
			t.Errorf("containers %+v", pod.Spec.Containers)
		}
		asked := c.seen()
		if len(asked) != 3 || !strings.Contains(string(asked[2].Object.Raw), `"side"`) {
			t.Errorf("asked %d times", len(asked))
		}
	})
	sub("the request is whole", func(t *testing.T) {
		c.webhook(validating, "look", mapRules, "")
		c.must("POST", maps, `{"metadata":{"name":"whole"},"data":{"a":"1"}}`)
		c.must("PATCH", maps+"/whole", `{"data":{"a":"2"}}`, "Content-Type", "application/merge-patch+json")
		c.must("DELETE", maps+"/whole", "")
		c.must("DELETE", maps, "")
		var got []string
		for _, r := range c.seen() {
			var obj, old corev1.ConfigMap
			_ = json.Unmarshal(r.Object.Raw, &obj)
			_ = json.Unmarshal(r.OldObject.Raw, &old)
			var options metav1.TypeMeta
			_ = json.Unmarshal(r.Options.Raw, &options)
			got = append(got, strings.TrimSpace(fmt.Sprintln(r.Operation, r.Name, r.Namespace, r.Kind.Kind, obj.Kind, obj.Data, len(obj.ManagedFields), old.Kind, old.Data, len(old.ManagedFields),
				options.Kind, r.UserInfo.Username)))
		}
		want := []string{
			"CREATE whole ns ConfigMap ConfigMap map[a:1] 1  map[] 0 CreateOptions admin",
			"UPDATE whole ns ConfigMap ConfigMap map[a:2] 1 ConfigMap map[a:1] 1 UpdateOptions admin",
			"DELETE whole ns ConfigMap  map[] 0 ConfigMap map[a:2] 1 DeleteOptions admin",
			"DELETE  ns ConfigMap  map[] 0 ConfigMap map[] 0 DeleteOptions admin", // a collection's deletion names nothing
		}
		if strings.Join(got, "\n") != strings.Join(want, "\n") {
			t.Errorf("got\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
		}
	})
	sub("the version is the one that the rules name", func(t *testing.T) {
		c.webhook(mutating, "scaler", `{"apiGroups":["autoscaling"],"apiVersions":["v1"],"operations":["CREATE"],"resources":["horizontalpodautoscalers"]}`, "")
		c.answer = func(string, *admissionv1.AdmissionRequest) *admissionv1.AdmissionResponse {
			return patch(`[{"op":"add","path":"/spec/targetCPUUtilizationPercentage","value":42}]`)
		}
		text := c.must("POST", "/apis/autoscaling/v2/namespaces/ns/horizontalpodautoscalers",
			`{"metadata":{"name":"h"},"spec":{"maxReplicas":3,"scaleTargetRef":{"apiVersion":"apps/v1","kind":"Deployment","name":"d"}}}`)
		if r := c.seen()[0]; r.Kind.Version != "v1" || r.RequestKind.Version != "v2" || !strings.Contains(text, `"averageUtilization":42`) {
			t.Errorf("%v %v %s", r.Kind, r.RequestKind, text)
		}
	})
	sub("selectors and conditions choose", func(t *testing.T) {
		c.webhook(validating, "a", mapRules, `,"namespaceSelector":{"matchLabels":{"team":"b"}}`)
		c.webhook(validating, "b", mapRules, `,"objectSelector":{"matchLabels":{"x":"y"}}`)
		c.webhook(validating, "c", mapRules, `,"matchConditions":[{"name":"n","expression":"object.metadata.name == 'other'"}]`)
		c.webhook(validating, "d", mapRules, `,"namespaceSelector":{"matchLabels":{"team":"a"}}`)
		c.must("POST", maps+"?dryRun=All", `{"metadata":{"name":"chosen"}}`)
		if asked := c.seen(); len(asked) != 1 || !*asked[0].DryRun {
			t.Errorf("asked %d", len(asked))
		}
	})
	sub("who cannot be asked", func(t *testing.T) {
		c.webhook(mutating, "open", mapRules, `,"failurePolicy":"Ignore"`)
		c.answer = func(string, *admissionv1.AdmissionRequest) *admissionv1.AdmissionResponse {
			return &admissionv1.AdmissionResponse{Allowed: true, Patch: []byte("{")}
		}
		c.must("POST", maps, `{"metadata":{"name":"open"}}`)
		c.webhook(mutating, "shut", mapRules, "")
		want := `Internal error occurred: failed calling webhook "shut.example.com": received invalid webhook response: webhook returned response.patch but not response.patchType`
		if s := c.refused("POST", maps, `{"metadata":{"name":"shut"}}`); s.Message != want {
			t.Errorf("%s", s.Message)
		}
	})
	sub("by a Service", func(t *testing.T) {
		for _, name := range []string{"hook", "gone"} {
			c.must("POST", configurations+"validatingwebhookconfigurations", fmt.Sprintf(`{"metadata":{"name":%q},"webhooks":[{"name":"%s.example.com",
				"admissionReviewVersions":["v1"],"sideEffects":"None","rules":[%s],"objectSelector":{"matchLabels":{"to":%q}},
				"clientConfig":{"service":{"namespace":"ns","name":%q,"path":"/p"},"caBundle":%q}}]}`, name, name, mapRules, name, name, c.bundle))
		}
		c.must("POST", maps, `{"metadata":{"name":"by-service","labels":{"to":"hook"}}}`)
		if len(c.seen()) != 1 {
			t.Error("not asked")
		}
		s := c.refused("POST", maps, `{"metadata":{"name":"by-nobody","labels":{"to":"gone"}}}`)
		want := `Internal error occurred: failed calling webhook "gone.example.com": failed to call webhook: Post "https://gone.ns.svc:443/p?timeout=10s": service "gone" not found`
		if s.Message != want {
			t.Error(s.Message)
		}
	})
	sub("of subresources", func(t *testing.T) {
		c.must("POST", "/apis/apps/v1/namespaces/ns/deployments", `{"metadata":{"name":"d"},"spec":{"selector":{"matchLabels":{"a":"b"}},
			"template":{"metadata":{"labels":{"a":"b"}},"spec":{"containers":[{"name":"c","image":"i"}]}}}}`)
		c.webhook(mutating, "scale", `{"apiGroups":["apps"],"apiVersions":["v1"],"operations":["*"],"resources":["deployments/scale"]},
			{"apiGroups":[""],"apiVersions":["v1"],"operations":["CONNECT"],"resources":["pods/exec"]}`, "")
		c.answer = func(_ string, r *admissionv1.AdmissionRequest) *admissionv1.AdmissionResponse {
			if r.Kind.Kind == "Scale" {
				return patch(`[{"op":"replace","path":"/spec/replicas","value":7}]`)
			}
			return &admissionv1.AdmissionResponse{Result: &metav1.Status{Message: string(r.Object.Raw)}}
		}
		text := c.must("PATCH", "/apis/apps/v1/namespaces/ns/deployments/d/scale", `{"spec":{"replicas":3}}`, "Content-Type", "application/merge-patch+json")
		if !strings.Contains(text, `"spec":{"replicas":7}`) {
			t.Error(text)
		}
		s := c.refused("POST", "/api/v1/namespaces/ns/pods/p/exec?command=ls&command=-l&stdout=true&container=c", "")
		want := `admission webhook "scale.example.com" denied the request: {"kind":"PodExecOptions","apiVersion":"v1","stdout":true,"container":"c","command":["ls","-l"]}`
		if s.Message != want {
			t.Error(s.Message)
		}
	})
	sub("never of webhooks", func(t *testing.T) {
		c.webhook(validating, "all", `{"apiGroups":["*"],"apiVersions":["*"],"operations":["*"],"resources":["*/*"]}`, "")
		c.answer = func(string, *admissionv1.AdmissionRequest) *admissionv1.AdmissionResponse {
			return &admissionv1.AdmissionResponse{}
		}
		c.refused("POST", maps, `{"metadata":{"name":"nothing"}}`)
	})
}

// memory is a file for a test.
type memory struct{ bytes.Buffer }

// Close implements io.Closer.
func (*memory) Close() error { return nil }

func TestTheAuditLogSaysWhatHooksDid(t *testing.T) {
	rules, err := policy.LoadPolicyFromBytes([]byte(`{"apiVersion":"audit.k8s.io/v1","kind":"Policy","rules":[{"level":"Metadata","omitStages":["RequestReceived"]}]}`))
	if err != nil {
		t.Fatal(err)
	}
	var out memory
	audit := &api.Audit{Policy: policy.NewPolicyRuleEvaluator(rules), Sink: api.NewAuditLog(&out, slog.New(slog.DiscardHandler))}
	c := startWithAdmission(t, audit)
	c.webhook(mutating, "note", mapRules, "")
	c.answer = func(string, *admissionv1.AdmissionRequest) *admissionv1.AdmissionResponse {
		return &admissionv1.AdmissionResponse{Allowed: true, AuditAnnotations: map[string]string{"key": "value"}}
	}
	c.must("POST", maps, `{"metadata":{"name":"a"}}`)
	if err := c.Shutdown(t.Context()); err != nil {
		t.Fatal(err)
	}
	audit.Close()
	for _, want := range []string{`"note.example.com/key":"value"`,
		`"mutation.webhook.admission.k8s.io/round_0_index_0":"{\"configuration\":\"note\",\"webhook\":\"note.example.com\",\"mutated\":false}"`} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("the log lacks %s:\n%s", want, out.String())
		}
	}
}
