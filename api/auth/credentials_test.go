package auth

// The expected results are those of the authenticators in k8s.io/apiserver and k8s.io/kubernetes.

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"strings"
	"testing"
	"time"

	jose "github.com/go-jose/go-jose/v4"
	"github.com/go-jose/go-jose/v4/jwt"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/authentication/token/tokenfile"
	"k8s.io/apiserver/pkg/authentication/user"

	"kuberow/api/kinds"
)

func TestClientCertificates(t *testing.T) {
	p := testPKI(t, t.TempDir(), epoch, nil)
	now := epoch
	a := &Authenticator{ClientCAs: p.clients, Anonymous: true, Now: func() time.Time { return now }}
	a.BelieveFrontProxies(x509.NewCertPool(), DefaultRequestHeaders())
	presenting := func(name, group string, uids ...string) *tls.ConnectionState {
		subject := pkix.Name{CommonName: name, Organization: []string{group}}
		for _, uid := range uids {
			subject.ExtraNames = append(subject.ExtraNames,
				pkix.AttributeTypeAndValue{Type: []int{1, 3, 6, 1, 4, 1, 57683, 2}, Value: uid})
		}
		template := &x509.Certificate{Subject: subject, NotBefore: epoch, NotAfter: epoch.Add(time.Hour)}
		cert := must(Sign(template, p.CA.Cert, p.Admin.Key.Public(), p.CA.Key, nil))
		return &tls.ConnectionState{PeerCertificates: []*x509.Certificate{cert}}
	}
	expect := func(state *tls.ConnectionState, want string) {
		t.Helper()
		got := "rejected"
		if resp, ok, err := a.AuthenticateRequest(&http.Request{Header: http.Header{}, TLS: state}); ok && err == nil {
			u := resp.User
			got = fmt.Sprintf("%s/%s%s", u.GetName(), u.GetUID(), u.GetGroups())
		}
		if got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
	const anonymous = "system:anonymous/[system:unauthenticated]"
	alice := presenting("alice", "dev", "7")
	expect(alice, "alice/7[dev system:authenticated]")
	expect(nil, anonymous)
	expect(&tls.ConnectionState{}, anonymous)
	expect(presenting("alice", "dev", ""), "rejected")
	expect(presenting("alice", "dev", "7", "8"), "rejected")
	expect(presenting("bob", user.AllAuthenticated), "bob/[system:authenticated]")
	expect(presenting("bob", user.AllUnauthenticated), "bob/[system:unauthenticated]")
	expect(presenting(user.Anonymous, "dev"), "system:anonymous/[dev]")

	now = epoch.Add(2 * time.Hour)
	expect(alice, "rejected") // although it was verified before
	a = &Authenticator{Anonymous: true}
	expect(alice, anonymous)
	a.Anonymous = false
	expect(nil, "rejected")
}

const (
	joinToken  = "abcdef.0123456789abcdef"
	joinSecret = "secrets/kube-system/bootstrap-token-abcdef"
)

func bootstrapSecret() *corev1.Secret {
	return &corev1.Secret{Type: corev1.SecretTypeBootstrapToken, Data: map[string][]byte{
		"token-id": []byte("abcdef"), "token-secret": []byte("0123456789abcdef"),
		"usage-bootstrap-authentication": []byte("true"),
	}}
}

func TestBootstrapTokenNeedsAValidSecret(t *testing.T) {
	set := func(key, value string) func(*corev1.Secret) {
		return func(s *corev1.Secret) { s.Data[key] = []byte(value) }
	}
	longest := "system:bootstrappers:" + strings.Repeat("a", 256)
	for _, c := range []struct {
		name   string
		change func(*corev1.Secret)
		want   bool
	}{
		{"longest group", set("auth-extra-groups", longest), true},
		{"longer group", set("auth-extra-groups", longest+"a"), false},
		{"foreign group", set("auth-extra-groups", "system:masters"), false},
		{"other ID", set("token-id", "ghijkl"), false},
		{"only for signing", set("usage-bootstrap-authentication", "false"), false},
		{"unreadable expiry", set("expiration", "tomorrow"), false},
		{"other type", func(s *corev1.Secret) { s.Type = corev1.SecretTypeOpaque }, false},
		{"terminating", func(s *corev1.Secret) { s.DeletionTimestamp = &metav1.Time{Time: epoch} }, false},
	} {
		secret := bootstrapSecret()
		c.change(secret)
		a := &Authenticator{Reader: objects{joinSecret: secret}}
		if _, got, err := a.AuthenticateToken(t.Context(), joinToken, nil); got != c.want || err != nil {
			t.Errorf("%s: accepted: %t, want %t; error: %v", c.name, got, c.want, err)
		}
	}
}

func TestTokensWithoutAnAudienceAreForTheAPIServer(t *testing.T) {
	a := &Authenticator{
		Reader:          objects{joinSecret: bootstrapSecret()},
		TokenFile:       tokenfile.New(map[string]*user.DefaultInfo{"static": {Name: "alice"}}),
		OIDC:            &OIDC{upstream: tokenfile.New(map[string]*user.DefaultInfo{"login": {Name: "bob"}})},
		ServiceAccounts: testAccounts(t, objects{}, &epoch),
	}
	for _, token := range []string{joinToken, "static", "login"} {
		for audience, want := range map[string]bool{"https://issuer": true, "vault": false} {
			if _, got, _ := a.AuthenticateToken(t.Context(), token, []string{audience}); got != want {
				t.Errorf("%s for %s: accepted: %t, want %t", token, audience, got, want)
			}
		}
	}
	onlyOIDC := &Authenticator{OIDC: a.OIDC}
	for token, want := range map[string]bool{"login": true, joinToken: false} {
		if _, got, _ := onlyOIDC.AuthenticateToken(t.Context(), token, nil); got != want {
			t.Errorf("%s with only OIDC: accepted: %t, want %t", token, got, want)
		}
	}
}

func TestTokenOutlivesItsAccountByAMinute(t *testing.T) {
	account := &corev1.ServiceAccount{ObjectMeta: metav1.ObjectMeta{UID: "u"}}
	s := testAccounts(t, objects{"serviceaccounts/ns/sa": account}, &epoch)
	token := must(s.Issue(kinds.Token{Namespace: "ns", Account: kinds.Bound{Name: "sa", UID: "u"},
		Audiences: s.Audiences, IssuedAt: epoch, Expires: epoch.Add(time.Hour)}))
	for ago, want := range map[time.Duration]bool{60 * time.Second: true, 61 * time.Second: false} {
		account.DeletionTimestamp = &metav1.Time{Time: epoch.Add(-ago)}
		if _, got, err := s.Authenticate(t.Context(), token, s.Audiences); got != want {
			t.Errorf("deleted %s ago: accepted: %t, want %t; error: %v", ago, got, want, err)
		}
	}
}

func TestLegacyTokenSubjectMatchesItsClaims(t *testing.T) {
	claims := secretClaims{Namespace: "ns", Secret: "s", AccountName: "sa", AccountUID: "u"}
	for account, want := range map[string]bool{"ns:sa": true, "other:sa": false, "ns:other": false, "sa": false} {
		if err := claims.complete("system:serviceaccount:" + account); (err == nil) != want {
			t.Errorf("%s: got %v, want success to be %t", account, err, want)
		}
	}
}

func TestOIDCUsernamePrefix(t *testing.T) {
	for _, c := range []struct{ claim, flag, want string }{
		{"sub", "", "https://issuer#"},
		{"email", "", ""},
		{"sub", "-", ""},
		{"sub", "oidc:", "oidc:"},
	} {
		options := OIDCOptions{IssuerURL: "https://issuer", UsernameClaim: c.claim, UsernamePrefix: c.flag}
		if got := *options.config().ClaimMappings.Username.Prefix; got != c.want {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}

func TestUseIsNotNotedOnAReplacedSecret(t *testing.T) {
	replacement := parse[corev1.Secret]("metadata: {uid: second}")
	s := testAccounts(t, objects{}, &epoch)
	s.Client = &notes{secret: replacement}
	s.Logger = slog.New(slog.DiscardHandler)
	s.noteUse(t.Context(), parse[corev1.Secret]("metadata: {uid: first}"))
	if replacement.Labels != nil {
		t.Errorf("the replacement got the labels %v", replacement.Labels)
	}
}

func TestTokenOfAMissingAccountNamesIt(t *testing.T) {
	s := testAccounts(t, objects{}, &epoch)
	token := must(s.Issue(kinds.Token{Namespace: "ns", Account: kinds.Bound{Name: "sa", UID: "u"},
		Audiences: s.Audiences, IssuedAt: epoch, Expires: epoch.Add(time.Hour)}))
	_, _, err := s.Authenticate(t.Context(), token, s.Audiences)
	if fmt.Sprint(err) != `serviceaccounts "sa" not found` {
		t.Errorf("got %v", err)
	}
}

func TestTokenWithoutAKeyIDIsTriedWithEveryKey(t *testing.T) {
	earlier := must(newKey(nil))
	s := must(NewServiceAccounts(must(newKey(nil)), "https://issuer", earlier.Public()))
	for id, want := range map[string]bool{"": true, "unknown": false} {
		key := jose.SigningKey{Algorithm: jose.ES256, Key: jose.JSONWebKey{Key: earlier, KeyID: id}}
		token := must(jwt.Signed(must(jose.NewSigner(key, nil))).Claims(jwt.Claims{Subject: "a"}).Serialize())
		if got, err := s.verify(token, new(jwt.Claims)); got != want {
			t.Errorf("key ID %q: accepted: %t, want %t; error: %v", id, got, want, err)
		}
	}
}

var errUnreadable = errors.New("the row is unreadable")

type unreadablePods struct{ objects }

func (u unreadablePods) Get(ctx context.Context, gr schema.GroupResource, ns, name string) (runtime.Object, error) {
	if gr.Resource == "pods" {
		return nil, errUnreadable
	}
	return u.objects.Get(ctx, gr, ns, name)
}

// Unlike upstream, kuberow does not report this as an invalidated token.
func TestTokenOfAnUnreadablePodIsRejectedWithTheCause(t *testing.T) {
	account := parse[corev1.ServiceAccount]("metadata: {uid: u}")
	s := testAccounts(t, unreadablePods{objects{"serviceaccounts/ns/sa": account}}, &epoch)
	token := must(s.Issue(kinds.Token{Namespace: "ns", Account: kinds.Bound{Name: "sa", UID: "u"},
		Pod: &kinds.Bound{Name: "web"}, Audiences: s.Audiences, IssuedAt: epoch, Expires: epoch.Add(time.Hour)}))
	if _, ok, err := s.Authenticate(t.Context(), token, s.Audiences); ok || !errors.Is(err, errUnreadable) {
		t.Errorf("accepted: %t; error: %v", ok, err)
	}
}
