package redact_test

import (
	"context"
	"fmt"
	"io"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"

	"kuberow/server/datadir"
	"kuberow/sqlstore"
	"kuberow/sqlstore/storetest"
	"kuberow/walkthrough/inspect/redact"
)

func (c *leakyCluster) patch(resource, name, patch string, subresource ...string) {
	c.t.Helper()
	request := c.client.Patch(types.MergePatchType).Resource(resource).Name(name).SubResource(subresource...)
	c.send(request.Body([]byte(patch)), "patch")
}

func (c *leakyCluster) runPod(name, secret string) {
	c.t.Helper()
	source := &corev1.SecretEnvSource{LocalObjectReference: corev1.LocalObjectReference{Name: secret}}
	container := corev1.Container{Name: "c", Image: "postgres", EnvFrom: []corev1.EnvFromSource{{SecretRef: source}}}
	spec := corev1.PodSpec{ServiceAccountName: "app", Containers: []corev1.Container{container}}
	pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Name: name}, Spec: spec}
	c.send(c.client.Post().Resource("pods").Body(pod), "run")
}

func (c *leakyCluster) report(pod, reason, text string) {
	c.t.Helper()
	c.patch("pods", pod, `{"status": {"message": `+quote("status "+text)+`}}`, "status")
	event := &corev1.Event{
		ObjectMeta:     metav1.ObjectMeta{GenerateName: pod},
		InvolvedObject: corev1.ObjectReference{Namespace: "default", Kind: "Pod", Name: pod},
		Type:           "Warning", Reason: reason, Message: "event " + text + "\n",
	}
	c.send(c.client.Post().Resource("events").Body(event), "create")
}

// wantShared checks every kind of file for sharing.
func (c *leakyCluster) wantShared(hidden string, visible ...string) {
	c.t.Helper()
	for name, file := range map[string]string{
		"export": exported(c.t, c.Database()), "saved page": c.savePage(), "submission": c.submit(""),
	} {
		if at := strings.Index(file, hidden); at >= 0 {
			c.t.Errorf("the %s has %.200q", name, file[max(0, at-150):])
		}
		for _, text := range visible {
			if !strings.Contains(file, text) {
				c.t.Errorf("the %s lacks %q", name, text)
			}
		}
	}
}

func TestCompactedValuesAreInNoSharedMessage(t *testing.T) {
	for name, forget := range map[string]func(*leakyCluster){
		"deleted": func(c *leakyCluster) { c.send(c.client.Delete().Resource("secrets").Name("s"), "delete") },
		"rotated": func(c *leakyCluster) { c.patch("secrets", "s", `{"stringData": {"value": "Medlar7"}}`) },
		"recreated": func(c *leakyCluster) {
			c.send(c.client.Delete().Resource("secrets").Name("s"), "delete")
			c.store("s", "Medlar7")
		},
	} {
		t.Run(name, func(t *testing.T) {
			value := fmt.Sprintf("Quince%08x", rand.New(rand.NewPCG(*seed, 4)).Uint32())
			c := startLeaky(t, false)
			c.store("s", value)
			c.store("kept", "Quince-part-8")
			c.runPod("stale", "s")
			c.runPod("bystander", "kept")
			c.report("bystander", "Created", "logs in with "+value) // a client may use a built-in controller's reason
			c.patch("pods", "stale", `{"status": {"conditions": [{"type": "Ready", "status": "False",
				"reason": "ContainersNotReady", "message": "containers with unready status: [c]"}]}}`, "status")
			c.patch("pods", "stale", `{"status": {"message": "part"}}`, "status")
			forget(c)
			must(t, datadir.Compact(t.Context(), c.DataDir(), 0, io.Discard))

			c.patch("pods", "bystander", `{"metadata": {"labels": {"keeps": "its-status"}}}`)
			c.report("stale", "Unhealthy", "still has "+value)
			c.runPod("new", "s")
			c.report("new", "Copied", "status logs in with "+value)
			c.report("new", "Split", "Quince-part-8")
			c.report("new", "Late", "of a new pod")
			c.report("bystander", "Late", "of an old pod")
			c.wantShared("Quince", "event of a new pod", "status of an old pod", "containers with unready status")
		})
	}
}

func TestCompactionThatLosesNoSecretHidesNothing(t *testing.T) {
	for name, history := range map[string]func(*leakyCluster){
		"no Secret was ever stored": func(c *leakyCluster) {
			c.runPod("gone", "s")
			c.send(c.client.Delete().Resource("pods").Name("gone"), "delete")
		},
		"only other objects changed": func(c *leakyCluster) { c.store("s", "Quince7") },
	} {
		t.Run(name, func(t *testing.T) {
			c := startLeaky(t, false)
			history(c)
			c.runPod("p", "s")
			c.report("p", "Failed", "is harmless")
			must(t, datadir.Compact(t.Context(), c.DataDir(), 0, io.Discard))
			c.patch("pods", "p", `{"metadata": {"labels": {"a": "b"}}}`)
			c.wantShared("Quince", "status is harmless", "event is harmless")
		})
	}
}

