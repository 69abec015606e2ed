// Package redact hides Secret values in everything that is meant to be shared: imports, the web UI, saved pages, class
// files, Git exports, recordings and lab submissions.
//
// A Secret is recognized by its storage key or by its kind, including where another object embeds it or holds it in a
// string, as JSON or YAML and in any nesting of base64, gzip and UTF-16. docs/limits.md lists what is not recognized.
package redact

import (
	"bytes"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"maps"
	"strconv"
	"strings"

	"kuberow/api/encryption"
	"kuberow/internal/base/lazyregexp"
	"kuberow/internal/base/yamllimit"
)

// Hidden is shown in place of a value.
const Hidden = "(hidden)"

const lastApplied = "kubectl.kubernetes.io/last-applied-configuration"

// protobufSecret starts a Secret in kube-apiserver's protobuf envelope, which can be stored under any etcd prefix.
const protobufSecret = "k8s\x00\x0a\x0c\x0a\x02v1\x12\x06Secret"

// IsSecret reports whether a storage key belongs to a Secret.
func IsSecret(key string) bool { return strings.HasPrefix(key, "/registry/secrets/") }

// Value returns a stored value in which the data and annotations of every Secret are replaced by Hidden.
// A value that holds no Secret is returned unchanged. A Secret that is not a JSON object is replaced as a whole.
func Value(key string, value []byte) []byte {
	return ValueFunc(key, value, func(string) string { return Hidden })
}

// ValueFunc is like Value, but calls replace for the text to put in place of each hidden value.
func ValueFunc(key string, value []byte, replace func(string) string) []byte {
	return (&redactor{replace: replace}).stored(key, value)
}

// Numbered returns a function like Value that appends #1, #2 and so on, so that a comparison shows which values
// changed. Numbers are per key: otherwise comparing two Secrets would confirm a guessed value.
func Numbered() func(key string, value []byte) []byte {
	numbers := map[[2]string]int{}
	return func(key string, value []byte) []byte {
		return ValueFunc(key, value, func(plain string) string {
			secret := [2]string{key, plain}
			if numbers[secret] == 0 {
				numbers[secret] = len(numbers) + 1
			}
			return Hidden + "#" + strconv.Itoa(numbers[secret])
		})
	}
}

// Hashed is like Value, but the result is still a valid Secret that a grader can inspect: each value becomes its
// HMAC-SHA256 in hex, so equal values stay equal. The last-applied annotation is removed, and other annotations are
// hashed only if they contain a value. The salt must be random and must not be published.
func Hashed(key string, value, salt []byte) []byte {
	return (&redactor{keepValid: true, replace: func(plain string) string {
		mac := hmac.New(sha256.New, salt)
		mac.Write([]byte(plain))
		return hex.EncodeToString(mac.Sum(nil))
	}}).stored(key, value)
}

// redactor redacts one value.
type redactor struct {
	replace   func(string) string
	keepValid bool         // see Hashed
	observe   func(string) // if set, receives the text of each layer
	found     int          // Secrets seen so far

	layers, work int // see maxLayers
	aliases      yamllimit.Budget
}

func (r *redactor) stored(key string, value []byte) []byte {
	secret := IsSecret(key) || bytes.HasPrefix(value, []byte(protobufSecret))
	text := string(value)
	if text == "" || !secret && !mayHoldSecret(text) {
		return value
	}
	var decoded any
	decoder := json.NewDecoder(bytes.NewReader(value))
	decoder.UseNumber()
	isJSON := decoder.Decode(&decoded) == nil && strings.TrimSpace(text[decoder.InputOffset():]) == ""
	switch object, isObject := decoded.(map[string]any); {
	case secret && isJSON && isObject:
		r.secret(object, true)
		if row := encryption.ParseRow(value); row != nil { // the key's name and the count are not confidential
			object["data"] = fmt.Sprint(row.Prefix(), object["data"])
			object["keys"] = row.Keys
		}
		return encode(object)
	case secret:
		return []byte(r.replace(text))
	case isJSON:
		return []byte(r.jsonDocument(text, decoded))
	}
	return []byte(r.text(text))
}

