package scenarios

import (
	"errors"
	"fmt"
	"maps"
	"net/http"
	"os"
	"slices"
	"strconv"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/rand"
	"sigs.k8s.io/yaml"
)

const (
	responsePrefix = "response "
	noEffect       = "no effect"

	// With placeAttempts, the odds that upstream never picks a given one of four equal nodes are 1 in 30 million.
	placeAttempts = 60
)

// do runs the command VERB RESOURCE[/NAME] [ARGUMENT], and returns the response unless that is a plain success.
// On upstream, a placement is repeated until its response is the wanted one, if there is one.
func (w *world) do(line, want string) (response string, err error) {
	line, resolved := w.resolve(line)
	verb, rest, _ := strings.Cut(line, " ")
	target, argument, _ := strings.Cut(rest, " ")
	resource, name, _ := strings.Cut(target, "/")
	targets := w.targets(verb, target)
	switch {
	case !slices.Contains(compared, resource):
		return "", fmt.Errorf("%s: unknown resource", line)
	case verb == "place":
		return w.place(argument, want)
	case !resolved, verb == "create" && len(targets) > 0, verb != "create" && len(targets) == 0:
		return noEffect, nil
	case verb == "patch" && contains(targets[0], argument):
		return noEffect, nil
	case verb == "create":
		_, err = w.post(resource, name, argument)
	}
	for _, o := range targets {
		err = errors.Join(err, w.change(verb, o, argument))
	}
	w.touch()
	if apierrors.HasStatusCause(err, "DisruptionBudget") {
		return http.StatusText(http.StatusTooManyRequests), nil
	}
	if apierrors.IsForbidden(err) || apierrors.IsInvalid(err) && verb == "patch" {
		return string(apierrors.ReasonForError(err)), nil
	}
	if err != nil {
		return "", fmt.Errorf("%s: %w", line, err)
	}
	return "", nil
}

// resolve expands $NS, and ${RESOURCE/NAME} to the fields of an owner reference. It reports whether all owners exist.
// One in a foreground deletion does not count: as controllers/differences.md says, upstream collects a new
// dependent later.
func (w *world) resolve(line string) (string, bool) {
	resolved := true
	line = os.Expand(line, func(name string) string {
		if name == "NS" {
			return w.namespace
		}
		owners := w.targets("", name)
		if len(owners) == 0 || slices.Contains(owners[0].GetFinalizers(), metav1.FinalizerDeleteDependents) {
			resolved = false
			return ""
		}
		return reference(owners[0].Unstructured)
	})
	return line, resolved
}

// targets returns the objects to which a verb can apply. The name #N stands for the Nth of them, and wraps around.
func (w *world) targets(verb, target string) []*object {
	resource, name, _ := strings.Cut(target, "/")
	found := slices.DeleteFunc(w.list(resource), func(o *object) bool { return !applies(verb, o) })
	if index, err := strconv.Atoi(strings.TrimPrefix(name, "#")); err == nil && len(found) > 0 {
		return []*object{found[index%len(found)]}
	}
	return slices.DeleteFunc(found, func(o *object) bool { return name != "" && o.GetName() != name })
}

func (w *world) change(verb string, o *object, argument string) (err error) {
	switch verb {
	case "patch":
		_, err = w.patch(o.resource, o.GetName(), argument)
	case "delete":
		var options metav1.DeleteOptions
		if argument != "" {
			options.PropagationPolicy = new(metav1.DeletionPropagation(argument))
		}
		err = w.api(o.resource).Delete(w.ctx, o.GetName(), options)
	case "evict":
		eviction := &unstructured.Unstructured{Object: map[string]any{"apiVersion": "policy/v1", "kind": "Eviction"}}
		eviction.SetName(o.GetName())
		_, err = w.api("pods").Create(w.ctx, eviction, metav1.CreateOptions{}, "eviction")
	default:
		err = w.kubelet(verb, o)
	}
	return err
}

// patched returns a copy of an object with YAML fields merged in.
func patched(obj *unstructured.Unstructured, fields string) (*unstructured.Unstructured, error) {
	var parsed map[string]any
	err := yaml.Unmarshal([]byte("{"+fields+"}"), &parsed)
	obj = obj.DeepCopy()
	merge(obj.Object, parsed)
	dropNulls(obj.Object)
	return obj, err
}

func dropNulls(fields map[string]any) {
	maps.DeleteFunc(fields, func(_ string, value any) bool {
		if nested, ok := value.(map[string]any); ok {
			dropNulls(nested)
		}
		return value == nil
	})
}

// contains reports whether an object already has the fields.
func contains(o *object, fields string) bool {
	after, err := patched(o.Unstructured, fields)
	return err == nil && fmt.Sprint(after.Object) == fmt.Sprint(o.Object)
}

// post creates an object. Unlike create, it does not retry, because a rejection is a result to compare.
func (w *world) post(resource, name, fields string) (*unstructured.Unstructured, error) {
	obj, err := patched(w.templates[resource], fields)
	if err != nil {
		return nil, err
	}
	obj.SetName(name)
	obj, err = w.api(resource).Create(w.ctx, obj, metav1.CreateOptions{})
	if err == nil && resource == "nodes" { // no node lifecycle controller removes the taint that admission adds
		return w.patch(resource, name, "spec: {taints: null}")
	}
	return obj, err
}

func (w *world) patch(resource, name, fields string) (*unstructured.Unstructured, error) {
	return w.sendPatch(types.MergePatchType, resource, name, fields)
}

// place creates a pod, returns the node that the scheduler chooses, and deletes the pod.
func (w *world) place(fields, want string) (node string, err error) {
	for range placeAttempts {
		name := "probe-" + rand.String(5)
		if _, err := w.post("pods", name, fields); err != nil {
			return "", err
		}
		var pods []*object
		if err := w.until("the scheduler", func() bool {
			pods = w.targets("", "pods/"+name)
			return len(pods) == 1 && pods[0].field("status.conditions") != ""
		}); err != nil {
			return "", err
		}
		node = "node=" + strings.TrimPrefix(pods[0].field("spec.nodeName"), w.namespace+"-")
		err = w.api("pods").Delete(w.ctx, name, *metav1.NewDeleteOptions(0))
		if err != nil || want == "" || node == want || !w.cluster.isUpstream {
			break
		}
	}
	return node, err
}
