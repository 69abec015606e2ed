//go:build linux

package releasebench

import (
	"errors"
	"fmt"
	"io/fs"
	"net/url"
	"os"
	"path/filepath"

	"kuberow/test/e2e"
)

// A fixture is a directory that a script fills, once for each build and size.
type fixture struct {
	name   string
	server bool // the script needs a running cluster, which stays in .kuberow
	script string
}

// prepare returns the fixture's directory, which it creates below root if necessary.
func (f *fixture) prepare(w workspace, root string) string {
	dir := filepath.Join(root, fmt.Sprint(f.name, "-", w.size.name, "-", url.PathEscape(w.binary)))
	if _, err := os.Stat(dir); !errors.Is(err, fs.ErrNotExist) {
		e2e.Must(w.b, err)
		return dir
	}
	w.home = w.b.TempDir()
	if f.server {
		server := w.serve()
		mustRun(w.b, w.shell(f.script))
		w.settle(server)
		e2e.Must(w.b, server.Stop(os.Interrupt))
	} else {
		mustRun(w.b, w.shell(f.script))
	}
	e2e.Must(w.b, os.Rename(w.home, dir))
	return dir
}

// apps defines a function that prints a Deployment of ten pods and its Secret for each app. Its arguments are the
// image and the CPU request.
const apps = `set -e
apps() { for i in $(seq $APPS); do echo "---
{apiVersion: v1, kind: Secret, metadata: {name: app-$i}, stringData: {password: hunter-$i-$((i * 7919))}}
---
{apiVersion: apps/v1, kind: Deployment, metadata: {name: app-$i, labels: {tier: web}}, spec: {replicas: 10,
  selector: {matchLabels: {app: app-$i}}, template: {metadata: {labels: {app: app-$i}}, spec: {containers: [
    {name: web, image: '$1', envFrom: [{secretRef: {name: app-$i}}], resources: {requests: {cpu: $2}}}]}}}}"
done; }
`

// variedApps defines apps as above, with a ConfigMap and a Service for each. No two have the same settings, and some
// have a probe, a volume, an init container or a second container.
const variedApps = `set -e
every() { [ $((i % $1)) != 0 ] || echo "$2"; }
apps() { for i in $(seq $APPS); do echo "---
{apiVersion: v1, kind: Secret, metadata: {name: app-$i}, stringData: {password: hunter-$i-$((i * 7919))}}
---
{apiVersion: v1, kind: ConfigMap, metadata: {name: app-$i}, data: {
  app.properties: \"$(seq -f "limit.$i.%g=$((i * 31))" -s '\n' $((i % 40 + 1)))\"}}
---
{apiVersion: v1, kind: Service, metadata: {name: app-$i}, spec: {selector: {app: app-$i}, ports: [{port: 80}]}}
---
{apiVersion: apps/v1, kind: Deployment, metadata: {name: app-$i, labels: {tier: web}}, spec: {replicas: 10,
  selector: {matchLabels: {app: app-$i}}, template: {metadata: {labels: {app: app-$i, team: team-$((i % 7))},
    annotations: {example.com/checksum: '$(echo $i $1 | sha256sum | cut -c1-40)'}}, spec: {
  $(every 3 "volumes: [{name: settings, configMap: {name: app-$i}}, {name: cache, emptyDir: {}}],")
  $(every 7 "initContainers: [{name: prepare, image: busybox, command: [echo, app-$i]}],")
  containers: [{name: web, image: '$1', envFrom: [{secretRef: {name: app-$i}}], resources: {requests: {cpu: $2}},
    $(every 2 "readinessProbe: {httpGet: {port: 80}, periodSeconds: 600},")
    $(every 3 "volumeMounts: [{name: settings, mountPath: /etc/app}],")
    env: [$(seq -f "{name: OPTION_%g, value: v$((i * 13))}" -s , $((i % 6 + 1)))]},
    $(every 5 "{name: cache, image: redis}")]}}}}"
done; }
`

const exampleLab = `set -e; cp -R "$EXAMPLES/manifest-lab" lab
`

var (
	// cluster has two problems, and about 33 revisions per pod. The file before has the revision before a rollout.
	cluster = &fixture{name: "cluster", server: true, script: variedApps + `
		roll() { apps $1 10m | kuberow kubectl apply -f -; kuberow kubectl rollout status deployment -l tier=web; }
		kuberow kubectl run stray --image=nginx --overrides='{"spec": {"nodeSelector": {"disk": "tape"}}}'
		kuberow kubectl run crash --image=busybox --restart=Never -- false
		roll nginx:1.27
		sqlite "SELECT current_revision FROM store" >before
		roll nginx:1.28
		kuberow snapshot save saved.db`}

	pending = &fixture{name: "pending", server: true, script: apps + `apps nginx 999 | kuberow kubectl apply -f -
		kuberow kubectl wait deployment --all --for=jsonpath={.status.replicas}=10 --timeout=10m`}

	// versions has one object with ten versions for each pod of the other fixtures.
	versions = &fixture{name: "versions", server: true, script: `for i in $(seq $((PODS * 10))); do echo "---
{apiVersion: v1, kind: PodTemplate, metadata: {name: web},
  template: {spec: {containers: [{name: web, image: 'web:$i'}, {name: proxy, image: nginx}]}}}"
		done | kuberow kubectl apply --server-side --validate=false -f -`}

	commands = &fixture{name: "commands", script: `set -e
		seq -f '$ kuberow kubectl create configmap c%g' $APPS | tee draft.txt >recorded.txt
		kuberow replay --update recorded.txt`}

	chart = &fixture{name: "chart", script: apps + `
		mkdir -p chart/templates
		echo '{apiVersion: v2, name: shop, version: 1.0.0}' >chart/Chart.yaml
		apps nginx:1.27 10m | sed 's/replicas: 10/replicas: 1/' >chart/templates/apps.yaml
		echo "\$ ${HELM:?} install shop ./chart" | tee draft.txt >recorded.txt
		kuberow replay --update recorded.txt`}

	// recordings has files that each install the chart of helm create.
	recordings = &fixture{name: "recordings", script: `set -e; mkdir suite; "${HELM:?}" create suite/chart
		echo "\$ $HELM install shop ./chart" >suite/1.txt
		kuberow replay --update suite/1.txt
		for i in $(seq 2 $STUDENTS); do cp suite/1.txt suite/$i.txt; done`}

	// No two submissions are the same.
	submissions = &fixture{name: "submissions", script: exampleLab + `mkdir class
		for i in $(seq $STUDENTS); do
			cp -R lab/answers/plain class/student-$i
			printf 'apiVersion: v1\nkind: ConfigMap\nmetadata: {name: own-%d}\n' $i >class/student-$i/own.yaml
		done`}

	criteria = &fixture{name: "criteria", script: exampleLab + `cp -R lab/answers/plain work
		printf 'manifests: true\ncheck: true\ncriteria:\n' >lab/lab.yaml
		printf 'apiVersion: v1\nkind: ConfigMap\nmetadata: {name: settings}\ndata:\n' >work/settings.yaml
		for i in $(seq $PODS); do
			echo "  k$i: v$i" >>work/settings.yaml
			echo "- {name: setting $i, points: 1, expect: {kind: ConfigMap, metadata: {name: settings}, data: {k$i: v$i}}}"
		done >>lab/lab.yaml`}
)
