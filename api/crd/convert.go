package crd

import (
	"fmt"
	"sync"

	v1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/conversion"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/util/webhook"
)

// Converter asks the webhook of a definition for objects in another version.
type Converter func(d *v1.CustomResourceDefinition, objs []unstructured.Unstructured, to schema.GroupVersion) ([]unstructured.Unstructured, error)

// Webhooks gives a Converter that finds Services by way of services, and connects to them as clients says.
func Webhooks(services webhook.ServiceResolver, clients webhook.AuthenticationInfoResolverWrapper) Converter {
	factory := sync.OnceValues(func() (*conversion.CRConverterFactory, error) {
		return conversion.NewCRConverterFactory(services, clients)
	})
	return func(d *v1.CustomResourceDefinition, objs []unstructured.Unstructured, to schema.GroupVersion) ([]unstructured.Unstructured, error) {
		f, err := factory()
		if err != nil {
			return nil, fmt.Errorf("prepare conversion by webhook: %w", err)
		}
		_, c, err := f.NewConverter(d) // which remembers its connections
		if err != nil {
			return nil, apierrors.NewInternalError(err)
		}
		var in runtime.Object = &objs[0] // alone it is named by its kind when the webhook fails
		if len(objs) > 1 {
			list := &unstructured.UnstructuredList{Items: objs}
			list.SetGroupVersionKind(to.WithKind(d.Status.AcceptedNames.ListKind))
			in = list
		}
		out, err := c.ConvertToVersion(in, to)
		if err != nil {
			return nil, err
		}
		if one, ok := out.(*unstructured.Unstructured); ok {
			return []unstructured.Unstructured{*one}, nil
		}
		return out.(*unstructured.UnstructuredList).Items, nil
	}
}

func errNoConverter(name string) error {
	return apierrors.NewInternalError(fmt.Errorf("%s requires a conversion webhook, which this server cannot call", name))
}
