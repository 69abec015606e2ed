package drill

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/yaml"

	"kuberow/walkthrough/inspect/diagnose"
)

// A breakingEdit replaces one field of a container that works.
type breakingEdit struct {
	name      string
	container string
	pointer   string // within the container
	value     string // as JSON
}

func breakingEdits() []breakingEdit {
	const (
		nginx  = `image: "nginx:1.27"`
		probed = nginx + `, ports: [{name: http, containerPort: 80}], readinessProbe: {httpGet: {path: /, port: http}}`
		httpd  = `image: busybox, command: [sh, -c, "httpd -f -p $PORT -h /www"], env: [{name: PORT, value: "80"}],
			volumeMounts: [{name: site, mountPath: /www}], readinessProbe: {httpGet: {path: /index.html, port: 80}}`
		stress = `image: polinux/stress, command: [stress, --vm, "1", --vm-bytes, 50M, --vm-hang, "1"],
			resources: {requests: {memory: 10Mi}, limits: {memory: 100Mi}}`
	)
	return []breakingEdit{
		{"image-missing", nginx, "image", `"nginx:no-such-tag"`},
		{"image-exits", nginx, "image", `"busybox:1.37"`},
		{"image-other-port", probed, "image", `"redis:7"`},
		{"image-killed", nginx + `, livenessProbe: {tcpSocket: {port: 80}}`, "image", `"redis:7"`},
		{"command-misspelled", `image: busybox, command: [sleep, "9999"]`, "command/0", `"slepe"`},
		{"command-ends", `image: busybox, command: [sleep, "9999"]`, "command/0", `"echo"`},
		{"args-misspelled", `image: busybox, args: [sleep, "9999"]`, "args/0", `"slepe"`},
		{"args-fail", `image: busybox, command: [sh, -c], args: [sleep 9999]`, "args/0", `"exit 3"`},
		{"variable", httpd, "env/0/value", `"81"`},
		{"readiness", probed, "readinessProbe/httpGet/path", `"/healthz"`},
		{"liveness", nginx + `, livenessProbe: {tcpSocket: {port: 80}}`, "livenessProbe/tcpSocket/port", "81"},
		{"limit", stress, "resources/limits/memory", `"20Mi"`},
		{"port", probed, "ports/0/containerPort", "8080"},
		{"mount", httpd, "volumeMounts/0/mountPath", `"/srv"`},
	}
}

// An editedApp is a Deployment or a bare pod.
type editedApp struct {
	breakingEdit
	kind     string
	revision int64 // of the edit
}

func (a *editedApp) objectName() string { return strings.ToLower(a.kind[:1]) + "-" + a.name }

func (a *editedApp) manifest(replicas int) string {
	spec := fmt.Sprintf(`{containers: [{name: c, %s}], volumes: [{name: site, configMap: {name: site}}]}`,
		strings.ReplaceAll(a.container, "\t", " "))
	if a.kind == "Pod" {
		return fmt.Sprintf(`{metadata: {name: %s}, spec: %s}`, a.objectName(), spec)
	}
	return fmt.Sprintf(`{metadata: {name: %s}, spec: {replicas: %d, selector: {matchLabels: {app: %[1]s}}, `+
		`template: {metadata: {labels: {app: %[1]s}}, spec: %[3]s}}}`, a.objectName(), replicas, spec)
}

func (s student) edit(namespace string, a *editedApp) {
	request := s.api.Patch(types.JSONPatchType).AbsPath(collection(namespace, a.kind), a.objectName())
	containers := "/spec/containers"
	if a.kind == "Deployment" {
		containers = "/spec/template" + containers
	}
	body := fmt.Sprintf(`[{"op": "replace", "path": "%s/0/%s", "value": %s}]`, containers, a.pointer, a.value)
	response, err := request.Body([]byte(body)).DoRaw(s.t.Context())
	must(s.t, err)
	var written metav1.PartialObjectMetadata
	must(s.t, yaml.Unmarshal(response, &written))
	a.revision, err = strconv.ParseInt(written.ResourceVersion, 10, 64)
	must(s.t, err)
}

// The cause is known because the test made it: each application works for a while, and then gets one edit.
func TestDiagnoseNamesABreakingEdit(t *testing.T) {
	seeds := 1
	if thorough {
		seeds = 10
	}
	for seed := range seeds {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			s := start(t)
			apps := s.breakApps(rand.New(rand.NewPCG(uint64(seed), 0)))
			findings := diagnoseAll(t, s.desk.Database()).Findings
			for _, a := range apps {
				t.Run(a.objectName(), func(t *testing.T) { wantEditNamed(t, a, findings) })
			}
		})
	}
}

func (s student) breakApps(random *rand.Rand) (apps []*editedApp) {
	const namespace = "edits"
	ctx := s.t.Context()
	for _, e := range breakingEdits() {
		apps = append(apps, &editedApp{breakingEdit: e, kind: "Deployment"})
		if e.pointer == "image" { // a pod's other fields are immutable
			apps = append(apps, &editedApp{breakingEdit: e, kind: "Pod"})
		}
	}
	random.Shuffle(len(apps), reflect.Swapper(apps))
	must(s.t, s.create(ctx, namespace, "Namespace", "metadata: {name: "+namespace+"}"))
	must(s.t, s.desk.Settle(ctx))
	must(s.t, s.create(ctx, namespace, "ConfigMap", "{metadata: {name: site}, data: {index.html: hello}}"))
	for _, a := range apps {
		must(s.t, s.create(ctx, namespace, a.kind, a.manifest(1+random.IntN(2))))
	}
	s.pass(time.Duration(40+random.IntN(200)) * time.Second)
	wantNoFinding(s.t, "before the edits", diagnoseAll(s.t, s.desk.Database()))
	for _, a := range apps {
		s.edit(namespace, a)
		if random.IntN(4) == 0 {
			s.pass(time.Duration(1+random.IntN(20)) * time.Second)
		}
	}
	s.pass(time.Duration(200+random.IntN(60)) * time.Second)
	return apps
}

// claimsThePast matches a statement that something has not changed, or has worked.
var claimsThePast = regexp.MustCompile(`\b(same|unchanged|before\b[,.]|worked)`)

func wantEditNamed(t *testing.T, a *editedApp, findings []diagnose.Finding) {
	t.Helper()
	i := slices.IndexFunc(findings, func(f diagnose.Finding) bool { return f.Name == a.objectName() })
	if i < 0 {
		t.Fatal("there is no finding")
	}
	f := findings[i]
	text := fmt.Sprint(f.Lines())
	field, _, _ := strings.Cut(a.pointer, "/")
	isEdited := func(c diagnose.Change) bool { return strings.Contains(c.Field, "containers[0]."+field) }
	if f.Since == nil || f.Since.Revision != a.revision || !slices.ContainsFunc(f.Since.Changes, isEdited) {
		t.Errorf("Since does not name the write to %s at revision %d: %s", field, a.revision, text)
	}
	if claimsThePast.MatchString(text) {
		t.Errorf("the report clears a part of a spec that has changed: %s", text)
	}
	t.Log(text)
}
