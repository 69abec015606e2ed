package replay

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"
	"sigs.k8s.io/yaml"

	"kuberow/server"
	"kuberow/server/datadir"
)

// TestMain is also the client that these tests listen to: this binary, called with the name of what it should do.
func TestMain(m *testing.M) {
	does, ok := map[string]func(context.Context, kubernetes.Interface) error{
		"prepare": prepare, "keep": keep, "poll": poll, "secrets": secrets,
		"without-proxy": withoutProxy, "by-address": byAddress, "operate": operate,
	}[os.Args[len(os.Args)-1]]
	if !ok {
		os.Exit(m.Run())
	}
	config, err := clientcmd.BuildConfigFromFlags("", os.Getenv("KUBECONFIG"))
	if err == nil {
		err = does(context.Background(), kubernetes.NewForConfigOrDie(config))
	}
	if err != nil {
		fmt.Println(err)
		os.Exit(1)
	}
}

func prepare(ctx context.Context, client kubernetes.Interface) error {
	_, err := client.CoreV1().ConfigMaps("default").Create(ctx, &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Name: "web"}}, metav1.CreateOptions{})
	return err
}

// keep gives the ConfigMap web a Service and a note that belong to it. PORT, ORDER and FORGET are its bugs.
func keep(ctx context.Context, client kubernetes.Interface) error {
	web, err := client.CoreV1().ConfigMaps("default").Get(ctx, "web", metav1.GetOptions{})
	if err != nil {
		return err
	}
	meta := metav1.ObjectMeta{Name: "kept", OwnerReferences: []metav1.OwnerReference{{APIVersion: "v1", Kind: "ConfigMap", Name: web.Name, UID: web.UID}}}
	port := int32(80)
	_, _ = fmt.Sscan(os.Getenv("PORT"), &port) // it is usually unset
	service := func() error {
		_, err := client.CoreV1().Services("default").Create(ctx, &corev1.Service{ObjectMeta: meta, Spec: corev1.ServiceSpec{Ports: []corev1.ServicePort{{Port: port}}}}, metav1.CreateOptions{})
		return err
	}
	note := func() error {
		data := map[string]string{"kept": time.Now().UTC().Format(time.RFC3339)}
		_, err := client.CoreV1().ConfigMaps("default").Create(ctx, &corev1.ConfigMap{ObjectMeta: meta, Data: data}, metav1.CreateOptions{})
		return err
	}
	steps := []func() error{service, note, func() error {
		_, err := client.CoreV1().ConfigMaps("default").Patch(ctx, "web", types.MergePatchType, []byte(`{"data":{"kept":"yes"}}`), metav1.PatchOptions{})
		return err
	}}
	if os.Getenv("ORDER") != "" {
		steps[0], steps[1] = steps[1], steps[0]
	}
	if os.Getenv("FORGET") != "" {
		steps = steps[:2]
	}
	for _, step := range steps {
		if err := step(); err != nil {
			return err
		}
	}
	fmt.Println("web is kept")
	return nil
}

// hidden must not be in any file. One begins as another, one is short, some have other forms in JSON.
var hidden = map[string]string{
	"a": "pass", "b": "password-of-b", "c": `with "quotes" & <brackets>`, "d": "x9", "e": "line one of several\nline two of several\n", "f": "\x00\xff\x10binary",
}

// secrets makes Secrets, reads them in every way, and prints them as kubectl does.
func secrets(ctx context.Context, client kubernetes.Interface) error {
	s := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Name: "one"}, Data: map[string][]byte{}}
	for name, value := range hidden {
		s.Data[name] = []byte(value)
	}
	whole, _ := yaml.Marshal(s)
	s.Annotations = map[string]string{"kubectl.kubernetes.io/last-applied-configuration": string(whole)}
	if _, err := client.CoreV1().Secrets("default").Create(ctx, s, metav1.CreateOptions{}); err != nil {
		return err
	}
	list, err := client.CoreV1().Secrets("").List(ctx, metav1.ListOptions{})
	if err != nil {
		return err
	}
	list.Kind = "SecretList"
	all, _ := yaml.Marshal(list)
	table, err := client.CoreV1().RESTClient().Get().AbsPath("/api/v1/secrets").SetHeader("Accept", "application/json;as=Table;g=meta.k8s.io;v=v1").DoRaw(ctx)
	fmt.Printf("%s\n%s\n%s%s%s%s", all, table, hidden["a"], hidden["b"], hidden["c"], hidden["e"])
	return err
}

// start runs a cluster, and gives its kubeconfig, whose user has a client certificate.
func start(t *testing.T) (*server.Cluster, *clientcmdapi.Config) {
	t.Helper()
	config := server.DefaultConfig()
	config.DataDir = t.TempDir()
	config.SecurePort = 0
	config.ContainerRuntime = "simulated"
	config.Logger = slog.New(slog.DiscardHandler)
	running, err := server.Start(t.Context(), config)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := running.Stop(); err != nil {
			t.Error(err)
		}
		if err := datadir.Check(context.Background(), config.DataDir, io.Discard); err != nil {
			t.Error(err)
		}
	})
	kubeconfig, err := clientcmd.LoadFromFile(filepath.Join(config.DataDir, "kubeconfig"))
	if err != nil {
		t.Fatal(err)
	}
	return running, kubeconfig
}
