package manifestgrade_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
)

const client = "kubectl run client --image=busybox:1.37 -- sleep infinity"

// tier returns a Deployment and its Service.
func tier(name, image string, port, containerPort int) []string {
	return []string{
		fmt.Sprintf(`{apiVersion: apps/v1, kind: Deployment, metadata: {name: %[1]s}, spec: {
  selector: {matchLabels: {app: %[1]s}}, template: {metadata: {labels: {app: %[1]s}},
    spec: {containers: [{name: main, image: %s, ports: [{containerPort: %d}]}]}}}}`, name, image, containerPort),
		fmt.Sprintf(`{apiVersion: v1, kind: Service, metadata: {name: %[1]s},
  spec: {selector: {app: %[1]s}, ports: [{port: %d, targetPort: %d}]}}`, name, port, containerPort),
	}
}

func oneFile(documents ...string) string { return strings.Join(documents, "\n---\n") }

const freeLab = `
manifests: true
nodes: 1
images:
  - {name: "*/front", declaredPorts: true, paths: {/: {body: front}}}
  - {name: "*/back", declaredPorts: true, paths: {/: {body: back}}}
criteria:
  - {name: front, points: 1, as: FRONT, expect: {kind: Service, metadata: {name: {matches: front}}}}
  - {name: back, points: 1, as: BACK, expect: {kind: Service, metadata: {name: {matches: back}}}}
  - name: app
    points: 1
    as: APP
    expect: {kind: Deployment, spec: {template: {spec: {containers: [{image: {matches: back}}]}}}}
  - {name: target, points: 1, expect: {kind: Service, metadata: {name: BACK}, spec: {ports: [{targetPort: APP.port}]}}}
  - {name: front responds, points: 1, run: kubectl exec client -- nc -z -w 3 FRONT FRONT.port}
  - {name: back responds, points: 1, run: kubectl exec client -- wget -qO- -T 3 BACK:BACK.port, output: back}
`

func TestFreeNamesPortsAndLayoutsKeepEveryPoint(t *testing.T) {
	cases := map[string]gradeCase{}
	for seed := range 4 * *additionSeeds {
		r := rand.New(rand.NewPCG(seed, 151))
		word := func() string { return string(rune('a'+r.IntN(26))) + fmt.Sprint(r.IntN(100)) }
		port := func() int { return 1 + r.IntN(65535) }
		documents := append(tier(word()+"-front", word()+"/front", port(), port()),
			tier(word()+"back", word()+"/back", port(), port())...)
		files := tree{}
		for _, i := range r.Perm(len(documents)) {
			files[[]string{"all.yaml", "k8s/" + word() + ".yml", "a/b/c.yaml"}[r.IntN(3)]] += documents[i] + "\n---\n"
		}
		cases[fmt.Sprint("seed ", seed)] = gradeCase{files, "++++++", ""}
	}
	wrongTarget := strings.Replace(oneFile(tier("back", "a/back", 1, 2)...), "targetPort: 2", "targetPort: 3", 1)
	// Whichever word comes first, it does not take the other's Service.
	cases["only a backend"] = gradeCase{tree{"a.yaml": oneFile(tier("back", "a/back", 1, 2)...)}, "-+++-+", ""}
	cases["only a frontend"] = gradeCase{tree{"a.yaml": oneFile(tier("front", "a/back", 1, 2)...)}, "+-+-+-", ""}
	cases["wrong target"] = gradeCase{tree{"a.yaml": wrongTarget}, "-++---", "the ports that its container declares"}
	expectGrades(t, labOf(t, client, freeLab, ""), cases)
}

func TestOnlyAPolicyBlocks(t *testing.T) {
	l := labOf(t, client, `
manifests: true
nodes: 1
criteria: [{name: blocked, points: 1, run: kubectl exec client -- wget -qO- -T 3 web, blocked: true}]`, "")
	with := func(port int, direction string) tree {
		policy := "{apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {name: deny}, " +
			"spec: {podSelector: {}, policyTypes: [" + direction + "]}}"
		if direction == "" {
			policy = ""
		}
		return tree{"a.yaml": oneFile(append(tier("web", "nginx", port, 80), policy)...)}
	}
	closed := tree{"a.yaml": strings.Replace(with(80, "Ingress")["a.yaml"], "targetPort: 80", "targetPort: 81", 1)}
	handins := gradeCases(t, l, map[string]gradeCase{
		"wrong target": {files: closed},
		"ingress":      {files: with(80, "Ingress")}, "egress": {files: with(80, "Egress")}, "open": {files: with(80, "")},
		"wrong port": {files: with(8080, "Ingress")}, "no Service": {files: tree{"a.yaml": tier("web", "nginx", 80, 80)[0]}},
	})
	for student, want := range map[string]string{
		"ingress": "+", "egress": "+", "open": "-", "wrong port": "-", "wrong target": "-", "no Service": "-",
	} {
		if got := outcome(handins[student]); got != want {
			t.Errorf("%s: got %s, want %s: %+v", student, got, want, handins[student].Results)
		}
	}
	expectText(t, "the feedback", handins["wrong port"].Results[0].Details, "8080")
}

