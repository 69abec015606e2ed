package auth

import (
	"bytes"
	"crypto/rand"
	"crypto/x509"
	"fmt"
	"math/big"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

func TestKubeletClientCertificateIsKeptThenRenewed(t *testing.T) {
	now := epoch
	p := must(OpenPKI(PKIOptions{Dir: t.TempDir(), NoSync: true, Now: func() time.Time { return now }}))
	config := must(p.KubeletTLS("", "", ""))
	first := must(config.GetClientCertificate(nil)).Certificate[0]
	second := must(must(p.KubeletTLS("", "", "")).GetClientCertificate(nil)).Certificate[0]
	if !bytes.Equal(first, second) {
		t.Error("a valid certificate was replaced")
	}
	now = must(x509.ParseCertificate(first)).NotAfter
	renewed := must(x509.ParseCertificate(must(config.GetClientCertificate(nil)).Certificate[0]))
	if !renewed.NotAfter.After(now) {
		t.Error("an expiring certificate was not renewed")
	}
}

func TestNewCASignsNewCertificates(t *testing.T) {
	dir := t.TempDir()
	testPKI(t, dir, epoch, nil)
	for _, name := range []string{"ca.crt", "ca.key"} {
		if err := os.Remove(filepath.Join(dir, name)); err != nil {
			t.Fatal(err)
		}
	}
	p := testPKI(t, dir, epoch, nil)
	if err := p.Admin.Cert.CheckSignatureFrom(p.CA.Cert); err != nil {
		t.Error(err)
	}
}

func TestRunningServerRenewsBeforeTheExpiry(t *testing.T) {
	now := epoch
	options := PKIOptions{Dir: t.TempDir(), NoSync: true, Now: func() time.Time { return now }}
	p := must(OpenPKI(options))
	expiry := must(p.GetCertificate(nil)).Leaf.NotAfter
	now = expiry.Add(-time.Hour)
	if !must(p.GetCertificate(nil)).Leaf.NotAfter.After(expiry) {
		t.Error("the serving certificate was not renewed")
	}
	if !must(OpenPKI(options)).FrontProxy.Leaf.NotAfter.After(expiry) {
		t.Error("the front proxy's certificate was not renewed")
	}
}

func TestIncompletePairIsCompletedWithoutLosingAKey(t *testing.T) {
	dir := t.TempDir()
	p := testPKI(t, dir, epoch, nil)
	key := filepath.Join(dir, "admin.key")
	if err := os.WriteFile(key, must(EncodeKey(p.ServiceAccount)), 0o600); err != nil {
		t.Fatal(err)
	}
	if !testPKI(t, dir, epoch, nil).Admin.Key.Equal(p.ServiceAccount) {
		t.Error("a key from the user was replaced")
	}
	renewed := testPKI(t, dir, epoch.AddDate(1, 0, 0), nil).Admin
	if renewed.Key.Equal(p.ServiceAccount) || !bytes.Equal(renewed.KeyPEM, must(os.ReadFile(key))) {
		t.Error("a renewal did not save a new key")
	}
	if err := os.Remove(key); err != nil {
		t.Fatal(err)
	}
	if admin := testPKI(t, dir, epoch, nil).Admin; !admin.Key.PublicKey.Equal(admin.Cert.PublicKey) {
		t.Error("the new key does not match its certificate")
	}
}

func TestOnlyOwnCertificatesAreReplaced(t *testing.T) {
	for _, c := range []struct {
		issuer     string
		serialBits uint
		start      time.Time
		want       bool
	}{
		{"kuberow", 1, begin, true},
		{"the first release", 127, epoch, true},
		{"a tool with 64-bit serial numbers", 64, epoch, false},
		{"a tool with 128-bit serial numbers", 128, epoch, false},
	} {
		cert := &x509.Certificate{NotBefore: c.start, SerialNumber: new(big.Int).Lsh(big.NewInt(1), c.serialBits-1)}
		if got := issuedHere(cert, &x509.Certificate{}); got != c.want {
			t.Errorf("a certificate from %s may be replaced: %t, want %t", c.issuer, got, c.want)
		}
	}
}

func TestUnusableKeyFilesAreReported(t *testing.T) {
	dir := t.TempDir()
	p := testPKI(t, dir, epoch, nil)
	cert := filepath.Join(dir, "ca.crt")
	key := filepath.Join(dir, "ca.key")
	open := func(files KeyFiles) error {
		_, err := OpenPKI(PKIOptions{Dir: dir, Files: files, NoSync: true})
		return err
	}
	kubelet := func(cert, key string) error {
		_, err := p.KubeletTLS("", cert, key)
		return err
	}
	damaged := func(name string) error {
		dir := t.TempDir()
		if err := os.WriteFile(filepath.Join(dir, name), []byte("damaged"), 0o600); err != nil {
			t.Fatal(err)
		}
		_, err := OpenPKI(PKIOptions{Dir: dir, NoSync: true})
		return err
	}
	if err := open(KeyFiles{ClientCA: cert}); err != nil {
		t.Error(err)
	}
	for want, err := range map[string]error{
		"no certificate found":         open(KeyFiles{ClientCA: key}),
		"open " + cert + ".gone":       open(KeyFiles{ClientCA: cert + ".gone"}),
		"server's certificate":         open(KeyFiles{Cert: key, CertDir: t.TempDir()}),
		"--proxy-client-key-file":      open(KeyFiles{ProxyCert: cert}),
		"--proxy-client-cert-file":     open(KeyFiles{ProxyKey: key}),
		"--kubelet-client-key":         kubelet(cert, ""),
		"--kubelet-client-certificate": kubelet("", key),
		"admin.crt":                    damaged("admin.crt"),
		"sa.key: no PEM data":          damaged("sa.key"),
		"client.key: no PEM data":      damaged("front-proxy-client.key"),
	} {
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

// Upstream's signer backdates by five minutes, and takes those off the end from eight hours on.
func TestSignedCertificateLifetime(t *testing.T) {
	p := testPKI(t, t.TempDir(), epoch, nil)
	der := must(x509.CreateCertificateRequest(rand.Reader, &x509.CertificateRequest{}, p.Admin.Key))
	request := must(x509.ParseCertificateRequest(der))
	for seconds, want := range map[int32]string{1: "10m0s", 8*3600 - 1: "7h59m59s", 8 * 3600: "7h55m0s"} {
		cert := must(parseCertificate(must(p.SignRequest(request, nil, &seconds))))
		if got := cert.NotAfter.Sub(epoch).String(); got != want {
			t.Errorf("a request for %d seconds expires after %s, want %s", seconds, got, want)
		}
	}
}

func TestLostSigningKeyIsReplacedOnlyByTheSameKey(t *testing.T) {
	dir := t.TempDir()
	p := testPKI(t, dir, epoch, nil)
	if err := os.Remove(filepath.Join(dir, "sa.key")); err != nil {
		t.Fatal(err)
	}
	if _, err := OpenPKI(PKIOptions{Dir: dir, NoSync: true}); err == nil {
		t.Error("the public key was replaced")
	}
	if err := p.stageKey("sa", p.ServiceAccount); err != nil { // as a deterministic cluster generates it again
		t.Error(err)
	}
}

func TestCertificateThatCannotBeRenewedServesUntilItExpires(t *testing.T) {
	now := epoch
	dir := t.TempDir()
	p := must(OpenPKI(PKIOptions{Dir: dir, NoSync: true, Now: func() time.Time { return now }}))
	if err := os.WriteFile(filepath.Join(dir, "apiserver.key"), []byte("damaged"), 0o600); err != nil {
		t.Fatal(err)
	}
	for offset, want := range map[time.Duration]bool{-time.Hour: true, time.Hour: false} {
		now = p.serving.Leaf.NotAfter.Add(offset)
		if _, err := p.GetCertificate(nil); (err == nil) != want {
			t.Errorf("%s from its expiry: got %v", offset, err)
		}
	}
}

func TestRunningServerKeepsAValidCertificate(t *testing.T) {
	dir := t.TempDir()
	p := testPKI(t, dir, epoch, nil)
	first := must(p.GetCertificate(nil)).Leaf
	if err := os.RemoveAll(dir); err != nil {
		t.Fatal(err)
	}
	if !must(p.GetCertificate(nil)).Leaf.Equal(first) {
		t.Error("the certificate was replaced after its files were removed")
	}
}

func TestUnreadableCertificateIsNotTakenForMissing(t *testing.T) {
	key := must(EncodeKey(must(newKey(nil))))
	for want, create := range map[string]func(string) error{
		"is a directory":       func(path string) error { return os.Mkdir(path, 0o700) },
		"no certificate found": func(path string) error { return os.WriteFile(path, key, 0o600) },
	} {
		dir := t.TempDir()
		if err := create(filepath.Join(dir, "admin.crt")); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(filepath.Join(dir, "admin.key"), key, 0o600); err != nil {
			t.Fatal(err)
		}
		if _, err := PreparePKI(PKIOptions{Dir: dir}); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

func TestCertificateForOneAddressOmitsTheHostsOthers(t *testing.T) {
	_, got := ServingNames(PKIOptions{Names: []string{"192.0.2.7"}})
	if fmt.Sprint(got) != "[127.0.0.1 ::1 192.0.2.7]" {
		t.Errorf("got %v", got)
	}
}
