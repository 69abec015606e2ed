package criteria

import (
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"
)

func parse(text string, manifests bool) ([]Criterion, error) {
	checkCommand := func(line string) error {
		if strings.Contains(line, "|") {
			return errors.New("no pipes")
		}
		return nil
	}
	return Parse([]byte(text), Options{Manifests: manifests, CheckCommand: checkCommand})
}

const head = "criteria:\n  - name: a\n    points: 1\n"

func TestMistakesAreRejectedWithTheirLine(t *testing.T) {
	pod := func(container string) string { return "expect: {kind: Pod, spec: {containers: [" + container + "]}}" }
	for fields, want := range map[string]string{
		"expect:\n      kind: Deployment\n      spec:\n        replica: 2":  "7: unknown field spec.replica; did you mean",
		"expect: {kind: Deploymnet}":                                        "4: unknown kind Deploymnet; write Deployment",
		"expect: {kind: Ｐod}":                                               `4: "\uff30od" cannot be the name of a kind`,
		"expect: {kind: svc}":                                               "4: unknown kind svc; write Service",
		"expect: {kind: Route, apiVersion: v1}":                             "4: v1 has no kind Route",
		"expect: {kind: Ingress, apiVersion: extensions/v1beta1}":           "4: the kind Ingress is stored as networking",
		"expect: {kind: TokenReview}":                                       "4: the kind TokenReview is never stored",
		"expect: []":                                                        "4: expect must be part of an object",
		"expect: {kind: Node, metadata: {namespace: a}}":                    "4: the kind Node has no namespace",
		"expect: {kind: Loaf, metadata: {label: {a: b}}}":                   "4: unknown field metadata.label",
		"expect: {kind: Pod, metadata: {resourceVersion: '1'}}":             "4: metadata.resourceVersion cannot",
		"expect: {kind: Secret, stringData: {a: b}}":                        "4: stringData is never stored",
		"expect: {kind: Secret, data: {a: tulip}}":                          "4: data.a must be a string in base64",
		"expect: {kind: Service, spec: {type: Nodeport}}":                   "4: spec.type is never Nodeport",
		"expect: {kind: Service, spec: {ports: {port: 80}}}":                "4: spec.ports must be a list",
		"expect: {kind: Service, spec: {ports: {atLeast: 1}}}":              "4: spec.ports must be a list",
		"expect: {kind: Service, spec: {ports: [{port: '80'}]}}":            "4: spec.ports[0].port must be an integer",
		"expect: {kind: Job, spec: {parallelism: {atleast: 1}}}":            "4: spec.parallelism must be an integer, {",
		"expect: {kind: Job, spec: {parallelism: {atLeast: 3, atMost: 2}}}": "4: spec.parallelism cannot be at least 3",
		"expect: {kind: Job, spec: {suspend: {atLeast: 1}}}":                "4: spec.suspend is true or false, which",
		pod("{image: {matches: '('}}"):                                      "4: spec.containers[0].image: error parsing",
		pod("{resources: {limits: {memory: 1GB}}}"):                         "4: spec.containers[0].resources.limits.memory",
		pod("{resources: {atLeast: 1}}"):                                    "4: unknown field spec.containers[0].resources",
		"run: kubectl get pods\n    fails: true":                            "5: fails requires output",
		"run:\n      - kubectl get pods\n      - kubectl get pods | wc":     "6: run: no pipes",
		"run:\n      - wget --header Host: shop":                            "5: a command must be text",
		"run: []":                                                           "4: a command must be text",
		"output: a\n    expect: {kind: Pod}":                                `2: "a" has output, fails`,
		"hint: a":                                                           `2: "a" needs expect or run`,
		"expects: {kind: Pod}":                                              `4: unknown field "expects"`,
		"run: a\n  - {name: a, points: 1, run: a}":                          `5: two criteria are named "a"`,
		"run: a\n  - {name: b, points: many, run: a}":                       "5: points must be a number",
	} {
		if _, err := parse(head+"    "+fields, true); !strings.Contains(fmt.Sprint(err), "line "+want) {
			t.Errorf("%s:\n got %v\nwant line %s", fields, err, want)
		}
	}
}

