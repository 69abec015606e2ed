package server

import (
	"context"
	"net"
	"net/http"
	"strconv"
	"time"

	"k8s.io/apiserver/pkg/authentication/authenticator"

	"kuberow/api"
	"kuberow/api/admission"
	"kuberow/api/admission/dynamic"
	"kuberow/api/aggregation"
	"kuberow/api/auth"
	"kuberow/api/discovery"
	"kuberow/api/kinds"
	"kuberow/api/kinds/builtin"
	"kuberow/api/openapi"
	"kuberow/api/rest"
	"kuberow/api/stream"
	"kuberow/api/wire"
)

// openAPI builds the pipeline that every request passes. The door needs to
// read objects (bound tokens, the nodes' pods), so it is set last.
func (c *Cluster) openAPI(ctx, background context.Context) (err error) {
	c.registry, err = kinds.NewRegistry(builtin.Resources()...)
	if err != nil {
		return err
	}
	streams := &stream.Handler{Nodes: lateNodes{c}, Fail: func(w http.ResponseWriter, r *http.Request, err error) {
		wire.WriteStatus(w, r, rest.StatusOf(err))
	}}
	if err := c.serveCustom(ctx, background, streams); err != nil {
		return err
	}
	if c.others, err = aggregation.Follow(ctx, aggregation.Options{Store: c.store, Network: c.serviceNetwork(streams), Certificate: c.pki.FrontProxy, Logger: c.log}); err != nil {
		return err
	}
	plugins, err := admission.Default(admission.Options{
		Source: c.store, Enable: c.config.EnableAdmissionPlugins, Disable: c.config.DisableAdmissionPlugins,
		Dynamic: dynamic.Config{Registry: c.registry, Network: streams, Reader: lateAPI{c}, Authorizer: lateAPI{c}, Types: lateAPI{c}.types},
	})
	if err != nil {
		return wrongFlag("--enable-admission-plugins, --disable-admission-plugins: %v", err)
	}
	signer, others, err := c.pki.TokenKeys()
	if err != nil {
		return err
	}
	if c.accounts, err = auth.NewServiceAccounts(signer, c.settings.Issuer, others...); err != nil {
		return err
	}
	if len(c.config.APIAudiences) > 0 {
		c.accounts.Audiences = c.config.APIAudiences
	}
	external := func() string {
		return net.JoinHostPort(c.settings.AdvertiseAddress, strconv.Itoa(c.settings.SecurePort))
	}
	if c.config.AuditLogPath != "" && c.config.AuditPolicyFile != "" { // as upstream: both or nothing
		if c.audit, err = api.OpenAudit(c.config.AuditLogPath, c.config.AuditPolicyFile, c.log); err != nil {
			return err
		}
	}
	schemas := openapi.Handler(c.registry, openapi.Options{Version: minorVersion, Others: c.others})
	c.api, err = api.New(api.Config{
		RequestTimeout: c.config.RequestTimeout, MaxInflight: c.config.MaxInflight, MaxMutatingInflight: c.config.MaxMutatingInflight,
		PriorityAndFairness: c.config.PriorityAndFairness, Audit: c.audit, Served: c.config.Served, Overhear: c.config.Overhear,
		Store: c.store, Views: c.views, Proposer: c.proposer, Registry: c.registry, Cluster: c.settings, Admission: plugins,
		Impersonate: auth.NewImpersonator().Impersonate, Clock: c.clock.Now, Random: c.random, UID: c.uid, Logger: c.log,
		Discovery: discovery.Handler(c.registry, c.settings, c.others), Connect: c.atLeader(streams), Elsewhere: c.others.Handler,
		Fresh: c.freshFor(), Aside: c.aside, Types: openapi.TypeConverter,
		Prefixes: map[string]http.Handler{
			auth.OpenIDConfigPath: c.accounts.ServeOpenIDConfig(external), auth.JWKSPath: c.accounts.ServeJWKS(),
			"/openapi/v2": schemas, "/openapi/v3": schemas, "/openapi/v3/": schemas, // upstream, too, lists all three
			SettledPath: c.atLeader(http.HandlerFunc(c.serveSettled)), MembersPath: c.whoeverKnows(http.HandlerFunc(c.serveMembers)), MembersPath + "/": c.atLeader(http.HandlerFunc(c.serveMembers)),
		},
	})
	if err != nil {
		return err
	}
	if c.peers != nil {
		c.peers.ServeOthers(http.HandlerFunc(c.forwarded))
	}
	streams.Reader = c.api.Reader()
	return c.guard(streams)
}

// serviceNetwork leads to other API servers, but from the past: they would answer of today.
func (c *Cluster) serviceNetwork(streams *stream.Handler) aggregation.Network {
	if _, still := c.proposer.(past); still {
		return nil
	}
	return streams
}

// guard makes the door: who may come in, as whom, and to what.
func (c *Cluster) guard(streams *stream.Handler) (err error) {
	c.accounts.Reader, c.accounts.Client, c.accounts.Logger, c.accounts.Now = c.api.Reader(), c.api.Client(), c.log, c.clock.Now
	var tokens authenticator.Token
	if c.config.TokenAuthFile != "" {
		if tokens, err = auth.ReadTokenFile(c.config.TokenAuthFile); err != nil {
			return wrongFlag("--token-auth-file=%s: %v; give a file of lines token,user,uid", c.config.TokenAuthFile, err)
		}
	}
	authn := &auth.Authenticator{
		ClientCAs: c.pki.ClientCAs(), TokenFile: tokens, ServiceAccounts: c.accounts, Reader: c.api.Reader(),
		Anonymous: c.config.AnonymousAuth, Now: c.clock.Now,
	}
	authn.BelieveFrontProxies(c.pki.ProxyCAs(), c.config.RequestHeaders)
	if c.config.OIDC.IssuerURL != "" { // whose clock is the world's
		if authn.OIDC, err = auth.NewOIDC(c.config.OIDC, time.Now); err != nil {
			return err
		}
	}
	authz, err := auth.NewAuthorizer(c.config.AuthorizationMode, c.store, c.api.Reader())
	if err != nil {
		return wrongFlag("%v", err)
	}
	c.settings.Access = auth.Access{Authorizer: authz, Authenticator: authn}
	streams.Authorizer = authz
	c.api.Guard(authn, authz)
	return nil
}

// takeProposals listens for wishes of other processes, now that everything can answer them.
func (c *Cluster) takeProposals(_, background context.Context) error {
	c.work.Go(func() { c.api.TakeProposals(background) })
	return nil
}

// bootstrap makes the objects that a cluster has before anybody asked for any.
func (c *Cluster) bootstrap(ctx, _ context.Context) error {
	if c.peers != nil {
		return c.awaitCluster(ctx)
	}
	return c.ensureObjects(ctx)
}
