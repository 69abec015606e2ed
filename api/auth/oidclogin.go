package auth

// OpenID Connect login. Upstream's authenticator verifies ID tokens and maps their claims to a user;
// this file translates the --oidc-* flags for it.

import (
	"cmp"
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	gooidc "github.com/coreos/go-oidc/v3/oidc"
	"k8s.io/apiserver/pkg/apis/apiserver"
	"k8s.io/apiserver/pkg/authentication/authenticator"
	"k8s.io/apiserver/plugin/pkg/authenticator/token/oidc"
	"k8s.io/client-go/util/cert"

	"kuberow/internal/base/textfile"
)

// OIDCOptions are the --oidc-* flags. An empty IssuerURL disables OpenID Connect.
type OIDCOptions struct {
	IssuerURL, ClientID           string
	UsernameClaim, UsernamePrefix string // "sub"; "" is the issuer's URL and #, but nothing for email; "-" is nothing
	GroupsClaim, GroupsPrefix     string
	RequiredClaims                map[string]string
	CAFile                        string
	SigningAlgs                   []string // RS256
}

// OIDC authenticates the ID tokens of one issuer.
type OIDC struct{ upstream authenticator.Token }

const (
	oidcTimeout       = 10 * time.Second
	oidcRetryInterval = 10 * time.Second // after a failed discovery
)

// NewOIDC validates the options. It does not contact the issuer until the first token arrives.
// A token must be valid by the system clock, and must not have expired by the clock now.
func NewOIDC(o OIDCOptions, now func() time.Time) (*OIDC, error) {
	if !strings.HasPrefix(o.IssuerURL, "https://") {
		return nil, fmt.Errorf("--oidc-issuer-url=%s: the URL must start with https://", o.IssuerURL)
	}
	if o.ClientID == "" {
		return nil, errors.New("--oidc-client-id is required with --oidc-issuer-url")
	}
	client, err := oidcClient(o.CAFile)
	if err != nil {
		return nil, fmt.Errorf("--oidc-ca-file=%s: %w", o.CAFile, err)
	}
	upstream, err := oidc.New(context.Background(), oidc.Options{
		JWTAuthenticator: o.config(), SupportedSigningAlgs: o.SigningAlgs, Client: client,
		KeySet: &issuerKeys{issuer: o.IssuerURL, client: client, now: now},
	})
	if err != nil {
		return nil, fmt.Errorf("invalid --oidc-* flags: %w", err)
	}
	return &OIDC{upstream}, nil
}

// AuthenticateToken implements authenticator.Token. It ignores the tokens of other issuers.
func (c *OIDC) AuthenticateToken(ctx context.Context, token string) (*authenticator.Response, bool, error) {
	return c.upstream.AuthenticateToken(ctx, token)
}

func (o OIDCOptions) config() apiserver.JWTAuthenticator {
	claim, prefix := cmp.Or(o.UsernameClaim, "sub"), o.UsernamePrefix
	if prefix == "-" {
		prefix = ""
	} else if prefix == "" && claim != "email" {
		prefix = o.IssuerURL + "#"
	}
	c := apiserver.JWTAuthenticator{Issuer: apiserver.Issuer{URL: o.IssuerURL, Audiences: []string{o.ClientID}}}
	c.ClaimMappings.Username = apiserver.PrefixedClaimOrExpression{Claim: claim, Prefix: &prefix}
	if o.GroupsClaim != "" {
		c.ClaimMappings.Groups = apiserver.PrefixedClaimOrExpression{Claim: o.GroupsClaim, Prefix: &o.GroupsPrefix}
	}
	for _, name := range slices.Sorted(maps.Keys(o.RequiredClaims)) {
		c.ClaimValidationRules = append(c.ClaimValidationRules,
			apiserver.ClaimValidationRule{Claim: name, RequiredValue: o.RequiredClaims[name]})
	}
	return c
}

func oidcClient(caFile string) (*http.Client, error) {
	client := &http.Client{Timeout: oidcTimeout}
	if caFile == "" {
		return client, nil
	}
	text, err := textfile.Read(caFile)
	if err != nil {
		return nil, err
	}
	roots, err := cert.NewPoolFromBytes(text)
	if err != nil {
		return nil, err
	}
	client.Transport = &http.Transport{TLSClientConfig: &tls.Config{RootCAs: roots}, Proxy: http.ProxyFromEnvironment}
	return client, nil
}

// issuerKeys discovers the issuer's key set on first use. Without it, upstream's authenticator polls in a goroutine
// and rejects tokens in the meantime, which a client can notice because kuberow starts so quickly.
type issuerKeys struct {
	issuer string
	client *http.Client
	now    func() time.Time

	mu      sync.Mutex // guards the rest
	keys    gooidc.KeySet
	err     error // of the last discovery
	retryAt time.Time
}

// VerifySignature implements gooidc.KeySet. It also applies NewOIDC's clock, for which upstream has no option.
func (k *issuerKeys) VerifySignature(ctx context.Context, token string) ([]byte, error) {
	k.mu.Lock()
	if k.keys == nil && !k.now().Before(k.retryAt) {
		k.keys, k.err = k.discover()
		k.retryAt = k.now().Add(oidcRetryInterval)
	}
	keys, err := k.keys, k.err
	k.mu.Unlock()
	if err != nil {
		return nil, fmt.Errorf("discover issuer %s: %w", k.issuer, err)
	}
	payload, err := keys.VerifySignature(ctx, token)
	var claims struct{ Exp float64 }
	if err == nil && json.Unmarshal(payload, &claims) == nil {
		// Upstream reports a token that has also expired by the system clock.
		if expiry := time.Unix(int64(claims.Exp), 0); expiry.Before(k.now()) && expiry.After(time.Now()) {
			return nil, errors.New("token is expired")
		}
	}
	return payload, err
}

func (k *issuerKeys) discover() (gooidc.KeySet, error) {
	ctx := gooidc.ClientContext(context.Background(), k.client) // the key set outlives the request
	provider, err := gooidc.NewProvider(ctx, k.issuer)
	if err != nil {
		return nil, err
	}
	var document struct {
		KeysURL string `json:"jwks_uri"`
	}
	if err := provider.Claims(&document); err != nil {
		return nil, err
	}
	return gooidc.NewRemoteKeySet(ctx, document.KeysURL), nil
}
