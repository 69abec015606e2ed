package service

import (
	"net/netip"
	"slices"
	"time"

	networkingv1 "k8s.io/api/networking/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"kuberow/api/kinds"
	"kuberow/controllers/internal/reconcile"
)

// A ServiceCIDR is ready as soon as it is there, and stays while Services have
// addresses that no other range holds. Key: a ServiceCIDR. Woken by it, and one
// that is being deleted by all ranges and addresses.

const (
	cidrManager   = "service-cidr-controller"
	cidrFinalizer = "networking.k8s.io/service-cidr-finalizer"
	// cidrGrace passes between a deletion and its end: an address may just be being given.
	cidrGrace = 10 * time.Second
)

// ServiceCIDR is service-cidr-controller.
func ServiceCIDR() reconcile.Controller {
	return reconcile.Controller{
		Name: cidrManager, Account: "service-cidrs-controller",
		Keys: reconcile.Watches{
			reconcile.ServiceCIDRs: func(v reconcile.View, c reconcile.Object) []reconcile.Key {
				return append(goingCIDRs(v, c), reconcile.NameKey(c.Current()))
			},
			reconcile.IPAddresses: goingCIDRs,
		},
		Step: reconcile.Each(reconcile.ServiceCIDRs, stepCIDR),
	}
}

// stepCIDR does the next thing for a range: the finalizer, the condition, the end.
func stepCIDR(s *reconcile.Step, c *networkingv1.ServiceCIDR) {
	if c.DeletionTimestamp == nil {
		if !slices.Contains(c.Finalizers, cidrFinalizer) {
			s.Add(finalizerOfCIDR(s.Key, c))
		}
		judgeCIDR(s, c, metav1.Condition{Status: metav1.ConditionTrue, Message: "Kubernetes Service CIDR is ready"})
		return
	}
	if holdsAlone(s, c) {
		judgeCIDR(s, c, metav1.Condition{Status: metav1.ConditionFalse, Reason: networkingv1.ServiceCIDRReasonTerminating,
			Message: "There are still IPAddresses referencing the ServiceCIDR, please remove them or create a new ServiceCIDR"})
		return
	}
	if due := c.DeletionTimestamp.Add(cidrGrace); due.After(s.Now()) {
		s.RequeueAt(due)
		return
	}
	if slices.Contains(c.Finalizers, cidrFinalizer) {
		s.Add(finalizerOfCIDR(s.Key, c))
	}
}

func goingCIDRs(v reconcile.View, _ reconcile.Object) []reconcile.Key {
	var keys []reconcile.Key
	for _, c := range reconcile.Typed[*networkingv1.ServiceCIDR](v.List(reconcile.ServiceCIDRs, "", nil)) {
		if c.DeletionTimestamp != nil {
			keys = append(keys, reconcile.NameKey(c))
		}
	}
	return keys
}

// finalizerOfCIDR puts the finalizer on, or takes it off what is being deleted.
func finalizerOfCIDR(k reconcile.Key, c *networkingv1.ServiceCIDR) reconcile.Write {
	w := reconcile.Mutation(k, reconcile.ServiceCIDRs, "", c, func(now *networkingv1.ServiceCIDR) error {
		now.Finalizers = reconcile.Without(now.Finalizers, cidrFinalizer)
		if now.DeletionTimestamp == nil {
			now.Finalizers = append(now.Finalizers, cidrFinalizer)
		}
		return nil
	})
	w.Ignore, w.Patch = reconcile.Gone, true
	return w
}

// judgeCIDR applies the condition Ready when it is not what it should be.
func judgeCIDR(s *reconcile.Step, c *networkingv1.ServiceCIDR, want metav1.Condition) {
	have := meta.FindStatusCondition(c.Status.Conditions, networkingv1.ServiceCIDRConditionReady)
	if have != nil && have.Status == want.Status && have.Reason == want.Reason && have.Message == want.Message {
		return
	}
	s.Add(reconcile.Write{Verb: reconcile.Update, Key: s.Key, Ignore: reconcile.Gone, Write: kinds.Write{
		Agent: cidrManager, Resource: reconcile.ServiceCIDRs, Subresource: "status", Name: c.Name, Apply: true,
		Object: &unstructured.Unstructured{Object: map[string]any{
			"apiVersion": networkingv1.SchemeGroupVersion.String(), "kind": "ServiceCIDR",
			"metadata": map[string]any{"name": c.Name, "uid": string(c.UID)},
			"status": map[string]any{"conditions": []any{map[string]any{
				"type": networkingv1.ServiceCIDRConditionReady, "status": string(want.Status), "reason": want.Reason,
				"message": want.Message, "lastTransitionTime": s.Now().UTC().Format(time.RFC3339),
			}}},
		}},
	}})
}

// holdsAlone says whether an address that a Service has lies in this range and in no other.
func holdsAlone(v reconcile.View, c *networkingv1.ServiceCIDR) bool {
	others := []netip.Prefix{}
	for _, o := range reconcile.Typed[*networkingv1.ServiceCIDR](v.List(reconcile.ServiceCIDRs, "", nil)) {
		if o.Name != c.Name {
			others = append(others, prefixesOf(o)...)
		}
	}
	for _, a := range reconcile.Typed[*networkingv1.IPAddress](v.List(reconcile.IPAddresses, "", nil)) {
		if a.Labels[networkingv1.LabelManagedBy] != "ipallocator.k8s.io" {
			continue // not a Service's
		}
		ip, err := netip.ParseAddr(a.Name)
		holds := func(p netip.Prefix) bool { return p.Contains(ip) }
		if err == nil && slices.ContainsFunc(prefixesOf(c), holds) && !slices.ContainsFunc(others, holds) {
			return true
		}
	}
	return false
}

func prefixesOf(c *networkingv1.ServiceCIDR) []netip.Prefix {
	var all []netip.Prefix
	for _, text := range c.Spec.CIDRs {
		if p, err := netip.ParsePrefix(text); err == nil {
			all = append(all, p)
		}
	}
	return all
}
