package criteria

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"kuberow/walkthrough/classroom/internal/manifests"
)

// clusterOf returns a cluster in which the student wrote every object.
func clusterOf(t *testing.T, documents ...string) *cluster {
	t.Helper()
	c := &cluster{}
	for _, document := range documents {
		var head struct {
			Kind, APIVersion string
			Metadata         struct{ Name, Namespace string }
		}
		text, err := yaml.YAMLToJSON([]byte(document))
		if err == nil {
			err = json.Unmarshal(text, &head)
		}
		if err != nil {
			t.Fatal(err)
		}
		group, _, _ := strings.Cut(head.APIVersion, "/")
		c.objects = append(c.objects, &Object{
			Kind: head.Kind, Group: group, Namespace: head.Metadata.Namespace, Name: head.Metadata.Name,
			isOwn: true, text: string(text),
		})
	}
	return c
}

func (c *cluster) judge(t *testing.T, condition *Condition) (ok bool, seen string) {
	t.Helper()
	outcomes, err := judge{cluster: c, replace: func(text string) string { return text }}.condition(condition)
	if err != nil {
		t.Fatal(err)
	}
	var parts []Observation
	for _, o := range outcomes {
		parts = append(parts, o.Observation(func(*Object, Difference) manifests.Location { return manifests.Location{} }))
	}
	ok, seen, _ = Combine(parts...)
	return ok, seen
}

// conditionOf returns a condition as a student gets it, after packing.
func conditionOf(t *testing.T, expect string) *Condition {
	t.Helper()
	parsed, err := parse(head+"    expect: "+expect, true)
	if err != nil {
		t.Fatalf("%s: %v", expect, err)
	}
	packed, err := yaml.Marshal(map[string]any{"criteria": parsed})
	if err == nil {
		parsed, err = parse(string(packed), true)
	}
	if err != nil {
		t.Fatalf("%s: %v", packed, err)
	}
	return parsed[0].Expect
}

func podWith(containers string) string { return "{kind: Pod, spec: {containers: " + containers + "}}" }

