package manifests

// A student's cluster has the internet, its own node names, often a single node, and add-ons. This file allows for them.

import (
	"context"
	"fmt"
	"path"
	"reflect"
	"slices"
	"strings"

	"golang.org/x/net/publicsuffix"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/validation"

	"kuberow/internal/base/lazyregexp"
)

// IsPublicHost reports whether a name is meant to be on the internet. Many namespaces, such as shop and prod, are also
// top-level domains, so only the old ones and those of countries count, unless the plan has such a namespace.
func (p Plan) IsPublicHost(host string) bool {
	domain := strings.TrimPrefix(path.Ext(strings.ToLower(host)), ".")
	_, exists := publicsuffix.PublicSuffix(domain)
	isUsual := len(domain) == 2 || slices.Contains([]string{"com", "org", "net", "edu", "gov", "info"}, domain)
	isNamespace := slices.ContainsFunc(slices.Concat(p...), func(o Object) bool { return o.GetNamespace() == domain })
	return exists && isUsual && !isNamespace
}

// moveVolume ties a volume to nodes of this cluster in place of those that it lacks. A local volume must name a node,
// and students can name only their own. Different nodes stay different.
func (c *Client) moveVolume(ctx context.Context, volume Object) {
	for _, term := range items(volume.Object, "spec.nodeAffinity.required.nodeSelectorTerms") {
		for _, match := range items(term, "matchExpressions") {
			if match["key"] != corev1.LabelHostname || match["operator"] != string(corev1.NodeSelectorOpIn) {
				continue
			}
			values := field[[]any](match, "values")
			for i, value := range values {
				name, _ := value.(string)
				_, err := c.CoreV1().Nodes().Get(ctx, name, metav1.GetOptions{})
				if !apierrors.IsNotFound(err) || len(validation.IsValidLabelValue(name)) > 0 {
					continue
				}
				if !slices.Contains(c.foreignNodes, name) {
					c.foreignNodes = append(c.foreignNodes, name)
				}
				values[i] = fmt.Sprint("node-", slices.Index(c.foreignNodes, name)+1)
				c.report(Assumed, volume.Ref(), fmt.Sprintf("its node %s was read as %s", name, values[i]))
			}
		}
	}
}

var needsNode = lazyregexp.New(`"(hostPath|nodeName|kubernetes\.io/hostname)":`)

// onOneNode returns the plan with its pods on the first node, and the objects that name a node or use a node's files.
// Without such objects, the plan would make no difference.
func (p Plan) onOneNode() (_ Plan, users string) {
	var refs []string
	single := p.edited(func(o Object) {
		if o.GetKind() == "DaemonSet" {
			return
		}
		if match := needsNode().FindStringSubmatch(o.canonical()); match != nil {
			refs = append(refs, "the "+match[1]+" of "+o.Ref())
		}
		if spec := field[map[string]any](o.pod(), "spec"); spec != nil {
			delete(spec, "nodeName")
			// This fails only for a manifest that the server will reject.
			_ = unstructured.SetNestedField(spec, "node-1", "nodeSelector", corev1.LabelHostname)
		}
	})
	if single.Equal(p) {
		return p, ""
	}
	return single, strings.Join(slices.Compact(refs), " or ")
}

// OnAnyNode returns the plan with pods that accept every node.
// A node affinity gets one more term, so that a query still finds the student's own.
func (p Plan) OnAnyNode() Plan {
	everyNode := map[string]any{"matchExpressions": []any{
		map[string]any{"key": corev1.LabelHostname, "operator": string(corev1.NodeSelectorOpExists)},
	}}
	isEveryNode := func(term any) bool { return reflect.DeepEqual(term, everyNode) }
	return p.edited(func(o Object) {
		spec := field[map[string]any](o.pod(), "spec")
		delete(spec, "nodeName")
		delete(spec, "nodeSelector")
		required := field[map[string]any](spec, "affinity.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution")
		terms := field[[]any](required, "nodeSelectorTerms")
		if len(terms) > 0 && !slices.ContainsFunc(terms, isEveryNode) {
			required["nodeSelectorTerms"] = append(terms, everyNode)
		}
	})
}
