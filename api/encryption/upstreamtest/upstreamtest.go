// Package upstreamtest produces the values that a kube-apiserver stores for encrypted Secrets, with upstream's
// serializers and transformers. Only tests import it.
package upstreamtest

import (
	"crypto/aes"
	"encoding/base64"
	"fmt"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/storage/value"
	aestransformer "k8s.io/apiserver/pkg/storage/value/encrypt/aes"
	"k8s.io/apiserver/pkg/storage/value/encrypt/secretbox"
	"k8s.io/client-go/kubernetes/scheme"

	"kuberow/api/encryption"
)

// Key is one key of a provider. Its bytes are derived from its name.
type Key struct{ Provider, Name string }

func (k Key) secret() []byte { return fmt.Appendf(nil, "%32s", k.Name) }

// Config returns a configuration with the keys, in order. The provider identity needs no name.
func Config(t testing.TB, keys ...Key) *encryption.Config {
	t.Helper()
	text := "apiVersion: apiserver.config.k8s.io/v1\nkind: EncryptionConfiguration\n" +
		"resources:\n- resources: [secrets]\n  providers:\n"
	for _, k := range keys {
		if k.Provider == "identity" {
			text += "  - identity: {}\n"
			continue
		}
		text += fmt.Sprintf("  - %s: {keys: [{name: %s, secret: %s}]}\n",
			k.Provider, k.Name, base64.StdEncoding.EncodeToString(k.secret()))
	}
	config, err := encryption.Parse([]byte(text))
	check(t, err)
	return config
}

// Encrypt returns the storage key and the value of a Secret. mediaType is kube-apiserver's --storage-media-type.
func (k Key) Encrypt(t testing.TB, secret *corev1.Secret, mediaType string) (storageKey string, stored []byte) {
	t.Helper()
	info, _ := runtime.SerializerInfoForMediaType(scheme.Codecs.SupportedMediaTypes(), mediaType)
	plain, err := runtime.Encode(scheme.Codecs.EncoderForVersion(info.Serializer, corev1.SchemeGroupVersion), secret)
	check(t, err)
	storageKey = encryption.SecretPrefix + secret.Namespace + "/" + secret.Name
	prefixed := value.NewPrefixTransformers(nil, value.PrefixTransformer{
		Prefix: []byte("k8s:enc:" + k.Provider + ":v1:" + k.Name + ":"), Transformer: k.transformer(t),
	})
	stored, err = prefixed.TransformToStorage(t.Context(), plain, value.DefaultContext(storageKey))
	check(t, err)
	return storageKey, stored
}

func (k Key) transformer(t testing.TB) value.Transformer {
	if k.Provider == "secretbox" {
		return secretbox.NewSecretboxTransformer([32]byte(k.secret()))
	}
	block, err := aes.NewCipher(k.secret())
	check(t, err)
	if k.Provider == "aescbc" {
		return aestransformer.NewCBCTransformer(block)
	}
	transformer, err := aestransformer.NewGCMTransformer(block)
	check(t, err)
	return transformer
}

func check(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
