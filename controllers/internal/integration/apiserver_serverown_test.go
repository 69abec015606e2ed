package integration

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	flowcontrolv1 "k8s.io/api/flowcontrol/v1"
	v1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"kuberow/controllers/controllertest"
	"kuberow/controllers/internal/apiserver"
	"kuberow/controllers/internal/fixture"
	"kuberow/controllers/internal/reconcile"
)

// conditionsOf tells the conditions of a definition in short.
func conditionsOf(e *controllertest.Env, name string) string {
	text := ""
	if d := controllertest.Get[*v1.CustomResourceDefinition](e, reconcile.CustomResourceDefinitions, "", name); d != nil {
		for _, c := range d.Status.Conditions {
			text += string(c.Type) + "=" + string(c.Status) + " " + c.Reason + ";"
		}
	}
	return text
}

// TestNamesOfDefinitions: who comes first has a name; it passes on with the definition's end.
func TestNamesOfDefinitions(t *testing.T) {
	const accepted = "NamesAccepted=True NoConflicts;Established=True InitialNamesAccepted;"
	e := controllertest.New(t)
	r := e.Runner(1, apiserver.DefinitionNames(), apiserver.DefinitionFinalizer())
	e.Create(reconcile.CustomResourceDefinitions, fixture.CRD("aaas", "aaa", "x"))
	fixture.Run(t, r)
	e.Create(reconcile.CustomResourceDefinitions, fixture.CRD("bbbs", "bbb", "x"))
	fixture.Run(t, r)
	if got := conditionsOf(e, "aaas.example.com"); got != accepted {
		t.Errorf("the first: %s", got)
	}
	if got := conditionsOf(e, "bbbs.example.com"); got != "NamesAccepted=False ShortNamesConflict;Established=False NotAccepted;" {
		t.Errorf("the second: %s", got)
	}
	e.Delete(reconcile.CustomResourceDefinitions, "", "aaas.example.com", "")
	fixture.Run(t, r)
	if got := conditionsOf(e, "aaas.example.com"); got != "" {
		t.Errorf("the first is still there: %s", got)
	}
	if got := conditionsOf(e, "bbbs.example.com"); got != accepted {
		t.Errorf("the second, when the name is free: %s", got)
	}
}

func TestFlowSchemasThatDangle(t *testing.T) {
	e := controllertest.New(t)
	r := e.Runner(1, apiserver.FlowSchemaStatus())
	e.Create(reconcile.FlowSchemas, &flowcontrolv1.FlowSchema{
		TypeMeta:   metav1.TypeMeta{APIVersion: "flowcontrol.apiserver.k8s.io/v1", Kind: "FlowSchema"},
		ObjectMeta: metav1.ObjectMeta{Name: "f"},
		Spec: flowcontrolv1.FlowSchemaSpec{MatchingPrecedence: 9,
			PriorityLevelConfiguration: flowcontrolv1.PriorityLevelConfigurationReference{Name: "p"}},
	})
	dangling := func() flowcontrolv1.ConditionStatus {
		fixture.Run(t, r)
		f := controllertest.Get[*flowcontrolv1.FlowSchema](e, reconcile.FlowSchemas, "", "f")
		if len(f.Status.Conditions) != 1 {
			t.Fatalf("conditions: %v", f.Status.Conditions)
		}
		return f.Status.Conditions[0].Status
	}
	if got := dangling(); got != flowcontrolv1.ConditionTrue {
		t.Errorf("without its level: %s", got)
	}
	e.Create(reconcile.PriorityLevels, &flowcontrolv1.PriorityLevelConfiguration{
		TypeMeta:   metav1.TypeMeta{APIVersion: "flowcontrol.apiserver.k8s.io/v1", Kind: "PriorityLevelConfiguration"},
		ObjectMeta: metav1.ObjectMeta{Name: "p"},
		Spec: flowcontrolv1.PriorityLevelConfigurationSpec{Type: flowcontrolv1.PriorityLevelEnablementLimited,
			Limited: &flowcontrolv1.LimitedPriorityLevelConfiguration{LimitResponse: flowcontrolv1.LimitResponse{Type: flowcontrolv1.LimitResponseTypeReject}}},
	})
	if got := dangling(); got != flowcontrolv1.ConditionFalse {
		t.Errorf("with its level: %s", got)
	}
}

// TestKeeper: what the cluster cannot be without comes back.
func TestKeeper(t *testing.T) {
	e := controllertest.New(t)
	kept := []apiserver.Kept{{Resource: reconcile.Services, Object: &corev1.Service{
		TypeMeta:   metav1.TypeMeta{APIVersion: "v1", Kind: "Service"},
		ObjectMeta: metav1.ObjectMeta{Name: "kubernetes", Namespace: "default"},
		Spec:       corev1.ServiceSpec{ClusterIP: "10.96.0.1", Ports: []corev1.ServicePort{{Port: 443}}},
	}}}
	r := e.Runner(1, apiserver.Keeper(func() []apiserver.Kept { return kept }))
	for _, when := range []string{"at the start", "after a deletion"} {
		fixture.Run(t, r)
		svc := controllertest.Get[*corev1.Service](e, reconcile.Services, "default", "kubernetes")
		if svc == nil || svc.Spec.ClusterIP != "10.96.0.1" {
			t.Fatalf("%s: %v", when, svc)
		}
		e.Delete(reconcile.Services, "default", "kubernetes", "")
	}
}

func TestInvalidCABundleKeepsACRDFromBeingEstablished(t *testing.T) {
	e := controllertest.New(t)
	r := e.Runner(1, apiserver.DefinitionNames())
	crd := fixture.CRD("aaas", "aaa", "x")
	crd.Spec.Conversion = &v1.CustomResourceConversion{Strategy: v1.WebhookConverter, Webhook: &v1.WebhookConversion{
		ConversionReviewVersions: []string{"v1"},
		ClientConfig:             &v1.WebhookClientConfig{URL: new("https://127.0.0.1/convert"), CABundle: []byte("\n")},
	}}
	e.Create(reconcile.CustomResourceDefinitions, crd)
	fixture.Run(t, r)
	if got := conditionsOf(e, crd.Name); got != "NamesAccepted=True NoConflicts;Established=False InvalidCABundle;" {
		t.Errorf("conditions: %s", got)
	}
}
