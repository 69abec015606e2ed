package hub

import (
	"os"
	"strings"
	"testing"

	"k8s.io/client-go/util/cert"
)

func TestRenewedCertificateIsServed(t *testing.T) {
	t.Chdir(t.TempDir())
	issue := func(host string) (writeKey func()) {
		certificate, key, err := cert.GenerateSelfSignedCertKey(host, nil, nil)
		check(t, err)
		check(t, os.WriteFile("cert.pem", certificate, 0o600))
		return func() { check(t, os.WriteFile("key.pem", key, 0o600)) }
	}
	issue("old")()
	var log strings.Builder
	c, err := LoadCertificate("cert.pem", "key.pem", &log)
	check(t, err)
	config := c.Config()
	serves := func(host string) {
		t.Helper()
		served, err := config.GetCertificate(nil)
		check(t, err)
		check(t, served.Leaf.VerifyHostname(host))
	}
	writeKey := issue("new")
	serves("old")
	check(t, os.Remove("key.pem"))
	serves("old")
	writeKey()
	serves("new")
	if strings.Count(log.String(), "stays in use") != 1 {
		t.Errorf("want one warning, got %q", &log)
	}
}
