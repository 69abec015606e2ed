package drill

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/yaml"

	"kuberow/internal/base/screen"
	"kuberow/server/datadir"
	"kuberow/walkthrough/inspect/diagnose"
)

// harmlessEdits neither break the shop nor repair it. APP is web or catalog, and # a digit that differs for each edit.
var harmlessEdits = []struct{ object, patch string }{
	{"Deployment/APP", inContainer(`env: [{name: LOG_LEVEL, value: "#"}]`)},
	{"Deployment/APP", inContainer(`env: [{name: FLAG_#, value: "on"}]`)},
	{"Deployment/APP", inContainer(`resources: {requests: {memory: 7#Mi}}`)},
	{"Deployment/APP", inContainer(`readinessProbe: {timeoutSeconds: 1#}`)},
	{"Deployment/APP", inContainer(`workingDir: /tmp`)},
	{"Deployment/APP", `spec: {template: {spec: {tolerations: [{key: pool-#, operator: Exists}]}}}`},
	{"Deployment/APP", `spec: {template: {metadata: {labels: {team: t#}}}}`},
	{"Deployment/APP", `spec: {template: {metadata: {annotations: {restartedAt: "#"}}}}`},
	{"Deployment/catalog", `spec: {template: {spec: {initContainers: [{name: import, image: "busybox:1.36"}]}}}`},
	{"Deployment/web", `spec: {replicas: 1}`},
	{"ConfigMap/web-config", `data: {THEME: t#}`},
	{"Secret/session", `stringData: {unused: value-#}`},
	{"Service/APP", `spec: {sessionAffinity: ClientIP}`},
	{"NetworkPolicy/catalog", `spec: {podSelector: {matchExpressions: [{key: k#, operator: DoesNotExist}]}}`},
	{"Node/node-2", `metadata: {labels: {rack: r#}}`},
	{"Namespace/default", `metadata: {labels: {team: t#}}`},
}

func inContainer(fields string) string {
	return `spec: {template: {spec: {containers: [{name: APP, ` + fields + `}]}}}`
}

func (c client) patch(ctx context.Context, object ref, text string) error {
	body, err := yaml.YAMLToJSON([]byte(text))
	if err != nil {
		return err
	}
	kind, name := object.split()
	return c.api.Patch(types.StrategicMergePatchType).AbsPath(collection("", kind), name).Body(body).Do(ctx).Error()
}

func (s student) pass(d time.Duration) {
	must(s.t, datadir.Clock(s.t.Context(), s.desk.Cluster().DataDir(), d, io.Discard))
}

// dabble makes an edit, restarts pods or lets time pass.
func (s student) dabble(random *rand.Rand, step int) {
	ctx := s.t.Context()
	app := []string{"web", "catalog"}[random.IntN(2)]
	switch choice := random.IntN(10); {
	case choice < 3:
		seconds := []time.Duration{2, 5, 25, 65}[random.IntN(4)] * time.Second
		s.t.Log("wait", seconds)
		s.pass(seconds)
	case choice == 3:
		s.t.Log("restart", app)
		must(s.t, s.deletePods(ctx, app))
	default:
		edit := harmlessEdits[random.IntN(len(harmlessEdits))]
		fill := strings.NewReplacer("APP", app, "#", strconv.Itoa(step)).Replace
		s.t.Log("after revision", s.desk.Cluster().Store().Revision(), fill(edit.object), fill(edit.patch))
		must(s.t, s.patch(ctx, ref(fill(edit.object)), fill(edit.patch)))
	}
	must(s.t, s.desk.Settle(ctx))
}

// hide injects a fault among up to ten harmless steps.
func (s student) hide(f fault, random *rand.Rand) {
	steps := 1 + random.IntN(10)
	place := random.IntN(steps)
	for step := range steps {
		if step == place {
			must(s.t, s.injectAll(s.t.Context(), f))
			s.t.Log("the fault is revision", s.incidents[0].changes[0].by.Revision)
		}
		s.dabble(random, step)
	}
	s.pass(70 * time.Second)
}

func (s student) awaitFindings() (report *diagnose.Report) {
	must(s.t, retry(s.t.Context(), time.Minute, func(ctx context.Context) error {
		if s.incidents[0].Topic == "RBAC" {
			_ = s.check(ctx) // a denied request is stored a moment after it was sent
		}
		if report = diagnoseAll(s.t, s.desk.Database()); len(report.Findings) == 0 {
			return errors.New("there is no finding")
		}
		return nil
	}))
	return report
}

func TestDiagnoseFindsAFaultAmongHarmlessEdits(t *testing.T) {
	faults := slices.DeleteFunc(faultsNamed(t), func(f fault) bool { return slices.Contains(undiagnosable, f.Name) })
	runs := 4
	if thorough {
		runs = 200
	}
	var right, certain, missed atomic.Int64
	t.Cleanup(func() {
		t.Logf("right: %d, of which certain: %d; missed: %d", right.Load(), certain.Load(), missed.Load())
		if int(missed.Load()) > runs/20 {
			t.Error("Since is right in less than 95% of the runs")
		}
	})
	for seed := range runs {
		f := faults[(seed*7+16)%len(faults)] // neighbors in the list are alike
		t.Run(fmt.Sprint(seed, "-", f.Name), func(t *testing.T) {
			s := start(t)
			s.hide(f, rand.New(rand.NewPCG(uint64(seed), 0)))
			report := s.awaitFindings()
			text := report.Text(screen.Screen{})
			for _, found := range report.Findings {
				if found.Since != nil && found.Since.Certain && !s.incidents[0].introduced(found.Since) {
					t.Errorf("a write is certain and wrong:\n%s", text)
				}
			}
			since := report.Findings[0].Since
			if !s.incidents[0].introduced(since) {
				missed.Add(1)
				t.Logf("missed:\n%s", text)
				return
			}
			right.Add(1)
			if since.Certain {
				certain.Add(1)
			}
		})
	}
}
