package manifestgrade_test

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"kuberow/walkthrough/classroom/internal/manifests"
	"kuberow/walkthrough/classroom/lab"
	"kuberow/walkthrough/classroom/manifestgrade"
	"kuberow/walkthrough/classroom/play"
)

func TestManifestExample(t *testing.T) {
	var out strings.Builder
	if err := mustOpen(t, manifestLab).Try(t.Context(), "", &out); err != nil {
		t.Errorf("%v\n%s", err, &out)
	}
}

const loafManifests = `
{apiVersion: example.com/v1, kind: Loaf, metadata: {name: rye}, weight: heavy}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: loaves.example.com}
spec:
  group: example.com
  scope: Namespaced
  names: {kind: Loaf, plural: loaves}
  versions:
    - {name: v1, served: true, storage: true,
       schema: {openAPIV3Schema: {type: object, properties: {weight: {type: integer}}}}}
`

func TestManifestClass(t *testing.T) {
	if testing.Short() {
		t.Skip("make test-all runs this")
	}
	ownImage := func(edits ...string) string { return shopAnswer(t, append(edits, "nginx:1.27", "ada/shop:1")...) }
	wrongPort := shopAnswer(t, "targetPort: 80", "targetPort: 81")
	const slow = "lifecycle: {preStop: {sleep: {seconds: 20}}}\n" +
		"          readinessProbe:\n            initialDelaySeconds: 90"
	cases := map[string]struct{ text, outcome, feedback string }{
		"slow":         {shopAnswer(t, "readinessProbe:", slow), "+++", ""},
		"no-namespace": {shopAnswer(t, "  name: shop", "  name: other"), "+++", "assumed: Namespace shop"},
		"typo":         {shopAnswer(t, "targetPort", "targetport"), "+-+", "rejected: app.yaml:55: Service shop/web"},
		"crd":          {loafManifests, "---", "must be of type integer"},
		"conflict":     {wrongPort + shopAnswer(t), "++?+", "conflict: Service shop/web: 2 different definitions"},
		"draft":        {shopAnswer(t) + shopAnswer(t, "targetPort", "wrong"), "+++", "spec.ports[0].wrong"},
		"known-port":   {wrongPort, "+-+", "Connection refused"},
		"declared":     {ownImage(), "+-?-?", "not run: ada/shop:1"},
		"undeclared":   {ownImage("targetPort: 80", "targetPort: 81"), "+-?-?", "which it does not declare"},
		"annotation": {
			shopAnswer(t, "labels:", "annotations: {kuberow.dev/simulate-ready-delay: 1s}\n      labels:"),
			"---", "not allowed in a submission",
		},
		"empty":   {"services: {}", "", "no manifests found"},
		"objects": {strings.Repeat(wrongPort, 76), "", "limit of 300 objects"},
		"pods":    {shopAnswer(t, "replicas: 2", "replicas: 1000000"), "", "limit of 300 pods"},
	}
	answers := map[string]string{}
	for student, c := range cases {
		answers[student] = c.text
	}
	reported := 0
	progress := func(done, _ int) { reported = done }
	grading := lab.Grading{Timeout: 10 * time.Minute, Progress: progress, Students: lab.Many}
	class, err := mustOpen(t, manifestLab).GradeWith(t.Context(), writeRepositories(t, answers), grading)
	must(t, err)
	must(t, class.Err())
	if len(class.Handins) != len(cases) || reported != len(cases) {
		t.Fatalf("graded %d and reported %d of %d", len(class.Handins), reported, len(cases))
	}
	for _, h := range class.Handins {
		want := cases[h.Student]
		one := &lab.Class{Handins: []lab.Handin{h}}
		text := func(w io.Writer) error { h.One(w); return nil }
		for _, format := range []func(io.Writer) error{text, one.CSV, one.Gradescope} {
			var out strings.Builder
			must(t, format(&out))
			unwrapped := strings.Join(strings.Fields(out.String()), " ")
			if outcome(&h) != want.outcome || !strings.Contains(unwrapped, want.feedback) {
				t.Errorf("%s: got %s, want %s with %q\n%s", h.Student, outcome(&h), want.outcome, want.feedback, &out)
				break
			}
		}
	}
}