func TestFeedbackShowsWhatWasFound(t *testing.T) {
	long := strings.Repeat("x", 300)
	c := clusterOf(t,
		`{kind: Pod, metadata: {name: a, namespace: default}, spec: {restartPolicy: Always, containers: [
			{name: app, image: nginx, args: [sh, `+long+`1]}, {name: side, securityContext: {privileged: true}}]}}`,
		`{kind: Pod, metadata: {name: b, namespace: default, finalizers: [`+long+`1]}, spec: {restartPolicy: Never,
			containers: [{name: x, securityContext: {privileged: true}}]}}`,
		`{kind: ConfigMap, metadata: {name: c, namespace: default},
			data: {unit: Mi, huge: "1e-999999999", long: `+long+`1}}`,
		`{kind: Secret, metadata: {name: s, namespace: default}, data: {a: c2VjcmV0}}`)
	end := "…" + long[:30]
	for expect, want := range map[string]string{
		podWith("[{name: app, image: {anyOf: [httpd, {matches: ^caddy}]}}]"): "is nginx, expected httpd or a match for",
		podWith("[{name: app, anyOf: [{tty: true}, {stdin: true}]}]"):        "true (in the closest of 2 accepted forms)",
		podWith("{none: {securityContext: {privileged: true}}}"):             "spec.containers[side] is not allowed",
		podWith("{every: {image: {present: true}}}"):                         "spec.containers[side].image is not set",
		podWith("{count: 3}"):                                  "[app, side], in which the number of items is 2, expected 3",
		podWith("[{name: app, args: [sh, " + long + "2]}]"):    "[…, " + end + "1], expected […, " + end + "2]",
		"{kind: Pod, spec: {volumes: {every: {name: v}}}}":     "spec.volumes has no items, expected at least one",
		"{every: {kind: Pod, spec: {restartPolicy: Always}}}":  "Pod default/b differs: spec.restartPolicy is Never",
		"{every: {kind: Service}}":                             "Your work has no Service.",
		"{none: {kind: Pod, spec: {restartPolicy: Never}}}":    "Pod default/b is not allowed: it is {kind: Pod",
		"{count: 1, of: {kind: Pod}}":                          "is 2 (Pod default/a, Pod default/b), expected 1.",
		"{count: 2, of: {kind: Pod, metadata: {name: a}}}":     "is 1 (Pod default/a), expected 2.",
		"{kind: {anyOf: [Deployment, Job]}}":                   "has no Deployment or Job, but there is Pod default/a.",
		"{anyOf: [[{kind: Role}], {none: {kind: ConfigMap}}]}": "no Role.; Alternative 2 of 2: ConfigMap default/c is not",
		"{kind: ConfigMap, data: {unit: {atMost: 512Mi}}}":     "data.unit is Mi, expected at most 512Mi",
		"{kind: ConfigMap, data: {huge: {atMost: 1}}}":         "an exponent of three digits",
		"{kind: ConfigMap, data: {huge: '2e-999999999'}}":      "data.huge is 1e-999999999, expected 2e-999999999",
		"{kind: ConfigMap, data: {long: " + long + "2}}":       "data.long is " + end + "1, expected " + end + "2",
		"{kind: Secret, data: {a: {anyOf: [YQ==, Yg==]}}}":     "data.a is set, expected YQ== or Yg==",
		"{kind: Secret, anyOf: [null]}":                        "is set, expected it to be absent",

		"{kind: Pod, metadata: {name: b, finalizers: [" + long + "2]}}": "has " + end + "1, but lacks " + end + "2",
	} {
		if ok, seen := c.judge(t, conditionOf(t, expect)); ok || !strings.Contains(seen, want) {
			t.Errorf("%s:\n got %t, %s\nwant %s", expect, ok, seen, want)
		}
	}
}

func TestFeedbackComparesTheItemWithTheKey(t *testing.T) {
	c := clusterOf(t,
		`{kind: Pod, metadata: {name: a}, status: {conditions: [
			{type: PodReadyToStartContainers, status: "True"}, {type: Ready, status: "False"}]}}`,
		`{kind: Service, metadata: {name: a}, spec: {ports: [{port: 80, targetPort: 1}, {port: 81, targetPort: 2}]}}`,
		`{kind: CustomResourceDefinition, apiVersion: apiextensions.k8s.io/v1, metadata: {name: loaves.example.com},
			spec: {group: example.com, scope: Cluster, names: {kind: Loaf}, versions: [{storage: true, schema: {
				openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true, properties: {
					slices: {type: array, x-kubernetes-list-map-keys: [id]}}}}}]}}`,
		`{kind: Loaf, apiVersion: example.com/v1, metadata: {name: a}, slices: [{id: a, size: 1}, {id: b, size: 2}],
			free: [{type: a, size: 1}, {type: b, size: 2}]}`)
	for expect, want := range map[string]string{
		`{kind: Pod, status: {conditions: [{type: Ready, status: "True"}]}}`: "conditions[Ready].status is False, expected",
		`{kind: Pod, status: {conditions: [{type: Other, status: "True"}]}}`: "Containers, Ready], which lacks",

		"{kind: Service, spec: {ports: [{port: 81, targetPort: 1}]}}": "spec.ports[1].targetPort is 2, expected 1",
		"{kind: Loaf, slices: [{id: b, size: 1}]}":                    "slices[1].size is 2, expected 1",
		"{kind: Loaf, free: [{type: b, size: 1}]}":                    "free[1].size is 2, expected 1",
	} {
		if ok, seen := c.judge(t, conditionOf(t, expect)); ok || !strings.Contains(seen, want) {
			t.Errorf("%s:\n got %t, %s\nwant %s", expect, ok, seen, want)
		}
	}
}

