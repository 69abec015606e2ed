package metrics

import (
	"context"
	"fmt"
	"net/http"
	"net/url"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/endpoints/request"
	metricsv1 "k8s.io/metrics/pkg/apis/metrics/v1"

	"kuberow/api/discovery"
	"kuberow/api/rest"
	"kuberow/api/wire"
)

// ServeHTTP handles an authorized request for a path that s serves.
func (s *Server) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	info, _ := request.RequestInfoFrom(r.Context())
	var err error
	switch kind := kindOf(info); {
	case info.IsResourceRequest && kind == "":
		discovery.NotFound(w, r)
	case info.Verb != "get" && info.Verb != "list":
		err = apierrors.NewMethodNotSupported(metricsv1.Resource(info.Resource), info.Verb)
	case info.IsResourceRequest:
		err = s.serveMetrics(w, r, info, kind)
	default:
		err = serveResourceList(w, r)
	}
	if err != nil {
		wire.WriteStatus(w, r, rest.StatusOf(err))
	}
}

// kindOf returns the kind that a request reads, or "" if there is no such resource.
func kindOf(info *request.RequestInfo) string {
	for _, r := range resources {
		inScope := r.Namespaced || info.Namespace == ""
		if r.Name == info.Resource && info.Subresource == "" && inScope {
			return r.Kind
		}
	}
	return ""
}

func serveResourceList(w http.ResponseWriter, r *http.Request) error {
	out, err := wire.NegotiatePlain(r)
	if err != nil {
		return err
	}
	return wire.WriteObject(w, r, http.StatusOK, out, &metav1.APIResourceList{
		TypeMeta:     metav1.TypeMeta{APIVersion: "v1", Kind: "APIResourceList"},
		GroupVersion: group + "/" + versionIn(r.URL.Path), APIResources: resources,
	})
}

func (s *Server) serveMetrics(w http.ResponseWriter, r *http.Request, info *request.RequestInfo, kind string) error {
	out, err := wire.Negotiate(r)
	if err != nil {
		return err
	}
	result, err := s.list(r.Context(), info, r.URL.Query())
	if err != nil {
		return err
	}
	items, err := meta.ExtractList(result)
	if err != nil {
		return err
	}
	version := schema.GroupVersion{Group: group, Version: info.APIVersion}
	result.GetObjectKind().SetGroupVersionKind(version.WithKind(kind + "List"))
	for _, item := range items {
		item.GetObjectKind().SetGroupVersionKind(version.WithKind(kind))
	}
	if info.Verb == "get" {
		if len(items) == 0 {
			return apierrors.NewNotFound(metricsv1.Resource(info.Resource), info.Name)
		}
		result = items[0]
	}
	if out.As != nil {
		result = convert(items, *out.As, info.Verb == "get", r.URL.Query().Get("includeObject"))
	}
	return wire.WriteObject(w, r, http.StatusOK, out, result)
}

// list measures the pods or nodes that a request selects.
func (s *Server) list(ctx context.Context, info *request.RequestInfo, query url.Values) (runtime.Object, error) {
	objects, err := s.selected(ctx, info, query)
	if err != nil {
		return nil, err
	}
	if info.Resource == "nodes" {
		items, err := s.nodeMetrics(ctx, objects)
		return &metricsv1.NodeMetricsList{Items: items}, err
	}
	items, err := s.podMetrics(ctx, objects)
	return &metricsv1.PodMetricsList{Items: items}, err
}

func (s *Server) selected(ctx context.Context, info *request.RequestInfo, query url.Values) ([]runtime.Object, error) {
	if info.Verb == "get" {
		obj, err := s.Reader.Get(ctx, corev1.Resource(info.Resource), info.Namespace, info.Name)
		return []runtime.Object{obj}, err
	}
	byLabel, err := labels.Parse(query.Get("labelSelector"))
	if err != nil {
		return nil, apierrors.NewBadRequest(err.Error())
	}
	byField, err := fields.ParseAndTransformSelector(query.Get("fieldSelector"),
		runtime.DefaultMetaV1FieldSelectorConversion)
	if err != nil {
		return nil, apierrors.NewBadRequest(fmt.Sprintf("invalid field selector: %v", err))
	}
	all, err := s.Reader.List(ctx, corev1.Resource(info.Resource), info.Namespace, byLabel)
	var selected []runtime.Object
	for _, obj := range all {
		m := obj.(metav1.Object)
		if byField.Matches(fields.Set{"metadata.name": m.GetName(), "metadata.namespace": m.GetNamespace()}) {
			selected = append(selected, obj)
		}
	}
	return selected, err
}
