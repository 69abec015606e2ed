package server

import (
	"bytes"
	"context"
	"encoding/base64"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/kubernetes"
	"sigs.k8s.io/yaml"

	"kuberow/server/settings"
)

// keyFile returns an EncryptionConfiguration with one key, named key1, for each provider.
func keyFile(providers ...string) []byte {
	text := "apiVersion: apiserver.config.k8s.io/v1\nkind: EncryptionConfiguration\n" +
		"resources:\n- resources: [secrets]\n  providers:\n"
	for _, name := range providers {
		keys := "keys: [{name: key1, secret: " + base64.StdEncoding.EncodeToString(fmt.Appendf(nil, "%32s", name)) + "}]"
		if name == "identity" {
			keys = ""
		}
		text += "  - " + name + ": {" + keys + "}\n"
	}
	return []byte(text)
}

func encryptedConfig(t *testing.T, providers ...string) Config {
	config := testConfig(t.TempDir())
	config.Controllers = []string{"*"}
	config.Nodes = 1
	config.RecordRequests = true
	config.EncryptionConfigFile = filepath.Join(t.TempDir(), "keys.yaml")
	writeFile(t, config.EncryptionConfigFile, string(keyFile(providers...)))
	return config
}

func awaitRow(t *testing.T, c *Cluster, query string) {
	t.Helper()
	err := wait.PollUntilContextTimeout(t.Context(), 20*time.Millisecond, 2*time.Minute, true,
		func(context.Context) (found bool, err error) {
			return found, c.Database().Get(&found, "SELECT EXISTS ("+query+")")
		})
	if err != nil {
		t.Fatalf("%s: %v", query, err)
	}
}

// applyYAML creates or changes an object in the namespace default, or in the one that the path names.
func applyYAML(t *testing.T, client *kubernetes.Clientset, path, text string) (uid types.UID) {
	t.Helper()
	if !strings.HasPrefix(path, "namespaces/") {
		path = "namespaces/default/" + path
	}
	var object unstructured.Unstructured
	must(t, yaml.Unmarshal([]byte("apiVersion: v1\n"+text), &object))
	object.SetName(filepath.Base(path))
	body, err := object.MarshalJSON()
	must(t, err)
	body, err = client.CoreV1().RESTClient().Patch(types.ApplyPatchType).AbsPath("/api/v1", path).
		Param("fieldManager", "test").SetHeader("Accept", "application/json").Body(body).DoRaw(t.Context())
	if err != nil {
		t.Fatalf("%s: %v: %s", path, err, body)
	}
	must(t, object.UnmarshalJSON(body))
	return object.GetUID()
}

// leaked returns the values that are in some file below dir, as they are or in base64.
func leaked(t *testing.T, dir string, values []string) (found []string) {
	var all []byte
	must(t, filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		if err == nil && entry.Type().IsRegular() {
			var data []byte
			data, err = os.ReadFile(path)
			all = append(all, data...)
		}
		return err
	}))
	for _, v := range values {
		if bytes.Contains(all, []byte(v)) || bytes.Contains(all, base64.StdEncoding.AppendEncode(nil, []byte(v))) {
			found = append(found, v)
		}
	}
	return found
}

// leakyPod copies its Secret to everything that the simulator and the kubelet store.
const leakyPod = `kind: Pod
spec:
  restartPolicy: Never
  volumes: [{name: secret, secret: {secretName: pod}}, {name: scratch, emptyDir: {}}]
  initContainers:
  - name: copy
    image: busybox
    command: [sh, -c, 'cat /secret/file > /scratch/copy; cat /secret/log']
    volumeMounts: [{name: secret, mountPath: /secret}, {name: scratch, mountPath: /scratch}]
  containers:
  - name: probe
    image: busybox
    command: [sleep, infinity]
    envFrom: [{secretRef: {name: pod}}]
    readinessProbe: {exec: {command: [sh, -c, 'echo $probe; false']}, periodSeconds: 1}
  - {name: unsupported, image: busybox, command: [cat, --$(argument)], envFrom: [{secretRef: {name: pod}}]}
`