func TestPassedNoneReadsAsASuccess(t *testing.T) {
	ok, seen := clusterOf(t).judge(t, conditionOf(t, "{none: {kind: Pod}}"))
	if !ok || seen != "As required, no Pod matches." {
		t.Errorf("got %t, %s", ok, seen)
	}
}

func TestFieldsKeepTheNamesOfOperators(t *testing.T) {
	c := clusterOf(t,
		`{kind: ConfigMap, metadata: {name: a}, data: {anyOf: a, every: b, none: c, count: "2", of: d}}`,
		`{kind: Event, metadata: {name: a}, count: 3}`,
		`{kind: CustomResourceDefinition, apiVersion: apiextensions.k8s.io/v1, metadata: {name: loaves.example.com},
			spec: {group: example.com, scope: Cluster, names: {kind: Loaf}, versions: [{storage: true, schema: {
				openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true, properties: {
					sizes: {type: array, items: {type: integer}},
					rule: {type: object, properties: {count: {type: integer}, anyOf: {type: array}}}}}}}]}}`,
		`{kind: Loaf, apiVersion: example.com/v1, metadata: {name: a}, sizes: [1, 2], rule: {count: 1, anyOf: [a, b]},
			anyOf: [a], free: {every: 5m, anyOf: [a]}, list: [a], word: a}`)
	for expect, want := range map[string]bool{
		"{kind: ConfigMap, data: {anyOf: a}}":                      true,
		"{kind: ConfigMap, data: {anyOf: [{every: x}, {of: d}]}}":  true,
		"{kind: ConfigMap, data: {every: b, none: c, count: 2}}":   true,
		"{kind: ConfigMap, data: {count: 5}}":                      false,
		"{kind: Event, count: 3}":                                  true,
		"{kind: Event, count: 1}":                                  false,
		"{kind: Loaf, rule: {count: 1, anyOf: [b, a]}}":            true,
		"{kind: Loaf, rule: {anyOf: [a, c]}}":                      false,
		"{kind: Loaf, anyOf: [a], free: {every: 5m, anyOf: [a]}}":  true,
		"{kind: Loaf, absent: {count: 0}}":                         false,
		"{kind: Loaf, list: {none: b}}":                            false,
		"{kind: Loaf, word: {anyOf: [a]}}":                         false,
		"{kind: Loaf, sizes: {count: 2, every: {anyOf: [1, 2]}}}":  true,
		"{kind: Loaf, sizes: {none: {atLeast: 2}}}":                false,
		"{kind: Loaf, metadata: {name: {anyOf: [a, b]}}, word: a}": true,
	} {
		if ok, seen := c.judge(t, conditionOf(t, expect)); ok != want {
			t.Errorf("%s: got %t, %s", expect, ok, seen)
		}
	}
}

