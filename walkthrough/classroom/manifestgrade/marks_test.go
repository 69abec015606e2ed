package manifestgrade_test

import (
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"kuberow/walkthrough/classroom/internal/manifests"
)

var additionSeeds = flag.Uint64("addition-seeds", 1, "how many sets of harmless files each answer gets")

// shopWithout returns the example's answer without the object of one kind.
func shopWithout(t *testing.T, kind string, edits ...string) (text string) {
	for document := range strings.SplitAfterSeq(shopAnswer(t, edits...), "---\n") {
		if !strings.Contains(document, "kind: "+kind+"\n") {
			text += document
		}
	}
	return text
}

const deploymentTemplate = "apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: {{ .Release.Name }}\n"

func TestWorkThatWasNotAppliedLosesItsPoints(t *testing.T) {
	const all = "---"
	withSecret := shopAnswer(t, "          ports:", "          envFrom: [{secretRef: {name: db}}]\n          ports:")
	expectGrades(t, mustOpen(t, manifestLab), map[string]gradeCase{
		"ConfigMap from a script": {tree{
			"app.yaml":  shopWithout(t, "ConfigMap") + "{apiVersion: v1, kind: ConfigMap, metadata: {name: settings}}",
			"deploy.sh": "kubectl create configmap page -n shop --from-file=index.html",
		}, all, "skipped: deploy.sh"},
		"example of a Secret": {tree{
			"app.yaml":            withSecret,
			"secret.yaml.example": "apiVersion: v1\ndata:\n  A: eA==\nkind: Secret\nmetadata:\n  name: db\n",
		}, all, "secret.yaml.example"},
		"Service from a script, and no probe": {tree{
			"app.yaml":  shopWithout(t, "Service", "readinessProbe", "livenessProbe"),
			"deploy.sh": "kubectl -n shop expose deployment web --port=8080 --target-port=80",
		}, "--+", "skipped: deploy.sh"},
		"variable in a number": {tree{
			"app.yaml": shopAnswer(t, "replicas: 2", "replicas: ${N}"),
		}, all, "spec.replicas must be an integer, not a string"},
		"chart": {tree{
			"app.yaml": shopWithout(t, "Deployment"), "c/Chart.yaml": "name: c",
			"c/templates/d.yaml": deploymentTemplate,
		}, all, "c/templates/d.yaml"},
		"removed API version": {tree{
			"app.yaml": shopAnswer(t, "apps/v1", "extensions/v1beta1"),
		}, all, "extensions/v1beta1, which Kubernetes 1.16 removed; use apps/v1"},
		"remote chart": {tree{
			"app.yaml":           shopAnswer(t),
			"kustomization.yaml": "{resources: [app.yaml], helmCharts: [{name: cache, repo: 'http://127.0.0.1:1'}]}",
		}, "-?-?-?", "does not render Helm charts"},
		"archive that cannot be read": {tree{
			"app.yaml": shopWithout(t, "Service"), "more.rar": "Rar!",
		}, "+-?+", "more.rar could not be read"},
		"files of a node": {tree{
			"app.yaml": shopAnswer(t,
				"configMap:\n            name: page", "hostPath: {path: /vagrant/site}", "httpGet", "tcpSocket"),
			"site/index.html": "Open for business",
		}, "+--", ""},
	})
}

func TestMarksForPlaceholders(t *testing.T) {
	if testing.Short() {
		t.Skip("make test-all runs this")
	}
	l := labOf(t, "kubectl run client --image=busybox:1.37 -- sleep infinity", `
manifests: true
images: [{name: "*/known", ports: [80], paths: {/: {body: Open}}}]
steps:
  - {name: get, run: kubectl exec client -- wget -qO- -T 5 web.shop:8080}
  - {name: port, run: kubectl exec client -- nc -z -w 5 web.shop 8080}
  - {name: echo, run: kubectl exec client -- echo " a"}
`, `SELECT 'status' AS criterion, 1 AS points, status = 0 AS passed, '' AS seen FROM lab_steps WHERE name = 'get'
	UNION ALL SELECT 'text', 1, EXISTS (SELECT * FROM lab_steps WHERE name = 'get' AND output LIKE '%Open%'), ''
	UNION ALL SELECT 'port', 1, status = 0, '' FROM lab_steps WHERE name = 'port'
	UNION ALL SELECT 'exact', 1, output = 'a' AND raw_output = ' a' || char(10), '' FROM lab_steps WHERE name = 'echo'
	UNION ALL SELECT 'unrelated', 1, base64_decode('?') IS NOT NULL, ''`)
	with := func(edits ...string) tree { return tree{"app.yaml": shopAnswer(t, edits...)} }
	expectGrades(t, l, map[string]gradeCase{
		"unknown":   {with("nginx:1.27", "ada/shop"), "+?-?++-", "placeholder for ada/shop in Pod shop/web-"},
		"any port":  {with("nginx:1.27", "ada/shop", "- containerPort: 80", ""), "+?-?+?+-", "declares none"},
		"described": {with("nginx:1.27", "ada/known"), "++++-", ""},
	})
}

