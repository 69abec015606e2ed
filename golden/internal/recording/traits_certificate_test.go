package recording

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"errors"
	"net"
	"testing"
	"time"
)

type keyPair struct {
	template    *x509.Certificate
	key         ed25519.PrivateKey
	pem, keyPEM string
}

// issue signs with the certificate's own key if ca is nil.
func issue(t *testing.T, template *x509.Certificate, ca *keyPair) *keyPair {
	t.Helper()
	public, key, keyErr := ed25519.GenerateKey(nil)
	pair := &keyPair{template: template, key: key}
	if ca == nil {
		ca = pair
	}
	der, signErr := x509.CreateCertificate(rand.Reader, template, ca.template, public, ca.key)
	keyDER, encodeErr := x509.MarshalPKCS8PrivateKey(key)
	if err := errors.Join(keyErr, signErr, encodeErr); err != nil {
		t.Fatal(err)
	}
	pair.pem = string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}))
	pair.keyPEM = string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: keyDER}))
	return pair
}

func TestCertificateFacts(t *testing.T) {
	send := func(bug string) *Run {
		ca := issue(t, &x509.Certificate{Subject: pkix.Name{CommonName: "ca"}}, nil)
		template := &x509.Certificate{Subject: pkix.Name{CommonName: "hook"}}
		switch bug {
		case "address":
			template.IPAddresses = []net.IP{net.IPv4(192, 0, 2, 1)}
		case "usage":
			template.ExtKeyUsage = []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth}
		}
		served := issue(t, template, ca)
		data := object{"ca": ca.pem, "crt": served.pem, "key": served.keyPEM}
		switch bug {
		case "signer":
			data["ca"] = issue(t, ca.template, nil).pem
		case "key":
			data["key"] = issue(t, template, ca).keyPEM
		case "no CA":
			delete(data, "ca")
		}
		return sendTo("secrets", object{"stringData": data})
	}
	f := merge(t, "$ client", send(""), send(""), send(""))
	for bug, want := range map[string]string{
		"": `^$`, "signer": `\+ .*not signed by ca of secrets/a`, "key": `\+ .*does not have its key`,
		"address": `\+ .*192.0.2.1`, "usage": `\+ .*clientAuth`,
	} {
		wantMatch(t, f.Compare(send(bug)).Text("f", false)+f.Unseen(), want)
	}
	wantMatch(t, merge(t, "$ client", send("no CA"), send("no CA"), send("no CA")).Unseen(), "which key signed")
}

func TestOnlyGeneratedCertificatesHaveTraits(t *testing.T) {
	generated := newCertificate(t, "a", "a", 365)
	text := generated(time.Date(2031, 3, 6, 0, 0, 0, 0, time.UTC))
	constant := func(time.Time) any { return text }
	recorded := func(s source) string {
		return merge(t, "$ client", s.send(0, "secrets"), s.send(1, "secrets"), s.send(2, "secrets")).String()
	}
	wantPart(t, recorded(constant), "!# ~")
	wantPart(t, recorded(generated), "signed by itself # ~ the certificate is valid for about 8760 hours")
}
