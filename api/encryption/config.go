package encryption

import (
	"crypto/aes"
	"encoding/base64"
	"errors"
	"fmt"

	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/apiserver/pkg/apis/apiserver"
	apiserverv1 "k8s.io/apiserver/pkg/apis/apiserver/v1"
	"k8s.io/apiserver/pkg/apis/apiserver/validation"
	"k8s.io/apiserver/pkg/storage/value"
	aestransformer "k8s.io/apiserver/pkg/storage/value/encrypt/aes"
	"k8s.io/apiserver/pkg/storage/value/encrypt/secretbox"

	"kuberow/internal/base/textfile"
	"kuberow/internal/base/yamllimit"
)

// Config is a valid EncryptionConfiguration. Upstream's loader is not used, because it links the KMS clients.
type Config struct {
	keys []key // in the order of the file; the first one writes
}

// key is one key of one provider.
type key struct {
	provider    string
	prefix      string // such as k8s:enc:aescbc:v1:key1:, or "" for the identity provider
	secret      []byte
	transformer value.Transformer
}

// Parse validates the text of an EncryptionConfiguration. Its errors never contain a key.
func Parse(data []byte) (*Config, error) {
	file, err := decode(data)
	if err != nil {
		return nil, err
	}
	c := &Config{}
	for _, entry := range file.Resources {
		for _, resource := range entry.Resources {
			if resource != "secrets" {
				return nil, fmt.Errorf("resource %q is not supported: kuberow encrypts only secrets", resource)
			}
		}
		for _, p := range entry.Providers {
			switch {
			case p.KMS != nil:
				err = errors.New(`provider "kms" is not supported: use aescbc, aesgcm, secretbox or identity`)
			case p.AESCBC != nil:
				err = c.add("aescbc", p.AESCBC.Keys)
			case p.AESGCM != nil:
				err = c.add("aesgcm", p.AESGCM.Keys)
			case p.Secretbox != nil:
				err = c.add("secretbox", p.Secretbox.Keys)
			default:
				c.keys = append(c.keys, key{provider: "identity"})
			}
			if err != nil {
				return nil, err
			}
		}
	}
	return c, nil
}

func decode(data []byte) (*apiserver.EncryptionConfiguration, error) {
	data, err := textfile.Decode("the file", data)
	if err != nil {
		return nil, err
	}
	var file apiserverv1.EncryptionConfiguration
	if err := yamllimit.UnmarshalStrict(data, &file); err != nil {
		return nil, fmt.Errorf("not a valid EncryptionConfiguration: %w", err)
	}
	switch file.APIVersion + " " + file.Kind {
	case "apiserver.config.k8s.io/v1 EncryptionConfiguration", "v1 EncryptionConfig": // upstream accepts the old name
	default:
		return nil, fmt.Errorf("the file must have apiVersion apiserver.config.k8s.io/v1 and kind "+
			"EncryptionConfiguration, not %q and %q", file.APIVersion, file.Kind)
	}
	apiserverv1.SetObjectDefaults_EncryptionConfiguration(&file)
	config := &apiserver.EncryptionConfiguration{}
	err = apiserverv1.Convert_v1_EncryptionConfiguration_To_apiserver_EncryptionConfiguration(&file, config, nil)
	if err != nil {
		return nil, err
	}
	problems := validation.ValidateEncryptionConfiguration(config, false)
	for _, problem := range problems {
		if _, hasKeys := problem.BadValue.(apiserver.ProviderConfiguration); hasKeys {
			problem.BadValue = field.OmitValueType{}
		}
	}
	return config, problems.ToAggregate()
}

func (c *Config) add(provider string, keys []apiserver.Key) (err error) {
	for _, named := range keys {
		k := key{provider: provider, prefix: marker + provider + ":v1:" + named.Name + ":"}
		if k.secret, err = base64.StdEncoding.DecodeString(named.Secret); err != nil {
			return err
		}
		if k.transformer, err = newTransformer(provider, k.secret); err != nil {
			return err
		}
		c.keys = append(c.keys, k)
	}
	return nil
}

// newTransformer expects a secret of a validated length.
func newTransformer(provider string, secret []byte) (value.Transformer, error) {
	if provider == "secretbox" {
		return secretbox.NewSecretboxTransformer([32]byte(secret)), nil
	}
	block, err := aes.NewCipher(secret)
	if err != nil {
		return nil, err
	}
	if provider == "aesgcm" {
		return aestransformer.NewGCMTransformer(block)
	}
	return aestransformer.NewCBCTransformer(block), nil
}
