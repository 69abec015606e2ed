package manifests

import (
	"cmp"
	"encoding/json"
	"fmt"
	"path"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/distribution/reference"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/kubernetes/scheme"

	"kuberow/api/kinds/builtin"
	"kuberow/internal/base/lazyregexp"
	"kuberow/internal/base/version"
)

// An Object is one definition in a submission.
type Object struct {
	*unstructured.Unstructured
	File string

	defaultNamespace bool      // the manifest names none
	document         *document // nil for the output of a kustomization
	set              *Set
	chart            string // the folder of the one that it comes from
}

var clusterScoped = sync.OnceValue(func() map[schema.GroupKind]bool {
	kinds := map[schema.GroupKind]bool{}
	for _, r := range builtin.Resources() {
		kinds[schema.GroupKind{Group: r.Group, Kind: r.Kind}] = !r.Namespaced
	}
	return kinds
})

func (s *Set) newObject(file string, d *document, u *unstructured.Unstructured) Object {
	o := Object{Unstructured: u, File: file, document: d, set: s}
	namespace, _, _ := unstructured.NestedFieldNoCopy(u.Object, "metadata", "namespace")
	if clusterScoped()[o.GroupVersionKind().GroupKind()] {
		o.SetNamespace("")
	} else if namespace == nil || namespace == "" {
		o.defaultNamespace = true
		o.SetNamespace(cmp.Or(s.options.Namespace, "default"))
	}
	// The output of kubectl get has these from another cluster.
	o.SetResourceVersion("")
	o.SetUID("")
	o.SetManagedFields(nil)
	for _, container := range append(o.containers("initContainers"), o.containers("containers")...) {
		image, _ := container["image"].(string)
		if filled := fillVariables(image); filled != image {
			container["image"] = filled
			s.report(Assumed, image, "this image name has a variable, and was read as "+filled)
		}
	}
	return o
}

// variablePattern matches what a template, a script or the student is meant to replace.
const variablePattern = `\$\{[^}]*\}+|\$\(?\w+\)?|<[^>]*>|\{\{[^}]*\}\}|[A-Z0-9]*_[A-Z0-9_]*[A-Z]_*`

var (
	variableTag = lazyregexp.New(`:(` + variablePattern + `)$`)
	variable    = lazyregexp.New(variablePattern)
)

// fillVariables makes a valid name of one such as ${REGISTRY}/shop:1, in which a student hides their account.
func fillVariables(image string) string {
	if _, err := reference.ParseNormalizedNamed(image); err == nil {
		return image
	}
	return variable().ReplaceAllString(variableTag().ReplaceAllString(image, ":latest"), "placeholder")
}

// removal returns, for an API version that older clusters served, a text that says since when they do not.
func (o Object) removal() string {
	typed, _ := scheme.Scheme.New(o.GroupVersionKind()) // nil for an unknown kind
	old, isOld := typed.(interface {
		APILifecycleRemoved() (major, minor int)
		APILifecycleReplacement() schema.GroupVersionKind
	})
	if !isOld {
		return ""
	}
	current, _ := strconv.Atoi(version.KubernetesMinor) // it is a number
	if major, minor := old.APILifecycleRemoved(); minor <= current {
		return fmt.Sprintf("%s, which Kubernetes %d.%d removed; use %s",
			o.GetAPIVersion(), major, minor, old.APILifecycleReplacement().GroupVersion())
	}
	return ""
}

// Ref names the object as the graders' views do.
func (o Object) Ref() string {
	name := cmp.Or(o.GetName(), o.GetGenerateName())
	if name == "" { // its namespace would look like a name
		return o.GetKind()
	}
	return o.GetKind() + " " + path.Join(o.GetNamespace(), name)
}

func (o Object) identity() string { return o.Ref() + " " + o.GroupVersionKind().Group }

// canonical has sorted keys, so it is the same however the object was written.
func (o Object) canonical() string {
	text, _ := json.Marshal(o.Object) // it was decoded from JSON
	return string(text)
}

// RoleFor returns the role that a binding gives to any of some users, or "".
func (o Object) RoleFor(users []string) string {
	for _, subject := range items(o.Object, "subjects") {
		name := field[string](subject, "name")
		if subject["kind"] == "ServiceAccount" {
			name = "system:serviceaccount:" + cmp.Or(field[string](subject, "namespace"), o.GetNamespace()) + ":" + name
		}
		if subject["kind"] != "Group" && slices.Contains(users, name) && o.Object["roleRef"] != nil {
			return field[string](o.Object, "roleRef.kind") + " " + field[string](o.Object, "roleRef.name")
		}
	}
	return ""
}

// IsWorkload reports whether objects of a kind run containers.
func IsWorkload(kind string) bool { return slices.Contains(workloadKinds, kind) }

var workloadKinds = strings.Fields("Pod Deployment StatefulSet DaemonSet ReplicaSet ReplicationController Job CronJob")

// pod returns the fields of the object's pod template, or its own if it is a pod.
func (o Object) pod() map[string]any {
	if o.GetKind() == "Pod" {
		return o.Object
	}
	if o.GetKind() == "CronJob" {
		return field[map[string]any](o.Object, "spec.jobTemplate.spec.template")
	}
	return field[map[string]any](o.Object, "spec.template")
}

// containers returns the entries of one of the pod's lists. Changing them changes the object.
func (o Object) containers(list string) []map[string]any { return items(o.pod(), "spec."+list) }

// items returns the maps in a list.
func items(fields map[string]any, dotted string) (all []map[string]any) {
	for _, item := range field[[]any](fields, dotted) {
		if entry, ok := item.(map[string]any); ok {
			all = append(all, entry)
		}
	}
	return all
}

// field returns the zero value if the field is missing or has another type, which the API server will report.
func field[T any](fields map[string]any, dotted string) T {
	value, _, _ := unstructured.NestedFieldNoCopy(fields, strings.Split(dotted, ".")...)
	typed, _ := value.(T)
	return typed
}
