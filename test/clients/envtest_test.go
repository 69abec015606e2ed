package clients

import (
	"encoding/base64"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/envtest"
)

// TestEnvtest uses controller-runtime's envtest as suites do, with the binaries of kuberow envtest.
func TestEnvtest(t *testing.T) {
	kuberow := os.Getenv("KUBEROW")
	if kuberow == "" {
		t.Skip("KUBEROW is not set: it names the kuberow to start, make test builds one")
	}
	out, err := exec.Command(kuberow, "envtest").Output()
	must(t, err)
	kept := t.TempDir()
	t.Setenv("KUBEROW_KEEP", kept)
	t.Setenv("KUBEROW_FAULT_INJECTION", "1")
	env := &envtest.Environment{BinaryAssetsDirectory: strings.TrimSpace(string(out)), ControlPlaneStartTimeout: patience, ControlPlaneStopTimeout: patience}
	env.ControlPlane.GetAPIServer().Configure().Append("a-flag-of-the-future", "1")
	env.ControlPlane.Etcd = &envtest.Etcd{DataDir: filepath.Join(t.TempDir(), "etcd")}
	config, err := env.Start()
	stop := func() {
		if err := env.Stop(); err != nil {
			t.Error(err)
		}
	}
	if err != nil {
		stop()
		t.Fatal(err)
	}
	stopped := false
	defer func() {
		if !stopped {
			stop()
		}
	}()

	admin, err := client.New(config, client.Options{})
	must(t, err)
	namespace := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: "suite"}}
	rule := []byte(`{"verb": "create", "resource": "namespaces", "action": "fail"}`)
	must(t, kubernetes.NewForConfigOrDie(config).RESTClient().Post().AbsPath("/faults").Body(rule).Do(t.Context()).Error())
	if err := admin.Create(t.Context(), namespace); !apierrors.IsInternalError(err) {
		t.Errorf("the fault rule did not apply: %v", err)
	}
	must(t, admin.Create(t.Context(), namespace))
	must(t, admin.Delete(t.Context(), namespace))

	nobody, err := env.AddUser(envtest.User{Name: "nobody"}, nil)
	must(t, err)

	// The suite's kubectl finds its cluster as any does, and needs none for what it does alone.
	file := filepath.Join(t.TempDir(), "kubeconfig")
	must(t, os.WriteFile(file, env.KubeConfig, 0o600))
	for command, variable := range map[string]string{"get namespace suite": "KUBECONFIG=" + file, "create configmap a --dry-run=client": "KUBECONFIG="} {
		kubectl := exec.Command(env.ControlPlane.KubectlPath, strings.Fields(command)...)
		kubectl.Env = []string{variable, "KUBECACHEDIR=" + t.TempDir()} // and no HOME, as suites have it
		if out, err := kubectl.CombinedOutput(); err != nil {
			t.Errorf("kubectl %s: %v\n%s", command, err, out)
		}
	}
	other, err := client.New(nobody.Config(), client.Options{})
	must(t, err)
	if err := other.List(t.Context(), &corev1.SecretList{}); !apierrors.IsForbidden(err) {
		t.Errorf("a user without rights lists Secrets: %v", err)
	}

	// etcd's clients see what the API server stores, also when that has ended.
	etcdHas := func() (bool, string) {
		key := base64.StdEncoding.EncodeToString([]byte("/registry/namespaces/suite"))
		answer, err := http.Post(env.ControlPlane.Etcd.URL.String()+"/v3/kv/range", "application/json", strings.NewReader(`{"count_only": true, "key": "`+key+`"}`))
		if err != nil {
			return false, err.Error()
		}
		defer answer.Body.Close()
		text, err := io.ReadAll(answer.Body)
		return err == nil && strings.Contains(string(text), `"count":"1"`), string(text)
	}
	eventually(t, "the etcd has the namespace", etcdHas)

	// The API server alone may be started again: its etcd keeps what there is.
	must(t, env.ControlPlane.APIServer.Stop())
	eventually(t, "the etcd has the namespace without an API server", etcdHas)
	began := time.Now()
	must(t, env.ControlPlane.APIServer.Start())
	t.Logf("the API server was back after %s", time.Since(began))
	config.CAData = env.ControlPlane.APIServer.CA
	if admin, err = client.New(env.Config, client.Options{}); err == nil {
		err = admin.Get(t.Context(), client.ObjectKeyFromObject(namespace), namespace)
	}
	if err != nil || namespace.Status.Phase != corev1.NamespaceTerminating {
		t.Errorf("no controller acts, so the namespace is there, and Terminating; it is %q, %v", namespace.Status.Phase, err)
	}

	stop()
	stopped = true
	history, err := exec.Command(kuberow, "history", "namespace/suite", "--data-dir", filepath.Join(kept, "clients-1")).CombinedOutput()
	if err != nil || strings.Count(string(history), "\n") < 2 {
		t.Errorf("what was kept does not tell of the namespace: %v\n%s", err, history)
	}
}
