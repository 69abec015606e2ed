package optest

import (
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"

	"kuberow/api/traffic"
	"kuberow/server"
)

// Each step is METHOD PATH BODY. It starts with + if it changes something, and with - otherwise.
const dryRunSteps = `
+POST configmaps {"metadata": {"name": "a"}}
-POST configmaps {"metadata": {"name": "a"}}
-POST configmaps?dryRun=All {"metadata": {"name": "b"}}
-PUT configmaps/a {"metadata": {"name": "a"}}
+PUT configmaps/a {"metadata": {"name": "a"}, "data": {"v": "1"}}
-PUT configmaps/a {"metadata": {"name": "a"}, "data": {"v": "1"}}
-PUT configmaps/a {"metadata": {"name": "a", "resourceVersion": "1"}, "data": {"v": "2"}}
-PATCH configmaps/a {"data": {"v": "1"}}
+PATCH configmaps/a {"data": {"v": "2"}}
-PATCH configmaps/absent {"data": {"v": "2"}}
+APPLY configmaps/b?fieldManager=one {apiVersion: v1, kind: ConfigMap, metadata: {name: b}, data: {v: one}}
-APPLY configmaps/b?fieldManager=one {apiVersion: v1, kind: ConfigMap, metadata: {name: b}, data: {v: one}}
+APPLY configmaps/b?fieldManager=two {apiVersion: v1, kind: ConfigMap, metadata: {name: b}, data: {v: one}}
-DELETE configmaps/a {"dryRun": ["All"]}
-DELETE configmaps/a {"preconditions": {"uid": "other"}}
-DELETE configmaps/a not JSON
+DELETE configmaps/a {"propagationPolicy": "Background"}
-DELETE configmaps/a
+PATCH configmaps/b {"metadata": {"finalizers": ["example.com/hold"]}}
+DELETE configmaps/b
-DELETE configmaps/b
+PATCH configmaps/b {"metadata": {"finalizers": null}}
-DELETE secrets
+POST secrets {"metadata": {"generateName": "s-"}}
+DELETE secrets {}
+POST services {"metadata": {"name": "s"}, "spec": {"type": "ExternalName", "externalName": "example.com"}}
-PATCH services/s/status {"spec": {"externalName": "example.org"}}
+PATCH services/s/status {"status": {"conditions": [{"type": "A"}]}}
-PATCH services/s/status {"status": {"conditions": [{"type": "A"}]}}
+POST secrets {"metadata": {"name": "protobuf"}}`

func TestDryRunPredictsWhetherAWriteCounts(t *testing.T) {
	const agent = "operator"
	type outcome struct{ Predicted, Changed, ChangedByDryRun bool }
	outcomes := make(chan outcome, 1)
	clients := make(chan dynamic.Interface, 1)
	template := &template{dir: t.TempDir()}
	if err := os.WriteFile(filepath.Join(template.dir, "tokens.csv"), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	config := template.config(filepath.Join(template.dir, "cluster"))
	config.Intercept = func(c *traffic.Request, w http.ResponseWriter, req *http.Request, next http.Handler) {
		if req.UserAgent() != agent {
			next.ServeHTTP(w, req)
			return
		}
		o := outcome{Predicted: wouldChange(c, req, next, <-clients)}
		o.ChangedByDryRun = c.Revision > 0
		next.ServeHTTP(w, req)
		o.Changed = c.Revision > 0
		outcomes <- o
	}
	err := withCluster(t.Context(), config, func(_ *server.Cluster, admin *rest.Config) error {
		check := func(step string, send func() error) {
			clients <- dynamic.NewForConfigOrDie(admin)
			err := send()
			want := outcome{Predicted: step[0] == '+', Changed: step[0] == '+'}
			if got := <-outcomes; got != want {
				t.Errorf("%s: got %+v, with error %v", step, got, err)
			}
		}
		operator := rest.CopyConfig(admin)
		operator.UserAgent = agent
		operator.ContentType = runtime.ContentTypeProtobuf
		core := kubernetes.NewForConfigOrDie(operator).CoreV1()
		for step := range strings.SplitSeq(strings.TrimSpace(dryRunSteps), "\n") {
			check(step, func() error { return requestOf(core.RESTClient(), step[1:]).Do(t.Context()).Error() })
		}
		check("+DELETE with protobuf", func() error {
			return core.Secrets("default").Delete(t.Context(), "protobuf", *metav1.NewDeleteOptions(0))
		})
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
}

func requestOf(client rest.Interface, step string) *rest.Request {
	method, remainder, _ := strings.Cut(step, " ")
	path, body, _ := strings.Cut(remainder, " ")
	contentType := "application/json"
	switch method {
	case "PATCH":
		contentType = "application/merge-patch+json"
	case "APPLY":
		method = "PATCH"
		contentType = "application/apply-patch+yaml"
	}
	return client.Verb(method).RequestURI("/api/v1/namespaces/default/"+path).
		SetHeader("Content-Type", contentType).Body([]byte(body))
}
