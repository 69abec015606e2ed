package admission

// Webhooks and policies: who decides is in package dynamic. Here each is a plugin with a place in the order.

import (
	"context"
	"errors"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	apiserver "k8s.io/apiserver/pkg/admission"

	"kuberow/api/admission/dynamic"
)

func dynamicPlugins(o Options, l *lookup) []Plugin {
	c := o.Dynamic
	c.Source = o.Source
	c.Namespace = func(ctx context.Context, name string) (*corev1.Namespace, error) {
		ns, err := l.namespace(ctx, name)
		if ns == nil || err != nil {
			return nil, err
		}
		return &ns.Namespace, nil
	}
	hooks := dynamic.New(c)
	return []Plugin{
		{Name: "MutatingAdmissionPolicy", Mutate: ask(reported(hooks.MutatingPolicies))},
		{Name: "MutatingAdmissionWebhook", Mutate: ask(reported(hooks.MutatingWebhooks)), configure: hooks.ConfigureMutating},
		{Name: "ValidatingAdmissionPolicy", Validate: ask(hooks.ValidatingPolicies)},
		{Name: "AuthorizationConditionsEnforcer"}, // idle, because no authorizer returns conditions
		{Name: "ValidatingAdmissionWebhook", Validate: ask(hooks.ValidatingWebhooks), configure: hooks.ConfigureValidating},
	}
}

// reported adds reportMutations to the judges that find returns.
func reported(find func(context.Context) (dynamic.Judge, error)) func(context.Context) (dynamic.Judge, error) {
	return func(ctx context.Context) (dynamic.Judge, error) {
		judge, err := find(ctx)
		if judge == nil || err != nil {
			return nil, err
		}
		return func(ctx context.Context, a apiserver.Attributes, o apiserver.ObjectInterfaces) error {
			return reportMutations(ctx, a.GetObject(), func() error { return judge(ctx, a, o) })
		}, nil
	}
}

// ask hands a write to whom find gives, if anybody is there.
func ask(find func(context.Context) (dynamic.Judge, error)) func(a *Attributes) error {
	return func(a *Attributes) error {
		if a.Whole == nil {
			return nil
		}
		judge, err := find(a.Ctx)
		if judge == nil || err != nil {
			return err
		}
		r := a.Record()
		err = judge(a.Ctx, r.Attributes, r.Objects)
		var known apierrors.APIStatus
		if err != nil && !errors.As(err, &known) {
			return failed("%v", err)
		}
		return err
	}
}
