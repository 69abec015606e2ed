package aggregation

import (
	"context"
	"encoding/json"
	"io"
	"net/http"
	"net/url"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/authentication/serviceaccount"
	"k8s.io/apiserver/pkg/authentication/user"
)

// GetAs reads JSON from an aggregated API server for a controller, which is a service account in kube-system.
func (a *Aggregator) GetAs(ctx context.Context, serviceAccount string, u *url.URL, into any) error {
	m, ok := a.Handler(u.Path).(*member)
	if !ok {
		return apierrors.NewServiceUnavailable("no APIService handles " + u.Path)
	}
	if err := m.standInError(); err != nil {
		return err
	}
	if _, available := m.known(); !available {
		return apierrors.NewServiceUnavailable("APIService " + m.name + " is not available")
	}
	resp, _, err := m.ask(ctx, &user.DefaultInfo{
		Name:   serviceaccount.MakeUsername(metav1.NamespaceSystem, serviceAccount),
		Groups: append(serviceaccount.MakeGroupNames(metav1.NamespaceSystem), user.AllAuthenticated),
	}, http.MethodGet, u.RequestURI())
	if err != nil {
		return err
	}
	defer func() { _ = resp.Body.Close() }()
	body := json.NewDecoder(io.LimitReader(resp.Body, mostDocument))
	if resp.StatusCode == http.StatusOK {
		return body.Decode(into)
	}
	var status metav1.Status
	if body.Decode(&status) == nil && status.Message != "" {
		return &apierrors.StatusError{ErrStatus: status}
	}
	return apierrors.NewGenericServerResponse(resp.StatusCode, "", schema.GroupResource{}, "", resp.Status, 0, false)
}
