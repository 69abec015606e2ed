package scenarios

import (
	"context"
	_ "embed"
	"fmt"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/dynamic"
	"sigs.k8s.io/yaml"
)

//go:embed testdata/templates.yaml
var templates string

// scenario is one script's part of a shared cluster: a namespace, and the nodes labelled with its name.
type scenario struct {
	ctx       context.Context
	client    dynamic.Interface
	namespace string
	templates map[string]*unstructured.Unstructured // by resource
	addresses int                                   // pod IPs assigned
}

func (s *scenario) setUp() error {
	if err := yaml.Unmarshal([]byte(strings.ReplaceAll(templates, "$NS", s.namespace)), &s.templates); err != nil {
		return err
	}
	if _, err := s.create("namespaces", s.namespace, nil); err != nil {
		return err
	}
	return eventually(func() error {
		_, err := s.api("serviceaccounts").Get(s.ctx, "default", metav1.GetOptions{})
		return err
	})
}

func (s *scenario) api(resource string) dynamic.ResourceInterface {
	return s.apiFor(resource, s.templates[resource])
}

func (s *scenario) apiFor(resource string, obj *unstructured.Unstructured) dynamic.ResourceInterface {
	return s.client.Resource(obj.GroupVersionKind().GroupVersion().WithResource(resource)).Namespace(obj.GetNamespace())
}

// create retries, because a new CRD or PriorityClass takes effect after a delay.
func (s *scenario) create(resource, name string, fields map[string]any) (stored *unstructured.Unstructured, err error) {
	obj := s.templates[resource].DeepCopy()
	obj.SetName(name)
	merge(obj.Object, fields)
	err = eventually(func() error {
		stored, err = s.apiFor(resource, obj).Create(s.ctx, obj, metav1.CreateOptions{})
		return err
	})
	return stored, err
}

// reference returns the fields of an owner reference to an object.
func reference(obj *unstructured.Unstructured) string {
	return fmt.Sprintf("apiVersion: %s, kind: %s, name: %s, uid: %s",
		obj.GetAPIVersion(), obj.GetKind(), obj.GetName(), obj.GetUID())
}

// sendPatch sends YAML fields, to the status subresource if they start with that field.
func (s *scenario) sendPatch(kind types.PatchType, resource, name, fields string) (*unstructured.Unstructured, error) {
	body, err := yaml.YAMLToJSON([]byte("{" + fields + "}"))
	if err != nil {
		return nil, err
	}
	var subresource []string
	if strings.HasPrefix(fields, "status:") {
		subresource = []string{"status"}
	}
	return s.api(resource).Patch(s.ctx, name, kind, body, metav1.PatchOptions{}, subresource...)
}

func merge(into, fields map[string]any) {
	for name, value := range fields {
		have, _ := into[name].(map[string]any)
		if more, ok := value.(map[string]any); ok && have != nil {
			merge(have, more)
		} else {
			into[name] = value
		}
	}
}

// find returns the named object if it exists, or all of the scenario's objects if name is empty.
func (s *scenario) find(resource, name string) ([]unstructured.Unstructured, error) {
	var options metav1.ListOptions
	if name != "" {
		options.FieldSelector = "metadata.name=" + name
	} else if s.templates[resource].GetNamespace() == "" {
		options.LabelSelector = "scenario=" + s.namespace
	}
	list, err := s.api(resource).List(s.ctx, options)
	if err != nil {
		return nil, fmt.Errorf("list %s: %w", resource, err)
	}
	return list.Items, nil
}

// heartbeat renews a node's lease in place of a kubelet. A failed renewal is made up for by the next.
func (s *scenario) heartbeat(node string) {
	lease := s.templates["leases"].DeepCopy()
	lease.SetName(node)
	wait.UntilWithContext(s.ctx, func(ctx context.Context) {
		lease.Object["spec"] = map[string]any{"renewTime": time.Now().UTC().Format(metav1.RFC3339Micro)}
		_, _ = s.api("leases").Apply(ctx, node, lease, metav1.ApplyOptions{FieldManager: "scenario"})
	}, 10*time.Second)
}

func (s *scenario) deleteNodes() error {
	own := metav1.ListOptions{LabelSelector: "scenario=" + s.namespace}
	return s.api("nodes").DeleteCollection(s.ctx, metav1.DeleteOptions{}, own)
}
