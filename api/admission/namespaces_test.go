package admission

import (
	"context"
	"errors"
	"testing"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"

	"kuberow/api/kinds"
)

const inMissingNamespace = "metadata: {namespace: gone}"

func TestWritesNeedALiveNamespace(t *testing.T) {
	s := setting{plugin: "NamespaceLifecycle", resource: "pods",
		existing: map[string]string{"namespaces/closing": "status: {phase: Terminating}"}}
	s.check(t, []writeCase{
		{"missing", create, "", inMissingNamespace, "not found"},
		{"create while terminating", create, "", "metadata: {namespace: closing}", "being terminated"},
		{"update while terminating", update, "", "metadata: {namespace: closing}", ""},
	})
	s.resource = "localsubjectaccessreviews"
	s.check(t, []writeCase{{"access review", create, "", inMissingNamespace, ""}})
	s.resource = "nodes"
	s.check(t, []writeCase{{"cluster-scoped", create, "", "", ""}})
	s.resource = "namespaces"
	s.check(t, []writeCase{
		{"delete default", remove, "", "metadata: {name: default}", "may not be deleted"},
		{"update default", update, "", "metadata: {name: default}", ""},
		{"delete another", remove, "", "", ""},
	})
	setting{plugin: "NamespaceExists", resource: "pods", base: inMissingNamespace}.check(t, []writeCase{
		{"update", update, "", "", "not found"},
		{"exec", "CONNECT exec", "", "", ""},
	})
}

// creator records the name of a created object, and returns err.
type creator struct {
	kinds.Client
	created string
	err     error
}

func (c *creator) Create(_ context.Context, w kinds.Write) (runtime.Object, error) {
	c.created = w.Name
	return w.Object, c.err
}

func TestMissingNamespaceIsProvisioned(t *testing.T) {
	w := newWorld(t)
	exists := apierrors.NewAlreadyExists(corev1.Resource("namespaces"), "gone")
	for _, c := range []struct {
		writeCase
		dryRun  bool
		failure error
		created string
	}{
		{writeCase{"missing", create, "", inMissingNamespace, ""}, false, nil, "gone"},
		{writeCase{"created concurrently", create, "", inMissingNamespace, ""}, false, exists, "gone"},
		{writeCase{"failure", create, "", inMissingNamespace, "disk full"}, false, errors.New("disk full"), "gone"},
		{writeCase{"dry run", create, "", inMissingNamespace, ""}, true, nil, ""},
		{writeCase{"update", update, "", inMissingNamespace, ""}, false, nil, ""},
		{writeCase{"existing", create, "", "", ""}, false, nil, ""},
	} {
		client := &creator{err: c.failure}
		a := setting{resource: "pods"}.attributes(w, c.writeCase)
		a.Client = client
		a.DryRun = c.dryRun
		wantError(t, w.only(t, "NamespaceAutoProvision", "", nil)(a), c.want)
		if client.created != c.created {
			t.Errorf("%s: created %q, want %q", c.name, client.created, c.created)
		}
	}
}

// A request for a Namespace has that name as its namespace too.
func TestNewNamespaceNeedNotExist(t *testing.T) {
	w := newWorld(t)
	for _, plugin := range []string{"NamespaceExists", "NamespaceAutoProvision"} {
		a := setting{resource: "namespaces"}.attributes(w, writeCase{request: create})
		a.Namespace = a.Name
		a.Client = &creator{err: errors.New("it was provisioned")}
		wantError(t, w.only(t, plugin, "", nil)(a), "")
	}
}

func TestCustomResourceNamedNamespacesIsNotProtected(t *testing.T) {
	w := newWorld(t)
	a := setting{resource: "namespaces"}.attributes(w, writeCase{request: remove, object: "metadata: {name: default}"})
	a.Resource = &kinds.Resource{Group: "example.com", Name: "namespaces", Custom: true}
	wantError(t, w.only(t, "NamespaceLifecycle", "", nil)(a), "")
}