func TestMistakesInOperatorsHaveTheirLine(t *testing.T) {
	const giver = "expect: {kind: Pod}\n    as: APP\n"
	for _, c := range [][2]string{
		{"expect:\n      - kind: Pod\n      - kind: Pdo\n        apiVersion: v1", "6: v1 has no kind Pdo"},
		{"expect:\n      anyOf:\n        - kind: Pod\n        - {kind: Pod, spek: {}}", "7: unknown field spek"},
		{"expect: {anyOf: []}", "4: anyOf must be a list"},
		{"expect: {anyOf: [{kind: Pod}], spec: {}}", "4: expect must be part of an object"},
		{"expect: {kind: [Pod, Job]}", "4: kind must be the name of a kind, or {anyOf"},
		{"expect: {kind: {anyOf: [Pod, Job]}, spec: {containers: []}}", "4: unknown field spec.containers"},
		{"expect: {kind: Pod, spec: {anyof: []}}", "4: unknown field spec.anyof; did you mean anyOf?"},
		{"expect: {kind: Pod, count: 2}", "4: unknown field count; it can only stand in place of a list, or around"},
		{"expect: {count: 2}", "4: write {every: OBJECT}"},
		{"expect: {none: [{kind: Pod}]}", "4: none must be followed by one object"},
		{"expect:\n      of: {kind: Pod}\n      count: -1", "6: count must be a whole number"},
		{"expect: {of: {kind: Pod}, count: {atLeast: 2, atMost: 1}}", "4: count cannot be at least 2"},
		{"expect: {kind: Service, spec: {type: {anyOf: [ClusterIP, Nodeport]}}}", "4: spec.type is never Nodeport"},
		{"expect: {kind: Secret, anyOf: [{stringData: {a: b}}]}", "4: stringData is never stored"},
		{"expect: " + podWith("{every: {imagee: a}}"), "4: unknown field spec.containers[0].imagee"},
		{"expect: " + podWith("{none: [{name: a}]}"), "4: none must be followed by one item"},
		{"expect: " + podWith("{of: {name: a}}"), "4: of requires count"},
		{"expect: " + podWith("{all: {name: a}}"), "4: spec.containers must be a list, or the operators every"},
		{"expect: " + podWith("[{resources: {limits: {cpu: {atMost: Mi}}}}]"), "4: spec.containers[0].resources"},
		{"run: a\n    output:\n      matches: (", "6: output: error parsing"},
		{"run: a\n    output: {atLeast: 1}", "5: output must be text or {matches"},
		{"expect: {kind: Pod}\n    as: app", "5: as must be a word in capitals"},
		{"run: a\n    as: APP", "5: as requires an expect for one object"},
		{"expect: {every: {kind: Pod}}\n    as: APP", "5: as requires an expect for one object"},
		{giver + "    run: kubectl logs APP", "6: APP can only be used after"},
		{giver + "  - {name: b, points: 1, as: APP, expect: {kind: Job}}", "6: two criteria name their object APP"},
		{giver + "    hidden: true\n  - {name: b, points: 1, run: a APP-0}", "7: APP comes from a hidden criterion"},
	} {
		if _, err := parse(head+"    "+c[0], true); !strings.Contains(fmt.Sprint(err), "line "+c[1]) {
			t.Errorf("%s:\n got %v\nwant line %s", c[0], err, c[1])
		}
	}
}

func TestLimitsOfCriteria(t *testing.T) {
	nested := func(n int) string { return strings.Repeat("[", n) + "a" + strings.Repeat("]", n) }
	for _, c := range []struct {
		limit int
		with  func(n int) string
		want  string
	}{
		{100, func(n int) string { return "expect: {kind: Loaf, a: " + nested(n-2) + "}" }, "100 levels"},
		{5000, func(n int) string { return "run: [" + strings.Repeat("a,", n-4) + "]" }, "5000 values"},
		{64 << 10, func(n int) string { return "run: " + strings.Repeat("a", n) }, "64 KiB"},
		{1000, func(n int) string { return "expect: {kind: Loaf, " + strings.Repeat("a", n) + ": 1}" }, "1000 bytes"},
		{20, func(n int) string { return "expect: {kind: {anyOf: [" + strings.Repeat("Pod,", n) + "]}}" }, "20 kinds"},
		{999, func(n int) string { return fmt.Sprintf("expect: {kind: Event, count: {atLeast: 1e%d}}", n) }, "exponent"},
		{10_000, func(n int) string {
			lines := []string{"run: a"}
			for i := range n - 1 {
				lines = append(lines, fmt.Sprintf("  - {name: c%d, points: 1, run: a}", i))
			}
			return strings.Join(lines, "\n")
		}, "10000 criteria"},
	} {
		if _, err := parse(head+"    "+c.with(c.limit), true); err != nil {
			t.Errorf("at the limit of %s: %v", c.want, err)
		}
		_, err := parse(head+"    "+c.with(c.limit+1), true)
		if got := fmt.Sprint(err); !strings.HasPrefix(got, "line ") || !strings.Contains(got, c.want) {
			t.Errorf("past the limit of %s: %v", c.want, err)
		}
	}
}
