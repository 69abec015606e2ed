package server

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"time"

	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"
	certutil "k8s.io/client-go/util/cert"

	"kuberow/api/auth"
	"kuberow/internal/textfile"
)

// credentials holds the cluster's keys and the authenticators built from them.
type credentials struct {
	*shared
	pki      *auth.PKI
	accounts *auth.ServiceAccounts
	authn    *auth.Authenticator

	kubeletTLS *tls.Config // set for real nodes
}

// load reads the keys and the files that flags name. Missing keys and certificates are generated in memory.
func (c *credentials) load(context.Context) (err error) {
	if ca := c.storedCA(); ca != nil && c.config.Clock.After(ca.NotAfter) {
		return wrongFlag("--clock=%s: the cluster's CA certificate expires at %s; use an earlier time",
			c.config.Clock.Format(time.RFC3339), ca.NotAfter.Format(time.RFC3339))
	}
	endpoint, _ := splitEndpoint(c.config.real.endpoint)
	c.pki, err = auth.PreparePKI(auth.PKIOptions{
		Dir: c.config.pkiDir(), ServiceIP: c.config.serviceIP(1), ClusterDomain: c.config.ClusterDomain,
		Names: []string{c.config.BindAddress, c.config.AdvertiseAddress, endpoint}, Files: c.config.Keys,
		Now: c.clock.Now, Random: c.fixed.keys, Until: c.fixed.until,
	})
	if err != nil {
		return err
	}
	if flags := c.config.real; c.realNodes {
		if c.kubeletTLS, err = c.pki.KubeletTLS(flags.kubeletCA, flags.kubeletCert, flags.kubeletKey); err != nil {
			return err
		}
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

// The names of the entries that auth.Kubeconfig writes.
const KubeconfigCluster, kubeconfigUser = "kuberow", "admin"

// readKubeconfig reads the kubeconfig of a data directory, and fails unless it is missing, empty or kuberow's own.
func readKubeconfig(path string) (*clientcmdapi.Config, error) {
	info, err := os.Lstat(path)
	if errors.Is(err, fs.ErrNotExist) || err == nil && info.Mode().IsRegular() && info.Size() == 0 {
		return clientcmdapi.NewConfig(), nil
	} else if err != nil {
		return nil, err
	}
	foreign := fmt.Errorf("%s was not written by kuberow; move it or choose another --data-dir", path)
	if !info.Mode().IsRegular() {
		return nil, foreign
	}
	text, err := textfile.Read(path)
	if err != nil {
		return nil, err
	}
	config, err := clientcmd.Load(text)
	if err != nil || config.Clusters[KubeconfigCluster] == nil {
		return nil, foreign
	}
	for name, c := range config.Contexts {
		if c.AuthInfo == kubeconfigUser && c.Cluster != KubeconfigCluster {
			return nil, fmt.Errorf("%s: context %q needs the user %q, which kuberow replaces; rename that user",
				path, name, kubeconfigUser)
		}
	}
	return config, nil
}

// writeKubeconfig resets kuberow's entries and the current context. It keeps other entries, which tools add to
// whichever file KUBECONFIG names.
func writeKubeconfig(path, server string, pki *auth.PKI) error {
	config, err := readKubeconfig(path)
	if err != nil {
		return err
	}
	own, err := clientcmd.Load(auth.Kubeconfig(server, pki.ServerCA(), pki.Admin))
	if err != nil {
		return err
	}
	maps.Copy(config.Clusters, own.Clusters)
	maps.Copy(config.AuthInfos, own.AuthInfos)
	maps.Copy(config.Contexts, own.Contexts)
	config.CurrentContext = own.CurrentContext
	if len(config.Clusters) == 1 && len(config.AuthInfos) == 1 && len(config.Contexts) == 1 {
		return auth.WriteKubeconfig(path, server, pki.ServerCA(), pki.Admin)
	}
	text, err := clientcmd.Write(*config)
	if err != nil {
		return err
	}
	return auth.WriteSecretFile(path, text)
}

func (s *shared) loadEncryption(context.Context) error {
	s.encryption.Deterministic, s.encryption.Path = s.mode == deterministic, s.config.EncryptionConfigFile
	_, err := s.encryption.Load()
	return err
}

// watchEncryption warns of Secrets that cannot be decrypted, at the start and after each reload.
func (s *shared) watchEncryption(context.Context) error {
	warn := func(ctx context.Context) {
		if err := s.encryption.Check(ctx, s.store.Reader()); err != nil && ctx.Err() == nil {
			s.log.Warn("some Secrets cannot be read", "error", err)
		}
	}
	s.spawn(warn)
	if s.config.EncryptionConfigReload {
		s.poll(time.Second, func(ctx context.Context) {
			if changed, err := s.encryption.Load(); changed && err != nil {
				s.log.Warn("keeping the previous encryption configuration", "error", err)
			} else if changed {
				s.log.Info("reloaded the encryption configuration")
				warn(ctx)
			}
		})
	}
	return nil
}
