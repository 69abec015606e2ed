package optest

import (
	"cmp"
	"crypto"
	"crypto/ecdsa"
	"crypto/ed25519"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/rsa"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/base64"
	"encoding/pem"
	"fmt"
	"net"
	"net/url"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/util/keyutil"
)

// This file stands in for cert-manager. One CA signs every Certificate, whichever Issuer it names, so that whatever
// would trust a certificate in a cluster trusts it here.

const certManager = "cert-manager.io"

// certificateSpec has the fields of a Certificate that the stand-in reads.
type certificateSpec struct {
	SecretName     string            `json:"secretName"`
	SecretTemplate metav1.ObjectMeta `json:"secretTemplate"`
	CommonName     string            `json:"commonName"`
	DNSNames       []string          `json:"dnsNames"`
	IPAddresses    []string          `json:"ipAddresses"`
	URIs           []string          `json:"uris"`
	IsCA           bool              `json:"isCA"`
	PrivateKey     struct {
		Algorithm string `json:"algorithm"`
		Encoding  string `json:"encoding"`
	} `json:"privateKey"`
	Keystores    map[string]any `json:"keystores"`
	OtherFormats []any          `json:"additionalOutputFormats"`
}

type authority struct {
	certificate *x509.Certificate
	key         crypto.Signer
	pem         []byte
}

// standInForCertManager adds the Secret of each Certificate, and injects the CA where an annotation asks for it.
// cert-manager's own objects stay only if their CRDs are there.
func (rel *release) standInForCertManager(objects, setup []manifest) (result []manifest, err error) {
	var ca *authority
	all := slices.Concat(setup, objects)
	bundles := map[string][]byte{} // by the Certificate's namespace/name
	for _, m := range objects {
		ours := m.GroupVersionKind().Group == certManager
		if !ours || definedBy(all, m) {
			result = append(result, m)
		}
		if !ours {
			continue
		}
		rel.notef("kuberow stands in for cert-manager, and signs each Certificate itself.")
		if m.GetKind() != "Certificate" {
			continue
		}
		if ca == nil {
			if ca, err = newAuthority(); err != nil {
				return nil, err
			}
		}
		secret, err := rel.issue(ca, m)
		if err != nil {
			return nil, fmt.Errorf("issue %s from %s: %w", m, m.source, err)
		}
		result = append(result, secret)
		bundles[m.GetNamespace()+"/"+m.GetName()] = ca.pem
	}
	for _, m := range result {
		rel.injectCA(m, bundles, slices.Concat(setup, result))
	}
	return result, nil
}

func (rel *release) injectCA(m manifest, bundles map[string][]byte, objects []manifest) {
	for _, annotation := range []string{"inject-ca-from", "inject-ca-from-secret", "inject-apiserver-ca"} {
		from, asked := m.GetAnnotations()[certManager+"/"+annotation]
		if !asked {
			continue
		}
		bundle := bundles[from]
		if annotation == "inject-ca-from-secret" {
			bundle = caOfSecret(objects, from)
		}
		if bundle == nil {
			rel.notef("%s gets no CA, because the manifests have none for %s: %s.", m, annotation, from)
			continue
		}
		for _, config := range m.serviceClients() {
			config["caBundle"] = base64.StdEncoding.EncodeToString(bundle)
		}
	}
}

func caOfSecret(objects []manifest, reference string) []byte {
	namespace, name, _ := strings.Cut(reference, "/")
	var secret corev1.Secret
	if m, found := find(objects, "Secret", namespace, name); found {
		_ = m.decode(&secret) // the server rejects a malformed one
	}
	if text := secret.StringData["ca.crt"]; text != "" {
		return []byte(text)
	}
	return secret.Data["ca.crt"]
}

func newAuthority() (*authority, error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, err
	}
	ca := &authority{key: key}
	ca.certificate, err = certificateSpec{CommonName: ownAgent, IsCA: true}.template()
	if err != nil {
		return nil, err
	}
	ca.pem, err = ca.sign(ca.certificate, key)
	return ca, err
}

func (ca *authority) sign(template *x509.Certificate, key crypto.Signer) ([]byte, error) {
	der, err := x509.CreateCertificate(rand.Reader, template, ca.certificate, key.Public(), ca.key)
	return pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}), err
}

// issue returns the Secret of a Certificate.
func (rel *release) issue(ca *authority, m manifest) (manifest, error) {
	var certificate struct {
		Spec certificateSpec `json:"spec"`
	}
	if err := m.decode(&certificate); err != nil {
		return manifest{}, err
	}
	spec := certificate.Spec
	if len(spec.Keystores) > 0 || len(spec.OtherFormats) > 0 {
		rel.notef("The Secret of %s has only tls.crt, tls.key and ca.crt.", m)
	}
	key, keyPEM, err := spec.newKey()
	if err != nil {
		return manifest{}, err
	}
	template, err := spec.template()
	if err != nil {
		return manifest{}, err
	}
	certPEM, err := ca.sign(template, key)
	if err != nil {
		return manifest{}, err
	}
	secret := &corev1.Secret{
		TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: "Secret"}, ObjectMeta: spec.SecretTemplate,
		Type: corev1.SecretTypeTLS, Data: map[string][]byte{"tls.crt": certPEM, "tls.key": keyPEM, "ca.crt": ca.pem},
	}
	secret.Name = spec.SecretName
	secret.Namespace = m.GetNamespace()
	object, err := runtime.DefaultUnstructuredConverter.ToUnstructured(secret)
	return manifest{Unstructured: &unstructured.Unstructured{Object: object}, source: m.source, deployed: true}, err
}

// newKey has cert-manager's defaults, because not every program can read other keys.
func (s certificateSpec) newKey() (key crypto.Signer, text []byte, err error) {
	switch algorithm := strings.ToUpper(cmp.Or(s.PrivateKey.Algorithm, "RSA")); algorithm {
	case "RSA":
		key, err = rsa.GenerateKey(rand.Reader, 2048)
	case "ECDSA":
		key, err = ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	case "ED25519":
		_, key, err = ed25519.GenerateKey(rand.Reader)
		s.PrivateKey.Encoding = "PKCS8" // the only one that it has
	default:
		err = fmt.Errorf("unknown key algorithm %s", algorithm)
	}
	if err != nil {
		return nil, nil, err
	}
	if !strings.EqualFold(s.PrivateKey.Encoding, "PKCS8") {
		text, err = keyutil.MarshalPrivateKeyToPEM(key)
		return key, text, err
	}
	der, err := x509.MarshalPKCS8PrivateKey(key)
	return key, pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: der}), err
}

func (s certificateSpec) template() (*x509.Certificate, error) {
	c := &x509.Certificate{
		Subject: pkix.Name{CommonName: s.CommonName}, DNSNames: s.DNSNames,
		NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().AddDate(0, 0, 90),
		KeyUsage: x509.KeyUsageDigitalSignature | x509.KeyUsageKeyEncipherment,
		IsCA:     s.IsCA, BasicConstraintsValid: true,
	}
	if s.IsCA {
		c.KeyUsage |= x509.KeyUsageCertSign
	}
	for _, text := range s.IPAddresses {
		address := net.ParseIP(text)
		if address == nil {
			return nil, fmt.Errorf("%q is not an IP address", text)
		}
		c.IPAddresses = append(c.IPAddresses, address)
	}
	for _, text := range s.URIs {
		uri, err := url.Parse(text)
		if err != nil {
			return nil, err
		}
		c.URIs = append(c.URIs, uri)
	}
	return c, nil
}