func TestMarksOnlyForWhatADoubtCanChange(t *testing.T) {
	const builder = "      initContainers: [{name: build, image: ada/build, " +
		"volumeMounts: [{name: page, mountPath: /out}]}]\n      containers:"
	const volume = "configMap:\n            name: page"
	const noSelector = "{apiVersion: v1, kind: Service, metadata: {name: web, namespace: shop}, " +
		"spec: {ports: [{port: 8080}]}}"
	expectGrades(t, mustOpen(t, manifestLab), map[string]gradeCase{
		"page that a program would write": {
			tree{"app.yaml": shopAnswer(t, "      containers:", builder, volume, "emptyDir: {}")},
			"-?-?-?", "the files of ada/build",
		},
		"page that a program would write, and one replica": {
			tree{"app.yaml": shopAnswer(t, "      containers:", builder, volume, "emptyDir: {}", "replicas: 2", "")},
			"--?-?", "the files of ada/build",
		},
		"program that did not run, and no selector": {
			tree{"app.yaml": shopWithout(t, "Service", "      containers:", builder) + noSelector}, "+?-+?", "ada/build",
		},
	})
}

func TestDescribedPortsOverrideDeclaredOnes(t *testing.T) {
	l := labOf(t, "", "{manifests: true, images: [{name: ada/shop, ports: [81]}]}",
		`SELECT 'never' AS criterion, 1 AS points, false AS passed`)
	with := func(edits ...string) string {
		return shopAnswer(t, append(edits, "nginx:1.27", "ada/shop", "port: 80\n", "port: 81\n",
			"containerPort: 80", "containerPort: 3000")...)
	}
	dir := writeRepositories(t, map[string]string{"ada": with("targetPort: 80", "targetPort: 81"), "bob": with()})
	class, err := l.Grade(t.Context(), dir, 10*time.Minute)
	must(t, err)
	if got := findingsOf(&class.Handins[0], manifests.Failing); len(got) > 0 {
		t.Errorf("the described port fails: %q", got)
	}
	expectText(t, "the feedback", class.Handins[1].Findings, "is 80, but ada/shop listens on port 81.")
	var summary strings.Builder
	class.Table(&summary)
	expectText(t, "the summary", summary.String(), "most submissions declare other ports for ada/shop\n")
}

// harmlessFiles returns a README, a starter file and a chart that the answer does not use.
func harmlessFiles(r *rand.Rand) tree {
	oneOf := func(choices ...string) string { return choices[r.IntN(len(choices))] }
	kinds := []string{"Deployment", "Service", "ConfigMap", "Secret", "Ingress", "ServiceAccount"}
	readme := "# Kubernetes homework\n"
	for range 1 + r.IntN(4) {
		readme += oneOf(
			"The Deployment `web` runs two pods in the namespace shop, behind a Service.",
			"```sh\nkubectl apply -f .\nkubectl get pods,services,configmaps -n shop\n```",
			"1. Tasks\n    1. Keep the ConfigMap `page` and the Service `web` next to the Deployment",
			"    kubectl port-forward -n shop service/web 8080",
			"Next week:\n```yaml\napiVersion: autoscaling/v2\n"+
				"kind: HorizontalPodAutoscaler\nmetadata:\n  name: web\n```",
			"`kubectl create secret generic token --from-literal=a=b` is optional.",
		) + "\n\n"
	}
	chart := oneOf("chart/", "helm/demo/", ".old/app/")
	files := tree{
		oneOf("README.md", "docs/Notes.md"): readme,
		oneOf("starter.yaml", "starter/todo.yml"): oneOf(
			"apiVersion: v1\nkind: Secret\nmetadata: {name: <YOUR SECRET>}\ndata: {token: <YOUR TOKEN>}",
			"apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: web, namespace: shop}\nspec: {replicas: <N>}",
			"apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: # TODO\n",
			"apiVersion: batch/v1\nkind: Job\nmetadata:\n  name: {{ name }}\n",
			"{apiVersion: v1, kind: ConfigMap, metadata: {name: sample}}",
		),
		chart + "Chart.yaml":  "apiVersion: v2\nname: demo\n",
		chart + "values.yaml": "service: {name: web}\nconfigMap: page\n",
	}
	for i, kind := range kinds {
		if i == 0 || r.IntN(3) > 0 {
			files[chart+"templates/"+kind+".yaml"] = strings.Replace(deploymentTemplate, "Deployment", kind, 1)
		}
	}
	return files
}

func TestHarmlessFilesChangeNoPointsOrMarks(t *testing.T) {
	if testing.Short() {
		t.Skip("make test-all runs this")
	}
	answers := map[string]gradeCase{
		"right":        {tree{"app.yaml": shopAnswer(t)}, "+++", ""},
		"two mistakes": {tree{"app.yaml": shopAnswer(t, "targetPort: 80", "", "replicas: 2", "")}, "--+", ""},
		"no Service":   {tree{"app.yaml": shopWithout(t, "Service")}, "+-+", ""},
		"no ConfigMap": {tree{"app.yaml": shopWithout(t, "ConfigMap")}, "---", ""},
		"placeholder":  {tree{"app.yaml": shopAnswer(t, "nginx:1.27", "ada/shop:1")}, "+-?-?", ""},
	}
	cases := map[string]gradeCase{}
	for name, c := range answers {
		for seed := range *additionSeeds {
			files := harmlessFiles(rand.New(rand.NewPCG(seed, uint64(len(name)))))
			maps.Copy(files, c.files)
			cases[fmt.Sprint(name, " ", seed)] = gradeCase{files, c.outcome, "skipped: "}
		}
		if *additionSeeds > 1 {
			cases[name] = c
		}
	}
	expectGrades(t, mustOpen(t, manifestLab), cases)
}
