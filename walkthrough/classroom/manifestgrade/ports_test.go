package manifestgrade_test

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"kuberow/internal/model/imagemodel"
)

func TestDescribedImageWithAnotherPort(t *testing.T) {
	l := labOf(t, "kubectl run client --image=busybox:1.37 -- sleep infinity", `
manifests: true
images: [{name: ada/shop, ports: [8080]}]
steps: [{name: get, run: kubectl exec client -- wget -qO- -T 5 web}]
`, `SELECT 'responds' AS criterion, 1 AS points, status = 0 AS passed FROM lab_steps WHERE name = 'get'`)
	app := func(targetPort int, fields string) tree {
		return tree{"app.yaml": fmt.Sprintf(`
{apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {PORT: "9000"}}
---
{apiVersion: v1, kind: Service, metadata: {name: web}, spec: {selector: {a: b}, ports: [{port: 80, targetPort: %d}]}}
---
{apiVersion: v1, kind: Pod, metadata: {name: web, labels: {a: b}},
  spec: {containers: [{name: c, image: ada/shop, %s}]}}`, targetPort, fields)}
	}
	const (
		env      = `env: [{name: PORT, value: "9000"}], `
		envFrom  = `envFrom: [{configMapRef: {name: settings}}], `
		declared = `ports: [{containerPort: 8080}], `
		stated   = "listens on port 8080"
	)
	expectGrades(t, l, map[string]gradeCase{
		"literal":             {app(9000, `command: [gunicorn, --bind, ":9000"]`), "+?", "placeholder"},
		"expanded":            {app(9000, env+`command: [gunicorn, --bind, ":$(PORT)"]`), "+?", "placeholder"},
		"in a shell":          {app(9000, envFrom+declared+`command: [sh, -c, "shop -p $PORT"]`), "+?", "placeholder"},
		"read by the program": {app(9000, envFrom+`args: [serve]`), "+?", "placeholder"},
		"declared otherwise":  {app(9000, env+declared+`args: [serve]`), "-", stated},
		"a Service's port":    {app(80, `command: [shop]`), "-", stated}, // it is in WEB_SERVICE_PORT
		"no command":          {app(9000, env), "-", stated},
	})
}

func TestFeedbackForADescribedImage(t *testing.T) {
	l := labOf(t, "kubectl run client --image=busybox:1.37 -- sleep infinity", `
manifests: true
images: [{name: ada/shop, ports: [8123], paths: {/: {body: Open}, /*: {status: 404}}}]
steps: [{name: get, run: kubectl exec client -- wget -qO- -T 5 web:80}]
`, `SELECT 'responds' AS criterion, 1 AS points, output = 'Open' AS passed FROM lab_steps WHERE name = 'get'`)
	app := func(port int, fields string) tree {
		return tree{"app.yaml": fmt.Sprintf(`
{apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {selector: {matchLabels: {a: b}}, template: {
  metadata: {labels: {a: b}}, spec: {containers: [{name: c, image: ada/shop, ports: [{name: http, containerPort: %d}],
  %s}]}}}}
---
{apiVersion: v1, kind: Service, metadata: {name: web}, spec: {selector: {a: b}, ports: [{port: 80, targetPort: http}]}}
`, port, fields)}
	}
	const prepare = `command: [sh, -c, "until nslookup web.default.svc.cluster.local; do sleep 1; done; exec shop"], `
	const fact = "8050, but ada/shop listens on port 8123."
	expectGrades(t, l, map[string]gradeCase{
		"another port": {app(8050, ""), "-", "port 8050 was refused, because this image listens on port 8123"},
		"liveness":     {app(8050, "livenessProbe: {httpGet: {port: http}}"), "-", "livenessProbe is " + fact},
		"readiness":    {app(8123, "readinessProbe: {tcpSocket: {port: 8050}}"), "-", "readinessProbe is " + fact},
		"prepared":     {app(8123, prepare+"livenessProbe: {httpGet: {port: http}}"), "+", "not run: ada/shop"},
		"prepared, and a wrong path": {
			app(8123, prepare+"readinessProbe: {httpGet: {port: http, path: /up}}"), "-", "status 404",
		},
		"prepared, and another port": {app(8050, prepare), "-?", "listens on port 8123"},
		"never started": {app(8123, "command: [sleep, infinity], readinessProbe: {tcpSocket: {port: 8123}}"),
			"-", "has not started the server"},
		"prepared, and a probe of another port": {
			app(8123, prepare+"readinessProbe: {tcpSocket: {port: 8050}}"), "-", "readinessProbe is " + fact,
		},
	})
}

func TestFeedbackForAnIngress(t *testing.T) {
	l := labOf(t, "kubectl run client --image=busybox:1.37 -- sleep infinity", `
manifests: true
names: {ADDRESS: SELECT address FROM ingresses}
steps: [{name: get, run: "kubectl exec client -- wget -qO- -T 5 --header 'Host: shop.test' ADDRESS/home"}]
`, `SELECT 'responds' AS criterion, 1 AS points, status = 0 AS passed FROM lab_steps WHERE name = 'get'`)
	with := func(path string, edits ...string) tree {
		return tree{"app.yaml": shopAnswer(t, edits...) + `
{apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: web, namespace: shop}, spec: {rules: [{http: {
  paths: [{path: ` + path + `, pathType: Prefix, backend: {service: {name: web, port: {number: 8080}}}}]}}]}}`}
	}
	expectGrades(t, l, map[string]gradeCase{
		"no rule":    {with("/other"), "-", `404, because no Ingress rule matches host "shop.test" and path "/home"`},
		"no rewrite": {with("/home"), "-", "404, because the proxy passed it to Service shop/web with the path /home,"},
		"wrong port": {with("/", "targetPort: 80", "targetPort: 81"), "-", "502, because the proxy could not connect"},
	})
}

func TestManifestsWithADescribedImage(t *testing.T) {
	l := mustOpen(t, manifestLab)
	l.Images = imagemodel.Descriptions{
		{Name: "*/shop", Ports: []int{80}, Paths: map[string]imagemodel.Response{"/": {Body: "Open for business"}}},
	}
	packed, err := l.Packed()
	must(t, err)
	file := filepath.Join(t.TempDir(), "lab.zip")
	must(t, os.WriteFile(file, packed, 0o600))
	answer := shopAnswer(t, "nginx:1.27", "ada/shop:1", "containerPort: 80", "containerPort: 81")
	h, err := mustOpen(t, file).CheckFolder(t.Context(), writeRepositories(t, map[string]string{"ada": answer}))
	must(t, err)
	if outcome(h) != "+++" {
		t.Errorf("%+v", h)
	}
}
