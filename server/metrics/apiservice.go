package metrics

import (
	"net/http"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	apiregistrationv1 "k8s.io/kube-aggregator/pkg/apis/apiregistration/v1"

	"kuberow/api/kinds"
	"kuberow/controllers"
	"kuberow/internal/model/addons"
)

var apiServiceKind = apiregistrationv1.SchemeGroupVersion.WithKind("APIService")

// apiServiceKeys reacts to the APIServices of the group.
func apiServiceKeys(_ controllers.View, c controllers.Object) []controllers.Key {
	if c.Current().(*apiregistrationv1.APIService).Spec.Group != group {
		return nil
	}
	return []controllers.Key{{}}
}

// sliceKeys reacts to the pods behind those APIServices.
func sliceKeys(v controllers.View, c controllers.Object) []controllers.Key {
	slice := c.Current().(*discoveryv1.EndpointSlice)
	for _, s := range apiServices(v) {
		ref := s.Spec.Service
		if ref != nil && ref.Namespace == slice.Namespace && ref.Name == slice.Labels[discoveryv1.LabelServiceName] {
			return []controllers.Key{{}}
		}
	}
	return nil
}

func apiServices(v controllers.View) (found []*apiregistrationv1.APIService) {
	for _, version := range versions {
		if s, ok := v.Get(controllers.APIServices, "", version+"."+group).(*apiregistrationv1.APIService); ok {
			found = append(found, s)
		}
	}
	return found
}

// substitute marks the APIServices that lead to simulated pods, so that the aggregator leaves the group to Server.
func substitute(v controllers.View) (writes []controllers.Write) {
	for _, s := range apiServices(v) {
		simulated := leadsToSimulatedPod(v, s.Spec.Service)
		if simulated == addons.Substituted(s) {
			continue
		}
		writes = append(writes, controllers.Write{Verb: controllers.Mutate, Ignore: controllers.Gone, Write: kinds.Write{
			Resource: controllers.APIServices, Name: s.Name,
			Mutate: func(obj runtime.Object) error {
				addons.MetricsServer.Mark(obj.(metav1.Object), simulated)
				return nil
			},
		}})
		if simulated {
			writes = append(writes, controllers.Write{Verb: controllers.Record, Event: &controllers.Event{
				Regarding: controllers.Reference(s, apiServiceKind), Component: Name,
				Type: corev1.EventTypeNormal, Reason: addons.Reason, Message: string(addons.MetricsServer),
			}})
		}
	}
	return writes
}

// leadsToSimulatedPod ignores the image, because other servers, such as prometheus-adapter, also register the group.
func leadsToSimulatedPod(v controllers.View, ref *apiregistrationv1.ServiceReference) bool {
	if ref == nil {
		return false
	}
	svc, ok := v.Get(controllers.Services, ref.Namespace, ref.Name).(*corev1.Service)
	return ok && len(svc.Spec.Selector) > 0 && slices.ContainsFunc(
		v.List(controllers.Pods, ref.Namespace, labels.SelectorFromSet(svc.Spec.Selector)),
		func(pod runtime.Object) bool { return addons.Simulated(pod.(*corev1.Pod)) })
}

// ensureAPIService lists only v1. Installers of metrics-server create v1beta1, and would fail if it existed.
func ensureAPIService(v controllers.View) []controllers.Write {
	const name = "v1." + group
	if v.Get(controllers.APIServices, "", name) != nil {
		return nil
	}
	s := &apiregistrationv1.APIService{
		ObjectMeta: metav1.ObjectMeta{Name: name},
		Spec: apiregistrationv1.APIServiceSpec{
			Group: group, Version: "v1", GroupPriorityMinimum: 100, VersionPriority: 100,
		},
	}
	s.SetGroupVersionKind(apiServiceKind)
	return []controllers.Write{{
		Verb: controllers.Create, Ignore: apierrors.IsAlreadyExists,
		Write: kinds.Write{Resource: controllers.APIServices, Name: name, Object: s},
	}}
}

// Unlisted reports whether a request is kubectl's for a table of APIServices that will not show this API.
func (s *Server) Unlisted(r *http.Request) bool {
	rest, ok := strings.CutPrefix(r.URL.Path, "/apis/apiregistration.k8s.io/v1/apiservices")
	if !ok || !strings.Contains(r.Header.Get("Accept"), "as=Table") || !s.Active() {
		return false
	}
	missing := func(version string) bool {
		_, err := s.Reader.Get(r.Context(), controllers.APIServices, "", version+"."+group)
		return apierrors.IsNotFound(err)
	}
	switch rest {
	case "":
		return missing("v1beta1") && missing("v1")
	case "/v1beta1." + group:
		return missing("v1beta1")
	}
	return false
}