func TestStepsOfAnAssignmentAreNotMixed(t *testing.T) {
	step := func(label string) string {
		return strings.ReplaceAll(oneFile(tier("web", "nginx", 80, 80)...), "app: web", "app: "+label)
	}
	const responds = `points: 1, run: kubectl exec client -- wget -qO- -T 3 web, output: nginx`
	expectGrades(t, labOf(t, client, "{manifests: true, nodes: 1, criteria: [{name: a, "+responds+"}]}", ""),
		map[string]gradeCase{
			"two files": {tree{"1.yaml": step("a"), "2.yaml": step("b")}, "+", ""},
			"one file":  {tree{"all.yaml": oneFile(step("a"), step("b"))}, "+", ""},
		})
	expectGrades(t, labOf(t, client, `
manifests: true
nodes: 1
parts: [{name: one, files: [Step-1]}, {name: two, files: ["*2.yaml"]}]
criteria:
  - {name: b, part: two, points: 1, expect: {kind: Service, spec: {selector: {app: b}}}}
  - {name: a, part: one, points: 1, expect: {kind: Service, spec: {selector: {app: a}}}}
  - {name: responds, part: two, `+responds+"}", ""), map[string]gradeCase{
		"both":       {tree{"x/step-1/a.yaml": step("a"), "2.yaml": step("b"), "3.yaml": step("c")}, "+++", "skipped: 3.yaml: not"},
		"only first": {tree{"step-1/a.yaml": step("a")}, "-+-", "part two: It has no manifests"},
	})
}

func TestAProgramThatDidNotRunWithholdsOnlyWhatReachesIt(t *testing.T) {
	l := labOf(t, client, `
manifests: true
nodes: 1
criteria:
  - {name: web, points: 1, run: kubectl exec client -- wget -qO- -T 3 web, output: Welcome}
  - {name: ingress, points: 1, run: kubectl exec client -- wget -qO- -T 3 10.96.0.9, output: Welcome}
  - {name: secure, points: 1, expect: {kind: Pod, spec: {securityContext: {present: true}}}}`, "")
	site := func(probe string) tree {
		const mount = "volumeMounts: [{name: site, mountPath: /usr/share/nginx/html}]"
		return tree{"a.yaml": deploymentOf("web", "nginx", mount+probe, "volumes: [{name: site, emptyDir: {}}], "+
			"initContainers: [{name: build, image: ada/build, "+mount+"}]") + webService}
	}
	expectGrades(t, l, map[string]gradeCase{
		"reached":     {site(""), "-?--", "the files of ada/build"},
		"never ready": {site(", readinessProbe: {httpGet: {port: 80}}"), "-?--", "the files of ada/build"},
	})
}

func TestAVariableChoosesThePort(t *testing.T) {
	l := labOf(t, "", `
manifests: true
nodes: 1
images: [{name: tool, portVariables: {HTTP_PORT: 80}, paths: {/: {body: tool}}}]
criteria: [{name: a, points: 1, run: kubectl exec web -c client -- wget -qO- localhost:1180, output: tool}]`, "")
	with := func(env string) tree {
		return tree{"a.yaml": `{apiVersion: v1, kind: ConfigMap, metadata: {name: env}, data: {HTTP_PORT: "1180"}}
---
{apiVersion: v1, kind: Pod, metadata: {name: web}, spec: {containers: [
  {name: client, image: busybox, command: [sleep, infinity]}, {name: tool, image: tool, ` + env + "}]}}"}
	}
	expectGrades(t, l, map[string]gradeCase{
		"set":     {with("envFrom: [{configMapRef: {name: env}}]"), "+", ""},
		"default": {with("ports: [{containerPort: 1180}]"), "-", "takes its ports from HTTP_PORT"},
	})
}

func TestFeedbackFindsPodsInAnotherNamespace(t *testing.T) {
	l := labOf(t, "", "{manifests: true, nodes: 1, criteria: [{name: a, points: 1, expect: {kind: Service}}]}", "")
	elsewhere := strings.Replace(oneFile(tier("web", "nginx", 80, 80)...), "{name: web}", "{name: web, namespace: shop}", 1)
	expectGrades(t, l, map[string]gradeCase{"ada": {tree{"a.yaml": elsewhere}, "+", "Such pods are in shop."}})
}