func TestSubmittedClustersAllowLess(t *testing.T) {
	for fields, want := range map[string]string{
		"run: kubectl get pods":                                       "line 4: run requires",
		"expect: {kind: Secret, data: {a: YQ==}}":                     "line 4: a submission has only hashes",
		"expect: {kind: Secret, data: {a: {matches: x}}}":             "line 4: a submission has only hashes",
		"expect: {kind: Secret, data: {a: {present: true}, b: null}}": "<nil>",
	} {
		if _, err := parse(head+"    "+fields, false); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%s: got %v, want %s", fields, err, want)
		}
	}
}

func TestCriteriaSurvivePacking(t *testing.T) {
	const want = `[{"name":"1.10","points":0.5,"expect":{"data":{"a":"no","b":"1.10","c":"010"},"immutable":true,` +
		`"kind":"ConfigMap"},"run":["a"],"output":"no"},{"name":"b","points":0.5,"run":["a"],"output":"80"}]`
	text := []byte(`criteria:
  - <<: &common {points: .5, run: a}
    name: 1.10
    output: no
    expect: {kind: ConfigMap, immutable: yes, data: {a: no, b: 1.10, c: 010}}
  - {<<: *common, name: b, output: 80}`)
	for range 2 {
		parsed, err := parse(string(text), true)
		if got, _ := json.Marshal(parsed); err != nil || string(got) != want {
			t.Fatalf("got %s, %v\nwant %s", got, err, want)
		}
		if text, err = yaml.Marshal(map[string]any{"criteria": parsed}); err != nil {
			t.Fatal(err)
		}
	}
}

// differences compares an expectation with an object, which are both written without their braces and kind.
func differences(t *testing.T, kind, expected, stored string) string {
	t.Helper()
	parsed, err := parse(head+"    expect: {kind: "+kind+", "+expected+"}", true)
	if err != nil {
		t.Fatal(err)
	}
	text, err := yaml.YAMLToJSON([]byte("{kind: " + kind + ", " + stored + "}"))
	if err != nil {
		t.Fatal(err)
	}
	fields, err := (&Object{text: string(text)}).fields()
	if err != nil {
		t.Fatal(err)
	}
	e := parsed[0].Expect.forms[0]
	var texts []string
	for _, d := range (comparer{isSecret: e.isSecret()}).compare(e.pattern, e.shape(nil), fields, nil).differences {
		texts = append(texts, d.Text)
	}
	return strings.Join(texts, "; ")
}

func TestContainersAreCompared(t *testing.T) {
	for _, c := range []struct{ expected, stored, want string }{
		{"resources: {limits: {cpu: 0.5, memory: 1Gi}}", "resources: {limits: {cpu: 500m, memory: 1024Mi}}", ""},
		{"resources: {limits: {memory: 1Gi}}", "resources: {limits: {memory: 1G}}", "memory is 1G, expected 1Gi"},
		{"resources: {limits: {cpu: {atMost: 1}}}", "resources: {limits: {cpu: 900m}}", ""},
		{"resources: {limits: {cpu: {atMost: 1}}}", "resources: {}", "cpu is not set, expected at most 1"},
		{"resources: {present: true}", "resources: {}", "resources is not set, expected a value"},
		{"env: [{value: 1000}]", "env: [{value: 1k}]", "env[0].value is 1k, expected 1000"},
		{"args: [a, b]", "args: [b, a]", "args is [b, a], expected [a, b]"},
		{"command: [a]", "command: [a, b]", "command is [a, b], expected [a]"},
		{"command: [sh, {matches: ^sleep}]", "command: [sh, sleep 1]", ""},
		{"image: {matches: ^nginx}", "image: my/nginx", "image is my/nginx, expected a match for ^nginx"},
		{"stdin: false, env: [], workingDir: ''", "image: a", ""},
		{"env: []", "env: [{name: A}]", "env is [{name: A}], expected []"},
		{"securityContext: {privileged: null}", "image: a", ""},
		{"securityContext: {privileged: false}", "securityContext: {}", "privileged is not set, expected false"},
		{"image: null", "image: a", "image is a, expected it to be absent"},
		{"livenessProbe: {httpGet: {port: 80}}", "livenessProbe: {httpGet: {port: '80'}}", `port is "80", expected 80`},
		{"env: [{name: A, value: x}]", "env: [{name: B, value: x}, {name: A, value: z}]", "env[A].value is z, expected x"},
		{"env: [{name: HOST, value: x}]", "env: [{name: PORT}]", "env is [PORT], which lacks {name: HOST, value: x}"},
		{"env: [{value: x}, {value: x}]", "env: [{value: x}]", "env needs one more item that is {value: x}"},
	} {
		got := differences(t, "Pod", "spec: {containers: [{"+c.expected+"}]}", "spec: {containers: [{"+c.stored+"}]}")
		if !strings.HasSuffix(got, c.want) || (got == "") != (c.want == "") || strings.Contains(got, "; ") {
			t.Errorf("%s against %s: got %q, want %q", c.expected, c.stored, got, c.want)
		}
	}
}

