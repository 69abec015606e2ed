package auth

// Impersonation (kubectl --as). Upstream's HTTP filter parses the headers and authorizes them, by the impersonate
// verb or by the constrained impersonate:MODE and impersonate-on:MODE:VERB. This file calls it as a function.

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	auditinternal "k8s.io/apiserver/pkg/apis/audit"
	"k8s.io/apiserver/pkg/audit"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/authorization/authorizer"
	"k8s.io/apiserver/pkg/endpoints/filters/impersonation"
	"k8s.io/apiserver/pkg/endpoints/request"
	"k8s.io/client-go/kubernetes/scheme"
)

// Impersonator decides impersonation requests. Like kube-apiserver, it caches an allowed constrained impersonation
// for ten seconds, so use one Impersonator per authorizer.
type Impersonator struct{ filter http.Handler }

// impersonationCall carries the arguments and results of one call through the filter, in the context.
type impersonationCall struct {
	ctx        context.Context
	authorizer authorizer.UnconditionalAuthorizer
	user       user.Info // set if the filter passes the request on
	event      *auditinternal.Event
}

type impersonationKey struct{}

// ProcessEvents implements audit.Sink. The filter reveals the constraint only in its audit event.
func (c *impersonationCall) ProcessEvents(events ...*auditinternal.Event) bool {
	c.event = events[0]
	return true
}

// NewImpersonator returns an Impersonator with an empty cache.
func NewImpersonator() *Impersonator {
	authorize := func(ctx context.Context, a authorizer.Attributes) (authorizer.Decision, string, error) {
		call := ctx.Value(impersonationKey{}).(*impersonationCall)
		return call.authorizer.Authorize(call.ctx, a)
	}
	allowed := func(_ http.ResponseWriter, req *http.Request) {
		ctx := req.Context()
		ctx.Value(impersonationKey{}).(*impersonationCall).user, _ = request.UserFrom(ctx)
		audit.AuditContextFrom(ctx).ProcessEventStage(ctx, auditinternal.StageRequestReceived)
	}
	return &Impersonator{impersonation.WithConstrainedImpersonation(
		http.HandlerFunc(allowed), authorizer.AuthorizerFunc(authorize), scheme.Codecs.WithoutConversion())}
}

// Impersonate returns the user that the Impersonate-* headers name, if a.User may act as that user for request a,
// and removes the headers. It returns nil if there are none. constraint is the constrained verb that allowed the
// impersonation, if any. An error is ready to send to the client.
func (i *Impersonator) Impersonate(
	ctx context.Context, z authorizer.UnconditionalAuthorizer, header http.Header, a authorizer.AttributesRecord,
) (as user.Info, constraint string, err error) {
	wanted := http.Header{}
	for name, values := range header {
		if strings.HasPrefix(name, "Impersonate-") {
			wanted[name] = values
			delete(header, name)
		}
	}
	if len(wanted) == 0 {
		return nil, "", nil
	}
	// The filter gets a context of its own, so that it does not write to the request's audit event.
	call := &impersonationCall{ctx: ctx, authorizer: z}
	inner := audit.WithAuditContext(context.WithValue(context.Background(), impersonationKey{}, call))
	inner = request.WithRequestInfo(request.WithUser(inner, a.User), requestInfo(ctx, a))
	level := audit.RequestAuditConfig{Level: auditinternal.LevelMetadata}
	if err := audit.AuditContextFrom(inner).Init(level, call); err != nil {
		return nil, "", err
	}
	response := httptest.NewRecorder()
	i.filter.ServeHTTP(response, (&http.Request{URL: &url.URL{Path: a.Path}, Header: wanted}).WithContext(inner))
	switch {
	case call.event == nil:
		denied := &apierrors.StatusError{}
		if json.Unmarshal(response.Body.Bytes(), &denied.ErrStatus) != nil {
			return nil, "", fmt.Errorf("impersonation failed: %s", response.Body)
		}
		return nil, "", denied
	case call.event.ImpersonatedUser == nil: // the headers were empty or unknown
		return nil, "", nil
	case call.event.AuthenticationMetadata != nil:
		constraint = call.event.AuthenticationMetadata.ImpersonationConstraint
	}
	return call.user, constraint, nil
}

// requestInfo describes the request in the form that the filter reads.
func requestInfo(ctx context.Context, a authorizer.AttributesRecord) *request.RequestInfo {
	info := &request.RequestInfo{
		IsResourceRequest: a.ResourceRequest, Path: a.Path, Verb: a.Verb, APIGroup: a.APIGroup, Name: a.Name,
		APIVersion: a.APIVersion, Namespace: a.Namespace, Resource: a.Resource, Subresource: a.Subresource,
	}
	if original, ok := request.RequestInfoFrom(ctx); ok {
		info.FieldSelector, info.LabelSelector = original.FieldSelector, original.LabelSelector
	}
	return info
}
