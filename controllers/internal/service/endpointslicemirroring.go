package service

import (
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"kuberow/controllers/internal/reconcile"
)

// The mirroring controller copies Endpoints that people write by hand, for
// Services without a selector, into EndpointSlices. Key: the Endpoints, called like the
// Service. Woken by both and by the slices.

const mirrorManager = "endpointslicemirroring-controller.k8s.io"

var endpointsKind = corev1.SchemeGroupVersion.WithKind("Endpoints")

// EndpointSliceMirroring is endpointslice-mirroring-controller.
func EndpointSliceMirroring() reconcile.Controller {
	return reconcile.Controller{
		Name:    "endpointslice-mirroring-controller",
		Account: "endpointslicemirroring-controller",
		Keys: reconcile.Watches{reconcile.Endpoints: reconcile.Itself,
			reconcile.Services: reconcile.Itself, reconcile.EndpointSlices: sliceKeys(mirrorManager)},
		Step: reconcile.EachKey(mirrorEndpoints),
	}
}

// mirrorEndpoints brings the slices to what the Endpoints say: one slice for each set of ports and address family.
func mirrorEndpoints(s *reconcile.Step) {
	have := map[string]*discoveryv1.EndpointSlice{}
	var spare []*discoveryv1.EndpointSlice
	for _, slice := range reconcile.Typed[*discoveryv1.EndpointSlice](s.List(reconcile.EndpointSlices,
		s.Key.Namespace, labels.SelectorFromSet(labels.Set{
			discoveryv1.LabelServiceName: s.Key.Name, discoveryv1.LabelManagedBy: mirrorManager,
		}))) {
		key := groupKey(slice.AddressType, slice.Ports)
		if have[key] != nil {
			spare = append(spare, slice)
		} else {
			have[key] = slice
		}
	}
	if e := mirrored(s, s.Key); e != nil {
		groups := mirrorGroups(e)
		for _, key := range reconcile.SortedKeys(groups) {
			mirrorGroup(s, e, groups[key], have[key])
			delete(have, key)
		}
	}
	for _, key := range reconcile.SortedKeys(have) {
		spare = append(spare, have[key])
	}
	for _, slice := range spare {
		s.Add(reconcile.Deletion(s.Key, reconcile.EndpointSlices, slice))
	}
}

// mirrored gives the Endpoints that are to be mirrored, nil when they are not.
func mirrored(v reconcile.View, k reconcile.Key) *corev1.Endpoints {
	e := reconcile.Get[*corev1.Endpoints](v, reconcile.Endpoints, k.Namespace, k.Name)
	s := reconcile.Get[*corev1.Service](v, reconcile.Services, k.Namespace, k.Name)
	if e == nil || s == nil || s.Spec.Selector != nil || e.DeletionTimestamp != nil ||
		e.Labels[discoveryv1.LabelSkipMirror] == "true" || e.Annotations[leaderAnnotation] != "" {
		return nil
	}
	return e
}

// mirrorGroups turns subsets into groups.
func mirrorGroups(e *corev1.Endpoints) map[string]*sliceGroup {
	groups := map[string]*sliceGroup{}
	for i := range e.Subsets {
		subset := &e.Subsets[i]
		var ports []discoveryv1.EndpointPort
		for _, p := range slices.SortedFunc(slices.Values(subset.Ports), portsByHash) {
			ports = append(ports, discoveryv1.EndpointPort{Name: &p.Name, Port: &p.Port, Protocol: &p.Protocol, AppProtocol: p.AppProtocol})
		}
		put := func(a corev1.EndpointAddress, ready bool) {
			family := discoveryv1.AddressTypeIPv4
			if isIPv6(a.IP) {
				family = discoveryv1.AddressTypeIPv6
			}
			key := groupKey(family, ports)
			if groups[key] == nil {
				groups[key] = &sliceGroup{family: family, ports: ports}
			}
			ep := discoveryv1.Endpoint{
				Addresses: []string{a.IP}, Conditions: discoveryv1.EndpointConditions{Ready: &ready}, TargetRef: a.TargetRef, NodeName: a.NodeName,
			}
			if a.Hostname != "" {
				ep.Hostname = &a.Hostname
			}
			groups[key].endpoints = append(groups[key].endpoints, ep)
		}
		for _, a := range subset.Addresses {
			put(a, true)
		}
		for _, a := range subset.NotReadyAddresses {
			put(a, false)
		}
	}
	return groups
}

// mirrorGroup creates or updates the slice of a group.
func mirrorGroup(s *reconcile.Step, e *corev1.Endpoints, g *sliceGroup, have *discoveryv1.EndpointSlice) {
	const most = 1000
	if len(g.endpoints) > most {
		g.endpoints = g.endpoints[:most]
	}
	labels := map[string]string{}
	maps.Copy(labels, e.Labels)
	labels[discoveryv1.LabelServiceName], labels[discoveryv1.LabelManagedBy] = e.Name, mirrorManager
	annotations := map[string]string{}
	maps.Copy(annotations, e.Annotations)
	delete(annotations, corev1.EndpointsLastChangeTriggerTime)
	delete(annotations, corev1.LastAppliedConfigAnnotation)
	if have == nil {
		w := reconcile.Creation(s.Key, reconcile.EndpointSlices, &discoveryv1.EndpointSlice{
			TypeMeta: metav1.TypeMeta{APIVersion: "discovery.k8s.io/v1", Kind: "EndpointSlice"},
			ObjectMeta: metav1.ObjectMeta{
				GenerateName: e.Name + "-", Namespace: e.Namespace, Labels: labels, Annotations: annotations,
				OwnerReferences: []metav1.OwnerReference{reconcile.ControllerRef(e, endpointsKind)},
			},
			AddressType: g.family, Ports: g.ports, Endpoints: g.endpoints,
		})
		w.Ignore = reconcile.Terminating
		s.Add(w)
		return
	}
	if equality.Semantic.DeepEqual(have.Endpoints, g.endpoints) && equality.Semantic.DeepEqual(have.Labels, labels) &&
		equality.Semantic.DeepEqual(have.Annotations, annotations) {
		return
	}
	s.Add(reconcile.Mutation(s.Key, reconcile.EndpointSlices, "", have, func(now *discoveryv1.EndpointSlice) error {
		now.Labels, now.Annotations, now.Endpoints = labels, annotations, g.endpoints
		return nil
	}))
}
