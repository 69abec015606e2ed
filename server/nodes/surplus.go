package nodes

import (
	"context"
	"regexp"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/sets"

	"kuberow/controllers"
)

var fleetName = regexp.MustCompile(`^node-\d+$`)

// warnOfSurplusNodes names the nodes that a larger --nodes has left. Until they time out, they look Ready and get pods.
func (t *Term) warnOfSurplusNodes(ctx context.Context, served sets.Set[string]) {
	nodes, err := t.API.Reader().List(ctx, controllers.Nodes, "", nil)
	if err != nil {
		t.Log.Warn("failed to look for nodes beyond --nodes", "error", err)
		return
	}
	var surplus []string
	for _, object := range nodes {
		name := object.(*corev1.Node).Name
		if !served.Has(name) && fleetName.MatchString(name) {
			surplus = append(surplus, name)
		}
	}
	if len(surplus) > 0 {
		t.Log.Warn("the cluster has more nodes than --nodes, and their pods do not run; to move the pods, run " +
			"kubectl delete node " + strings.Join(surplus, " "))
	}
}
