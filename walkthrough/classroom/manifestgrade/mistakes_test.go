package manifestgrade_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"kuberow/walkthrough/classroom/internal/manifests"
)

// Each edit changes one line of a right answer, and the reference is where the changed text is.
func TestEachRejectionHasItsLine(t *testing.T) {
	const crd = `
apiVersion: example.com/v1
kind: Loaf
metadata: {name: rye}
weight: 1
---`
	_, definition, _ := strings.Cut(loafManifests, "---")
	right := shopAnswer(t) + crd + definition
	edits := []struct{ old, replacement, want string }{
		{"targetPort: 80", "targetport: 80", `"spec.ports[0].targetport"; did you mean targetPort?`},
		{"  replicas: 2", "  replicas: '2'", "spec.replicas must be an integer, not a string"},
		{"  replicas: 2", "  volumes: []", "did you mean spec.template.spec.volumes? Check the indentation."},
		{"          image: nginx:1.27", "          env: {name: A}", "env must be a list, not a map; start each item"},
		{"          image: nginx:1.27", "          resources: {limits: {cpu: 1x}}", "limits.cpu is invalid: quantities"},
		{"Open for business", "true", "must be a string, not a boolean; put it in quotes"},
		{"- port: 8080", "- port: 80800", "spec.ports[0].port: Invalid value: 80800"},
		{"targetPort: 80", "protocol: tcp", "did you mean TCP?"},
		{"kind: Deployment", "kind: Deploymnet", "did you mean Deployment?"},
		{"apiVersion: apps/v1", "apiVersion: app/v1", "did you mean apiVersion: apps/v1?"},
		{"apiVersion: apps/v1", "apiversion: apps/v1", `did you mean apiVersion by "apiversion"?`},
		{"weight: 1", "wieght: 1", `unknown field "wieght"; did you mean weight?`},
		{"  name: page", "\u00a0\u00a0name: page", "a no-break space (U+00A0)"},
		{"kind: Service", "kind:\u00a0Service", "a no-break space (U+00A0)"},
	}
	cases := map[string]gradeCase{}
	for i, e := range edits {
		before, after, _ := strings.Cut(right, e.old)
		place := fmt.Sprint("a.yaml:", strings.Count(before, "\n")+1)
		cases[fmt.Sprint(i)] = gradeCase{tree{"a.yaml": before + e.replacement + after}, place, e.want}
	}
	l := labOf(t, "", "manifests: true", `SELECT 'never' AS criterion, 1 AS points, false AS passed`)
	for name, h := range gradeCases(t, l, cases) {
		want := cases[name]
		isWanted := func(f manifests.Finding) bool {
			return f.Subject == want.outcome && strings.Contains(f.Message, want.feedback)
		}
		if rejected := findingsOf(h, manifests.Rejected); !slices.ContainsFunc(rejected, isWanted) {
			t.Errorf("got %q, want %s with %q", rejected, want.outcome, want.feedback)
		}
	}
}

func TestCriteriaNameTheFileThatDoesNotParse(t *testing.T) {
	l := labOf(t, "", `
manifests: true
criteria:
  - {name: expected, points: 1, expect: {kind: DaemonSet}}
  - {name: read, points: 1, run: kubectl get daemonset agent}
  - {name: unrelated, points: 1, expect: {kind: Service}}
`, "")
	const agent = "apiVersion: apps/v1\nkind: DaemonSet\nmetadata:\n name: agent\n  labels: {app: agent}\n"
	files := tree{"agent.yaml": agent, "web.yaml": deploymentOf("web", "nginx", "", "")}
	h := gradeCases(t, l, map[string]gradeCase{"ada": {files: files}})["ada"]
	for _, r := range h.Results {
		namesFile := strings.Contains(r.Details, "agent.yaml:5: ")
		if namesFile == (r.Criterion == "unrelated") || strings.Contains(r.Seen, "web") {
			t.Errorf("%s: %s", r.Criterion, r.Details)
		}
	}
}

func TestWhatTheLabsCommandsCauseIsNoProblem(t *testing.T) {
	l := labOf(t, "", `
manifests: true
nodes: 4
criteria:
  - name: pods never share a node
    points: 1
    run: kubectl scale deployment/web --replicas=5
    expect: {kind: Deployment, status: {readyReplicas: 4}}
`, "")
	const apart = "affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: " +
		"[{topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: web}}}]}}"
	right := deploymentOf("web", "nginx", "", apart)
	pinned := deploymentOf("web", "nginx", "", apart+", nodeSelector: {kubernetes.io/hostname: node-4}")
	expectFeedback(t, l, map[string]gradeCase{
		"right":         {tree{"a.yaml": right}, "+", "^●"},
		"another fault": {tree{"a.yaml": right + strings.Replace(webService, "app: web", "app: wbe", 1)}, "+", "wbe"},
		"revealed":      {tree{"a.yaml": pinned}, "-", "After the lab's commands: "},
	})
}
