package server

import (
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"log/slog"
	"path/filepath"
	"time"

	certutil "k8s.io/client-go/util/cert"

	"kuberow/api/auth"
	"kuberow/server/settings"
)

// credentials holds the cluster's keys and the authenticators built from them.
type credentials struct {
	pki      *auth.PKI
	accounts *auth.ServiceAccounts
	authn    *auth.Authenticator

	kubeletTLS *tls.Config // set for real nodes
}

// loadCredentials reads the keys and the files that flags name. Missing keys and certificates are generated in memory.
func loadCredentials(config *settings.Settings, src *sources, log *slog.Logger) (_ *credentials, err error) {
	if ca := storedCA(config); ca != nil && config.Clock.After(ca.NotAfter) {
		return nil, settings.WrongFlag("--clock=%s: the cluster's CA certificate expires at %s; use an earlier time",
			config.Clock.Format(time.RFC3339), ca.NotAfter.Format(time.RFC3339))
	}
	c := &credentials{}
	c.pki, err = auth.PreparePKI(auth.PKIOptions{
		Dir: config.PKIDir(), ServiceIP: config.ServiceIP(1), ClusterDomain: config.ClusterDomain,
		Names: []string{config.BindAddress, config.AdvertiseAddress, config.Real.EndpointHost()}, Files: config.Keys,
		Now: src.clock.Now, Random: src.fixed.keys, Until: src.fixed.until, NoSync: config.UnsafeNoFsync,
	})
	if err != nil {
		return nil, err
	}
	if config.Runtime == settings.None {
		if c.kubeletTLS, err = kubeletTLS(c.pki, config); err != nil {
			return nil, err
		}
	}
	if c.accounts, err = serviceAccounts(c.pki, config); err != nil {
		return nil, err
	}
	c.accounts.Logger = log
	c.accounts.Now = src.clock.Now
	c.authn, err = authenticator(c.pki, c.accounts, config, src.clock.Now)
	return c, err
}

// kubeletTLS rejects every kubelet while a remembered CA is missing. Without any CA, kubelets are not verified.
func kubeletTLS(pki *auth.PKI, config *settings.Settings) (*tls.Config, error) {
	client, err := pki.KubeletTLS(config.Real.KubeletCA, config.Real.KubeletCert, config.Real.KubeletKey)
	if missing := config.Memory.Missing[settings.KubeletCAFlag]; missing != nil && err == nil {
		client.VerifyConnection = func(tls.ConnectionState) error {
			return fmt.Errorf("cannot verify the kubelet: %w", missing)
		}
	}
	return client, err
}

func serviceAccounts(pki *auth.PKI, config *settings.Settings) (*auth.ServiceAccounts, error) {
	signer, others, err := pki.TokenKeys()
	if err != nil {
		return nil, err
	}
	accounts, err := auth.NewServiceAccounts(signer, config.ServiceAccountIssuer, others...)
	if err == nil && len(config.APIAudiences) > 0 {
		accounts.Audiences = config.APIAudiences
	}
	return accounts, err
}

func authenticator(
	pki *auth.PKI, accounts *auth.ServiceAccounts, config *settings.Settings, now func() time.Time,
) (a *auth.Authenticator, err error) {
	a = &auth.Authenticator{ClientCAs: pki.ClientCAs(), ServiceAccounts: accounts, Anonymous: config.AnonymousAuth, Now: now}
	a.BelieveFrontProxies(pki.ProxyCAs(), config.RequestHeaders)
	if path := config.TokenAuthFile; path != "" {
		if a.TokenFile, err = auth.ReadTokenFile(path); err != nil {
			return nil, settings.WrongFlag("--token-auth-file=%s: %v; expected lines of the form token,user,uid", path, err)
		}
	}
	if config.OIDC.IssuerURL != "" {
		a.OIDC, err = auth.NewOIDC(config.OIDC, time.Now) // the issuer does not follow the cluster's clock
	}
	return a, err
}

// storedCA returns nil if the CA certificate is missing or unreadable; loadCredentials reports the latter.
func storedCA(config *settings.Settings) *x509.Certificate {
	certs, err := certutil.CertsFromFile(filepath.Join(config.PKIDir(), "ca.crt"))
	if err != nil {
		return nil
	}
	return certs[0]
}
