package drill

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"kuberow/internal/base/screen"
	"kuberow/walkthrough/inspect/diagnose"
	"kuberow/walkthrough/inspect/trace"
)

func (c client) create(ctx context.Context, namespace, kind, manifest string) error {
	request := c.api.Post().AbsPath(collection(namespace, kind)).SetHeader("Content-Type", "application/yaml")
	return request.Body([]byte(manifest)).Do(ctx).Error()
}

// randomNetwork fills a namespace with a client of http://api, that Service, two servers and some policies.
func (s student) randomNetwork(namespace string, random *rand.Rand) {
	pick := func(choices ...string) string { return choices[random.IntN(len(choices))] }
	mostly := func(usual string, others ...string) string { return pick(usual, usual, usual, usual, pick(others...)) }
	create := func(kind, format string, args ...any) {
		must(s.t, s.create(s.t.Context(), namespace, kind, fmt.Sprintf(format, args...)))
	}
	create("Namespace", "metadata: {name: %s}", namespace)
	must(s.t, s.desk.Settle(s.t.Context()))
	const pod = "metadata: {name: %s, labels: {%s}}\nspec: {nodeName: node-%d, containers: [{name: c, %s}]}"
	create("Pod", pod, "client", "app: client", 1, `image: nginx, env: [{name: URL, value: "http://api"}]`)
	for _, name := range []string{"a", "b"} {
		create("Pod", pod, name, "app: api, id: "+name, 1+random.IntN(3),
			mostly("image: nginx, ports: [{name: http, containerPort: 80}]", "image: redis", "image: nginx"))
	}
	create("Service",
		"metadata: {name: api}\nspec: {selector: {%s}, ports: [%s{name: p, port: %s, targetPort: %s}], %s}",
		mostly("app: api", "id: a", "id: b", "app: none", ""), mostly("", "{name: q, port: 90, targetPort: 80}, "),
		mostly("80", "80", "81"), mostly("80", "http", "web", "8080"),
		pick("", "", "", "internalTrafficPolicy: Local", "clusterIP: None"))
	for i := range random.IntN(3) {
		peer := pick("{podSelector: {}}", "{namespaceSelector: {}}", "{podSelector: {matchLabels: {app: client}}}",
			"{podSelector: {matchLabels: {id: a}}}", "{ipBlock: {cidr: 192.0.2.0/24}}", "")
		ports := pick("", "{port: 80}", "{port: http}", "{port: 70, endPort: 90}", "{port: 81}")
		rules := fmt.Sprintf("podSelector: {matchLabels: {%s}}, ingress: [{from: [%s], ports: [%s]}]",
			pick("", "app: api", "id: b"), peer, ports)
		if random.IntN(2) == 0 {
			rules = fmt.Sprintf("podSelector: {matchLabels: {app: client}}, egress: [{to: [%s], ports: [%s]}, %s]",
				peer, ports, mostly("{ports: [{port: 53, protocol: UDP}]}", "", "{ports: [{port: 53}]}"))
		}
		create("NetworkPolicy", "metadata: {name: p%d}\nspec: {%s}", i, rules)
	}
}

func TestDiagnoseAgreesWithTrace(t *testing.T) {
	clusters := 1
	if thorough {
		clusters = 10
	}
	for seed := range clusters {
		random := rand.New(rand.NewPCG(uint64(seed), 0))
		t.Run(fmt.Sprint(seed), func(t *testing.T) { start(t).compareWithTrace(random) })
	}
}

func (s student) compareWithTrace(random *rand.Rand) {
	const networks = 30
	for i := range networks {
		s.randomNetwork(fmt.Sprint("n", i), random)
	}
	s.pass(5 * time.Second)
	report := diagnoseAll(s.t, s.desk.Database())
	snapshot, err := trace.Load(s.t.Context(), s.desk.Database(), 0)
	must(s.t, err)
	verdicts := map[bool]int{}
	for i := range networks {
		namespace := fmt.Sprint("n", i)
		result, err := snapshot.Trace(trace.Request{Namespace: namespace, Pod: "client", Host: "api", Port: 80})
		must(s.t, err)
		isCutOff := func(o diagnose.Symptom) bool {
			return o.Namespace == namespace && o.Name == "client" && strings.HasPrefix(o.Symptom, "cannot ")
		}
		var own diagnose.Report
		for _, f := range report.Findings {
			if isCutOff(f.Symptom) || slices.ContainsFunc(f.Affects, isCutOff) {
				own.Findings = append(own.Findings, f)
			}
		}
		if result.OK() != (len(own.Findings) == 0) {
			s.t.Errorf("%s: trace says\n%s\nbut diagnose says\n%s", namespace, result, own.Text(screen.Screen{}))
		}
		verdicts[result.OK()]++
	}
	if len(verdicts) < 2 {
		s.t.Errorf("the networks have only one verdict: %v", verdicts)
	}
}
