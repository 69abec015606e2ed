package oldest

import (
	"fmt"
	"maps"
	"slices"

	apiextensionsv1 "k8s.io/apiextensions-api/pkg/apis/apiextensions/v1"
	"k8s.io/apiextensions-apiserver/pkg/apis/apiextensions"
	conversion "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/cel"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/cel/model"
	celconfig "k8s.io/apiserver/pkg/apis/cel"
	apiservercel "k8s.io/apiserver/pkg/cel"
	"k8s.io/apiserver/pkg/cel/environment"
)

// compileCRD compiles the validation rules in all versions of a CRD.
func compileCRD(crd *apiextensionsv1.CustomResourceDefinition, envs *environment.EnvSet) ([]expression, error) {
	c := ruleCompiler{envs: envs}
	for _, v := range crd.Spec.Versions {
		if v.Schema == nil || v.Schema.OpenAPIV3Schema == nil {
			continue
		}
		var props apiextensions.JSONSchemaProps
		err := conversion.Convert_v1_JSONSchemaProps_To_apiextensions_JSONSchemaProps(
			v.Schema.OpenAPIV3Schema, &props, nil)
		if err != nil {
			return nil, err
		}
		root, err := schema.NewStructural(&props)
		if err != nil {
			return nil, err
		}
		if err := c.compile(root, true, "spec.versions["+v.Name+"].schema.openAPIV3Schema"); err != nil {
			return nil, err
		}
	}
	return c.expressions, nil
}

type ruleCompiler struct {
	envs        *environment.EnvSet
	expressions []expression
}

// compile compiles the rules in and below s.
func (c *ruleCompiler) compile(s *schema.Structural, isRoot bool, at string) error {
	if len(s.XValidations) > 0 {
		self := model.SchemaDeclType(s, isRoot || s.XEmbeddedResource)
		results, err := cel.Compile(s, self, celconfig.PerCallLimit, c.envs, cel.NewExpressionsEnvLoader())
		if err != nil {
			return fmt.Errorf("%s: %w", at, err)
		}
		for i, rule := range s.XValidations {
			field := fmt.Sprintf("%s.x-kubernetes-validations[%d]", at, i)
			c.add(field+".rule", rule.Rule, results[i].Error)
			c.add(field+".messageExpression", rule.MessageExpression, results[i].MessageExpressionError)
		}
	}
	children := map[string]*schema.Structural{"items": s.Items}
	if s.AdditionalProperties != nil {
		children["additionalProperties"] = s.AdditionalProperties.Structural
	}
	for name, property := range s.Properties {
		children["properties."+name] = &property
	}
	for _, name := range slices.Sorted(maps.Keys(children)) {
		if children[name] == nil {
			continue
		}
		if err := c.compile(children[name], false, at+"."+name); err != nil {
			return err
		}
	}
	return nil
}

func (c *ruleCompiler) add(field, source string, err *apiservercel.Error) {
	if source == "" {
		return
	}
	e := expression{field: field, source: source}
	if err != nil {
		e.problem = err.Detail
	}
	c.expressions = append(c.expressions, e)
}
