package redact_test

import (
	"bytes"
	"fmt"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"kuberow/walkthrough/inspect/redact"
)

func TestSharedFilesHideCopiesOfSecrets(t *testing.T) {
	c := startLeaky(t, false)
	c.store("s", "Quince7")
	meta := metav1.ObjectMeta{Name: "copy", Annotations: map[string]string{"note": "use Quince7"}}
	other := &corev1.Secret{ObjectMeta: meta, StringData: map[string]string{"a": "Damson7"}}
	c.send(c.client.Post().Resource("secrets").Body(other), "create")
	configMap := &corev1.ConfigMap{ObjectMeta: meta, Data: map[string]string{"a": "Medlar"}}
	c.send(c.client.Post().Resource("configmaps").Body(configMap), "create")
	configMap.Data["b"] = "Quince7"
	c.send(c.client.Put().Resource("configmaps").Name("copy").Body(configMap), "replace")
	pod := &corev1.Pod{ObjectMeta: meta, Spec: corev1.PodSpec{ServiceAccountName: "app"}}
	pod.Spec.Containers = []corev1.Container{{
		Name: "c", Image: "nginx", Args: []string{"-pQuince7"}, Env: []corev1.EnvVar{{Name: "A", Value: "Quince7"}},
	}}
	c.send(c.client.Post().Resource("pods").Body(pod), "run")
	var dump bytes.Buffer
	for _, resource := range []string{"pods", "configmaps", "secrets"} {
		list, err := c.client.Get().Namespace("default").Resource(resource).DoRaw(t.Context())
		must(t, err)
		dump.Write(list)
	}
	for name, file := range map[string]string{
		"export": exported(t, c.Database()), "saved page": c.savePage(), "import": imported(t, &dump),
		"submission": c.submit("", "task"),
	} {
		if strings.Contains(file, "Quince7") || !strings.Contains(file, "Medlar") {
			t.Errorf("the %s must have the ConfigMap, and not the Secret's value", name)
		}
	}
}

func TestOnlyCopiesOfSecretsAreHidden(t *testing.T) {
	c := startLeaky(t, false)
	c.leak("shop", "") // a pod with the image postgres
	for i, value := range []string{
		"Quince7", "$uince", "keeper", "481516", `{"id": "a1"}`, "log_format: structured\nstripe: Medlar1234\n",
		"shop", "shop.default:5432", "http://gone.default.svc", "postgres", "true", pemOf("CERTIFICATE"),
		"db://app:Damson123@shop/orders",
	} {
		c.store(fmt.Sprint("s", i), value)
	}
	known, err := redact.ReadKnown(t.Context(), c.Database())
	must(t, err)
	ctx := redact.WithKnown(t.Context(), known)
	for _, pair := range [][2]string{
		{`{"args":["-p§"],"command":["§"],"data":{"Quince7":"a § b"},"env":[{"name":"Quince7","value":"§"}]}`, "Quince7"},
		{`{"data":{"a.json":"{\"a\":[\"§\"]}"},"env":[{"name":"A","value":"{\"a\":\"§\"}"}]}`, "Quince7"},
		{`{"metadata":{"annotations":{"a":"§","b":"{\"c\":\"§\"}"}}}`, "Quince7"},
		{`{"data":{"password":"§"}}`, "$uince"},
		{`{"data":{"a":"keeper_name: §\nrole: goalkeeper"}}`, "keeper"},
		{`{"data":{"a":"pin §, size 14815160"}}`, "481516"},
		{`{"data":{"a":"§"}}`, `{\"id\": \"a1\"}`},
		{`{"data":{"a":"stripe: §\nlog_format: structured"}}`, "Medlar1234"},
		{`{"data":{"a":"db://app:§@shop/orders"}}`, "Damson123"},
		{`{"args":["shop","shop.default:5432","http://gone.default.svc","postgres","true"],"image":"Quince7"}`},
		{objectWithFile("ca.crt", pemOf("CERTIFICATE"))},
	} {
		got := redact.SharedValue(ctx, []byte(strings.ReplaceAll(pair[0], "§", pair[1])), redact.Hide)
		want := strings.ReplaceAll(pair[0], "§", redact.Hidden)
		if string(got) != want {
			t.Errorf("got  %s\nwant %s", got, want)
		}
	}
}
