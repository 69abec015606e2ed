package integration

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	autoscalingv2 "k8s.io/api/autoscaling/v2"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/yaml"

	"kuberow/controllers/controllertest"
	"kuberow/controllers/internal/autoscaler"
	"kuberow/controllers/internal/fixture"
	"kuberow/controllers/internal/reconcile"
	"kuberow/controllers/metricsclient"
)

const (
	half      = `target: {averageUtilization: 50}`
	cpu       = `{type: Resource, resource: {name: cpu, ` + half + `}}`
	broken    = `{type: Resource, resource: {name: memory, ` + half + `}}`
	queue     = `{type: External, external: {metric: {name: queue}, target: {averageValue: 1}}}`
	unlimited = `stabilizationWindowSeconds: 0, policies: [{type: Pods, value: 100, periodSeconds: 1}]`
)

// scenario is an autoscaler, its Deployment and the metrics APIs.
type scenario struct {
	t          *testing.T
	controller reconcile.Controller
	now        time.Time
	hpa        *autoscalingv2.HorizontalPodAutoscaler
	size       int32
	values     []string // one per pod: a quantity or "-" for none, and optionally ":STATE"
	asked      string
}

func newScenario(t *testing.T, size int, spec string) *scenario {
	t.Helper()
	s := &scenario{t: t, now: controllertest.Now, size: int32(size)}
	s.controller = autoscaler.New(autoscaler.Config{Metrics: metricsclient.Client{Aggregated: s}})
	err := yaml.UnmarshalStrict([]byte(`{metadata: {namespace: default, name: h}, spec: {maxReplicas: 20,
		scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: rs}, `+spec+`}}`), &s.hpa)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func (s *scenario) Handler(string) http.Handler { return http.NotFoundHandler() }

// GetAs responds with items that have the fields of all three APIs.
func (s *scenario) GetAs(_ context.Context, _ string, u *url.URL, into any) error {
	s.asked = u.Path + "?" + u.RawQuery
	var items []string
	for i, value := range s.values {
		if value, _, _ = strings.Cut(value, ":"); value != "-" {
			items = append(items, fmt.Sprintf(`{"metadata": {"name": "%[1]d"}, "describedObject": {"name": "%[1]d"},
				"value": %[2]q, "timestamp": %[3]q, "window": "15s",
				"containers": [{"name": "app", "usage": {"cpu": %[2]q}}, {"name": "idle", "usage": {"cpu": "0"}}]}`,
				i, value, s.now.Format(time.RFC3339)))
		}
	}
	return json.Unmarshal([]byte(`{"items": [`+strings.Join(items, ",")+`]}`), into)
}

// pod requests 100 CPUs, half of them for a sidecar.
func (s *scenario) pod(i int) *corev1.Pod {
	_, state, _ := strings.Cut(s.values[i], ":")
	started := s.now.Add(-time.Hour)
	if state == "new" {
		started = s.now.Add(-time.Second)
	}
	p := fixture.Pod(fmt.Sprint(i), nil, started)
	p.Status.StartTime = &metav1.Time{Time: started}
	requests := corev1.ResourceRequirements{Requests: corev1.ResourceList{"cpu": resource.MustParse("50")}}
	p.Spec.Containers = []corev1.Container{{Name: "app", Resources: requests}}
	p.Spec.InitContainers = []corev1.Container{
		{Name: "setup"}, {Name: "idle", Resources: requests, RestartPolicy: new(corev1.ContainerRestartPolicyAlways)},
	}
	switch state {
	case "unready":
		p.Status.Conditions[0].Status = corev1.ConditionFalse
	case "unsized":
		p.Status.Phase = corev1.PodFailed
		p.Spec.Containers[0].Resources.Requests = nil
	case "Pending", "Failed":
		p.Status.Phase = corev1.PodPhase(state)
	}
	return p
}

// evaluate runs one step, applies its writes, and lets 15 seconds pass.
func (s *scenario) evaluate(values string) int32 {
	s.values = strings.Fields(values)
	d := fixture.Deployment("rs", s.size)
	d.Status.Replicas = s.size
	objects := []runtime.Object{s.hpa, d}
	for i := range s.values {
		objects = append(objects, s.pod(i))
	}
	v := controllertest.NewView(s.t, objects...)
	v.Time = s.now
	out := s.controller.Step(v, []reconcile.Key{{Namespace: "default", Name: "h"}})
	for _, w := range out.Writes {
		if w.Done != nil {
			out.Writes = append(out.Writes, w.Done(d)...)
		}
	}
	changed := v.Changed(out, reconcile.HorizontalPodAutoscalers, "default", "h")
	s.hpa = changed.(*autoscalingv2.HorizontalPodAutoscaler)
	s.now = s.now.Add(15 * time.Second)
	s.size = *v.Changed(out, reconcile.Deployments, "default", "rs").(*appsv1.Deployment).Spec.Replicas
	return s.size
}

func TestReplicaCounts(t *testing.T) {
	const container = `{containerResource: {name: cpu, container: app, ` + half + `}}`
	for name, test := range map[string]struct {
		metrics, values string
		want            int32
	}{
		"up":                             {cpu, "100 60", 4},
		"down":                           {cpu, "10 20 30 20", 2},
		"within the tolerance":           {cpu, "55 55", 2},
		"beyond the tolerance":           {cpu, "56 56", 3},
		"missing pods are idle":          {cpu, "200 -", 4},
		"missing pods are busy":          {cpu, "10 10 10 -", 3},
		"missing pods cancel up":         {cpu, "80 - - -", 4},
		"missing pods cancel down":       {cpu, "40 -", 2},
		"start-up cost":                  {cpu, "150 900:new", 3},
		"never ready":                    {cpu, "80 900:unready", 2},
		"pending pods do not block down": {cpu, "10 10 -:Pending", 1},
		"failed pods":                    {cpu, "200 900:Failed", 4},
		"a failed pod without requests":  {cpu, "200 -:unsized", 2},
		"no ready pod":                   {cpu, "900:new", 1},
		"one container":                  {container, "50 50", 4},
		"average value":                  {`{resource: {name: cpu, target: {averageValue: 10}}}`, "20 30", 5},
		"pods":                           {`{pods: {metric: {name: m}, target: {averageValue: 10}}}`, "20 30:new", 5},
		"value":                          {`{external: {metric: {name: m}, target: {value: 10}}}`, "30 - -:unready", 6},
		"the largest wins":               {cpu + "," + queue, "3 4", 7},
		"huge":                           {queue, "9P 9P", 20},
		"a failed metric allows up":      {broken + "," + cpu, "100 100", 4},
		"a failed metric blocks down":    {broken + "," + cpu, "1 1", 2},
	} {
		s := newScenario(t, len(strings.Fields(test.values)),
			"metrics: ["+test.metrics+"], behavior: {scaleUp: {"+unlimited+"}, scaleDown: {"+unlimited+"}}")
		if got := s.evaluate(test.values); got != test.want {
			t.Errorf("%s: %d replicas, want %d; %+v", name, got, test.want, s.hpa.Status.Conditions)
		}
	}
}

func TestBehavior(t *testing.T) {
	const policies = `policies: [{type: Pods, value: 2, periodSeconds: 30},
		{type: Percent, value: 50, periodSeconds: 30}]`
	up := func(rules string) string { return "behavior: {scaleUp: {" + rules + policies + "}}" }
	down := func(rules string) string {
		return "behavior: {scaleDown: {stabilizationWindowSeconds: 0, " + rules + policies + "}}"
	}
	zero := "minReplicas: 0, behavior: {scaleUp: {" + unlimited + "}, scaleDown: {" + unlimited + "}}"
	for _, test := range []struct {
		spec                 string
		size                 int
		needed, want, reason string
	}{
		{"", 1, "30 30 30 30", "4 8 16 20", "TooManyReplicas"},
		{"", 5, "1", "5", "ScaleDownStabilized"},
		{"", 5, strings.Repeat("0 ", 21), strings.Repeat("5 ", 20) + "1", "TooFewReplicas"},
		{up(""), 1, "20 20 20 20 20", "3 3 5 5 8", "ScaleUpLimit"},
		{up("selectPolicy: Min, "), 1, "20 20 20", "2 2 3", "ScaleUpLimit"},
		{up("stabilizationWindowSeconds: 30, "), 1, "3 2 3", "1 1 2", "SucceededRescale"},
		{up("stabilizationWindowSeconds: 30, "), 1, "3", "1", "ScaleUpStabilized"},
		{up("tolerance: 0.5, "), 2, "3 4", "2 4", "DesiredWithinRange"},
		{down(""), 15, "1 1 1", "7 7 3", "ScaleDownLimit"},
		{down("selectPolicy: Disabled, "), 5, "1", "5", "ScaleDownLimit"},
		{`behavior: {scaleDown: {stabilizationWindowSeconds: 0,
			policies: [{type: Percent, value: 80, periodSeconds: 30}]}}`, 10, "1", "1", "DesiredWithinRange"},
		{zero, 2, "0 0 3", "0 0 3", "NotScaledToZero"},
		{zero, 0, "3", "0", "ScalingDisabled"},
	} {
		s := newScenario(t, test.size, "metrics: ["+queue+"], "+test.spec)
		var sizes, reasons []string
		for needed := range strings.FieldsSeq(test.needed) {
			sizes = append(sizes, fmt.Sprint(s.evaluate(needed)))
		}
		for _, c := range s.hpa.Status.Conditions {
			reasons = append(reasons, c.Reason)
		}
		if strings.Join(sizes, " ") != test.want || !slices.Contains(reasons, test.reason) {
			t.Errorf("%+v: got %v, %v", test, sizes, reasons)
		}
	}
}

func TestRequestsToAdapters(t *testing.T) {
	const metric = `metric: {name: Hits, selector: {matchLabels: {a: b}}}, target: {averageValue: 1}`
	for source, want := range map[string]string{
		`pods: {`:     "pods/*/Hits?labelSelector=app%3Drs&metricLabelSelector=a%3Db",
		`external: {`: "hits?labelSelector=a%3Db",

		`object: {describedObject: {kind: Namespace, name: other}, `: "metrics/Hits?metricLabelSelector=a%3Db",

		`object: {describedObject: {apiVersion: batch/v1, kind: Job, name: j}, `: "jobs.batch/j/Hits?",
	} {
		s := newScenario(t, 1, "metrics: [{"+source+metric+"}}]")
		if size := s.evaluate("3"); size != 3 || !strings.Contains(s.asked, "/namespaces/default/"+want) {
			t.Errorf("%s: %d replicas from %s", source, size, s.asked)
		}
	}
}

func TestRecreatedAutoscalerForgetsRecommendations(t *testing.T) {
	s := newScenario(t, 1, "metrics: ["+queue+"]")
	s.evaluate("20")
	s.hpa.UID = "recreated"
	if got := s.evaluate("4"); got != 4 {
		t.Errorf("%d replicas, want 4", got)
	}
}

func TestRaisingTheMinimumFromZero(t *testing.T) {
	for needed, want := range map[string]int32{"-": 0, "0": 2, "5": 5} {
		s := newScenario(t, 1, "minReplicas: 0, metrics: ["+queue+"], "+
			"behavior: {scaleUp: {"+unlimited+"}, scaleDown: {"+unlimited+"}}")
		s.evaluate("0")
		s.hpa.Spec.MinReplicas = new(int32(2))
		if got := s.evaluate(needed); got != want {
			t.Errorf("metric %s: %d replicas, want %d", needed, got, want)
		}
	}
}

func TestNewPolicyIgnoresEarlierScaling(t *testing.T) {
	s := newScenario(t, 1, "metrics: ["+queue+"]")
	s.evaluate("4")
	limited := newScenario(t, 1, "behavior: {scaleUp: {policies: [{type: Pods, value: 1, periodSeconds: 600}]}}")
	s.hpa.Spec.Behavior = limited.hpa.Spec.Behavior
	if got := s.evaluate("9"); got != 5 {
		t.Errorf("%d replicas, want 5", got)
	}
}
