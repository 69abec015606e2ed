package kubelet

import (
	"crypto/rsa"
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
		req, err := x509.ParseCertificateRequest(first.request)
		if err != nil || req.CheckSignature() != nil {
			t.Fatalf("%s: invalid request: %v", keyType, err)
		}
		if key, ok := req.PublicKey.(*rsa.PublicKey); ok && key.N.BitLen() != 3072 {
			t.Errorf("%s: the key has %d bits", keyType, key.N.BitLen())
		}
		if second, err := newKeyPair(keyType, rand.NewChaCha8([32]byte{})); !reflect.DeepEqual(first, second) {
			t.Errorf("%s: the same seed gave another key: %v", keyType, err)
		}
	}
}
