package admission

// The tables that use this file take their expected results from the plugins of the same names in
// k8s.io/kubernetes/plugin/pkg/admission and k8s.io/apiserver/pkg/admission/plugin.

import (
	"context"
	"fmt"
	"path"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	jsonpatch "gopkg.in/evanphx/json-patch.v4"
	apiequality "k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/authorization/authorizer"
	"k8s.io/client-go/kubernetes/scheme"
	"sigs.k8s.io/yaml"

	"kuberow/api/kinds"
	"kuberow/api/kinds/builtin"
)

// setting is what the cases of a table share. Objects are YAML without the outer braces.
type setting struct {
	plugin   string
	resource string
	base     string            // the written object, which is ns/x unless it says otherwise
	existing map[string]string // by RESOURCE/NAME
	node     string            // the kubelet that writes, if not alice
	granted  []string          // the writer's permissions, as "VERB RESOURCE/SUBRESOURCE/NAME"
}

type writeCase struct {
	name        string
	request     string // the operation, then any subresource
	old, object string // merge patches of the base
	want        string // part of the error, or "sets " and a merge patch; empty if admitted unchanged
}

var builtinResources = builtin.Resources()

func resourceNamed(name string) *kinds.Resource {
	return builtinResources[slices.IndexFunc(builtinResources, func(r *kinds.Resource) bool { return r.Name == name })]
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// build merges patches into a new object of a resource.
func build(resource string, patches ...string) runtime.Object {
	r := resourceNamed(resource)
	text := fmt.Appendf(nil, `{"apiVersion": %q, "kind": %q, "metadata": {"name": "x"}}`,
		r.Hub.GVK.GroupVersion(), r.Kind)
	if r.Namespaced {
		patches = slices.Concat([]string{"metadata: {namespace: ns}"}, patches)
	}
	for _, patch := range patches {
		text = must(jsonpatch.MergePatch(text, must(yaml.YAMLToJSON([]byte("{"+patch+"}")))))
	}
	object := must(runtime.Decode(scheme.Codecs.UniversalDeserializer(), text))
	return must(object, yaml.UnmarshalStrict(text, object)) // rejects a misspelled field
}

type grants struct {
	kinds.Access
	list []string
}

func (g grants) Authorize(_ context.Context, a authorizer.Attributes) (authorizer.Decision, string, error) {
	if slices.Contains(g.list, a.GetVerb()+" "+path.Join(a.GetResource(), a.GetSubresource(), a.GetName())) {
		return authorizer.DecisionAllow, "", nil
	}
	return authorizer.DecisionNoOpinion, "", nil
}

func (s setting) world(t *testing.T) *world {
	w := newWorld(t)
	for key, text := range s.existing {
		resource, name, _ := strings.Cut(key, "/")
		w.put(resource, build(resource, "metadata: {name: "+name+"}", text).(metav1.Object))
	}
	return w
}

func (s setting) attributes(w *world, c writeCase) *Attributes {
	operation, subresource, _ := strings.Cut(c.request, " ")
	a := w.write(s.resource, subresource, build(s.resource, s.base, c.object), nil)
	a.Operation = operation
	a.Resource = resourceNamed(s.resource)
	a.Version = a.Resource.Hub
	a.Cluster.Access = grants{list: s.granted}
	if operation == update || operation == remove {
		a.Old = build(s.resource, s.base, c.old)
	}
	if operation == remove || operation == connect {
		a.Object = nil
	}
	if s.node != "" {
		a.User = &user.DefaultInfo{Name: "system:node:" + s.node, Groups: []string{user.NodesGroup}}
	}
	return a
}

func (s setting) check(t *testing.T, cases []writeCase) {
	w := s.world(t)
	admit := w.only(t, s.plugin, "", nil)
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			a := s.attributes(w, c)
			err := admit(a)
			change, mutates := strings.CutPrefix(c.want, "sets ")
			if !mutates && c.want != "" {
				wantError(t, err, c.want)
				return
			}
			wantError(t, err, "")
			want := build(s.resource, s.base, c.object, change)
			if a.Object != nil && !apiequality.Semantic.DeepEqual(want, a.Object) {
				t.Errorf("the admitted object differs (-want +got):\n%s", cmp.Diff(want, a.Object))
			}
		})
	}
}

func withVolume(source string) string { return "spec: {volumes: [{name: v, " + source + "}]}" }
func withProjected(source string) string {
	return withVolume("projected: {sources: [{" + source + "}]}")
}
func withContainer(fields string) string { return "spec: {containers: [{name: c, " + fields + "}]}" }
func withAnnotation(pair string) string  { return "metadata: {annotations: {" + pair + "}}" }
func withLabel(pair string) string       { return "metadata: {labels: {" + pair + "}}" }
func withOwner(fields string) string     { return "metadata: {ownerReferences: [{" + fields + "}]}" }
