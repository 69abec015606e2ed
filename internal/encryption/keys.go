// Package encryption encrypts Secrets at rest, with upstream's configuration format and transformers.
//
// Upstream replaces the whole stored value with a prefix that names the key, followed by the ciphertext. Here a row
// must stay JSON for the views and indexes, so that text takes the place of the Secret's data (see Row). The API
// server encrypts before it proposes a write, and decrypts after it reads: Raft and the store never see a key.
package encryption

import (
	"bytes"
	"context"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"strings"
	"sync/atomic"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apiserver/pkg/storage/value"
)

// SecretPrefix starts the storage key of every Secret.
const SecretPrefix = "/registry/secrets/"

// Keys holds a server's current configuration. Without one, or if Keys is nil, Secrets are stored unencrypted.
type Keys struct {
	Deterministic bool // the same Secret and key always produce the same row
	config        atomic.Pointer[Config]
}

// Set replaces the configuration, which may be nil.
func (k *Keys) Set(c *Config) { k.config.Store(c) }

// Config returns the current configuration, or nil.
func (k *Keys) Config() *Config {
	if k == nil {
		return nil
	}
	return k.config.Load()
}

// Encrypts reports whether new Secrets are encrypted.
func (k *Keys) Encrypts() bool { return k.Config().encrypts() }

func (c *Config) encrypts() bool { return c != nil && c.keys[0].prefix != "" }

// Encrypt returns the value to store under a storage key. Anything but a Secret is returned unchanged.
func (k *Keys) Encrypt(storageKey string, plain []byte) ([]byte, error) {
	c := k.Config()
	if !c.encrypts() || len(plain) == 0 || !strings.HasPrefix(storageKey, SecretPrefix) {
		return plain, nil
	}
	first := &c.keys[0]
	seal := first.transformer.TransformToStorage
	if k.Deterministic {
		seal = first.sealDeterministically
	}
	ciphertext, err := seal(context.Background(), plain, value.DefaultContext(storageKey))
	if err != nil {
		return nil, fmt.Errorf("encrypt %s: %w", storageKey, err)
	}
	row, err := publicPart(plain)
	if err != nil {
		return nil, fmt.Errorf("encrypt %s: %w", storageKey, err)
	}
	row.Data = first.prefix + base64.StdEncoding.EncodeToString(ciphertext)
	return row.JSON(), nil
}

// Decrypt reverses Encrypt. A stale value was not written by the first provider and key, so even an update that changes
// nothing must rewrite it; key rotation relies on that. The error is an *Error.
func (k *Keys) Decrypt(storageKey string, stored []byte) (plain []byte, stale bool, err error) {
	if len(stored) == 0 || !strings.HasPrefix(storageKey, SecretPrefix) {
		return stored, false, nil
	}
	c := k.Config()
	prefix, ciphertext := "", []byte(nil)
	if row := ParseRow(stored); row != nil {
		prefix, ciphertext = row.split()
	}
	switch {
	case c == nil && prefix == "":
		return stored, false, nil
	case c == nil:
		return nil, false, &Error{storageKey, prefix, "the server was started without --encryption-provider-config"}
	}
	problem := "the encryption configuration does not list it"
	for i, candidate := range c.keys {
		if candidate.prefix != prefix {
			continue
		}
		if prefix == "" {
			return stored, i > 0, nil
		}
		plain, _, err := candidate.transformer.TransformFromStorage(
			context.Background(), ciphertext, value.DefaultContext(storageKey))
		if err == nil && bytes.HasPrefix(plain, secretHead) && json.Valid(plain) { // CBC cannot detect a wrong key
			return plain, i > 0, nil
		}
		problem = "the configured key of that name does not decrypt it"
	}
	return nil, false, &Error{storageKey, prefix, problem}
}

// Error reports a Secret that the current configuration cannot read.
type Error struct{ storageKey, prefix, problem string }

func (e *Error) Error() string {
	stored := "unencrypted, which requires the identity provider"
	if provider, name, ok := strings.Cut(strings.TrimPrefix(e.prefix, marker), ":v1:"); ok {
		stored = fmt.Sprintf("encrypted with the %s key %q", provider, strings.TrimSuffix(name, ":"))
	}
	return fmt.Sprintf("Secret %s is %s, but %s", strings.TrimPrefix(e.storageKey, SecretPrefix), stored, e.problem)
}

// Status implements apierrors.APIStatus.
func (e *Error) Status() metav1.Status { return apierrors.NewInternalError(e).Status() }
