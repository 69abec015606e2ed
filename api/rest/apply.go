package rest

import (
	"encoding/json"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/yaml"

	"kuberow/api/wire"
)

// Server-side apply: the client says what it wants of an object and under
// which name it wants it. Fields that another manager set to another value
// are conflicts; fields that this manager set before and no longer names go.

// checkConfiguration refuses a body that is none before anything is read.
func (p *patcher) checkConfiguration() error {
	if err := wire.CheckNumbers(p.body, wire.YAML, p.Version.New()); err != nil {
		return apierrors.NewBadRequest(err.Error())
	}
	// What no audit log could hold as JSON is refused in other words than what is read later.
	if _, err := yaml.ToJSON(p.body); err != nil {
		return apierrors.NewBadRequest(fmt.Sprintf("error encoding patch: %v", err))
	}
	return nil
}

// applied decodes the configuration. Its integers stay such: custom objects are judged as they are here.
func (p *patcher) applied() (*unstructured.Unstructured, error) {
	config := &unstructured.Unstructured{Object: map[string]any{}}
	if err := yaml.Unmarshal(p.body, &config.Object); err != nil {
		return nil, apierrors.NewBadRequest(fmt.Sprintf("error decoding patch: %v", err))
	}
	return config, nil
}

// serverSide merges the configuration into the current object, nil when there is none.
func (p *patcher) serverSide(current *row) (runtime.Object, error) {
	config, err := p.applied()
	if err != nil {
		return nil, err
	}
	if err := p.fits(config); err != nil {
		return nil, err
	}
	m, err := p.fieldManager(true)
	if err != nil {
		return nil, err
	}
	var live runtime.Object
	if current != nil {
		live = current.complete()
	} else {
		live = p.working().New()
	}
	live.GetObjectKind().SetGroupVersionKind(p.working().GVK)
	force := p.options.Force != nil && *p.options.Force
	times := p.toLibrary(live)
	obj, err := m.Apply(live, config, p.options.FieldManager, force)
	if err != nil {
		return nil, err
	}
	p.fromLibrary(times, obj)
	p.defaults(obj)
	return obj, p.strictApply()
}

// fits refuses a configuration that could not be stored, before the time is spent that its merge takes.
func (p *patcher) fits(config *unstructured.Unstructured) error {
	if !large(config, largeObject) {
		return nil
	}
	fields, err := keyOrder{p.rest.SchemaOf(config.GroupVersionKind()), true, largeObject}.fields(config)
	if err != nil {
		return nil // the merge says it better
	}
	value, err := json.Marshal(config.Object)
	if err != nil {
		return nil
	}
	return fits(p.Resource.Key(p.Namespace, p.Name), len(value)+len(fields))
}

// strictApply looks for duplicate keys in the configuration; unknown fields the schema has refused already.
func (p *patcher) strictApply() error {
	if p.options.FieldValidation == metav1.FieldValidationIgnore {
		return nil
	}
	err := yaml.UnmarshalStrict(p.body, &map[string]any{})
	switch {
	case err == nil:
		return nil
	case p.options.FieldValidation == metav1.FieldValidationStrict:
		return apierrors.NewBadRequest(fmt.Sprintf("error strict decoding patch: %v", err))
	}
	p.warnStrict([]error{err})
	return nil
}
