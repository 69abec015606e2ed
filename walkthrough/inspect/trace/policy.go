package trace

import (
	"fmt"
	"net/netip"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"

	"kuberow/internal/model/netmodel"
)

// deliver checks every endpoint that the connection may reach.
func (t *tracer) deliver(endpoints ...netip.AddrPort) {
	t.tryEach(endpoints, func(attempt *tracer, flow netmodel.Flow) {
		if attempt.checkEgress(flow) && attempt.checkIngress(flow) {
			attempt.checkPort(flow)
		}
	})
}

// tryEach reports the first endpoint that fails, or else the first that lacks input or has an unknown step, or else the
// first.
func (t *tracer) tryEach(endpoints []netip.AddrPort, check func(*tracer, netmodel.Flow)) {
	var shown Result
	failures := 0
	for i, endpoint := range endpoints {
		attempt := *t
		attempt.result = Result{}
		flow := t.flow(endpoint)
		if flow.To.Pod != nil {
			attempt.result.Server = flow.To.Pod.Ref
		}
		check(&attempt, flow)
		failed := !attempt.result.OK()
		isWorse := failed || attempt.result.LacksInput && !shown.LacksInput ||
			attempt.result.hasUnknownStep() && !shown.hasUnknownStep()
		if i == 0 || isWorse && failures == 0 {
			shown = attempt.result
		}
		if failed {
			failures++
		}
	}
	if 0 < failures && failures < len(endpoints) {
		shown.Cause += fmt.Sprintf(". Connections fail for %d of %d endpoints", failures, len(endpoints))
		if shown.Fault == PortFault {
			shown.Fault = SelectorFault
		}
	}
	t.result.Steps = append(t.result.Steps, shown.Steps...)
	t.result.Cause = shown.Cause
	t.result.Fault = shown.Fault
	t.result.Server = shown.Server
	t.result.LacksInput = t.result.LacksInput || shown.LacksInput
}

func (t *tracer) flow(to netip.AddrPort) netmodel.Flow {
	f := netmodel.Flow{From: t.from, To: t.model.Peer(to.Addr()), Protocol: t.Protocol, Port: to.Port()}
	if netmodel.IsLoopback(to.Addr()) {
		f.To = t.from
	}
	return f
}

func (t *tracer) checkEgress(f netmodel.Flow) bool {
	if f.From.Pod != nil && f.From.Pod.Builtin {
		return true
	}
	verdict := t.model.Egress(f)
	if !verdict.Allowed && f.To.Addr == unknownAddress && t.someBlockAllows(f) {
		t.add(stepEgress, Unknown, t.cite(policyKind, verdict.Policies...),
			"an ipBlock decides; trace the address itself")
		return true
	}
	return t.report(stepEgress, "to", verdict, f, f.From, f.To)
}

// someBlockAllows reports whether the flow would be allowed to some address in an ipBlock.
func (t *tracer) someBlockAllows(f netmodel.Flow) bool {
	return slices.ContainsFunc(f.From.Pod.Egress, func(i int) bool {
		return slices.ContainsFunc(t.model.Policies[i].Egress, func(r netmodel.Rule) bool {
			if len(r.Blocks) == 0 {
				return false
			}
			f.To = netmodel.Peer{Addr: r.Blocks[0].First}
			return t.model.Egress(f).Allowed
		})
	})
}

func (t *tracer) checkIngress(f netmodel.Flow) bool {
	return t.report(stepIngress, "from", t.model.Ingress(f), f, f.To, f.From)
}

// report records the verdict of subject's policies on traffic to or from peer.
func (t *tracer) report(step, direction string, v netmodel.Verdict, f netmodel.Flow, subject, peer netmodel.Peer) bool {
	objects := t.cite(policyKind, v.Policies...)
	traffic := fmt.Sprintf("%d/%s %s %s", f.Port, f.Protocol, direction, t.peerName(peer))
	switch {
	case v.Exempt:
		t.add(step, Passed, nil, "traffic from a pod itself or from its node is always allowed")
	case len(v.Policies) == 0:
		if subject.Pod != nil { // its labels decide
			objects = t.cite(podKind, subject.Pod.Ref)
		}
		t.add(step, Passed, objects, "no policy selects %s", t.peerName(subject))
	case v.Allowed:
		t.add(step, Passed, objects, "rule %d allows %s", v.Rule+1, traffic)
	default:
		t.add(step, Failed, objects, "%s is blocked, so connections time out", traffic)
		policy := t.name(policyKind, v.Policies[0])
		if v.WrongPort {
			t.blame("%s allows this peer, but not port %d/%s; policies apply to the pod's port, not a Service's",
				policy, f.Port, f.Protocol)
		} else {
			t.blame("%s isolates %s, and no %q rule matches %s",
				policy, t.peerName(subject), direction, t.identity(peer)+t.namespaceLabels(v, peer))
		}
		if !v.WrongPort && len(v.Policies) > 1 {
			t.result.Cause += "; the pod is also isolated by " + list(v.Policies[1:])
		}
	}
	return t.doubtPolicies(v, subject, peer) || v.Allowed
}

// identity describes what a rule would have to match.
func (t *tracer) identity(p netmodel.Peer) string {
	switch {
	case p.Pod == nil:
		return t.peerName(p) + ", which needs an ipBlock"
	case p.Pod.Builtin:
		return p.Pod.Name + " in namespace " + p.Pod.Namespace
	}
	return fmt.Sprintf("the labels {%s} in namespace %s", labels.Set(t.pod(p.Pod.Ref).Labels), p.Pod.Namespace)
}

// namespaceLabels completes identity if a policy selects namespaces, whose labels are easily confused with the pod's.
func (t *tracer) namespaceLabels(v netmodel.Verdict, p netmodel.Peer) string {
	if p.Pod == nil || t.isPlaceholder(p.Pod.Namespace) || !slices.ContainsFunc(v.Policies, t.selectsNamespaces) {
		return ""
	}
	namespace, ok := t.rows["/registry/namespaces/"+p.Pod.Namespace].object.(*corev1.Namespace)
	if !ok {
		return ""
	}
	return fmt.Sprintf(", whose own labels are {%s}", labels.Set(namespace.Labels))
}
