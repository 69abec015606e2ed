package manifestgrade_test

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"kuberow/walkthrough/classroom/lab"
)

// manualsLab puts the example and the recipes of the manual together, as a teacher would.
func manualsLab(t *testing.T) *lab.Lab {
	page, err := os.ReadFile("../../../docs/grading-manifests.md")
	must(t, err)
	text := regexp.MustCompile(`(?s)\n## Parts\n.*?\n## Reading`).ReplaceAllString(string(page), "") // these are other labs
	blocks := map[string]string{}
	for _, m := range regexp.MustCompile("(?s)```(\\w+)\n(.*?)```").FindAllStringSubmatch(text, -1) {
		blocks[m[1]] += m[2]
	}
	return labOf(t, blocks["text"], blocks["yaml"], "")
}

const recipeManifests = `
{apiVersion: v1, kind: Secret, metadata: {name: login, namespace: shop}, data: {PASSWORD: dHVsaXA=}}
---
{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: data, namespace: shop},
  spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}
---
{apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: front, namespace: shop}, spec: {rules: [{
  host: shop.example.com,
  http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 8080}}}}]}}]}}
---
{apiVersion: v1, kind: ServiceAccount, metadata: {name: reader, namespace: shop}}
---
{apiVersion: rbac.authorization.k8s.io/v1, kind: RoleBinding, metadata: {name: reader, namespace: shop},
  subjects: [{kind: ServiceAccount, name: reader}], roleRef: {kind: ClusterRole, name: view}}
---
{apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {name: friends, namespace: shop}, spec: {
  podSelector: {}, ingress: [{from: [{namespaceSelector: {},
    podSelector: {matchExpressions: [{key: run, operator: NotIn, values: [stranger]}]}}]}]}}
`

const hostPathVolume = `
{apiVersion: v1, kind: PersistentVolume, metadata: {name: data}, spec: {storageClassName: manual,
  accessModes: [ReadWriteOnce], capacity: {storage: 1Gi}, hostPath: {path: /mnt/data}}}`

func TestRecipesOfTheManual(t *testing.T) {
	right := shopAnswer(t,
		"volumes:", "volumes:\n        - {name: data, persistentVolumeClaim: {claimName: data}}",
		"volumeMounts:", "envFrom: [{secretRef: {name: login}}]\n          volumeMounts:\n"+
			"            - {name: data, mountPath: /data}") + recipeManifests
	with := func(edits ...string) tree {
		edit := strings.NewReplacer(edits...).Replace
		return tree{"app.yaml": edit(right), "Dockerfile": edit("# The shop\r\nfrom nginx\r\n")}
	}
	imperative := with("kind: RoleBinding", "kind: Unknown", "kind: Ingress", "kind: Unknown")
	imperative["Makefile"] = "up:\n\tkubectl create rolebinding r --clusterrole=view --serviceaccount=shop:reader\n" +
		"\tkubectl create ingress front --rule='shop.example.com/*=web:8080'\n"
	// The criteria are the Service, the Deployment, the Ingress, the Secret, the storage, the permission,
	// the free name and its port, the policy, the map and the file.
	expectGrades(t, manualsLab(t), map[string]gradeCase{
		"right":       {with(), "+++++++++++", ""},
		"placeholder": {with("nginx:1.27", "ada/shop:1"), "-?+-?++++-?+?++", "placeholder for ada/shop:1"},
		"a fault for each recipe": {with(
			"replicas: 2", "replicas: 1", "host: shop", "host: www", "dHVsaXA=", "dHVsaXAK",
			"persistentVolumeClaim: {claimName: data}", "emptyDir: {}", "name: view", "name: cluster-admin",
			"values: [stranger]", "values: [nobody]", "from nginx", "FROM httpd",
		), "+-----++-+-", ""},
		"hostPath": {with(
			"spec: {accessModes: [ReadWriteOnce],", "spec: {storageClassName: manual, accessModes: [ReadWriteOnce],",
			"\n{apiVersion: v1, kind: Secret,", hostPathVolume+"\n---\n{apiVersion: v1, kind: Secret,",
		), "+++++++++++", ""},
		"secretKeyRef": {with("envFrom: [{secretRef: {name: login}}]",
			"env: [{name: PASSWORD, valueFrom: {secretKeyRef: {name: login, key: PASSWORD}}}]"), "+++++++++++", ""},
		"literal password": {
			with("envFrom: [{secretRef: {name: login}}]", "env: [{name: PASSWORD, value: tulip}]"), "+++-+++++++", "",
		},
		"commands": {imperative, "++-++-+++++", "skipped: Makefile"},
	})
}
