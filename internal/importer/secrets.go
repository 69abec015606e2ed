package importer

import (
	"bytes"
	"encoding/json"
	"fmt"
	"regexp"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"kuberow/internal/redact"
)

// The YAML patterns do not need a valid document, because embedded manifests are often templates.
var (
	jsonString     = regexp.MustCompile(`"(?:[^"\\]|\\.)*"`)
	maybeYAML      = regexp.MustCompile(`kind: [ \\"']*Secret\b`) // at any depth of JSON escaping
	yamlSeparator  = regexp.MustCompile(`(?m)^---`)
	yamlSecretKind = regexp.MustCompile(`(?m)(^[ -]*|[{,] *)kind: +["']?Secret\b`)
	yamlSecretData = regexp.MustCompile(`(?m)(^[ -]*|[{,] *)(data|stringData):`)
)

// removeSecretValues empties the values of a Secret, or of the Secrets embedded in another object.
func (c *Copy) removeSecretValues(o *object) error {
	if o.gvk.GroupKind() == secretKind {
		c.report.add("Left out", "the values of Secrets; --include-secret-values keeps them")
		return o.emptySecret()
	}
	found := false
	remove := func(value string) string {
		found = found || value != ""
		return ""
	}
	o.json = redact.ValueFunc("", o.json, remove)
	if o.gvk.GroupKind() != crdKind { // its descriptions contain examples
		o.json = replaceYAMLSecrets(o.json, remove)
	}
	if found {
		c.report.add("Embedded Secrets left out; --include-secret-values keeps them", o.String())
	}
	return nil
}

// emptySecret keeps the keys of a Secret's data and annotations.
func (o *object) emptySecret() (err error) {
	var secret corev1.Secret
	if err := json.Unmarshal(o.json, &secret); err != nil {
		return fmt.Errorf("%s: %w", o, err)
	}
	empty := map[string][]byte{}
	for key := range secret.Data {
		empty[key] = []byte{}
	}
	for key := range secret.StringData {
		empty[key] = []byte{}
	}
	secret.Data, secret.StringData = empty, nil
	for name := range secret.Annotations { // tools keep copies of values here
		if name != corev1.ServiceAccountNameKey && name != corev1.ServiceAccountUIDKey {
			secret.Annotations[name] = ""
		}
	}
	o.json, err = json.Marshal(&secret)
	return err
}

// replaceYAMLSecrets replaces each YAML document that holds a Secret in the strings of a JSON value.
func replaceYAMLSecrets(text []byte, replace func(string) string) []byte {
	if !bytes.Contains(text, []byte("Secret")) || !maybeYAML.Match(text) {
		return text
	}
	return jsonString.ReplaceAllFunc(text, func(quoted []byte) []byte {
		var value string
		if !maybeYAML.Match(quoted) || json.Unmarshal(quoted, &value) != nil {
			return quoted
		}
		if json.Valid([]byte(value)) { // such as the last-applied-configuration annotation
			value = string(replaceYAMLSecrets([]byte(value), replace))
		} else {
			value = replaceSecretDocuments(value, replace)
		}
		quoted, _ = json.Marshal(value) // a string always encodes
		return quoted
	})
}

func replaceSecretDocuments(manifest string, replace func(string) string) string {
	documents := yamlSeparator.Split(manifest, -1)
	for i, document := range documents {
		if yamlSecretKind.MatchString(document) && yamlSecretData.MatchString(document) {
			documents[i] = replace(document) + "\n"
		}
	}
	return strings.Join(documents, "---")
}
