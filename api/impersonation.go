package api

import (
	"context"
	"net/http"

	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/authorization/authorizer"

	"kuberow/api/traffic"
)

// impersonateAndRecord calls Config.Impersonate, and records the permissions that the impersonator needed.
func (s *Server) impersonateAndRecord(
	r *traffic.Request, req *http.Request, a authorizer.AttributesRecord,
) (as user.Info, constraint string, err error) {
	if !r.Recording() {
		return s.Impersonate(req.Context(), s.Authorizer, req.Header, a)
	}
	checks := &impersonationChecks{UnconditionalAuthorizer: s.Authorizer}
	as, constraint, err = s.Impersonate(req.Context(), checks, req.Header, a)
	r.By(a.User)
	checks.record(r, constraint)
	return as, constraint, err
}

// impersonationChecks collects the checks of one impersonation. Upstream's filter tries the constrained modes and the
// verb impersonate in turn, so which checks were needed is known only at the end.
type impersonationChecks struct {
	authorizer.UnconditionalAuthorizer
	made []madeCheck
}

type madeCheck struct {
	authorizer.Attributes
	allowed bool
}

// Authorize implements authorizer.UnconditionalAuthorizer.
func (c *impersonationChecks) Authorize(
	ctx context.Context, a authorizer.Attributes,
) (authorizer.Decision, string, error) {
	decision, reason, err := c.UnconditionalAuthorizer.Authorize(ctx, a)
	c.made = append(c.made, madeCheck{a, decision == authorizer.DecisionAllow})
	return decision, reason, err
}

// record notes the checks that passed if a constraint allowed the impersonation, and otherwise those of the verb
// impersonate.
func (c *impersonationChecks) record(r *traffic.Request, constraint string) {
	for _, check := range c.made {
		needed := check.GetVerb() == "impersonate"
		if constraint != "" {
			needed = !needed && check.allowed
		}
		if needed {
			r.Checked(check, check.allowed)
		}
	}
}