// writeSecrets writes random values in many ways, and returns them. It calls between before each Secret.
func writeSecrets(t *testing.T, c *Cluster, between func(*rand.Rand)) (values []string) {
	ctx := t.Context()
	client := clientOf(t, c)
	random := rand.New(rand.NewPCG(38, 1))
	secrets := client.CoreV1().Secrets("default")
	value := func() string {
		values = append(values, fmt.Sprintf("v%016x", random.Uint64()))
		return values[len(values)-1]
	}
	for i := range 4 {
		between(random)
		name := fmt.Sprint("s", i)
		s, err := secrets.Create(ctx, &corev1.Secret{
			ObjectMeta: metav1.ObjectMeta{Name: name, Finalizers: []string{"example.com/keep"},
				Annotations: map[string]string{corev1.LastAppliedConfigAnnotation: `{"a":"` + value() + `"}`}},
			StringData: map[string]string{"a": value()},
		}, metav1.CreateOptions{})
		must(t, err)
		s.Data["b"] = []byte(value())
		_, err = secrets.Update(ctx, s, metav1.UpdateOptions{})
		must(t, err)
		patch := []byte(`{"stringData":{"c":"` + value() + `"}}`)
		_, err = secrets.Patch(ctx, name, types.MergePatchType, patch, metav1.PatchOptions{})
		must(t, err)
		must(t, secrets.Delete(ctx, name, metav1.DeleteOptions{}))
	}
	awaitRow(t, c, `SELECT 1 FROM live WHERE key = '/registry/serviceaccounts/default/default'`)
	applyYAML(t, client, "secrets/token", "kind: Secret\ntype: kubernetes.io/service-account-token\n"+
		"metadata: {annotations: {kubernetes.io/service-account.name: default}}")
	applyYAML(t, client, "secrets/pod", fmt.Sprintf(
		"kind: Secret\nstringData: {file: %s, log: %s, probe: %s, argument: %s}", value(), value(), value(), value()))
	log := values[len(values)-3]
	applyYAML(t, client, "pods/leaky", leakyPod)
	for _, query := range []string{
		`SELECT 1 FROM container_log`, `SELECT 1 FROM secrets WHERE name = 'token' AND data = 3`,
		`SELECT 1 FROM kv WHERE value LIKE '%"Unhealthy"%'`, `SELECT 1 FROM kv WHERE value LIKE '%"NotSimulated"%'`,
	} {
		awaitRow(t, c, query)
	}
	text, err := client.CoreV1().Pods("default").GetLogs("leaky", &corev1.PodLogOptions{Container: "copy"}).DoRaw(ctx)
	if err != nil || !strings.Contains(string(text), log) {
		t.Errorf("the log is %q, error %v", text, err)
	}
	token, err := secrets.Get(ctx, "token", metav1.GetOptions{})
	must(t, err)
	return append(values, string(token.Data["token"]))
}

func TestScanFindsUnencryptedSecrets(t *testing.T) {
	c := mustStart(t, encryptedConfig(t, "identity"))
	values := writeSecrets(t, c, func(*rand.Rand) {})
	must(t, c.Stop())
	if found := leaked(t, c.DataDir(), values); len(found) != len(values) {
		t.Errorf("found only %q of %q", found, values)
	}
}

