package encryption

import (
	"bytes"
	"encoding/json"
	"fmt"
	"regexp"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	kjson "sigs.k8s.io/json"
)

// Upstream's form of an encrypted value is the key's prefix, followed by the raw ciphertext of the object's protobuf
// or JSON. Such values arrive through the etcd API, which stores them unchanged. They have no readable metadata, and
// so no rows in the index tables, until an update rewrites them.

// protobufMagic starts an object in Kubernetes' protobuf encoding.
const protobufMagic = "k8s\x00"

// keyPrefix matches the prefix of any provider, including those that kuberow does not support.
var keyPrefix = regexp.MustCompile(`^` + marker + `([a-z]+):v[0-9]+:([^:]{1,253}):`)

// IsCiphertext reports whether a stored value of any resource is in upstream's encrypted form.
func IsCiphertext(stored []byte) bool { return bytes.HasPrefix(stored, []byte(marker)) }

// KeyOf names the key of a value in upstream's form, as in: the aescbc key "key1".
func KeyOf(stored []byte) string { return describeKey(upstreamPrefix(stored)) }

func upstreamPrefix(stored []byte) string {
	if prefix := keyPrefix.Find(stored); prefix != nil {
		return string(prefix)
	}
	return marker
}

func describeKey(prefix string) string {
	parts := keyPrefix.FindStringSubmatch(prefix)
	if parts == nil {
		return "a key whose name is damaged"
	}
	name := parts[2] + prefix[len(parts[0])-1:len(prefix)-1] // a configured name may contain colons
	return fmt.Sprintf("the %s key %q", parts[1], name)
}

func (c *Config) openUpstream(storageKey string, stored []byte) (Plain, error) {
	if c == nil {
		return Plain{}, &Error{storageKey, upstreamPrefix(stored), noConfig}
	}
	failure := &Error{storageKey, upstreamPrefix(stored), notListed}
	for _, candidate := range c.keys {
		ciphertext, matches := bytes.CutPrefix(stored, []byte(candidate.prefix))
		if candidate.prefix == "" || !matches {
			continue
		}
		failure = &Error{storageKey, candidate.prefix, wrongKey}
		text, err := candidate.decrypt(storageKey, ciphertext)
		if err != nil {
			continue
		}
		secret := decodeSecret(text)
		if secret == nil { // CBC cannot detect a wrong key
			continue
		}
		if name := secret.Namespace + "/" + secret.Name; SecretPrefix+name != storageKey {
			return Plain{}, &Error{storageKey, candidate.prefix, "its value is the Secret " + name}
		}
		return plainOf(secret), nil
	}
	return Plain{}, failure
}

// decodeSecret returns nil unless text is a Secret in protobuf or JSON. As upstream, it ignores unknown fields.
func decodeSecret(text []byte) *corev1.Secret {
	secret := &corev1.Secret{}
	if message, isProtobuf := bytes.CutPrefix(text, []byte(protobufMagic)); isProtobuf {
		var envelope runtime.Unknown
		if envelope.Unmarshal(message) != nil || secret.Unmarshal(envelope.Raw) != nil {
			return nil
		}
		secret.APIVersion = envelope.APIVersion
		secret.Kind = envelope.Kind
	} else if kjson.UnmarshalCaseSensitivePreserveInts(text, secret) != nil {
		return nil
	}
	if secret.APIVersion != "v1" || secret.Kind != "Secret" {
		return nil
	}
	return secret
}

// plainOf encodes a Secret as the API server does for a row. The result is stale, because it is not stored as a Row.
func plainOf(secret *corev1.Secret) Plain {
	plain := Plain{Stale: true}
	if len(secret.ManagedFields) > 0 {
		plain.ManagedFields, _ = json.Marshal(secret.ManagedFields) // as upstream, drop entries that are not valid
	}
	secret.ManagedFields = nil
	secret.ResourceVersion = ""
	secret.SetSelfLink("")
	plain.Value, _ = json.Marshal(secret) // cannot fail without managedFields
	return plain
}
