package traffic

import (
	"context"
	"net/http"
	"slices"
	"strings"

	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/authorization/authorizer"
)

// Some requests need more permissions than their URL shows: to bind a role, for example, or to sign a certificate.
// The code that checks such a permission calls Checked. Each check becomes a row of its own in api_request, because
// a request can have any number of them.

const (
	checkCode = -1    // api_request.code of such a row
	maxChecks = 2_000 // per request; the ClusterRole admin has about a quarter as many permissions
)

// check is a permission that a request needed, besides its own verb.
type check struct {
	user, verb, group, resource, namespace, name string

	url    string // instead of a resource
	denied bool
}

// Recording reports whether Checked has an effect, so that callers can skip work that only it needs.
func (r *Request) Recording() bool { return r != nil && r.monitor.Record }

// Checked notes that the request needed a further permission. Do not call it for a probe whose denial is harmless.
// Checks for other users, such as those of the server's own writes, are ignored. It is safe for concurrent use.
func (r *Request) Checked(a authorizer.Attributes, allowed bool) {
	if !r.Recording() || a.GetUser() == nil || a.GetUser().GetName() != r.User {
		return
	}
	c := check{user: clip(r.User), verb: clip(a.GetVerb()), denied: !allowed}
	if a.IsResourceRequest() {
		c.group = clip(a.GetAPIGroup())
		c.resource = clip(strings.TrimSuffix(a.GetResource()+"/"+a.GetSubresource(), "/"))
		c.namespace = clip(a.GetNamespace())
	} else {
		c.url = clip(a.GetPath())
	}
	if needsName(c.verb) {
		c.name = clip(a.GetName())
	}

	m := r.monitor
	m.mu.Lock()
	defer m.mu.Unlock()
	switch {
	case slices.Contains(r.checks, c): // a write is checked again when it is retried
	case len(r.checks) == maxChecks:
		m.dropped++
	default:
		r.checks = append(r.checks, c)
	}
}

// needsName reports whether a role should grant a verb only for the objects that were used. For all users, roles or
// signers, these verbs would amount to cluster-admin.
func needsName(verb string) bool {
	switch verb {
	case "impersonate", "bind", "approve", "sign", "attest":
		return true
	}
	return strings.HasPrefix(verb, "impersonate:")
}

// trackedUser leads from a check to its request. Upstream's CEL library passes the user on, but not the context.
type trackedUser struct {
	user.Info
	request *Request
}

// Track returns the user to show to admission policies, so that RecordAllowed can find the request.
func (r *Request) Track(u user.Info) user.Info {
	if !r.Recording() {
		return u
	}
	return trackedUser{u, r}
}

// RecordAllowed returns an authorizer for admission policies. What a policy does with a decision is unknown, so the
// checks that passed count as needed, and the others as probes.
func RecordAllowed(z authorizer.UnconditionalAuthorizer) authorizer.AuthorizerFunc {
	return func(ctx context.Context, a authorizer.Attributes) (authorizer.Decision, string, error) {
		decision, reason, err := z.Authorize(ctx, a)
		tracked, isTracked := a.GetUser().(trackedUser)
		if isTracked && decision == authorizer.DecisionAllow {
			tracked.request.Checked(a, true)
		}
		return decision, reason, err
	}
}

// checkRows returns the rows for the checks of a request. It leaves out a passed check that the table already shows,
// so that a client that writes large roles does not displace the requests. The caller holds m.mu.
func (m *Monitor) checkRows(request *Request) (rows []Request) {
	if request.denied {
		m.passed = nil // permissions_missing must see when a permission is granted again
	}
	for _, c := range request.checks {
		if m.passed[c] || !c.denied && request.implies(c) {
			continue
		}
		if c.denied || m.passed == nil || len(m.passed) == keptPermissions {
			m.passed = map[check]bool{}
		}
		if !c.denied {
			m.passed[c] = true
		}

		row := Request{
			User: c.user, Verb: c.verb, Group: c.group, Resource: c.resource, Namespace: c.namespace, Name: c.name,
			at: request.at, groups: []string{}, agent: request.agent, path: request.path,
			code: checkCode, denied: c.denied,
		}
		if c.user == request.User { // not the impersonator
			row.groups = request.groups
		}
		if c.url != "" {
			row.path = c.url
		}
		rows = append(rows, row)
	}
	return rows
}

// implies reports whether a check is the create that permissions_used derives from a successful apply. Such requests
// are common, and a test that counts a client's creates should not see a row for them.
func (r *Request) implies(c check) bool {
	return r.code == http.StatusCreated && c.verb == "create" &&
		c.group == r.Group && c.resource == r.Resource && c.namespace == r.Namespace
}