const outboundManifests = `
{apiVersion: v1, kind: Service, metadata: {name: out}, spec: {type: ExternalName, externalName: localhost}}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata: {name: out}
webhooks:
  - &hook
    name: url.example.com
    clientConfig: {url: "https://127.0.0.1:PORT"}
    rules: [{apiGroups: [""], apiVersions: [v1], operations: ["*"], resources: [pods]}]
    admissionReviewVersions: [v1]
    sideEffects: None
    failurePolicy: Ignore
  - <<: *hook
    name: service.example.com
    clientConfig: {service: {namespace: default, name: out, port: PORT}}
---
apiVersion: apiregistration.k8s.io/v1
kind: APIService
metadata: {name: v1.example.com}
spec: {group: example.com, version: v1, groupPriorityMinimum: 1, versionPriority: 1, insecureSkipTLSVerify: true,
  service: {namespace: default, name: out, port: PORT}}
---
apiVersion: v1
kind: Pod
metadata: {name: out}
spec:
  hostNetwork: true
  restartPolicy: Never
  containers: [{name: out, image: busybox, command: [wget, "127.0.0.1:PORT"]}]
`

func TestManifestsReachNoListener(t *testing.T) {
	var connections atomic.Int64
	listener := httptest.NewUnstartedServer(http.NotFoundHandler())
	listener.Config.ConnState = func(net.Conn, http.ConnState) { connections.Add(1) }
	listener.Start()
	defer listener.Close()
	port := fmt.Sprint(listener.Listener.Addr().(*net.TCPAddr).Port)
	answer := shopAnswer(t) + strings.ReplaceAll(outboundManifests, "PORT", port)
	h, err := mustOpen(t, manifestLab).CheckFolder(t.Context(), writeRepositories(t, map[string]string{"ada": answer}))
	must(t, err)
	if !h.Passed() || len(findingsOf(h, manifests.Rejected)) > 0 || connections.Load() > 0 {
		t.Errorf("%d connections; %+v", connections.Load(), h)
	}
}

func TestManifestCheckWithPackedLab(t *testing.T) {
	teachers := editedExample(t, "lab.yaml", "web.shop", "SVC.shop")
	teachers.Names = play.Names{"SVC": {Query: "SELECT name FROM services WHERE namespace = 'shop'"}}
	teachers.Namespace = "shop"
	packed, err := teachers.Packed()
	must(t, err)
	// The files are split among folders, and in an order in which kubectl could not apply them.
	parts := map[string]string{}
	for i, part := range strings.Split(shopAnswer(t, "namespace: shop", ""), "---\n") {
		parts[fmt.Sprint(9-i)] = part
	}
	dir := writeRepositories(t, parts)
	must(t, os.WriteFile(filepath.Join(dir, "lab.zip"), packed, 0o600))
	l, err := lab.Open(t.Context(), filepath.Join(dir, "lab.zip"))
	must(t, err)
	h, err := l.CheckFolder(t.Context(), dir)
	must(t, err)
	if outcome(h) != "+++" {
		t.Errorf("%+v", h)
	}
	if _, err := l.Begin(t.Context(), "ada", t.TempDir()); !errors.Is(err, lab.ErrManifests) {
		t.Errorf("starting the lab: %v", err)
	}
}

func TestManifestClusterOpens(t *testing.T) {
	inspect := func(d *play.Desk, _ string) error {
		for line, want := range map[string]string{
			"kubectl get deployment web -n shop":         "2/2",
			"kuberow sql 'SELECT output FROM lab_steps'": "Open for business",
		} {
			if output, _, err := d.Type(t.Context(), line); err != nil || !strings.Contains(output, want) {
				t.Errorf("%s: %v\n%s", line, err, output)
			}
		}
		return nil
	}
	must(t, mustOpen(t, queryLab).InspectManifests(t.Context(), manifestLab+"/answers/plain", "", inspect))
}

func TestStepsDoNotWait(t *testing.T) {
	for line, want := range map[string]string{
		"kubectl -n shop delete pod web":       "kubectl -n shop delete pod web --wait=false",
		"kubectl exec deploy/web -- cat 'a b'": "kubectl exec deploy/web --pod-running-timeout=1s -- cat 'a b'",
		"kuberow clock +1m":                    "kuberow clock +1m",
	} {
		words, err := play.Words(line)
		must(t, err)
		if got := manifestgrade.WithoutWaiting(words); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestGradingCountsTheLastFileTowardsTheLimit(t *testing.T) {
	const fileMiB = 4
	const limitMiB = 64
	dir := t.TempDir()
	first := filepath.Join(dir, "0")
	must(t, os.WriteFile(first, bytes.Repeat([]byte("x"), fileMiB<<20), 0o600))
	for i := 1; i < limitMiB/fileMiB; i++ {
		must(t, os.Link(first, filepath.Join(dir, fmt.Sprint(i))))
	}
	must(t, os.WriteFile(filepath.Join(dir, "last"), []byte("x"), 0o600))
	_, err := manifests.One(dir).Read(t.Context(), t.TempDir())
	expectText(t, "one byte too many", err, "64 MiB")
}
