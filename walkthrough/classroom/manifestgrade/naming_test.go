package manifestgrade_test

import (
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"
)

func TestCriteriaKeepToANamedObject(t *testing.T) {
	l := labOf(t, "", `
manifests: true
criteria:
  - {name: mode, points: 1, as: CONFIG, expect: {kind: {anyOf: [ConfigMap, Secret]}, metadata: {labels: {mode: fast}}}}
  - {name: size, points: 1, expect: {kind: ConfigMap, metadata: {name: CONFIG}, data: {size: 3}}}
  - name: command
    points: 1
    run: kubectl get -n CONFIG.namespace CONFIG.kind/CONFIG -o "jsonpath={.metadata.name} it's {.data.size}"
    output: {matches: "^CONFIG it's 3$"}
  - {name: hidden, points: 5, hidden: true, expect: {kind: ConfigMap, metadata: {name: CONFIG}, data: {size: 4}}}
`, "")
	config := func(name, mode, size string) string {
		const format = "{apiVersion: v1, kind: ConfigMap, metadata: {name: %s, namespace: shop, labels: {mode: %s}}, " +
			"data: {size: '%s'}}\n---\n"
		return fmt.Sprintf(format, name, mode, size)
	}
	expectFeedback(t, l, map[string]gradeCase{
		"two halves": {
			tree{"a.yaml": config("a", "fast", "2") + config("b", "slow", "3")}, "+---",
			"ConfigMap shop/a differs:\n        a.yaml:1: data.size is 2, expected 3",
		},
		"equals":  {tree{"a.yaml": config("a", "fast", "4") + config("b.c", "fast", "3")}, "+++-", "b.c it's 3"},
		"closest": {tree{"a.yaml": config("a", "slow", "3")}, "-++-", "metadata.labels.mode is slow"},
		"nothing": {
			tree{"a.yaml": "{apiVersion: v1, kind: Namespace, metadata: {name: shop}}"}, "----",
			"This needs the ConfigMap or Secret that an earlier criterion did not find.",
		},
	})
}

func TestMissingObjectDoesNotHideAnother(t *testing.T) {
	l := labOf(t, "", `
manifests: true
criteria:
  - {name: login, points: 1, as: LOGIN, expect: {kind: Secret}}
  - {name: link, points: 1, as: CONFIG, expect: {kind: ConfigMap, data: {login: LOGIN}}}
  - {name: size, points: 1, expect: {kind: ConfigMap, metadata: {name: CONFIG}, data: {size: 3}}}
`, "")
	expectFeedback(t, l, map[string]gradeCase{"no Secret": {
		tree{"a.yaml": "{apiVersion: v1, kind: ConfigMap, metadata: {name: a}, data: {login: LOGIN, size: '3'}}"},
		"--+", "This needs the Secret that an earlier criterion did not find.",
	}})
}

func TestCriteriaOfTheManual(t *testing.T) {
	page, err := os.ReadFile("../../../docs/writing-labs.md")
	must(t, err)
	_, section, _ := strings.Cut(string(page), "## Writing criteria")
	settings := "manifests: true\n"
	for _, m := range regexp.MustCompile("(?s)```yaml\n(.*?)```").FindAllStringSubmatch(section, -1) {
		settings += m[1]
	}
	const app = `{apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {replicas: 2,
  selector: {matchLabels: {a: b}}, template: {metadata: {labels: {a: b}}, spec: {containers: [{name: web,
  image: "nginx:1.27", securityContext: {privileged: false}}]}}}}
---
{apiVersion: v1, kind: Service, metadata: {name: a}, spec: {ports: [{port: 80}]}}
---
{apiVersion: v1, kind: Service, metadata: {name: b}, spec: {type: NodePort, ports: [{port: 80}]}}`
	expectFeedback(t, labOf(t, "", settings, ""), map[string]gradeCase{
		"right": {tree{"a.yaml": app}, "++++", ""},
		"privileged": {
			tree{"a.yaml": strings.Replace(app, "false", "true", 1)}, "+-++", "a.yaml:2: spec.containers[web] is not allowed",
		},
	})
}