func TestCompactedValueIsInNoCustomResource(t *testing.T) {
	c := startLeaky(t, false)
	post := func(path, body string) {
		must(t, c.client.Post().AbsPath(path).Body([]byte(body)).Do(t.Context()).Error())
	}
	post("/apis/apiextensions.k8s.io/v1/customresourcedefinitions", `{"metadata": {"name": "sites.example.com"},
		"apiVersion": "apiextensions.k8s.io/v1", "kind": "CustomResourceDefinition",
		"spec": {"group": "example.com", "scope": "Cluster", "names": {"plural": "sites", "kind": "Site"},
			"versions": [{"name": "v1", "served": true, "storage": true,
				"additionalPrinterColumns": [{"name": "Detail", "type": "string", "jsonPath": ".status.message"}],
				"schema": {"openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": true}}}]}}`)
	isServed := func(ctx context.Context) (bool, error) {
		return c.client.Get().AbsPath("/apis/example.com/v1/sites").Do(ctx).Error() == nil, nil
	}
	must(t, wait.PollUntilContextTimeout(t.Context(), 10*time.Millisecond, time.Minute, true, isServed))
	c.store("s", "Quince7")
	post("/apis/example.com/v1/sites", `{"apiVersion": "example.com/v1", "kind": "Site", "metadata": {"name": "shop"},
		"status": {"reason": "Created", "message": "logs in with Quince7"}}`)
	c.wantShared("Quince", "logs in with (hidden")
	c.send(c.client.Delete().Resource("secrets").Name("s"), "delete")
	must(t, datadir.Compact(t.Context(), c.DataDir(), 0, io.Discard))
	c.store("later", "Medlar7")
	c.wantShared("Quince")
}

func TestRoutineEventOfAControllerSurvivesACompaction(t *testing.T) {
	c := startLeaky(t, false)
	c.store("s", "Quince7")
	for reason, message := range map[string]string{"Scheduled": "is routine", "Unhealthy": "prints Quince7"} {
		event := &corev1.Event{ObjectMeta: metav1.ObjectMeta{GenerateName: "e"}, Reason: reason, Message: message}
		request := c.client.Post().Resource("events").Body(event).SetHeader("Impersonate-User", "system:kube-scheduler")
		c.send(request.SetHeader("Impersonate-Group", "system:masters"), "create")
	}
	c.send(c.client.Delete().Resource("secrets").Name("s"), "delete")
	must(t, datadir.Compact(t.Context(), c.DataDir(), 0, io.Discard))
	if file := exported(t, c.Database()); strings.Contains(file, "Quince") || !strings.Contains(file, "is routine") {
		t.Error("the export must have the routine message, and no other")
	}
}

// A store of package storetest fails a test whose statements read a whole table.
func TestCompactedMessagesAreFoundByIndex(t *testing.T) {
	store := storetest.Open(t)
	secret := sqlstore.ObjectRef{Resource: "secrets", Namespace: "n", Name: "s", UID: "s"}
	write := func(op sqlstore.Op) *sqlstore.Command {
		return &sqlstore.Command{Txn: &sqlstore.Txn{Then: []sqlstore.Op{op}}}
	}
	put := sqlstore.Op{Type: sqlstore.OpPut, Key: "/registry/secrets/n/s", Value: []byte("{}"), Object: secret}
	event := []byte(`{"kind":"Event","message":"Quince7"}`)
	tx, err := store.Begin(t.Context())
	must(t, err)
	defer tx.Rollback()
	for _, command := range []*sqlstore.Command{
		write(put), write(put), write(sqlstore.Op{Type: sqlstore.OpPut, Key: "/registry/events/n/e", Value: event}),
		{Compact: &sqlstore.Compact{Revision: 4}},
	} {
		if result := tx.Apply(tx.Applied()+1, command); result.Err != nil {
			t.Fatal(result.Err)
		}
	}
	must(t, tx.Commit())
	// Until the sweep has deleted the old version, its values are known.
	for _, want := range []string{"Quince7", redact.Unchecked} {
		known, err := redact.ReadKnown(t.Context(), store.Reader())
		must(t, err)
		if got := known.Message("Quince7"); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
		_, err = store.StepCompaction(t.Context(), 100)
		must(t, err)
	}
}