func TestNoSecretValueReachesAnyMembersFiles(t *testing.T) {
	providers := []string{"aescbc", "aesgcm", "secretbox"}
	var members []*Cluster
	for _, name := range []string{"a", "b", "c"} {
		config := encryptedConfig(t, providers...)
		config.Membership = settings.Membership{Name: name, ListenPeerURL: "https://127.0.0.1:0"}
		if len(members) > 0 {
			_, config.Membership = members[0].invite(t, name)
		}
		members = append(members, mustStart(t, config))
		awaitRow(t, members[0], `SELECT 1 FROM raft_member WHERE NOT learner AND name = '`+name+`'`)
	}
	values := writeSecrets(t, members[1], func(random *rand.Rand) {
		random.Shuffle(len(providers), func(i, j int) { providers[i], providers[j] = providers[j], providers[i] })
		must(t, members[1].encryption.Override(keyFile(providers...)))
	})
	for _, c := range members {
		awaitRow(t, c, `SELECT 1 FROM kv WHERE value LIKE '%"VolumeNotSaved"%'`)
		s, err := clientOf(t, c).CoreV1().Secrets("default").Get(t.Context(), "s0", metav1.GetOptions{})
		if err != nil || string(s.Data["a"]) != values[1] {
			t.Errorf("got %v, error %v", s, err)
		}
		if found := leaked(t, c.DataDir(), values); found != nil { // with the WAL
			t.Errorf("the files of a running member contain %q", found)
		}
	}
	for _, c := range members {
		must(t, c.Stop())
		if found := leaked(t, c.DataDir(), values); found != nil {
			t.Errorf("the files of a stopped member contain %q", found)
		}
	}
}

func TestReplacingASecretRewritesOnlyAStaleRow(t *testing.T) {
	config := encryptedConfig(t, "identity")
	config.Controllers = []string{"-*"}
	config.EncryptionConfigReload = true
	ctx := t.Context()
	c := mustStart(t, config)
	secrets := clientOf(t, c).CoreV1().Secrets("default")
	largest := bytes.Repeat([]byte("x"), corev1.MaxSecretSize)
	s, err := secrets.Create(ctx, &corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{Name: "db", Labels: map[string]string{"a": "b"}},
		Data:       map[string][]byte{"a": largest}, Immutable: new(true),
	}, metav1.CreateOptions{})
	must(t, err)
	selected := metav1.ListOptions{LabelSelector: "a=b", FieldSelector: "type=Opaque"}
	following := selected
	following.ResourceVersion = s.ResourceVersion
	watch, err := secrets.Watch(ctx, following)
	must(t, err)
	defer watch.Stop()
	for _, step := range []struct{ providers, stored string }{
		{"aescbc identity", `"data":"k8s:enc:aescbc:v1:key1:`},
		{"secretbox aescbc", `"data":"k8s:enc:secretbox:v1:key1:`},
		{"identity secretbox", `"data":{"a":"eHh4`},
	} {
		before := c.encryption.Config()
		next := config.EncryptionConfigFile + ".new"
		writeFile(t, next, string(keyFile(strings.Fields(step.providers)...)))
		must(t, os.Rename(next, config.EncryptionConfigFile))
		must(t, wait.PollUntilContextTimeout(ctx, 20*time.Millisecond, time.Minute, true,
			func(context.Context) (bool, error) { return c.encryption.Config() != before, nil }))
		for _, wantWrite := range []bool{true, false} {
			version := s.ResourceVersion
			s, err = secrets.Update(ctx, s, metav1.UpdateOptions{})
			must(t, err)
			if wrote := s.ResourceVersion != version; wrote != wantWrite {
				t.Errorf("%s: wrote is %v", step.providers, wrote)
			}
		}
		kv, _, err := c.store.Get(ctx, "/registry/secrets/default/db", 0)
		if err != nil || !bytes.Contains(kv.Value, []byte(step.stored)) {
			t.Errorf("%s: stored %.300s, error %v", step.providers, kv.Value, err)
		}
		list, err := secrets.List(ctx, selected)
		must(t, err)
		event, _ := (<-watch.ResultChan()).Object.(*corev1.Secret)
		if event == nil || !bytes.Equal(event.Data["a"], largest) || len(list.Items) != 1 ||
			!bytes.Equal(list.Items[0].Data["a"], largest) {
			t.Errorf("%s: the watch or the list lacks the data", step.providers)
		}
	}
}

