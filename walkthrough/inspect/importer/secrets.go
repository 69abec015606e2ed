package importer

import (
	"bytes"
	"encoding/json"
	"fmt"

	corev1 "k8s.io/api/core/v1"

	"kuberow/walkthrough/inspect/redact"
)

// removeSecretValues empties the values of a Secret, or of the Secrets embedded in another object, and
// replaces the credentials that it recognizes.
func (c *Copy) removeSecretValues(o *object) error {
	c.secrets.learn(o)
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
	if found {
		c.report.add("Embedded Secrets left out; --include-secret-values keeps them", o.String())
	}
	c.secrets.mu.RLock()
	var known *redact.Known
	if !c.Stopped.IsZero() { // the stored stand-ins are paired by position, which needs a single pass
		known = &c.secrets.known
	}
	hidden, passwords := c.standIns.hide(o, known)
	c.secrets.mu.RUnlock()
	c.secrets.learnPasswords(passwords)
	c.replaceJSON(o, hidden)
	return nil
}

// replaceJSON reports an object in which something was hidden.
func (c *Copy) replaceJSON(o *object, hidden []byte) {
	if !bytes.Equal(hidden, o.json) {
		o.json = hidden
		c.report.add("Some values replaced, but other passwords may remain; --include-secret-values keeps all", o.String())
	}
}

// emptySecret keeps the keys of a Secret's data and annotations.
func (o *object) emptySecret() (err error) {
	var masked struct {
		corev1.Secret
		Data map[string]string `json:"data"` // a dump's own redaction may not be base64
	}
	if err := json.Unmarshal(o.json, &masked); err != nil {
		return fmt.Errorf("%s: %w", o, err)
	}
	secret := masked.Secret
	empty := map[string][]byte{}
	for key := range masked.Data {
		empty[key] = []byte{}
	}
	for key := range secret.StringData {
		empty[key] = []byte{}
	}
	secret.Data = empty
	secret.StringData = nil
	for name := range secret.Annotations { // tools keep copies of values here
		if name != corev1.ServiceAccountNameKey && name != corev1.ServiceAccountUIDKey {
			secret.Annotations[name] = ""
		}
	}
	o.json, err = json.Marshal(&secret)
	return err
}
