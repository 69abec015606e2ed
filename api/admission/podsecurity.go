package admission

// PodSecurity: the labels pod-security.kubernetes.io/enforce, audit and warn of a namespace set how strict it is with
// pods. Upstream's library decides; this file connects it to the store.

import (
	"context"
	"fmt"
	"sync"

	admissionv1 "k8s.io/api/admission/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/audit"
	podsecurity "k8s.io/pod-security-admission/admission"
	"k8s.io/pod-security-admission/admission/api/load"
	"k8s.io/pod-security-admission/api"
	"k8s.io/pod-security-admission/metrics"
	"k8s.io/pod-security-admission/policy"
)

func podSecurity(l *lookup) Plugin {
	shared := podsecurity.Admission{
		Evaluator: lazyEvaluator{}, Metrics: noMetrics{}, PodSpecExtractor: podsecurity.DefaultPodSpecExtractor{},
		NamespaceGetter: podSecuritySource{lookup: l}, PodLister: podSecuritySource{},
	}
	configure := func(data []byte) (err error) {
		if shared.Configuration, err = load.LoadFromData(data); err != nil {
			return err
		}
		if err := shared.CompleteConfiguration(); err != nil {
			return err
		}
		return shared.ValidateConfiguration()
	}
	return Plugin{Name: "PodSecurity", configure: configure, Validate: func(a *Attributes) error {
		resource := a.Resource.GroupResource()
		if a.Operation != create && a.Operation != update ||
			!a.is("", "namespaces", "") && !shared.PodSpecExtractor.HasPodSpec(resource) {
			return nil
		}
		request := &api.AttributesRecord{
			Name: a.Name, Namespace: a.Namespace, Resource: resource.WithVersion("v1"), Subresource: a.Subresource,
			Kind:      schema.GroupVersionKind{Group: resource.Group, Version: "v1", Kind: a.Resource.Kind},
			Operation: admissionv1.Operation(a.Operation), Object: a.Object, OldObject: a.Old,
		}
		if m, ok := a.Object.(metav1.Object); ok { // a generated name is only in the object
			request.Name = m.GetName()
		}
		if !a.Resource.Namespaced {
			request.Namespace = request.Name
		}
		if a.User != nil {
			request.Username = a.User.GetName()
		}
		judge := shared
		judge.PodLister = podSecuritySource{write: a}
		response := judge.Validate(a.Ctx, request)
		for _, warning := range response.Warnings {
			if a.Warn != nil {
				a.Warn(warning)
			}
		}
		for key, value := range response.AuditAnnotations {
			audit.AddAuditAnnotation(a.Ctx, api.AuditAnnotationPrefix+key, value)
		}
		if !response.Allowed {
			return &apierrors.StatusError{ErrStatus: *response.Result}
		}
		return nil
	}}
}

// podSecuritySource reads namespaces and pods for the library.
type podSecuritySource struct {
	lookup *lookup
	write  *Attributes
}

// GetNamespace treats a missing namespace, which an import can have, as one without labels.
func (s podSecuritySource) GetNamespace(ctx context.Context, name string) (*corev1.Namespace, error) {
	ns, err := s.lookup.namespace(ctx, name)
	if ns == nil {
		return &corev1.Namespace{}, err
	}
	return &ns.Namespace, nil
}

func (s podSecuritySource) ListPods(_ context.Context, namespace string) (pods []*corev1.Pod, err error) {
	objects, err := s.write.Reader.List(s.write.Ctx, corev1.Resource("pods"), namespace, nil)
	for _, o := range objects {
		if pod, ok := o.(*corev1.Pod); ok {
			pods = append(pods, pod)
		}
	}
	return pods, err
}

// podSecurityChecks are built when a namespace first needs them, which keeps start-up short.
var podSecurityChecks = sync.OnceValue(func() policy.Evaluator {
	e, err := policy.NewEvaluator(policy.DefaultChecks(), nil)
	if err != nil {
		panic(fmt.Sprintf("initialize Pod Security checks: %v", err))
	}
	return e
})

type lazyEvaluator struct{}

func (lazyEvaluator) EvaluatePod(lv api.LevelVersion, m *metav1.ObjectMeta, spec *corev1.PodSpec) []policy.CheckResult {
	return podSecurityChecks().EvaluatePod(lv, m, spec)
}

type noMetrics struct{}

func (noMetrics) RecordEvaluation(metrics.Decision, api.LevelVersion, metrics.Mode, api.Attributes) {}
func (noMetrics) RecordExemption(api.Attributes)                                                    {}
func (noMetrics) RecordError(bool, api.Attributes)                                                  {}
