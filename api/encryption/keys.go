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
	"slices"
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

// Plain is a decrypted value.
type Plain struct {
	Value []byte

	// ManagedFields is set only for a value in upstream's form, which contains them. A Row has them in a column.
	ManagedFields []byte

	// Stale means that Encrypt would use another key or form, so even an update that changes nothing must rewrite
	// the value. Key rotation relies on that.
	Stale bool
}

// Open reverses Encrypt, and also reads the Secrets that a kube-apiserver encrypted. The error is an *Error.
func (k *Keys) Open(storageKey string, stored []byte) (Plain, error) {
	if len(stored) == 0 || !strings.HasPrefix(storageKey, SecretPrefix) {
		return Plain{Value: stored}, nil
	}
	c := k.Config()
	if IsCiphertext(stored) {
		return c.openUpstream(storageKey, stored)
	}
	if row := ParseRow(stored); row != nil {
		return c.openRow(storageKey, row)
	}
	if c == nil {
		return Plain{Value: stored}, nil
	}
	identity := slices.IndexFunc(c.keys, func(k key) bool { return k.prefix == "" })
	if identity < 0 {
		return Plain{}, &Error{storageKey, "", notListed}
	}
	return Plain{Value: stored, Stale: identity > 0}, nil
}

// Decrypt is Open for a caller that needs no managedFields.
func (k *Keys) Decrypt(storageKey string, stored []byte) (plain []byte, stale bool, err error) {
	opened, err := k.Open(storageKey, stored)
	return opened.Value, opened.Stale, err
}

func (c *Config) openRow(storageKey string, row *Row) (Plain, error) {
	prefix, ciphertext := row.split()
	if c == nil {
		return Plain{}, &Error{storageKey, prefix, noConfig}
	}
	problem := notListed
	for i, candidate := range c.keys {
		if candidate.prefix != prefix {
			continue
		}
		plain, err := candidate.decrypt(storageKey, ciphertext)
		if err == nil && bytes.HasPrefix(plain, secretHead) && json.Valid(plain) { // CBC cannot detect a wrong key
			return Plain{Value: plain, Stale: i > 0}, nil
		}
		problem = wrongKey
	}
	return Plain{}, &Error{storageKey, prefix, problem}
}

func (k *key) decrypt(storageKey string, ciphertext []byte) ([]byte, error) {
	where := value.DefaultContext(storageKey)
	plain, _, err := k.transformer.TransformFromStorage(context.Background(), ciphertext, where)
	return plain, err
}

// The reasons why a Secret cannot be decrypted.
const (
	noConfig  = "the server has no keys from --encryption-provider-config"
	notListed = "the encryption configuration does not list it"
	wrongKey  = "the configured key of that name does not decrypt it"
)

// Error reports a Secret that the current configuration cannot read.
type Error struct{ storageKey, prefix, problem string }

func (e *Error) Error() string {
	stored := "unencrypted, which requires the identity provider"
	if e.prefix != "" {
		stored = "encrypted with " + describeKey(e.prefix)
	}
	return fmt.Sprintf("Secret %s is %s, but %s", strings.TrimPrefix(e.storageKey, SecretPrefix), stored, e.problem)
}

// Status implements apierrors.APIStatus.
func (e *Error) Status() metav1.Status { return apierrors.NewInternalError(e).Status() }
