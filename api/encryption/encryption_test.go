package encryption

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
)

const (
	storageKey = "/registry/secrets/default/db"
	identity   = "{identity: {}}"
	plain      = `{"kind":"Secret","apiVersion":"v1","metadata":{"name":"db","namespace":"default","labels":{"a":"b"},` +
		`"annotations":{"data":"k8s:enc:aescbc:v1:key1:"}},"data":{"password":"aHVudGVyMg=="},"type":"Opaque"}`
)

func file(providers ...string) string {
	return "apiVersion: apiserver.config.k8s.io/v1\nkind: EncryptionConfiguration\n" +
		"resources: [{resources: [secrets], providers: [" + strings.Join(providers, ", ") + "]}]\n"
}

func secretOf(n int) string { return base64.StdEncoding.EncodeToString(fmt.Appendf(nil, "%032d", n)) }

func provider(kind, name string, n int) string {
	return fmt.Sprintf("{%s: {keys: [{name: %q, secret: %q}]}}", kind, name, secretOf(n))
}

func keysOf(t *testing.T, providers ...string) *Keys {
	t.Helper()
	c, err := Parse([]byte(file(providers...)))
	if err != nil {
		t.Fatal(err)
	}
	k := &Keys{}
	k.Set(c)
	return k
}

func encrypt(t *testing.T, k *Keys) []byte {
	t.Helper()
	stored, err := k.Encrypt(storageKey, []byte(plain))
	if err != nil {
		t.Fatal(err)
	}
	return stored
}

func TestEveryProviderRoundTrips(t *testing.T) {
	for _, kind := range []string{"aescbc", "aesgcm", "secretbox"} {
		for _, deterministic := range []bool{false, true} {
			k := keysOf(t, provider(kind, `a:"b`, 1))
			k.Deterministic = deterministic
			stored := encrypt(t, k)
			if got, stale, err := k.Decrypt(storageKey, stored); string(got) != plain || stale || err != nil {
				t.Errorf("%s: got %s, stale %v, error %v", kind, got, stale, err)
			}
			if same := bytes.Equal(stored, encrypt(t, k)); same != deterministic {
				t.Errorf("%s: deterministic is %v, but equal rows is %v", kind, deterministic, same)
			}
			row := ParseRow(stored)
			prefix := "k8s:enc:" + kind + `:v1:a:"b:`
			if row.Prefix() != prefix || row.Keys != 1 || row.Metadata.Labels["a"] != "b" ||
				row.Metadata.Annotations != nil {
				t.Errorf("%s: stored %s", kind, stored)
			}
			if value, _ := EtcdValue(stored); !bytes.HasPrefix(value, []byte(prefix)) {
				t.Errorf("%s: the etcd value is %q", kind, value)
			}
			if json.Unmarshal(stored, &corev1.Secret{}) == nil {
				t.Errorf("%s: an encrypted row decodes as a Secret", kind)
			}
		}
	}
}

func TestDecryptReportsStaleAndUnreadableRows(t *testing.T) {
	key1 := provider("aescbc", "key1", 1)
	key2 := provider("aesgcm", "key2", 2)
	wrong := provider("aescbc", "key1", 3)
	encrypted := encrypt(t, keysOf(t, key1))
	for i, c := range []struct {
		keys    *Keys
		stored  []byte
		stale   bool
		problem string
	}{
		{nil, []byte(plain), false, ""},
		{keysOf(t, identity, key1), []byte(plain), false, ""},
		{keysOf(t, key1, identity), []byte(plain), true, ""},
		{keysOf(t, key2, key1), encrypted, true, ""},
		{keysOf(t, identity, key1), encrypted, true, ""},
		{keysOf(t, wrong, key1), encrypted, true, ""},
		{keysOf(t, key1), []byte(plain), false, "default/db is unencrypted, which requires the identity provider"},
		{nil, encrypted, false, `aescbc key "key1", but the server has no keys from --encryption-provider-config`},
		{keysOf(t, key2, identity), encrypted, false, `aescbc key "key1", but the encryption configuration does not`},
		{keysOf(t, wrong), encrypted, false, `aescbc key "key1", but the configured key of that name does not decrypt`},
	} {
		got, stale, err := c.keys.Decrypt(storageKey, c.stored)
		if c.problem == "" && (err != nil || string(got) != plain || stale != c.stale) ||
			c.problem != "" && (!errors.As(err, new(*Error)) || !strings.Contains(err.Error(), c.problem)) {
			t.Errorf("case %d: got %s, stale %v, error %v", i, got, stale, err)
		}
	}
}

// One wrong key in 256 yields valid padding.
func TestWrongCBCKeysNeverDecrypt(t *testing.T) {
	right := keysOf(t, provider("aescbc", "key1", 0))
	right.Deterministic = true
	stored := encrypt(t, right)
	for n := 1; n < 1000; n++ {
		if got, _, err := keysOf(t, provider("aescbc", "key1", n)).Decrypt(storageKey, stored); err == nil {
			t.Fatalf("key %d decrypted the row to %q", n, got)
		}
	}
}

func TestParseNamesTheProblemButNoKey(t *testing.T) {
	key := provider("aescbc", "key1", 1)
	for want, text := range map[string]string{
		`resource "configmaps" is not supported`: strings.Replace(file(key), "[secrets]", "[secrets, configmaps]", 1),
		`resource "*.*" is not supported`:        strings.Replace(file(key), "[secrets]", `["*.*"]`, 1),
		`provider "kms" is not supported`:        file(key, "{kms: {apiVersion: v2, name: a, endpoint: 'unix:///a'}}"),
		`unknown field "rot13"`:                  file("{rot13: {}}"),
		"more than one provider":                 file("{identity: {}, " + key[1:]),
		"keys[0].secret":                         file("{secretbox: {keys: [{name: a, secret: c2hvcnQ=}]}}"),
		"base64":                                 file("{aescbc: {keys: [{name: a, secret: <YOUR KEY>}]}}"),
		"providers: Required":                    file(),
		"kind EncryptionConfiguration":           "",
	} {
		_, err := Parse([]byte(text))
		if err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), secretOf(1)) {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}

func TestSourceKeepsItsKeysAfterAnError(t *testing.T) {
	s := &Source{Path: filepath.Join(t.TempDir(), "keys.yaml")}
	load := func(text string, wantChanged, wantError bool) {
		t.Helper()
		if err := os.WriteFile(s.Path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		if changed, err := s.Load(); changed != wantChanged || (err != nil) != wantError || !s.Encrypts() {
			t.Errorf("changed %v, error %v, encrypts %v", changed, err, s.Encrypts())
		}
	}
	load(file(provider("aescbc", "key1", 1)), true, false)
	load(file(provider("aescbc", "key1", 1)), false, false)
	load("resources: [", true, true)
	load("resources: [", false, true)
	if s.Override([]byte(file(identity))) != nil || s.Encrypts() {
		t.Error("the override has no effect")
	}
	if s.Override([]byte{}) == nil || s.Encrypts() {
		t.Error("an empty override has an effect")
	}
	if s.Override(nil) != nil || !s.Encrypts() {
		t.Error("the file does not apply again")
	}
}
