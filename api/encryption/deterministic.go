package encryption

import (
	"bytes"
	"context"
	"crypto/aes"
	"crypto/cipher"
	"crypto/hkdf"
	"crypto/sha256"
	"slices"

	"golang.org/x/crypto/nacl/secretbox"
	"k8s.io/apiserver/pkg/storage/value"
)

// sealDeterministically writes the format of the key's transformer, which always draws a random nonce. This nonce
// depends on the key and the plaintext instead, so different Secrets still never share one.
func (k *key) sealDeterministically(_ context.Context, plain []byte, where value.Context) ([]byte, error) {
	nonce, err := hkdf.Key(sha256.New, plain, k.secret, string(where.AuthenticatedData()), 24)
	if err != nil {
		return nil, err
	}
	if k.provider == "secretbox" {
		return secretbox.Seal(slices.Clone(nonce), plain, (*[24]byte)(nonce), (*[32]byte)(k.secret)), nil
	}
	block, err := aes.NewCipher(k.secret)
	if err != nil {
		return nil, err
	}
	if k.provider == "aesgcm" {
		gcm, err := cipher.NewGCM(block)
		if err != nil {
			return nil, err
		}
		nonce = nonce[:gcm.NonceSize()]
		return gcm.Seal(slices.Clone(nonce), nonce, plain, where.AuthenticatedData()), nil
	}
	iv := nonce[:aes.BlockSize]
	padding := aes.BlockSize - len(plain)%aes.BlockSize
	out := slices.Concat(iv, plain, bytes.Repeat([]byte{byte(padding)}, padding))
	cipher.NewCBCEncrypter(block, iv).CryptBlocks(out[len(iv):], out[len(iv):])
	return out, nil
}
