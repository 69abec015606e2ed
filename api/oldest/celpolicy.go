package oldest

import (
	"fmt"

	"cel.dev/cel-go/cel"
	admissionv1 "k8s.io/api/admissionregistration/v1"
	"k8s.io/apimachinery/pkg/runtime"
	plugincel "k8s.io/apiserver/pkg/admission/plugin/cel"
	"k8s.io/apiserver/pkg/cel/environment"
)

// A policy holds the expressions of an admission policy or a webhook configuration, variables first.
type policy struct {
	expressions []policyExpression
}

// A policyExpression is a plugincel.NamedExpressionAccessor. The server has already checked its type.
type policyExpression struct {
	field, source string
	variable      string // that it defines, if any
}

func (e policyExpression) GetExpression() string  { return e.source }
func (e policyExpression) GetName() string        { return e.variable }
func (policyExpression) ReturnTypes() []*cel.Type { return []*cel.Type{cel.AnyType} }

// policyOf returns a policy without expressions for any other kind of object.
func policyOf(obj runtime.Object) *policy {
	p := &policy{}
	switch obj := obj.(type) {
	case *admissionv1.ValidatingAdmissionPolicy:
		p.addVariables(obj.Spec.Variables)
		p.addConditions("spec", obj.Spec.MatchConditions)
		for i, v := range obj.Spec.Validations {
			p.add(fmt.Sprintf("spec.validations[%d].expression", i), v.Expression)
			p.add(fmt.Sprintf("spec.validations[%d].messageExpression", i), v.MessageExpression)
		}
		for i, a := range obj.Spec.AuditAnnotations {
			p.add(fmt.Sprintf("spec.auditAnnotations[%d].valueExpression", i), a.ValueExpression)
		}
	case *admissionv1.MutatingAdmissionPolicy:
		p.addVariables(obj.Spec.Variables)
		p.addConditions("spec", obj.Spec.MatchConditions)
		for i, m := range obj.Spec.Mutations {
			at := fmt.Sprintf("spec.mutations[%d]", i)
			if m.ApplyConfiguration != nil {
				p.add(at+".applyConfiguration.expression", m.ApplyConfiguration.Expression)
			}
			if m.JSONPatch != nil {
				p.add(at+".jsonPatch.expression", m.JSONPatch.Expression)
			}
		}
	case *admissionv1.ValidatingWebhookConfiguration:
		for _, webhook := range obj.Webhooks {
			p.addConditions("webhooks["+webhook.Name+"]", webhook.MatchConditions)
		}
	case *admissionv1.MutatingWebhookConfiguration:
		for _, webhook := range obj.Webhooks {
			p.addConditions("webhooks["+webhook.Name+"]", webhook.MatchConditions)
		}
	}
	return p
}

func (p *policy) add(field, source string) {
	if source != "" {
		p.expressions = append(p.expressions, policyExpression{field: field, source: source})
	}
}

func (p *policy) addVariables(variables []admissionv1.Variable) {
	for _, v := range variables {
		field := "spec.variables[" + v.Name + "].expression"
		p.expressions = append(p.expressions, policyExpression{field: field, source: v.Expression, variable: v.Name})
	}
}

func (p *policy) addConditions(at string, conditions []admissionv1.MatchCondition) {
	for _, condition := range conditions {
		p.add(at+".matchConditions["+condition.Name+"].expression", condition.Expression)
	}
}

// compile declares every optional variable, because the server has rejected any use of one that is out of scope.
func (p *policy) compile(envs *environment.EnvSet) (compiled []expression, err error) {
	c, err := plugincel.NewCompositedCompiler(envs)
	if err != nil {
		return nil, err
	}
	declared := plugincel.OptionalVariableDeclarations{HasParams: true, HasAuthorizer: true, HasPatchTypes: true}
	for _, e := range p.expressions {
		var result plugincel.CompilationResult
		if e.variable == "" {
			result = c.CompileCELExpression(e, declared, environment.NewExpressions)
		} else {
			result = c.CompileAndStoreVariable(e, declared, environment.NewExpressions)
		}
		outcome := expression{field: e.field, source: e.source}
		if result.Error != nil {
			outcome.problem = result.Error.Detail
		}
		compiled = append(compiled, outcome)
	}
	return compiled, nil
}
