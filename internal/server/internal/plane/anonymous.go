package plane

import (
	"net/http"

	"k8s.io/apiserver/pkg/authentication/authenticator"
	"k8s.io/apiserver/pkg/authentication/user"

	"kuberow/internal/simulation/nodeos"
)

// Authenticator makes next follow --anonymous-auth=false in the API server's manifest.
func (p *Components) Authenticator(next authenticator.Request) authenticator.Request {
	if p == nil {
		return next
	}
	return authenticator.RequestFunc(func(r *http.Request) (*authenticator.Response, bool, error) {
		response, ok, err := next.AuthenticateRequest(r)
		if ok && p.rejectsAnonymous.Load() && response.User.GetName() == user.Anonymous {
			return nil, false, nil
		}
		return response, ok, err
	})
}

// configureAnonymous never admits more than kuberow serve does, because the server's port is on the host.
func (p *Components) configureAnonymous(run *nodeos.Run) {
	value := run.Flags["anonymous-auth"]
	p.rejectsAnonymous.Store(value == "false")
	if value == "true" && !p.config.Anonymous {
		run.Ignored = append(run.Ignored, "kube-apiserver ignores --anonymous-auth, because kuberow serve disables it")
	}
}
