package ripple

import (
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"fmt"

	"kuberow/api/encryption"
	"kuberow/internal/base/lazyregexp"
)

// keyPrefix matches the part of a ciphertext that names the provider and the key.
var keyPrefix = lazyregexp.New(`^k8s:enc:([[:graph:]]{1,253}?:){0,3}`)

// shortenCiphertexts prepares two versions of a value for comparison. Upstream's encrypted form has no readable
// fields, so if either version has that form, only the ciphertexts are compared.
func shortenCiphertexts(was, now []byte) (shortWas, shortNow []byte) {
	if encryption.IsCiphertext(was) || encryption.IsCiphertext(now) {
		return onlyCiphertext(was), onlyCiphertext(now)
	}
	if encryption.ParseRow(was) == nil && encryption.ParseRow(now) == nil {
		return was, now
	}
	return shortenRow(was), shortenRow(now)
}

// notEncrypted stands for the contents of a Secret whose other version is encrypted, and so cannot be compared.
const notEncrypted = "(not encrypted)"

// publicPart reduces a plain Secret to the fields that an encrypted one shows. Any other value is returned unchanged.
func publicPart(stored []byte) []byte {
	var secret struct {
		encryption.Row
		Data map[string]string `json:"data"` // may be redacted
	}
	if json.Unmarshal(stored, &secret) != nil {
		return stored
	}
	row := secret.Row
	row.Metadata.Annotations = nil
	row.Keys = len(secret.Data)
	row.Data = notEncrypted
	return row.JSON()
}

func onlyCiphertext(stored []byte) []byte {
	if value, encrypted := encryption.EtcdValue(stored); encrypted {
		stored = value
	}
	if len(stored) == 0 {
		return nil
	}
	data := notEncrypted
	if encryption.IsCiphertext(stored) {
		data = describeCiphertext(stored)
	}
	text, _ := json.Marshal(map[string]string{"data": data}) // strings cannot fail
	return text
}

// shortenRow replaces the ciphertext in a Secret's row.
func shortenRow(stored []byte) []byte {
	row := encryption.ParseRow(stored)
	if row == nil {
		return publicPart(stored)
	}
	ciphertext, err := base64.StdEncoding.DecodeString(row.Data[len(row.Prefix()):])
	if err != nil { // already redacted
		return stored
	}
	row.Data = describeCiphertext(append([]byte(row.Prefix()), ciphertext...))
	return row.JSON()
}

// describeCiphertext takes a value in upstream's form, and returns a text such as k8s:enc:aescbc:v1:key1:(3fa9c1).
// The digest shows whether a write changed it.
func describeCiphertext(value []byte) string {
	digest := sha256.Sum256(value)
	return fmt.Sprintf("%s(%x)", keyPrefix().Find(value), digest[:3])
}
