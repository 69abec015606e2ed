package rest_test

import (
	"context"
	"fmt"
	"net/http"
	"testing"

	autoscalingv1 "k8s.io/api/autoscaling/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/authorization/authorizer"

	"kuberow/api"
	"kuberow/api/admission"
)

// describeAndMutate acts as a webhook that reports in a warning what it was sent.
func describeAndMutate(a *admission.Attributes) error {
	if a.Whole == nil {
		return nil
	}
	record := a.Record()
	mapper := record.Objects.GetEquivalentResourceMapper()
	var equivalent []string
	for _, resource := range mapper.EquivalentResourcesFor(record.GetResource(), a.Subresource) {
		equivalent = append(equivalent, mapper.KindFor(resource, a.Subresource).GroupKind().String())
	}
	for _, unknown := range []schema.GroupVersionResource{{Resource: "none"}, {Version: "v9", Resource: "pods"}} {
		if kind := mapper.KindFor(unknown, ""); !kind.Empty() {
			return fmt.Errorf("%s has the kind %s", unknown, kind)
		}
	}
	a.Warn(fmt.Sprintf("%s %T %s", a.Operation, record.GetObject(), equivalent))
	switch object := record.GetObject().(type) {
	case *autoscalingv1.Scale:
		object.Spec.Replicas = 7
	case *corev1.PodExecOptions:
		object.Container = "chosen"
	case *corev1.PodProxyOptions:
		a.Warn("path=" + object.Path + ";")
		object.Path = "ignored"
	}
	return nil
}

func TestWhatWebhooksSeeAndChange(t *testing.T) {
	startFrozen(t, func(c *api.Config) {
		c.Admission = []admission.Plugin{{Name: "test", Mutate: describeAndMutate}}
		c.Connect = http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) {
			fmt.Fprintf(w, "query(%s)", req.URL.RawQuery)
		})
	}).play(t, []exchange{
		{"POST" + appsInDefault + "deployments", deployment("d"), 201, "CREATE *v1.Deployment [Deployment.apps]"},
		{"MERGE" + appsInDefault + "deployments/d/status", "{}", 200, "UPDATE *v1.Deployment [Deployment.apps]"},
		{"MERGE" + appsInDefault + "deployments/d/scale", "{}", 200, "UPDATE *v1.Scale [Scale.autoscaling]"},
		{"GET" + appsInDefault + "deployments/d", "", 200, "replicas:7"},
		{"DELETE" + appsInDefault + "deployments/d", "", 200, "DELETE <nil>"},
		{"POST events", "metadata: {name: e}, involvedObject: {namespace: default}", 201, "Event.events.k8s.io"},
		{"POST /apis/authentication.k8s.io/v1/selfsubjectreviews", "{}", 201,
			"[SelfSubjectReview.authentication.k8s.io]"},

		{"POST pods/p/exec?command=ls", "", 200, "query(command=ls&container=chosen)"},
		{"POST pods/p/attach?stdout=1", "", 200, "query(stdout=1)"},
		{"POST pods/p/exec?dryRun=All", "", 400, "dryRun is not supported"},
		{"HEAD pods/p/exec", "", 405, ""},
		{"DELETE pods/p/exec", "", 405, ""},
		{"GET pods/p/log?dryRun=All", "", 200, "!CONNECT"},
		{"GET pods/p/proxy/a/b", "", 200, "path=/a/b;"},
		{"OPTIONS pods/p/proxy/a/", "", 200, "path=/a/;"},
		{"GET pods/p/proxy?a=b", "", 200, "query(a=b)"},
	})
}

func TestControllersWritesAreChecked(t *testing.T) {
	s := startFrozen(t, func(c *api.Config) {
		c.Authorizer = authorizer.AuthorizerFunc(
			func(context.Context, authorizer.Attributes) (authorizer.Decision, string, error) {
				return authorizer.DecisionNoOpinion, "", nil
			})
		c.Admission = []admission.Plugin{{Name: "webhook", Validate: func(a *admission.Attributes) error {
			if a.Whole != nil && a.Operation == "DELETE" {
				return apierrors.NewBadRequest("keep it")
			}
			return nil
		}}}
	})
	w := write("a", &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Name: "a"}})
	if _, err := s.Client().Create(t.Context(), w); !apierrors.IsForbidden(err) {
		t.Errorf("without a role: got %v, want Forbidden", err)
	}
	w.User = &user.DefaultInfo{Name: user.APIServerUser, Groups: []string{user.SystemPrivilegedGroup}}
	must(s.Client().Create(t.Context(), w))
	if _, err := s.Client().Delete(t.Context(), w); !apierrors.IsBadRequest(err) {
		t.Errorf("got %v, want the webhook's rejection", err)
	}
	w.SkipAdmission = true
	w.ResourceVersion = "999"
	if _, err := s.Client().Delete(t.Context(), w); !apierrors.IsConflict(err) {
		t.Errorf("with another version: got %v, want Conflict", err)
	}
	w.ResourceVersion = ""
	must(s.Client().Delete(t.Context(), w))
}
