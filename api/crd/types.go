package crd

import (
	"maps"
	"sync"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/managedfields"
	"k8s.io/kube-openapi/pkg/validation/spec"
	"sigs.k8s.io/structured-merge-diff/v7/typed"
)

// types tells managedFields which lists of a custom object are maps by key and which are atomic. It is made at the first write.
type types struct {
	custom *custom
	once   sync.Once
	made   managedfields.TypeConverter
}

func (t *types) converter() managedfields.TypeConverter {
	t.once.Do(func() {
		models, err := t.models()
		if err == nil {
			t.made, err = managedfields.NewTypeConverter(models, t.custom.Spec.PreserveUnknownFields)
		}
		if err != nil {
			t.made = managedfields.NewDeducedTypeConverter() // lists are atomic, as upstream has it then
		}
	})
	return t.made
}

// models are the schemas of all versions, whole: a text with a format may be any scalar here, and its validation says what is wrong with it.
func (t *types) models() (map[string]*spec.Schema, error) {
	all := map[string]*spec.Schema{}
	for i := range t.custom.Spec.Versions {
		doc, err := t.custom.schemas.openAPI(t.custom.Spec.Versions[i].Name)
		if err != nil {
			return nil, err
		}
		maps.Copy(all, doc.Components.Schemas)
	}
	return all, nil
}

// ObjectToTyped implements managedfields.TypeConverter.
func (t *types) ObjectToTyped(obj runtime.Object, o ...typed.ValidationOptions) (*typed.TypedValue, error) {
	return t.converter().ObjectToTyped(obj, o...)
}

// TypedToObject implements managedfields.TypeConverter.
func (t *types) TypedToObject(v *typed.TypedValue) (runtime.Object, error) {
	return t.converter().TypedToObject(v)
}
