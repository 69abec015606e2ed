package trace

import (
	"cmp"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"

	"kuberow/internal/model/importgaps"
	"kuberow/internal/model/netmodel"
)

// An import may lack objects, so a step that rests on the absence of one has no verdict.

const (
	podResource       = "pods"
	serviceResource   = "services"
	namespaceResource = "namespaces"
	sliceResource     = "endpointslices.discovery.k8s.io"
	policyResource    = "networkpolicies.networking.k8s.io"
	ingressResource   = "ingresses.networking.k8s.io"
	routeResource     = "httproutes.gateway.networking.k8s.io"
	gatewayResource   = "gateways.gateway.networking.k8s.io"
	classResource     = "gatewayclasses.gateway.networking.k8s.io"
	grantResource     = "referencegrants.gateway.networking.k8s.io"
)

// resources has those of the kinds that a request can name.
var resources = map[*kind]string{
	podKind: podResource, ingressKind: ingressResource, gatewayKind: gatewayResource, httpRouteKind: routeResource,
}

// GapNotices describes the gaps of a recording in which the objects that a trace reads were stale at a time.
func (s *Snapshot) GapNotices(at time.Time) []string {
	var periods []importgaps.Period
	for _, resource := range []string{
		podResource, serviceResource, namespaceResource, sliceResource, policyResource, ingressResource,
		routeResource, gatewayResource, classResource, grantResource,
	} {
		periods = append(periods, importgaps.Period{From: at, To: at, Resource: resource})
	}
	return s.known.GapNotices(periods...)
}

// doubt withdraws the verdict of the last step if there is a reason, and reports whether it did. In a fork, which
// really runs without the objects, the verdict holds and only gets a remark.
func (t *tracer) doubt(reasons ...string) bool {
	reason := cmp.Or(reasons...)
	if reason == "" {
		return false
	}
	step := &t.result.Steps[len(t.result.Steps)-1]
	if t.known.Forked {
		step.Detail += "; " + reason
		return false
	}
	step.Outcome = Unknown
	step.Detail = reason
	t.result.Cause = ""
	t.result.LacksInput = true
	return true
}

// lacksEndpoints returns a reason if a Service may have endpoints that the import does not show.
func (t *tracer) lacksEndpoints(service netmodel.Ref) string {
	return t.known.Lacks(sliceResource, service.Namespace)
}

// doubtCause withdraws an explanation that rests on the pods of a namespace.
func (t *tracer) doubtCause(namespace string) {
	if reason := t.known.Lacks(podResource, namespace); reason != "" && t.result.Cause != "" && !t.known.Forked {
		t.blame("unknown, because %s", reason)
	}
}

// doubtBackend follows the step for a route's invalid backend, whose namespace may be empty.
func (t *tracer) doubtBackend(routeNamespace, backendNamespace string) {
	backendNamespace = cmp.Or(backendNamespace, routeNamespace)
	reasons := []string{t.known.Lacks(serviceResource, backendNamespace)}
	if backendNamespace != routeNamespace {
		reasons = append(reasons, t.known.Lacks(grantResource, backendNamespace))
	}
	t.doubt(reasons...)
}

// doubtPolicies follows the step for the policies of subject. Policies only add up, so a rule that allows the flow is
// final, unless it depends on labels that are unknown.
func (t *tracer) doubtPolicies(v netmodel.Verdict, subject, peer netmodel.Peer) bool {
	if v.Exempt || subject.Pod == nil || subject.Pod.Builtin {
		return false
	}
	var reasons []string
	if len(v.Policies) == 0 || !v.Allowed {
		reasons = append(reasons, t.known.Lacks(policyResource, subject.Pod.Namespace))
	}
	if !v.Allowed && peer.Pod == nil && peer.Addr != unknownAddress { // the address may be a pod's
		reasons = append(reasons, t.known.Lacks(podResource, importgaps.All))
	}
	if peer.Pod != nil && t.isPlaceholder(peer.Pod.Namespace) && slices.ContainsFunc(v.Policies, t.selectsNamespaces) {
		reasons = append(reasons, "the import lacks the labels of namespace "+peer.Pod.Namespace)
	}
	return t.doubt(reasons...)
}

// isPlaceholder reports whether the import has created a namespace, or lacks it altogether.
func (t *tracer) isPlaceholder(name string) bool {
	namespace, ok := t.rows["/registry/namespaces/"+name].object.(*corev1.Namespace)
	return t.known.Imported && (!ok || namespace.Labels[importgaps.PlaceholderLabel] != "")
}

// selectsNamespaces reports whether a policy looks at a label of namespaces other than their name.
func (t *tracer) selectsNamespaces(ref netmodel.Ref) bool {
	policy, ok := t.row(policyKind, ref).object.(*networkingv1.NetworkPolicy)
	if !ok {
		return false
	}
	var peers []networkingv1.NetworkPolicyPeer
	for _, rule := range policy.Spec.Ingress {
		peers = append(peers, rule.From...)
	}
	for _, rule := range policy.Spec.Egress {
		peers = append(peers, rule.To...)
	}
	return slices.ContainsFunc(peers, func(p networkingv1.NetworkPolicyPeer) bool {
		s := p.NamespaceSelector
		if s == nil {
			return false
		}
		_, byName := s.MatchLabels[corev1.LabelMetadataName]
		return len(s.MatchExpressions) > 0 || len(s.MatchLabels) > 1 || len(s.MatchLabels) == 1 && !byName
	})
}
