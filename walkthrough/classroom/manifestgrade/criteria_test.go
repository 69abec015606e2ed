package manifestgrade_test

import (
	"fmt"
	"strings"
	"testing"

	"kuberow/walkthrough/classroom/lab"
)

// printed returns the feedback that a student reads.
func printed(h *lab.Handin) string {
	var out strings.Builder
	h.One(&out)
	return out.String()
}

// expectFeedback is expectGrades for the printed feedback, whose start is written as ^.
func expectFeedback(t *testing.T, l *lab.Lab, cases map[string]gradeCase) {
	t.Helper()
	for name, h := range gradeCases(t, l, cases) {
		want := cases[name]
		if outcome(h) != want.outcome || !strings.Contains("^"+printed(h), want.feedback) {
			t.Errorf("%s: got %s, want %s with %q\n%s", name, outcome(h), want.outcome, want.feedback, printed(h))
		}
	}
}

func TestCriteriaShowTheClosestObject(t *testing.T) {
	l := labOf(t, "kubectl create configmap given --from-literal=mode=fast", `
manifests: true
steps: [{run: kubectl create configmap later --from-literal=mode=fast}]
criteria:
  - {name: named, points: 1, expect: {kind: ConfigMap, metadata: {name: settings}, data: {size: 80}}}
  - {name: any, points: 1, expect: {kind: ConfigMap, data: {mode: fast}}}
`, "")
	with := func(kind, metadata, data string) tree {
		const format = "apiVersion: v1\nkind: %s\nmetadata:\n  %s\ndata:\n  %s\n"
		return tree{"k8s/a.yaml": fmt.Sprintf(format, kind, metadata, data)}
	}
	expectFeedback(t, l, map[string]gradeCase{
		"right": {with("ConfigMap", "name: settings", "{size: '80', mode: fast}"), "++", "ConfigMap default/settings"},
		"value": {with("ConfigMap", "name: settings", "size: '8'"), "--", "k8s/a.yaml:6: data.size is 8, expected 80"},
		"namespace": {
			with("ConfigMap", "name: settings\n  namespace: shop", "{size: '80', mode: fast}"), "-+",
			"a.yaml:5: metadata.namespace is shop, expected default",
		},
		"name": {
			with("ConfigMap", "name: setings", "size: '80'"), "--",
			"There is no ConfigMap default/settings. The closest is ConfigMap default/setings:",
		},
		"kind":     {with("Secret", "name: settings", "{}"), "--", "but there is Secret default/settings"},
		"rejected": {with("ConfigMap", "name: settings", "size: 80"), "--", "ConfigMap default/settings was rejected"},
		"changed":  {with("ConfigMap", "name: given", "other: a"), "-+", "ConfigMap default/given"},
	})
}

func TestCriteriaTellAManifestFromWhatTheClusterAdds(t *testing.T) {
	l := labOf(t, "kubectl create namespace given", `
manifests: true
criteria:
  - {name: own, points: 1, expect: {kind: Namespace, metadata: {name: shop}}}
  - {name: given, points: 1, expect: {kind: Namespace, metadata: {name: given}}}
  - {name: type, points: 1, expect: {kind: Service, spec: {type: NodePort}}}
`, "")
	const namespace = "{apiVersion: v1, kind: Namespace, metadata: {name: shop}}"
	const service = "apiVersion: v1\nkind: Service\nmetadata: {name: web, namespace: shop}\nspec:\n  ports: [{port: 80}]\n"
	const wrongType = "spec.type is ClusterIP, expected NodePort"
	expectFeedback(t, l, map[string]gradeCase{
		"assumed": {tree{"a.yaml": service}, "-+-", "There is no Namespace shop."},
		"default": {
			tree{"a.yaml": service, "b.yaml": namespace}, "++-", "a.yaml:4: " + wrongType + " (the manifest does not set it)",
		},
		"merged": {tree{"a.yaml": service + "  <<: {type: ClusterIP}"}, "-+-", "a.yaml:6: " + wrongType + "\n"},
	})
}

const (
	pageManifest  = "{apiVersion: v1, kind: ConfigMap, metadata: {name: page}}\n"
	loginManifest = "{apiVersion: v1, kind: Secret, metadata: {name: login}}\n"
)

func TestCriteriaRunCommands(t *testing.T) {
	l := labOf(t, "", `
manifests: true
criteria:
  - {name: before, points: 1, expect: {kind: ConfigMap, metadata: {name: page}}}
  - {name: list, points: 1, run: [kubectl get secret login, kubectl delete configmap page], output: deleted}
  - {name: denied, points: 1, run: kubectl auth can-i get pods --as ada, fails: true, output: no}
`, `SELECT 'query' AS criterion, 1 AS points,
	NOT EXISTS (SELECT * FROM configmaps WHERE name = 'page') AND NOT EXISTS (SELECT * FROM lab_steps) AS passed`)
	const binding = "{apiVersion: rbac.authorization.k8s.io/v1, kind: RoleBinding, metadata: {name: ada}, " +
		"subjects: [{kind: User, name: ada}], roleRef: {kind: ClusterRole, name: view}}"
	expectFeedback(t, l, map[string]gradeCase{
		"right": {tree{"a.yaml": pageManifest, "b.yaml": loginManifest}, "++++", "4 of 4"},
		"first": {
			tree{"a.yaml": pageManifest}, "+-++",
			"`kubectl get secret login` failed with status 1:\n        Error from server (NotFound)",
		},
		"allowed": {tree{"a.yaml": pageManifest, "b.yaml": binding}, "+--+",
			"should fail:\n        yes\n        b.yaml:1: RoleBinding default/ada gives this user ClusterRole view"},
	})
}

func TestLabTestChecksCustomKinds(t *testing.T) {
	answer := strings.Replace(loafManifests, "heavy", "2", 1)
	for expect, want := range map[string]string{
		"{kind: Loaf, weight: {atLeast: 1}}":                "shop passed",
		"{kind: Loaf, wieght: null}":                        "FAILED: lab.yaml: line 3: unknown field wieght",
		"{kind: Loaf, weight: '2'}":                         `FAILED: lab.yaml: line 3: weight must be an integer, not "2"`,
		"{kind: Lofa, apiVersion: example.com/v1}":          "FAILED: lab.yaml: line 3: Lofa is not built in",
		"{kind: Loaf, metadata: {name: rye}, weight: null}": "a.yaml:2: weight is 2, expected it to be absent",
	} {
		settings := "manifests: true\nright: [answers/a]\ncriteria: [{name: a, points: 1, expect: " + expect + "}]"
		l := labWith(t, tree{"lab.yaml": settings, "answers/a/a.yaml": answer})
		var out strings.Builder
		err := l.Try(t.Context(), "", &out)
		expectText(t, expect, fmt.Sprint(&out, err), want)
	}
}

func TestMistakeAboutTheLabsOwnKindGivesNoScore(t *testing.T) {
	loaf, crd, _ := strings.Cut(strings.Replace(loafManifests, "heavy", "2", 1), "---")
	const settings = "{manifests: true, criteria: [{name: a, points: 1, expect: {kind: Loaf, size: 2}}]}"
	l := labWith(t, tree{"lab.yaml": settings, "setup.yaml": crd})
	expectFeedback(t, l, map[string]gradeCase{
		"ada": {tree{"a.yaml": loaf}, "", "the checker failed: lab.yaml: line 1: unknown field size"},
	})
}
