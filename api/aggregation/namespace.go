package aggregation

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"

	apidiscoveryv2 "k8s.io/api/apidiscovery/v2"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/authentication/serviceaccount"
)

// A namespace is this server's, and can hold objects of others. They go with it.

// emptier is who empties namespaces, as its controller does here.
var emptier = serviceaccount.UserInfo(metav1.NamespaceSystem, "namespace-controller", "")

// Silent lists the group versions whose server does not answer: nobody knows what is there.
// A simulated pod is left out, because it stores nothing.
func (a *Aggregator) Silent() []schema.GroupVersion {
	var out []schema.GroupVersion
	for _, m := range a.otherMembers() {
		if _, answers := m.known(); !answers && m.standInError() == nil {
			out = append(out, schema.GroupVersion{Group: m.spec.Group, Version: m.spec.Version})
		}
	}
	return out
}

// known is what the server serves, when it answers.
func (m *member) known() ([]apidiscoveryv2.APIResourceDiscovery, bool) {
	m.mu.RLock()
	defer m.mu.RUnlock()
	return m.resources, m.serves()
}

// Empty deletes what a namespace holds on other servers, and says how many objects were still there, by resource.
func (a *Aggregator) Empty(ctx context.Context, namespace string) (left map[string]int, err error) {
	left = map[string]int{}
	seen := map[schema.GroupResource]bool{} // the versions of a resource are the same objects
	for _, m := range a.otherMembers() {
		resources, _ := m.known()
		for _, r := range resources {
			gr := schema.GroupResource{Group: m.spec.Group, Resource: r.Resource}
			if seen[gr] || r.Scope != apidiscoveryv2.ScopeNamespace || !slices.Contains(r.Verbs, "list") || !slices.Contains(r.Verbs, "delete") {
				continue
			}
			seen[gr] = true
			n, err := m.empty(ctx, namespace, &r)
			if err != nil {
				return left, fmt.Errorf("delete the %s of namespace %s: %w", gr, namespace, err)
			}
			if n > 0 {
				left[gr.String()] = n
			}
		}
	}
	return left, nil
}

// empty asks for the deletion of all objects of a resource in a namespace; n were there.
func (m *member) empty(ctx context.Context, namespace string, r *apidiscoveryv2.APIResourceDiscovery) (n int, err error) {
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	path := "/apis/" + m.spec.Group + "/" + m.spec.Version + "/namespaces/" + namespace + "/" + r.Resource
	var list metav1.PartialObjectMetadataList
	if err := m.do(ctx, http.MethodGet, path, &list); err != nil || len(list.Items) == 0 {
		return 0, err
	}
	if slices.Contains(r.Verbs, "deletecollection") {
		return len(list.Items), m.do(ctx, http.MethodDelete, path, nil)
	}
	for _, o := range list.Items {
		if err := m.do(ctx, http.MethodDelete, path+"/"+url.PathEscape(o.Name), nil); err != nil {
			return len(list.Items), err
		}
	}
	return len(list.Items), nil
}

// do sends a request in the name of the emptier. What is not there needs no deletion.
func (m *member) do(ctx context.Context, method, path string, into any) error {
	resp, at, err := m.ask(ctx, emptier, method, path)
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	switch {
	case resp.StatusCode == http.StatusNotFound:
		return nil
	case resp.StatusCode > 299:
		return fmt.Errorf("%s %s: %s", method, at, resp.Status)
	case into == nil:
		return nil
	}
	return json.NewDecoder(io.LimitReader(resp.Body, mostDocument)).Decode(into)
}
