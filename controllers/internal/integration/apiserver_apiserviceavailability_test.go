package integration

import (
	"context"
	"errors"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	apiregistrationv1 "k8s.io/kube-aggregator/pkg/apis/apiregistration/v1"

	"kuberow/controllers/controllertest"
	"kuberow/controllers/internal/apiserver"
	"kuberow/controllers/internal/fixture"
	"kuberow/controllers/internal/reconcile"
)

// TestAvailabilityOfAPIServices follows one as what it needs comes to be.
func TestAvailabilityOfAPIServices(t *testing.T) {
	e := controllertest.New(t)
	var lost error
	r := e.Runner(1, apiserver.APIServiceAvailability(func(context.Context, string) error { return lost }))
	reason := func(name string) string {
		fixture.Run(t, r)
		s := controllertest.Get[*apiregistrationv1.APIService](e, reconcile.APIServices, "", name)
		if len(s.Status.Conditions) != 1 {
			t.Fatalf("%s: conditions %v", name, s.Status.Conditions)
		}
		return string(s.Status.Conditions[0].Status) + " " + s.Status.Conditions[0].Reason
	}
	make := func(group string, ref *apiregistrationv1.ServiceReference) {
		e.Create(reconcile.APIServices, &apiregistrationv1.APIService{
			TypeMeta:   metav1.TypeMeta{APIVersion: "apiregistration.k8s.io/v1", Kind: "APIService"},
			ObjectMeta: metav1.ObjectMeta{Name: "v1." + group},
			Spec: apiregistrationv1.APIServiceSpec{Group: group, Version: "v1", GroupPriorityMinimum: 1, VersionPriority: 1,
				Service: ref, InsecureSkipTLSVerify: ref != nil},
		})
	}
	port := int32(443)
	make("here.example.com", nil)
	make("there.example.com", &apiregistrationv1.ServiceReference{Namespace: "default", Name: "agg", Port: &port})
	if got := reason("v1.here.example.com"); got != "True Local" {
		t.Error(got)
	}
	if got := reason("v1.there.example.com"); got != "False ServiceNotFound" {
		t.Error(got)
	}
	e.Create(reconcile.Services, &corev1.Service{
		TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: "Service"}, ObjectMeta: metav1.ObjectMeta{Name: "agg", Namespace: "default"},
		Spec: corev1.ServiceSpec{Ports: []corev1.ServicePort{{Port: 443}}},
	})
	if got := reason("v1.there.example.com"); got != "False EndpointsNotFound" {
		t.Error(got)
	}
	name, tcp := "", corev1.ProtocolTCP
	e.Create(reconcile.EndpointSlices, &discoveryv1.EndpointSlice{
		TypeMeta:    metav1.TypeMeta{APIVersion: "discovery.k8s.io/v1", Kind: "EndpointSlice"},
		ObjectMeta:  metav1.ObjectMeta{Name: "agg-1", Namespace: "default", Labels: map[string]string{discoveryv1.LabelServiceName: "agg"}},
		AddressType: discoveryv1.AddressTypeIPv4, Endpoints: []discoveryv1.Endpoint{{Addresses: []string{"192.0.2.1"}}},
		Ports: []discoveryv1.EndpointPort{{Name: &name, Port: &port, Protocol: &tcp}},
	})
	if got := reason("v1.there.example.com"); got != "True Passed" {
		t.Error(got)
	}
	// A server can end without a row that changes.
	lost = errors.New("connection refused")
	if wait := time.Until(r.Next()); wait <= 0 || wait > 30*time.Second {
		t.Errorf("it is asked again in %v", wait)
	}
	r.Wake("apiservice-availability-controller", reconcile.Key{Name: "v1.there.example.com"})
	if got := reason("v1.there.example.com"); got != "False FailedDiscoveryCheck" {
		t.Error(got)
	}
	e.Delete(reconcile.Services, "default", "agg", "")
	if got := reason("v1.there.example.com"); got != "False ServiceNotFound" {
		t.Error(got)
	}
}
