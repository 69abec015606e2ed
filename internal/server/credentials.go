package server

import (
	"context"
	"crypto/x509"
	"path/filepath"
	"time"

	certutil "k8s.io/client-go/util/cert"

	"kuberow/api/auth"
)

// credentials holds the cluster's keys and the authenticators built from them.
type credentials struct {
	*shared
	pki      *auth.PKI
	accounts *auth.ServiceAccounts
	authn    *auth.Authenticator
}

// load reads the keys and the files that flags name. Missing keys and certificates are generated in memory.
func (c *credentials) load(context.Context) (err error) {
	if ca := c.storedCA(); ca != nil && c.config.Clock.After(ca.NotAfter) {
		return wrongFlag("--clock=%s: the cluster's CA certificate expires at %s; use an earlier time",
			c.config.Clock.Format(time.RFC3339), ca.NotAfter.Format(time.RFC3339))
	}
	c.pki, err = auth.PreparePKI(auth.PKIOptions{
		Dir: c.config.pkiDir(), ServiceIP: c.config.serviceIP(1), ClusterDomain: c.config.ClusterDomain,
		Names: []string{c.config.BindAddress, c.config.AdvertiseAddress}, Files: c.config.Keys,
		Now: c.clock.Now, Random: c.fixed.keys, Until: c.fixed.until,
	})
	if err != nil {
		return err
	}
	signer, others, err := c.pki.TokenKeys()
	if err != nil {
		return err
	}
	if c.accounts, err = auth.NewServiceAccounts(signer, c.config.ServiceAccountIssuer, others...); err != nil {
		return err
	}
	if len(c.config.APIAudiences) > 0 {
		c.accounts.Audiences = c.config.APIAudiences
	}
	c.accounts.Logger, c.accounts.Now = c.log, c.clock.Now
	c.authn = &auth.Authenticator{
		ClientCAs: c.pki.ClientCAs(), ServiceAccounts: c.accounts, Anonymous: c.config.AnonymousAuth, Now: c.clock.Now,
	}
	c.authn.BelieveFrontProxies(c.pki.ProxyCAs(), c.config.RequestHeaders)
	if path := c.config.TokenAuthFile; path != "" {
		if c.authn.TokenFile, err = auth.ReadTokenFile(path); err != nil {
			return wrongFlag("--token-auth-file=%s: %v; expected lines of the form token,user,uid", path, err)
		}
	}
	if c.config.OIDC.IssuerURL != "" {
		c.authn.OIDC, err = auth.NewOIDC(c.config.OIDC, time.Now) // the issuer does not follow the cluster's clock
	}
	return err
}

func (c *credentials) save(context.Context) error { return c.pki.Save() }

// storedCA returns nil if the CA certificate is missing or unreadable; load reports the latter.
func (c *credentials) storedCA() *x509.Certificate {
	certs, err := certutil.CertsFromFile(filepath.Join(c.config.pkiDir(), "ca.crt"))
	if err != nil {
		return nil
	}
	return certs[0]
}
