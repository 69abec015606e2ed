package redact_test

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"fmt"
	"html"
	"io"
	"log/slog"
	"math/rand/v2"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/jmoiron/sqlx"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"

	"kuberow/server"
	"kuberow/walkthrough/classroom/submission"
	"kuberow/walkthrough/inspect/redact"
	"kuberow/walkthrough/inspect/webui"
)

// A leakyCluster has Secrets, and messages that quote them.
type leakyCluster struct {
	*server.Cluster
	t      *testing.T
	client rest.Interface
}

func startLeaky(t *testing.T, encrypts bool) *leakyCluster {
	config := server.DefaultConfig()
	config.DataDir = t.TempDir()
	config.SecurePort = 0
	config.Logger = slog.New(slog.DiscardHandler)
	config.ContainerRuntime = "simulated"
	config.UnsafeNoFsync = true
	config.Controllers = []string{"-*"}
	if encrypts {
		config.EncryptionConfigFile = filepath.Join(t.TempDir(), "keys.yaml")
		must(t, os.WriteFile(config.EncryptionConfigFile, []byte(`{apiVersion: apiserver.config.k8s.io/v1,
  kind: EncryptionConfiguration, resources: [
  {resources: [secrets], providers: [{aescbc: {keys: [{name: k, secret: MDEyMzQ1Njc4OWFiY2RlZg==}]}}]}]}`), 0o600))
	}
	cluster, err := server.Start(t.Context(), config)
	must(t, err)
	t.Cleanup(func() { must(t, cluster.Stop()) })
	access, err := clientcmd.BuildConfigFromFlags("", cluster.Kubeconfig())
	must(t, err)
	access.QPS = -1
	c := &leakyCluster{cluster, t, kubernetes.NewForConfigOrDie(access).CoreV1().RESTClient()}
	account := &corev1.ServiceAccount{ObjectMeta: metav1.ObjectMeta{Name: "app"}}
	c.send(c.client.Post().Resource("serviceaccounts").Body(account), "create")
	return c
}

func (c *leakyCluster) send(request *rest.Request, command string) {
	c.t.Helper()
	request.SetHeader("Kubectl-Command", command).SetHeader("Kubectl-Session", fmt.Sprint(c.Store().Revision()))
	must(c.t, request.Namespace("default").Do(c.t.Context()).Error())
}

func (c *leakyCluster) store(name, value string) {
	secret := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Name: name}, StringData: map[string]string{"value": value}}
	c.send(c.client.Post().Resource("secrets").Body(secret), "create")
}

// leak puts a text into a command line, an Event and a pod's status.
func (c *leakyCluster) leak(name, text string) {
	meta := metav1.ObjectMeta{Name: name}
	spec := corev1.PodSpec{ServiceAccountName: "app", Containers: []corev1.Container{{Name: "c", Image: "postgres"}}}
	c.send(c.client.Post().Resource("pods").Body(&corev1.Pod{ObjectMeta: meta, Spec: spec}), "run "+text)
	status := fmt.Sprintf(`{"status": {"message": %[1]s, "containerStatuses": [
		{"name": "c", "state": {"terminated": {"exitCode": 1, "message": %[1]s}}}]}}`, quote(text))
	c.send(c.client.Patch(types.MergePatchType).Resource("pods").Name(name).SubResource("status").Body([]byte(status)),
		"patch")
	about := corev1.ObjectReference{Namespace: "default", Kind: "Pod", Name: name}
	event := &corev1.Event{ObjectMeta: meta, InvolvedObject: about, Type: "Warning", Message: text}
	c.send(c.client.Post().Resource("events").Body(event), "create")
}

func (c *leakyCluster) submit(seen string, given ...string) string {
	receipt := submission.Receipt{Results: map[string]submission.Result{"fact": {Seen: seen}}}
	work, err := submission.NewWork(c.t.Context(), []*sqlx.DB{c.Database()}, receipt, given...)
	must(c.t, err)
	unpacked, err := gzip.NewReader(bytes.NewReader(work.File("ada")))
	must(c.t, err)
	file, err := io.ReadAll(unpacked)
	must(c.t, err)
	return string(file)
}

