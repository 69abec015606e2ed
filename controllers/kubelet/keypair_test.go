package kubelet

import (
	"crypto/x509"
	"math/rand/v2"
	"reflect"
	"testing"
)

func TestSeededKeysAreValidAndRepeat(t *testing.T) {
	for _, keyType := range []string{"ED25519", "ECDSAP256", "ECDSAP384", "ECDSAP521", "RSA3072"} {
		first, err := newKeyPair(keyType, rand.NewChaCha8([32]byte{}))
		if err != nil {
			t.Fatalf("%s: %v", keyType, err)
		}
		if req, err := x509.ParseCertificateRequest(first.request); err != nil || req.CheckSignature() != nil {
			t.Errorf("%s: invalid request: %v", keyType, err)
		}
		if second, err := newKeyPair(keyType, rand.NewChaCha8([32]byte{})); !reflect.DeepEqual(first, second) {
			t.Errorf("%s: the same seed gave another key: %v", keyType, err)
		}
	}
}
