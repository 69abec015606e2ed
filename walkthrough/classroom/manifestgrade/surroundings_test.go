package manifestgrade_test

import (
	"strings"
	"testing"
	"time"
)

const claimManifests = `
{apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: {name: own}, provisioner: PROVISIONER}
---
{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: data, namespace: shop}, spec: {storageClassName: own,
  accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}, selector: {matchLabels: {disk: a}}}}
---
`

const localVolumeManifest = `
{apiVersion: v1, kind: PersistentVolume, metadata: {name: data, labels: {disk: a}}, spec: {storageClassName: own,
  accessModes: [ReadWriteOnce], capacity: {storage: 1Gi}, local: {path: /tmp}, nodeAffinity: {required: {
    nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [minikube]}]}]}}}}
`

func TestManifestsThatNeedTheStudentsCluster(t *testing.T) {
	with := func(field string) string {
		return shopAnswer(t, "      containers:", "      "+field+"\n      containers:")
	}
	initially := func(image, script string) string {
		return with("initContainers: [{name: get, image: " + image + ", command: [sh, -c, '" + script + "']}]")
	}
	claiming := func(provisioner string) string {
		return shopAnswer(t, "volumes:", "volumes:\n        - {name: d, persistentVolumeClaim: {claimName: data}}") +
			strings.Replace(claimManifests, "PROVISIONER", provisioner, 1)
	}
	sealed := shopAnswer(t, "volumes:", "volumes:\n        - {name: key, secret: {secretName: key}}",
		"volumeMounts:", "volumeMounts:\n            - {name: key, mountPath: /key}") +
		"{apiVersion: bitnami.com/v1alpha1, kind: SealedSecret, metadata: {name: key, namespace: shop}}"
	const marked = "+?+?+?"
	cases := map[string]struct{ text, outcome, feedback string }{
		"wget":     {initially("busybox", "wget example.org"), marked, "download from example.org"},
		"curl":     {initially("nginx", "curl -f https://example.org"), marked, "download from example.org"},
		"content":  {initially("busybox", "wget -O- example.org | grep Example"), marked, "download from example.org"},
		"internal": {initially("busybox", "wget db.shop"), "---", "bad address"},
		"outside":  {initially("busybox", "wget host.minikube.internal"), "---", "bad address"},
		"label":    {with("nodeSelector: {disk: mine}"), "---", "disk"},
		"local":    {claiming("kubernetes.io/no-provisioner") + localVolumeManifest, "+++", "read as node-1"},
		"nodename": {with("nodeName: minikube"), "---", "minikube"},
		"sealed":   {sealed, "---", "secret/key"},
		"minikube": {claiming("k8s.io/minikube-hostpath"), "+++", ""},
		"kind":     {claiming("rancher.io/local-path"), "---", "Selector is not supported"},
		"cloud":    {claiming("ebs.csi.aws.com"), "---", "ebs.csi.aws.com is likely not installed"},
	}
	answers := map[string]string{}
	for student, c := range cases {
		answers[student] = c.text
	}
	dir := writeRepositories(t, answers)
	class, err := mustOpen(t, manifestLab).Grade(t.Context(), dir, 10*time.Minute)
	must(t, err)
	if len(class.Handins) != len(cases) {
		t.Fatalf("graded %d of %d", len(class.Handins), len(cases))
	}
	for _, h := range class.Handins {
		want := cases[h.Student]
		feedback := reasons(&h)
		if outcome(&h) != want.outcome || !strings.Contains(feedback, want.feedback) {
			t.Errorf("%s: got %s, want %s with %q\n%s", h.Student, outcome(&h), want.outcome, want.feedback, feedback)
		}
	}
}
