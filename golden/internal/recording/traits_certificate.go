package recording

import (
	"bytes"
	"crypto"
	"crypto/ecdsa"
	"crypto/rsa"
	"crypto/x509"
	"encoding/base64"
	"encoding/pem"
	"fmt"
	"slices"
	"strings"
	"sync"

	"k8s.io/client-go/util/keyutil"

	"kuberow/golden/internal/varying"
)

const (
	certificateTrait = "the certificate "
	signerTrait      = certificateTrait + "is signed by "
)

// A pemField is a value with certificates or a private key that a run has sent.
type pemField struct {
	place        string
	certificates []*x509.Certificate
	publicKey    func() crypto.PublicKey // of its private key, or nil
}

// decodePEM looks through base64, as in a webhook's caBundle. It returns nil for other text.
func decodePEM(text string) []byte {
	if strings.Contains(text, "-----BEGIN ") {
		return []byte(text)
	}
	if !strings.Contains(text, "LS0t") { // three of its hyphens
		return nil
	}
	plain, _ := base64.StdEncoding.DecodeString(text) // it returns what precedes an error
	return plain
}

func parseCertificates(text []byte) (all []*x509.Certificate) {
	for block, rest := pem.Decode(text); block != nil; block, rest = pem.Decode(rest) {
		if c, err := x509.ParseCertificate(block.Bytes); err == nil {
			all = append(all, c)
		}
	}
	return all
}

// certificate returns the first one in a value, or nil.
func certificate(l line) *x509.Certificate {
	if all := parseCertificates(decodePEM(l.raw)); len(all) > 0 {
		return all[0]
	}
	return nil
}

func pemFields(e *Exchange) (all []pemField) {
	walk("", e.Sent, func(key string, v any) {
		text, _ := v.(string)
		if secret, ok := v.(secretValue); ok {
			text = secret.plain
		}
		if plain := decodePEM(text); plain != nil {
			all = append(all, pemField{
				place:        key + " of " + e.resource + "/" + e.object().name,
				certificates: parseCertificates(plain),
				publicKey:    sync.OnceValue(func() crypto.PublicKey { return publicKeyOf(plain) }),
			})
		}
	})
	return all
}

func publicKeyOf(text []byte) crypto.PublicKey {
	key, _ := keyutil.ParsePrivateKeyPEM(text) // nil if there is none
	if signer, ok := key.(crypto.Signer); ok {
		return signer.Public()
	}
	return nil
}

// certificateFacts returns what stays the same when a certificate is generated again.
func certificateFacts(want, got line) []string {
	chain := parseCertificates(decodePEM(got.raw))
	if len(chain) == 0 || !varying.Pattern(want.text).HasHoles() {
		return nil
	}
	c := chain[0]
	masked := func(name string) string { return hard(got.masker.text(name)) }
	sorted := func(names []string) []string { return slices.Sorted(slices.Values(each(names, masked))) }
	facts := []string{
		fmt.Sprintf("has the common name %q", masked(c.Subject.CommonName)),
		fmt.Sprintf("has the DNS names %q", sorted(c.DNSNames)),
		fmt.Sprintf("has the other names %q", sorted(otherNames(c))),
		fmt.Sprintf("has the usages %q", usages(c)),
		fmt.Sprintf("has the algorithms %s and %s", keyAlgorithm(c), c.SignatureAlgorithm),
		fmt.Sprintf("has the issuer %q, in a chain of %d", masked(c.Issuer.String()), len(chain)),
	}
	return append(prefixed(certificateTrait, facts), got.masker.relatives(c)...)
}

// relatives names the fields that have a certificate's signer and its key. Two CAs can have the same name.
func (m *masker) relatives(c *x509.Certificate) (traits []string) {
	signed := func(ca *x509.Certificate) bool {
		return bytes.Equal(c.RawIssuer, ca.RawSubject) &&
			ca.CheckSignature(c.SignatureAlgorithm, c.RawTBSCertificate, c.Signature) == nil
	}
	selfSigned := signed(c)
	if selfSigned {
		traits = append(traits, signerTrait+"itself")
	}
	key, hasKey := c.PublicKey.(interface{ Equal(crypto.PublicKey) bool })
	for _, field := range m.pemFields {
		place := quoteIfNeeded(hard(m.name(field.place)))
		if !selfSigned && slices.ContainsFunc(field.certificates, signed) {
			traits = append(traits, signerTrait+place)
		}
		if hasKey && key.Equal(field.publicKey()) {
			traits = append(traits, certificateTrait+"has its key in "+place)
		}
	}
	slices.Sort(traits)
	return slices.Compact(traits)
}

func otherNames(c *x509.Certificate) []string {
	names := slices.Clone(c.EmailAddresses)
	for _, address := range c.IPAddresses {
		names = append(names, address.String())
	}
	for _, uri := range c.URIs {
		names = append(names, uri.String())
	}
	subject := c.Subject
	subject.CommonName = ""
	if rest := subject.String(); rest != "" {
		names = append(names, rest)
	}
	return names
}

// keyUsages is in the order of the bits of x509.KeyUsage.
var keyUsages = []string{
	"digitalSignature", "contentCommitment", "keyEncipherment", "dataEncipherment", "keyAgreement", "keyCertSign",
	"cRLSign", "encipherOnly", "decipherOnly",
}

func usages(c *x509.Certificate) (names []string) {
	if c.IsCA {
		names = append(names, "CA")
	}
	for bit, name := range keyUsages {
		if c.KeyUsage&(1<<bit) != 0 {
			names = append(names, name)
		}
	}
	for _, usage := range c.ExtKeyUsage {
		names = append(names, usage.String())
	}
	for _, id := range c.UnknownExtKeyUsage {
		names = append(names, id.String())
	}
	slices.Sort(names)
	return names
}

func keyAlgorithm(c *x509.Certificate) string {
	switch key := c.PublicKey.(type) {
	case *rsa.PublicKey:
		return fmt.Sprint("RSA-", key.N.BitLen())
	case *ecdsa.PublicKey:
		return key.Params().Name
	}
	return c.PublicKeyAlgorithm.String()
}

// lacksSigner reports whether a recorded field is a certificate whose CA is known at most by name.
func (l line) lacksSigner() bool {
	has := func(prefix string) bool {
		return slices.ContainsFunc(l.traits, func(trait string) bool { return strings.HasPrefix(trait, prefix) })
	}
	return has(certificateTrait) && !has(signerTrait)
}