func (c *leakyCluster) savePage() string {
	ctx := c.t.Context()
	listener, err := webui.Listen(ctx, "127.0.0.1", 0, "--class-port")
	must(c.t, err)
	must(c.t, webui.Class(ctx, listener, webui.Config{Store: c.Store()}, c.t.TempDir(), io.Discard))
	get := func(path string, limit int64) string {
		request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+listener.Addr().String()+path, nil)
		must(c.t, err)
		response, err := http.DefaultClient.Do(request)
		must(c.t, err)
		defer response.Body.Close()
		body, err := io.ReadAll(io.LimitReader(response.Body, limit))
		must(c.t, err)
		return string(body)
	}
	get("/feed", 100) // a page can be saved once the feed has started
	return get("/save", 1<<30)
}

func TestSecretValuesAreInNoSharedMessage(t *testing.T) {
	escapes := []func(string) string{
		strings.Clone, url.PathEscape, url.QueryEscape, html.EscapeString, strconv.QuoteToASCII, quote,
		strings.NewReplacer("'", `'\''`).Replace, strings.NewReplacer(`"`, `""`).Replace,
	}
	for _, encrypts := range []bool{false, true} {
		random := rand.New(rand.NewPCG(*seed, 2))
		c := startLeaky(t, encrypts)
		var all strings.Builder
		for i := range 16 {
			value := fmt.Sprintf("Quince%s%08x", pick(random, "@", "'", `"`, "&", "é", `\`, "/"), random.Uint32())
			config, err := json.Marshal(map[string]any{"config": map[string]string{"key": value}})
			must(t, err)
			forms := []string{value, value + "\n", "user=app\npassword=" + value, base64Of(gzipOf(string(config)))}
			c.store(fmt.Sprint("s", i), forms[i%len(forms)])
			text := pick(random, escapes...)(pick(random, escapes...)(value))
			text = pick(random, text, text, base64Of("app:"+text))
			// A ripple shortens a message, which must not leave the start of a value.
			text = fmt.Sprintf("leak%d %s %s", i, strings.Repeat(".", 4*i+20), text)
			c.leak(fmt.Sprint("p", i), text)
			all.WriteString(text + "\n")
		}
		for name, file := range map[string]string{
			"export": exported(t, c.Database()), "saved page": c.savePage(), "submission": c.submit(all.String()),
		} {
			if !strings.Contains(file, "leak15 ") {
				t.Errorf("the %s lacks the messages", name)
			}
			for _, start := range []string{"Quince", base64Of("app:Qu"), base64Of(`app:"Q`)} {
				if at := strings.Index(file, start); at >= 0 {
					t.Errorf("with encryption %t, the %s has %.200q", encrypts, name, file[max(0, at-150):])
				}
			}
		}
	}
}

func TestOnlyTheMessagesOfAnObjectChange(t *testing.T) {
	c := startLeaky(t, false)
	c.store("s", "Quince")
	known, err := redact.ReadKnown(t.Context(), c.Database())
	must(t, err)
	const object = `{"spec":{"message":"Quince"}, "status":{"z":1.0,"errors": ["a","X",[]],"name":"Quince",` +
		`"conditions":[{"message":"\u003cX"}]},"metadata":{"annotations":{"kubernetes.io/change-cause":"X"}}}`
	got := string(known.Messages([]byte(strings.ReplaceAll(object, "X", "Quince"))))
	if got != strings.ReplaceAll(object, "X", redact.Hidden) {
		t.Errorf("got %s", got)
	}
}

func TestSubmissionsKeepWhatAGraderCanExpect(t *testing.T) {
	c := startLeaky(t, false)
	c.store("setup", "from-setup")
	marker := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Name: "lab"}, Data: map[string]string{"copy": "own-one"}}
	must(t, c.client.Post().Namespace("kube-public").Resource("configmaps").Body(marker).Do(t.Context()).Error())
	for i, value := range []string{"from-task", "own-one", "own-two", "postgres", "secret", "true"} {
		c.store(fmt.Sprint("s", i), value)
	}
	c.leak("p", "from-setup from-task own-one own-two own-one postgres secret true")
	file := c.submit("", "Store the password from-task.")
	for _, want := range []string{
		"from-setup from-task (hidden 1) (hidden 2) (hidden 1) postgres secret true", `copy\":\"own-one`,
	} {
		if !strings.Contains(file, want) {
			t.Errorf("the submission lacks %s", want)
		}
	}
}