// hide replaces text that holds a Secret and cannot be redacted in part.
func (r *redactor) hide(text string) string {
	r.found++
	return r.replace(text)
}

// encode keeps kind as the first field, where the readers of stored rows look for it.
func encode(v any) []byte {
	if object, ok := v.(map[string]any); ok && object["kind"] != nil && len(object) > 1 {
		rest := maps.Clone(object)
		delete(rest, "kind")
		return fmt.Appendf(nil, `{"kind":%s,%s`, encode(object["kind"]), encode(rest)[1:])
	}
	text, _ := json.Marshal(v) // cannot fail: v was decoded from JSON
	return text
}

// otherGroup matches an apiVersion outside the core group, where Secret is just the name of a custom resource.
var otherGroup = lazyregexp.New(`^[a-z0-9-]+(\.[a-z0-9-]+)+/`)

// walk redacts the Secrets in v. If listed is set, v is the items of a SecretList, which need no kind.
func (r *redactor) walk(v any, listed bool) any {
	switch v := v.(type) {
	case map[string]any:
		kind := v["kind"]
		if version, ok := v["apiVersion"].(string); ok && otherGroup().MatchString(version) {
			kind = nil
		}
		// An object reference has a kind too, but no data.
		if listed || kind == "Secret" && hasSecretFields(v) {
			r.secret(v, false)
			break
		}
		for name, field := range v {
			if name != "openAPIV3Schema" { // the descriptions in a CRD contain examples
				v[name] = r.walk(field, name == "items" && kind == "SecretList")
			}
		}
	case []any:
		for i := range v {
			v[i] = r.walk(v[i], listed)
		}
	case string:
		return r.text(v)
	}
	return v
}

func hasSecretFields(object map[string]any) bool {
	return object["data"] != nil || object["stringData"] != nil || object["metadata"] != nil
}

// secret hides a Secret's data and annotations. In a stored Secret it also hides unknown fields. In an embedded one,
// those belong to the enclosing object, such as a policy that generates Secrets.
func (r *redactor) secret(object map[string]any, stored bool) {
	r.found++
	var values []string
	for name, field := range object {
		switch name {
		case "kind", "apiVersion", "type", "immutable", "metadata":
			continue
		}
		if !stored && name != "data" && name != "stringData" {
			object[name] = r.walk(field, false)
			continue
		}
		object[name] = mapLeaves(field, func(text string) string {
			values = append(values, text)
			plain, err := base64.StdEncoding.DecodeString(text)
			if !r.keepValid || name != "data" || err != nil {
				return r.replace(text)
			}
			values = append(values, strings.TrimSpace(string(plain)))
			return base64.StdEncoding.EncodeToString([]byte(r.replace(string(plain))))
		})
	}
	metadata, _ := object["metadata"].(map[string]any)
	if annotations, ok := metadata["annotations"].(map[string]any); ok && r.keepValid {
		r.walk(annotations[lastApplied], false) // so that Sensitive sees its values
		delete(annotations, lastApplied)
	}
	if metadata["annotations"] == nil {
		return
	}
	metadata["annotations"] = mapLeaves(metadata["annotations"], func(text string) string {
		if r.keepValid && !containsAny(text, values) {
			return r.text(text) // it may be a copy of an earlier version
		}
		return r.replace(text)
	})
}

func containsAny(text string, values []string) bool {
	for _, value := range values {
		if value != "" && strings.Contains(text, value) {
			return true
		}
	}
	return false
}

// mapLeaves replaces every string, number and boolean in v.
func mapLeaves(v any, replace func(string) string) any {
	switch v := v.(type) {
	case nil:
	case map[string]any:
		for name := range v {
			v[name] = mapLeaves(v[name], replace)
		}
	case []any:
		for i := range v {
			v[i] = mapLeaves(v[i], replace)
		}
	default:
		return replace(fmt.Sprint(v))
	}
	return v
}