func TestAMissingKeyLosesNothing(t *testing.T) {
	config := encryptedConfig(t, "aescbc")
	config.Deterministic = "1" // a write returns once the controllers are idle
	ctx := t.Context()
	c := mustStart(t, config)
	client := clientOf(t, c)
	owner := applyYAML(t, client, "secrets/owner", "kind: Secret\nstringData: {a: hunter2}")
	applyYAML(t, client, "configmaps/owned", "kind: ConfigMap\n"+
		"metadata: {ownerReferences: [{apiVersion: v1, kind: Secret, name: owner, uid: "+string(owner)+"}]}")
	applyYAML(t, client, "secrets/token", "kind: Secret\ntype: kubernetes.io/service-account-token\n"+
		"metadata: {annotations: {kubernetes.io/service-account.name: default}}")
	applyYAML(t, client, "namespaces/doomed", "kind: Namespace")
	applyYAML(t, client, "namespaces/doomed/secrets/kept", "kind: Secret")
	applyYAML(t, client, "secrets/lost", "kind: Secret")
	must(t, c.Stop())

	must(t, os.Remove(config.EncryptionConfigFile))
	config.EncryptionConfigFile = ""
	c = mustStart(t, config)
	client = clientOf(t, c)
	secrets := client.CoreV1().Secrets("default")
	_, get := secrets.Get(ctx, "owner", metav1.GetOptions{})
	_, list := secrets.List(ctx, metav1.ListOptions{})
	_, patch := secrets.Patch(ctx, "owner", types.MergePatchType, []byte("{}"), metav1.PatchOptions{})
	for i, err := range []error{
		get, list, patch, secrets.Delete(ctx, "owner", metav1.DeleteOptions{}), c.encryption.Check(ctx, c.Database()),
	} {
		if !apierrors.IsInternalError(err) || !strings.Contains(err.Error(), `the aescbc key "key1"`) {
			t.Errorf("request %d: got %v", i, err)
		}
	}
	unsafe := metav1.DeleteOptions{IgnoreStoreReadErrorWithClusterBreakingPotential: new(true)}
	must(t, secrets.Delete(ctx, "lost", unsafe))
	must(t, client.CoreV1().Namespaces().Delete(ctx, "doomed", metav1.DeleteOptions{}))
	applyYAML(t, client, "pods/reader", `kind: Pod
spec:
  containers:
  - name: a
    image: busybox
    command: [sh, -c, 'test $a = hunter2 && sleep infinity']
    envFrom: [{secretRef: {name: owner, optional: true}}]`)
	advance := func() { // by one second per write
		for i := range 30 {
			applyYAML(t, client, "configmaps/tick", fmt.Sprintf("kind: ConfigMap\ndata: {count: '%d'}", i))
		}
	}
	advance()
	const live = `SELECT 1 FROM live JOIN kv USING (id) WHERE `
	awaitRow(t, c, live+`name = 'doomed' AND value LIKE '%ContentDeletionFailed%key1%'`)
	awaitRow(t, c, live+`name = 'reader' AND value LIKE '%CreateContainerConfigError%key1%'`)
	awaitRow(t, c, `SELECT 1 FROM (SELECT group_concat(key) AS deleted FROM kv WHERE version = 0
		AND (key LIKE '/registry/secrets/%' OR key LIKE '%/owned' OR key LIKE '%/doomed'))
		WHERE deleted = '/registry/secrets/default/lost'`)

	must(t, c.encryption.Override(keyFile("aescbc")))
	advance()
	awaitRow(t, c, `SELECT 1 FROM pods WHERE name = 'reader' AND status = 'Running' AND ready = '1/1'`)
	awaitRow(t, c, `SELECT 1 FROM kv WHERE key = '/registry/namespaces/doomed' AND version = 0`)
	awaitRow(t, c, live+`name = 'owned'`)
}
