package plane

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"slices"

	"k8s.io/apiserver/pkg/authentication/authenticator"
	"k8s.io/apiserver/pkg/authentication/user"

	"kuberow/api/auth"
	"kuberow/internal/model/nodeos"
)

// Guard makes authentication and authorization follow the API server's manifest. The result replaces authn.
func (p *Components) Guard(authn *auth.Authenticator, authz *auth.Authorizer) authenticator.Request {
	if p == nil {
		return authn
	}
	p.authorizer = authz
	authn.TokenFile = p.withManifestTokens(authn.TokenFile)
	return authenticator.RequestFunc(func(r *http.Request) (*authenticator.Response, bool, error) {
		response, ok, err := authn.AuthenticateRequest(r)
		if ok && p.rejectsAnonymous.Load() && response.User.GetName() == user.Anonymous {
			return nil, false, nil
		}
		return response, ok, err
	})
}

// withManifestTokens extends the token file of kuberow serve, which may be nil.
func (p *Components) withManifestTokens(own authenticator.Token) authenticator.Token {
	return authenticator.TokenFunc(func(ctx context.Context, token string) (*authenticator.Response, bool, error) {
		if file := p.tokens.Load(); file != nil {
			if response, ok, err := (*file).AuthenticateToken(ctx, token); ok {
				return response, true, err
			}
		}
		if own == nil {
			return nil, false, nil
		}
		return own.AuthenticateToken(ctx, token)
	})
}

func (p *Components) configureTokens(run *nodeos.Run) error {
	p.tokens.Store(nil)
	file := run.Flags["token-auth-file"]
	if file == "" {
		return nil
	}
	text, err := run.ReadFile(file)
	if err != nil {
		return fmt.Errorf("--token-auth-file: %w", err)
	}
	tokens, err := auth.ParseTokenFile(file, text)
	if err == nil {
		p.tokens.Store(&tokens)
	}
	return err
}

// configureAccess never admits more anonymous requests than kuberow serve does, because its port is on the host.
func (p *Components) configureAccess(run *nodeos.Run) error {
	modes, err := p.authorizationModes(run)
	if err != nil {
		return err
	}
	anonymous := run.Flags["anonymous-auth"]
	if anonymous == "true" && !p.config.Anonymous {
		run.Ignored = append(run.Ignored, "kube-apiserver ignores --anonymous-auth, because kuberow serve disables it")
	}
	allowsAll := slices.Contains(modes, auth.ModeAlwaysAllow) && !slices.Equal(modes, p.config.Authorization)
	if allowsAll {
		p.rejectsAnonymous.Store(true) // before the modes change
		run.Ignored = append(run.Ignored, "kube-apiserver rejects anonymous requests, because it uses AlwaysAllow")
	}
	if err := p.authorizer.SetModes(modes); err != nil {
		return err
	}
	p.rejectsAnonymous.Store(allowsAll || anonymous == "false")
	return nil
}

// authorizationModes returns those of the manifest if they apply, and otherwise those of kuberow serve.
func (p *Components) authorizationModes(run *nodeos.Run) ([]string, error) {
	own := p.config.Authorization
	modes := list(cmp.Or(run.Flags["authorization-mode"], auth.ModeAlwaysAllow)) // upstream's default
	if run.Flags["authorization-config"] != "" || slices.Contains(modes, "ABAC") || slices.Contains(modes, "Webhook") {
		run.Ignored = append(run.Ignored,
			"kube-apiserver keeps its authorizers, because ABAC, Webhook and --authorization-config are not simulated")
		return own, nil
	}
	if _, err := auth.NewAuthorizer(modes, nil, nil); err != nil {
		return nil, err
	}
	if !slices.Equal(modes, own) && !slices.Equal(own, []string{auth.ModeNode, auth.ModeRBAC}) {
		run.Ignored = append(run.Ignored, "kube-apiserver ignores --authorization-mode, because kuberow serve sets it")
		return own, nil
	}
	return modes, nil
}
