package api

import (
	"context"
	"encoding/json"
	"net/http"

	apidiscoveryv2 "k8s.io/api/apidiscovery/v2"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"kuberow/api/kinds"
	"kuberow/api/traffic"
)

// catalog describes the server's resources to the fault rules, which are in a lower layer.
type catalog struct {
	registry  *kinds.Registry
	discovery http.Handler // may be nil
}

// Resource implements traffic.Catalog.
func (c catalog) Resource(name schema.GroupResource) traffic.Resource {
	r := c.registry.Get(name)
	if r == nil {
		return traffic.Resource{GroupResource: name}
	}
	return describeResource(r)
}

// Resources implements traffic.Catalog.
func (c catalog) Resources(ctx context.Context) []traffic.Resource {
	all := c.aggregated(ctx)
	for _, r := range c.registry.All() {
		all = append(all, describeResource(r))
	}
	return all
}

// aggregated returns the resources that discovery lists and the registry lacks, such as those of metrics.k8s.io.
// If discovery fails it returns none, and a rule for one of them gets a warning.
func (c catalog) aggregated(ctx context.Context) (all []traffic.Resource) {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, "/apis", http.NoBody)
	if err != nil || c.discovery == nil {
		return nil
	}
	req.Header.Set("Accept", "application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList")
	var response traffic.Buffer
	c.discovery.ServeHTTP(&response, req)
	var groups apidiscoveryv2.APIGroupDiscoveryList
	if json.Unmarshal(response.Bytes(), &groups) != nil {
		return nil
	}
	for _, group := range groups.Items {
		for _, version := range group.Versions {
			for _, r := range version.Resources {
				name := schema.GroupResource{Group: group.Name, Resource: r.Resource}
				if c.registry.Get(name) == nil {
					all = append(all, describeAggregated(name, r))
				}
			}
		}
	}
	return all
}

// describeAggregated leaves out the aliases, because catalog.Resource does not know them when a request arrives.
func describeAggregated(name schema.GroupResource, r apidiscoveryv2.APIResourceDiscovery) traffic.Resource {
	verbs := map[string][]string{"": r.Verbs}
	for _, sub := range r.Subresources {
		verbs[sub.Subresource] = sub.Verbs
	}
	return traffic.Resource{
		GroupResource: name, Namespaced: r.Scope == apidiscoveryv2.ScopeNamespace, Aggregated: true, Verbs: verbs,
	}
}

func describeResource(r *kinds.Resource) traffic.Resource {
	verbs := map[string][]string{"": r.Verbs}
	for _, sub := range r.Subresources {
		verbs[sub.Name] = sub.Verbs
	}
	aliases := append([]string{r.Kind}, r.ShortNames...)
	if r.Singular != "" {
		aliases = append(aliases, r.Singular)
	}
	return traffic.Resource{
		GroupResource: r.GroupResource(), Aliases: aliases, Namespaced: r.Namespaced, Custom: r.Custom, Verbs: verbs,
	}
}
