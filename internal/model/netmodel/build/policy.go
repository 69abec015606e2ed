package build

import (
	"math"
	"net/netip"
	"slices"

	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/utils/ptr"

	"kuberow/internal/model/netmodel"
)

func (b *builder) addPolicies() {
	for index, np := range b.Policies {
		policy := netmodel.Policy{Ref: Ref(np)}
		for _, rule := range np.Spec.Ingress {
			policy.Ingress = append(policy.Ingress, b.rule(np.Namespace, rule.From, rule.Ports))
		}
		for _, rule := range np.Spec.Egress {
			policy.Egress = append(policy.Egress, b.rule(np.Namespace, rule.To, rule.Ports))
		}
		b.model.Policies = append(b.model.Policies, policy)
		for _, i := range b.selectPods(np.Namespace, selector(&np.Spec.PodSelector)) {
			pod := &b.model.Pods[i]
			if !pod.Builtin && slices.Contains(np.Spec.PolicyTypes, networkingv1.PolicyTypeIngress) {
				pod.Ingress = append(pod.Ingress, index)
			}
			if !pod.Builtin && slices.Contains(np.Spec.PolicyTypes, networkingv1.PolicyTypeEgress) {
				pod.Egress = append(pod.Egress, index)
			}
		}
	}
}

func (b *builder) rule(
	namespace string, peers []networkingv1.NetworkPolicyPeer, ports []networkingv1.NetworkPolicyPort,
) netmodel.Rule {
	rule := netmodel.Rule{AnyPeer: len(peers) == 0}
	for _, peer := range peers {
		switch {
		case peer.IPBlock != nil:
			rule.Blocks = append(rule.Blocks, block(peer.IPBlock)...)
		case peer.NamespaceSelector == nil:
			rule.Pods = append(rule.Pods, b.selectPods(namespace, selector(peer.PodSelector))...)
		default:
			namespaces := selector(peer.NamespaceSelector)
			pods := selector(peer.PodSelector)
			for _, ns := range b.Namespaces {
				if namespaces.Matches(labels.Set(ns.Labels)) {
					rule.Pods = append(rule.Pods, b.selectPods(ns.Name, pods)...)
				}
			}
		}
	}
	slices.Sort(rule.Pods)
	rule.Pods = slices.Compact(rule.Pods)
	for _, port := range ports {
		rule.Ports = append(rule.Ports, portRange(port))
	}
	return rule
}

func (b *builder) selectPods(namespace string, s labels.Selector) (selected []int) {
	for _, i := range b.podsIn[namespace] {
		if s.Matches(labels.Set(b.podLabels[i])) {
			selected = append(selected, i)
		}
	}
	return selected
}

// selector treats an absent selector as selecting everything, and an invalid one as selecting nothing.
func selector(s *metav1.LabelSelector) labels.Selector {
	if s == nil {
		return labels.Everything()
	}
	parsed, err := metav1.LabelSelectorAsSelector(s)
	if err != nil {
		return labels.Nothing()
	}
	return parsed
}

// block allows nothing if any part of the ipBlock is invalid.
func block(ipBlock *networkingv1.IPBlock) []netmodel.AddrRange {
	var prefixes []netip.Prefix
	for _, text := range append([]string{ipBlock.CIDR}, ipBlock.Except...) {
		prefix, err := netip.ParsePrefix(text)
		if err != nil {
			return nil
		}
		prefixes = append(prefixes, prefix)
	}
	return netmodel.Block(prefixes[0], prefixes[1:])
}

func portRange(p networkingv1.NetworkPolicyPort) netmodel.PortRange {
	r := netmodel.PortRange{Protocol: protocol(p.Protocol)}
	switch {
	case p.Port == nil:
		r.Last = math.MaxUint16
	case p.Port.Type == intstr.String:
		r.Name = p.Port.StrVal
	default:
		r.First = uint16(p.Port.IntVal)
		r.Last = uint16(ptr.Deref(p.EndPort, p.Port.IntVal))
	}
	return r
}