func TestObjectsAreCompared(t *testing.T) {
	for _, c := range []struct{ kind, expected, stored, want string }{
		{"NetworkPolicy", "spec: {podSelector: {}, ingress: []}", "spec: {podSelector: {}}", ""},
		{"NetworkPolicy", "spec: {podSelector: {}}", "spec: {podSelector: {matchLabels: {a: b}}}",
			"spec.podSelector is {matchLabels: {a: b}}, expected {}"},
		{"Pod", "spec: {volumes: [{emptyDir: {}}]}", "spec: {volumes: [{name: v}]}",
			"spec.volumes[v].emptyDir is not set, expected {}"},
		{"Pod", "spec: {volumes: [{nfs: {readOnly: false}}]}", "spec: {volumes: [{name: v}]}",
			"spec.volumes[v].nfs.readOnly is not set, expected false"},
		{"Pod", "metadata: {labels: {matches: a.}}", "metadata: {labels: {matches: ab}}",
			"metadata.labels.matches is ab, expected a."},
		{"Role", "rules: [{verbs: [list, get]}]", "rules: [{verbs: [get, watch]}]",
			"rules[0].verbs is [get, watch], which lacks list"},
		{"Deployment", "status: {readyReplicas: 2}", "status: {}", "status.readyReplicas is 0, expected 2"},
		{"PodDisruptionBudget", "spec: {minAvailable: {atLeast: 2}}", "spec: {minAvailable: 10%}",
			"spec.minAvailable is 10%, expected at least 2"},
		{"HTTPRoute", "rules: [{matches: [{path: {matches: ^/a}}]}]", "rules: [{matches: [{path: /ab}]}]", ""},
		{"Loaf", "rule: {matches: a.}", "rule: {matches: ab}", "rule.matches is ab, expected a."},
		{"Secret", "data: {a: YQ==}", "data: {a: Yg==}", "data.a is another value, expected YQ=="},
		{"Secret", "data: {a: YQ==}", "data: {a: YQo=}", "data.a is the right value with a newline at its end, expected YQ=="},
		{"Secret", "data: {}", "data: {a: YQ==}", "data is set, expected {}"},
	} {
		if got := differences(t, c.kind, c.expected, c.stored); got != c.want {
			t.Errorf("%s against %s: got %q, want %q", c.expected, c.stored, got, c.want)
		}
	}
}

// The reference tries every assignment of stored numbers to expected minimums.
func TestItemsMatchDistinctItems(t *testing.T) {
	var assignable func(minimums, numbers []int) bool
	assignable = func(minimums, numbers []int) bool {
		for i, n := range numbers {
			if len(minimums) > 0 && n >= minimums[0] && assignable(minimums[1:], slices.Delete(slices.Clone(numbers), i, i+1)) {
				return true
			}
		}
		return len(minimums) == 0
	}
	r := rand.New(rand.NewPCG(1, 2))
	list := func(format string) (numbers []int, text string) {
		for range 1 + r.IntN(5) {
			n := r.IntN(6)
			numbers = append(numbers, n)
			text += fmt.Sprintf(format, n)
		}
		return numbers, "sizes: [" + text + "]"
	}
	for range 300 {
		minimums, expected := list("{atLeast: %d},")
		numbers, stored := list("%d,")
		if got := differences(t, "Loaf", expected, stored); (got == "") != assignable(minimums, numbers) {
			t.Errorf("%s against %s: got %q", expected, stored, got)
		}
	}
}
