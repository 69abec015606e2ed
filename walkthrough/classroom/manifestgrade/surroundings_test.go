package manifestgrade_test

import (
	"strings"
	"testing"
	"time"

	"kuberow/walkthrough/classroom/internal/manifests"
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
	const marked = "-?-?-?"
	cases := map[string]struct{ text, outcome, feedback string }{
		"wget":     {initially("busybox", "wget example.org"), "+++", "download from example.org"},
		"curl":     {initially("nginx", "curl -f https://example.org"), "+++", "download from example.org"},
		"content":  {initially("busybox", "wget -O- example.org | grep Example"), marked, "files of busybox"},
		"internal": {initially("busybox", "wget db.shop"), "---", "bad address"},
		"outside":  {initially("busybox", "wget host.minikube.internal"), marked, "outside the cluster"},
		"label":    {with("nodeSelector: {disk: mine}"), marked, "own cluster"},
		"second":   {with("nodeSelector: {disk: mine}") + with("hostname: a\n      schedulerName: b"), marked, "own cluster"},
		"local":    {claiming("kubernetes.io/no-provisioner") + localVolumeManifest, "+++", "read as node-1"},
		"nodename": {with("nodeName: minikube"), marked, "share a node"},
		"sealed":   {sealed, marked, "no add-on ran for SealedSecret shop/key"},
		"minikube": {claiming("k8s.io/minikube-hostpath"), "+++", ""},
		"kind":     {claiming("rancher.io/local-path"), "---", "Selector is not supported"},
		"cloud":    {claiming("ebs.csi.aws.com"), marked, "ebs.csi.aws.com is likely not installed"},
	}
	answers := map[string]string{}
	for student, c := range cases {
		answers[student] = c.text
	}
	dir := writeRepositories(t, answers)
	class, err := mustOpen(t, manifestLab).Grade(t.Context(), dir, 10*time.Minute, func(int, int) {})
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

// A pod that fits no node is tried again, because it may fit the nodes of the student's own cluster.
func TestGradingOnAnyNode(t *testing.T) {
	planOf := func(t *testing.T, spec string) manifests.Plan {
		t.Helper()
		pod := "{apiVersion: v1, kind: Pod, metadata: {name: p}, spec: {" + spec + "}}"
		files := manifests.Files{Content: map[string][]byte{"pod.yaml": []byte(pod)}}
		set, err := manifests.Parse(files, manifests.Options{})
		must(t, err)
		plans, _ := set.Plans()
		return plans[0]
	}
	affinity := func(terms string) string {
		return "affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: [" +
			terms + "]}}}"
	}
	const ownNode = "{matchExpressions: [{key: disk, operator: Exists}]}"
	const everyNode = "{matchExpressions: [{key: kubernetes.io/hostname, operator: Exists}]}"
	for name, c := range map[string]struct{ spec, want string }{
		"node name":     {"hostname: a, nodeName: minikube", "hostname: a"},
		"node selector": {"hostname: a, nodeSelector: {disk: mine}", "hostname: a"},
		"node affinity": {affinity(ownNode), affinity(ownNode + ", " + everyNode)},
	} {
		t.Run(name, func(t *testing.T) {
			if got := planOf(t, c.spec).OnAnyNode(); !got.Equal(planOf(t, c.want)) {
				t.Errorf("got the spec %v, want %s", got[0][0].Object["spec"], c.want)
			}
		})
	}
}
