package rest

import (
	"net/http"
	"net/url"
	"reflect"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/endpoints/request"
	clientscheme "k8s.io/client-go/kubernetes/scheme"

	"kuberow/api/kinds"
	"kuberow/api/rest/internal/fields"
)

// What is no request and answer: exec, attach, port-forward, the proxies and logs. Package stream serves them; before that
// admission is asked about the options, as an object of their own kind. A log is only read, so nobody is asked.

func (r *REST) connect(w http.ResponseWriter, req *http.Request, info *request.RequestInfo, res *kinds.Resource, v *kinds.Version, sub *kinds.Subresource) error {
	if err := connectable(info, req); err != nil {
		return err
	}
	if r.Connect == nil {
		return apierrors.NewServiceUnavailable("this server has no connection to nodes")
	}
	if sub.Name != "log" {
		var err error
		if req, err = r.admitConnect(req, r.newOp(req.Context(), r.sender(req), info.Verb, res, v, sub, info.Namespace, info.Name), info); err != nil {
			return err
		}
	}
	r.Connect.ServeHTTP(w, req)
	return nil
}

// admitConnect gives the request as admission leaves it: a webhook may change the options.
func (r *REST) admitConnect(req *http.Request, o *op, info *request.RequestInfo) (*http.Request, error) {
	query := req.URL.Query()
	if o.sub.Name == "proxy" { // whose query belongs to the other side
		query.Set("path", proxyPath(info))
	}
	options := fields.NewPart(o.sub.GVK)
	if err := readOptions(query, options); err != nil {
		return nil, apierrors.NewBadRequest(err.Error())
	}
	options.GetObjectKind().SetGroupVersionKind(o.sub.GVK)
	before := options.DeepCopyObject()
	if err := o.mutatingAdmission(opConnect, options, nil); err != nil {
		return nil, err
	}
	if err := o.validatingAdmission(opConnect, options, nil); err != nil {
		return nil, err
	}
	if o.sub.Name == "proxy" || reflect.DeepEqual(before, options) {
		return req, nil
	}
	return withOptions(req, options, o)
}

// readOptions sets the fields that the query names. client-go can only write such a query.
func readOptions(query url.Values, options runtime.Object) error {
	v := reflect.ValueOf(options).Elem()
	for i := range v.NumField() {
		name, _, _ := strings.Cut(v.Type().Field(i).Tag.Get("json"), ",")
		values := query[name]
		if name == "" || len(values) == 0 {
			continue
		}
		var err error
		switch field := v.Field(i).Addr().Interface().(type) {
		case *string:
			*field = values[0]
		case *bool:
			err = runtime.Convert_Slice_string_To_bool(&values, field, nil)
		case *[]string:
			*field = values
		case *[]int32:
			err = metav1.Convert_Slice_string_To_Slice_int32(&values, field, nil) // several values, or one with commas
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// withOptions writes the options into the query.
func withOptions(req *http.Request, options runtime.Object, o *op) (*http.Request, error) {
	query, err := clientscheme.ParameterCodec.EncodeParameters(options, o.sub.GVK.GroupVersion())
	if err != nil {
		return nil, apierrors.NewInternalError(err)
	}
	changed := req.Clone(req.Context())
	changed.URL.RawQuery = query.Encode()
	return changed, nil
}

// proxyPath is what a proxied request asks of the other side.
func proxyPath(info *request.RequestInfo) string {
	path := strings.Join(info.Parts[min(3, len(info.Parts)):], "/")
	if path != "" {
		path = "/" + path
	}
	if strings.HasSuffix(info.Path, "/") && !strings.HasSuffix(path, "/") {
		path += "/"
	}
	return path
}
