package resource

import (
	"context"
	"testing"

	resourcev1 "k8s.io/api/resource/v1"
	"k8s.io/apiserver/pkg/authentication/serviceaccount"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/authorization/authorizer"

	"kuberow/api/kinds"
)

// grant allows one request, written as "verb subresource namespace/name".
type grant struct {
	kinds.Access
	only string
}

func (g grant) Authorize(_ context.Context, a authorizer.Attributes) (authorizer.Decision, string, error) {
	if a.GetVerb()+" "+a.GetSubresource()+" "+a.GetNamespace()+"/"+a.GetName() == g.only {
		return authorizer.DecisionAllow, "", nil
	}
	return authorizer.DecisionNoOpinion, "", nil
}

func TestClaimStatusNeedsItsOwnPermissions(t *testing.T) {
	const allocation = `allocation: {nodeSelector: {nodeSelectorTerms: [{matchFields: [{key: metadata.name, operator: In, values: [n1]}]}]}}`
	const device = allocation + `, devices: [{driver: gpu, pool: p, device: d}]`
	for name, c := range map[string]struct {
		old, status, node, granted string
		allowed                    bool
	}{
		"no change":              {device, device, "", "", true},
		"allocating":             {"", allocation, "", "patch binding /", true},
		"allocating, no grant":   {"", allocation, "", "", false},
		"deallocating":           {device, "", "", "patch binding /", true},
		"a driver":               {allocation, device, "", "arbitrary-node:patch driver ns/gpu", true},
		"another driver":         {allocation, device, "", "arbitrary-node:patch driver ns/nic", false},
		"removing a device":      {device, allocation, "", "patch binding /", false},
		"on the claim's node":    {allocation, device, "n1", "associated-node:patch driver ns/gpu", true},
		"on another node":        {allocation, device, "n2", "associated-node:patch driver ns/gpu", false},
		"a token without a node": {allocation, device, "", "associated-node:patch driver ns/gpu", false},
	} {
		account := &user.DefaultInfo{Name: "system:serviceaccount:ns:driver"}
		if c.node != "" {
			account.Extra = map[string][]string{serviceaccount.NodeNameKey: {c.node}}
		}
		r := &kinds.Context{
			Ctx: t.Context(), User: account, Verb: "patch", Namespace: "ns",
			Cluster: &kinds.Cluster{Access: grant{only: c.granted}},
		}
		status := parse[resourcev1.ResourceClaimStatus](t, "{"+c.status+"}")
		old := parse[resourcev1.ResourceClaimStatus](t, "{"+c.old+"}")
		if all := authorizeStatus(r, status, old); (len(all) == 0) != c.allowed {
			t.Errorf("%s: got %v, want allowed to be %t", name, all, c.allowed)
		}
	}
}
