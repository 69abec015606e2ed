package admission

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/fstest"
	"testing/synctest"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
	apiserver "k8s.io/apiserver/pkg/admission"
	"k8s.io/client-go/rest"

	"kuberow/api/admission/dynamic"
	"kuberow/api/traffic"
)

func TestLimitsOfSettings(t *testing.T) {
	const typed = "apiVersion: apiserver.config.k8s.io/v1, kind: AdmissionConfiguration, "
	plugin := func(name, fields string) string {
		return typed + "plugins: [{name: " + name + ", configuration: {" + fields + "}}]"
	}
	limit := func(fields string) string { return plugin("EventRateLimit", eventKind+"limits: [{"+fields+"}]") }
	for _, c := range []struct{ enable, file, want string }{
		{"PodSecurity", "apiVersion: apiserver.config.k8s.io/v1, kind: Other", "expected kind"},
		{"PodSecurity", "apiVersion: v1, kind: AdmissionConfiguration", "expected kind"},
		{"PodSecurity", typed + "imagePolicy: {}", "unknown field"},
		{"PodSecurity", plugin("MutatingAdmissionWebhook", webhookKind), "only with kuberow serve"},
		{"EventRateLimit", limit("type: User, qps: 0, burst: 1"), "qps: Invalid"},
		{"EventRateLimit", limit("type: User, qps: 1, burst: 0"), "burst: Invalid"},
		{"EventRateLimit", limit("type: User, qps: 1, burst: 1, cacheSize: -1"), "cacheSize: Invalid"},
		{"EventRateLimit", limit("type: Server, qps: 1, burst: 1, cacheSize: -1"), ""},
		{"ImagePolicyWebhook", "imagePolicy: {kubeConfigFile: a, allowTTL: 1800, denyTTL: -1}", ""},
		{"ImagePolicyWebhook", "imagePolicy: {kubeConfigFile: a, denyTTL: -2}", "denyTTL is -2"},
	} {
		var log strings.Builder
		_, err := Default(Options{
			Enable: []string{c.enable}, ConfigFile: "f", Logger: slog.New(slog.NewTextHandler(&log, nil)),
			ReadFile:          fstest.MapFS{"f": {Data: []byte("{" + c.file + "}")}}.ReadFile,
			ImagePolicyClient: func(string) (*rest.Config, error) { return &rest.Config{}, nil }, // never contacted
		})
		wantError(t, err, c.want)
		if err == nil && log.Len() > 0 {
			t.Errorf("%s: logged %s", c.file, &log)
		}
	}
}

func TestWhichWritesOptionalPluginsCheck(t *testing.T) {
	const external = "spec: {externalIPs: [192.0.2.1]}"
	setting{plugin: "DenyServiceExternalIPs", resource: "services"}.check(t, []writeCase{
		{"new address", update, "", external, "external IPs is denied"},
		{"status", "UPDATE status", "", external, ""},
		{"delete", remove, external, "", ""},
	})

	w := newWorld(t)
	limit := w.only(t, "EventRateLimit", "{"+eventKind+"limits: [{type: Server, qps: 1, burst: 1}]}",
		func() time.Time { return time.Unix(1e9, 0) })
	event := func() *Attributes { return w.write("events", "", &corev1.Event{}, nil) }
	dryRun := event()
	dryRun.DryRun = true
	newAPI := event()
	newAPI.Resource.Group = "events.k8s.io"
	for _, a := range []*Attributes{event(), dryRun, newAPI, w.write("pods", "", &corev1.Pod{}, nil)} {
		wantError(t, limit(a), "")
	}
	wantError(t, limit(event()), "limit reached")

	server := httptest.NewServer(http.NotFoundHandler())
	defer server.Close()
	kubeconfig := writeTemp(t, "clusters: [{name: a, cluster: {server: '"+server.URL+"'}}]\n"+
		"contexts: [{name: a, context: {cluster: a}}]\ncurrent-context: a")
	review := w.only(t, "ImagePolicyWebhook", "{imagePolicy: {kubeConfigFile: '"+kubeconfig+"'}}", nil)
	for request, want := range map[string]string{
		"UPDATE ephemeralcontainers": "forbidden", "UPDATE status": "", remove: "",
	} {
		wantError(t, review(setting{resource: "pods"}.attributes(w, writeCase{request: request})), want)
	}
}

func TestWebhookOutcomes(t *testing.T) {
	w := newWorld(t)
	pod := &corev1.Pod{}
	header := http.Header{}
	a := w.write("pods", "", pod, nil)
	a.Ctx = WithResponseHeader(a.Ctx, header)
	a.Whole = func() *Record {
		return &Record{Attributes: apiserver.NewAttributesRecord(a.Object, nil, schema.GroupVersionKind{}, "", "",
			schema.GroupVersionResource{}, "", apiserver.Create, nil, false, nil)}
	}
	call := func(webhook func() error) error {
		return ask(reported(func(context.Context) (dynamic.Judge, error) {
			if webhook == nil {
				return nil, nil
			}
			return func(context.Context, apiserver.Attributes, apiserver.ObjectInterfaces) error {
				return webhook()
			}, nil
		}))(a)
	}
	wantError(t, call(nil), "")
	if err := call(func() error { return apierrors.NewBadRequest("no") }); !apierrors.IsBadRequest(err) {
		t.Errorf("a rejection became %#v", err)
	}
	if err := call(func() error { return errors.New("broken") }); !apierrors.IsInternalError(err) {
		t.Errorf("a failure became %#v", err)
	}

	pod.Labels = map[string]string{"kept": ""}
	for _, c := range []struct {
		labels int
		want   string
	}{{1, "metadata.labels.a0"}, {1000, "metadata.labels"}} {
		wantError(t, call(func() error {
			for i := range c.labels {
				pod.Labels[fmt.Sprint("a", i)] = "b"
			}
			return nil
		}), "")
		if got := header.Get(traffic.MutatedHeader); got != c.want {
			t.Errorf("%d new labels are reported as %.100q, want %q", c.labels, got, c.want)
		}
	}

	wantError(t, reportMutations(a.Ctx, nil, func() error { return nil }), "") // a deletion has no object

	unasked := a.Again()
	a.Record().GetReinvocationContext().SetShouldReinvoke()
	if got := fmt.Sprint(unasked, a.Again(), a.Again()); got != "false true false" {
		t.Errorf("plugins run again: %s, want only once, on request", got)
	}
}

func TestOnlyAUsersPodWaitsForTheDefaultAccount(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t)
		for _, c := range []struct {
			account string
			cause   int64 // of a controller's write
			waits   bool
		}{{"default", 0, true}, {"default", 1, false}, {"app", 0, false}} {
			a := setting{resource: "pods", base: inMissingNamespace}.attributes(w,
				writeCase{request: create, object: "spec: {serviceAccountName: " + c.account + "}"})
			a.Cause.Revision = c.cause
			start := time.Now()
			wantError(t, w.only(t, "ServiceAccount", "", nil)(a), "error looking up service account gone/"+c.account)
			if waited := time.Since(start); (waited > 0) != c.waits {
				t.Errorf("%+v: waited for %s", c, waited)
			}
		}
	})
}
