package manifests

// A student's cluster has the internet, and its own node names. This file allows for them.

import (
	"context"
	"fmt"
	"path"
	"slices"
	"strings"

	"golang.org/x/net/publicsuffix"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/validate/content"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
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
				if !apierrors.IsNotFound(err) || len(content.IsLabelValue(name)) > 0 {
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
