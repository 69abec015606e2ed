package redact_test

import (
	"encoding/pem"
	"fmt"
	"strings"
	"testing"

	"kuberow/walkthrough/inspect/redact"
)

func pemOf(kind string) string {
	block := &pem.Block{Type: kind, Bytes: []byte(strings.Repeat("\xf0quince", 20))}
	return strings.TrimSpace(string(pem.EncodeToMemory(block)))
}

func TestPrivateKeysInAnyString(t *testing.T) {
	key := pemOf("EC PRIVATE KEY")
	cut, _, _ := strings.Cut(key, "\n-----END")
	for _, form := range []string{
		key, cut, pemOf("PRIVATE KEY"), pemOf("OPENSSH PRIVATE KEY"), base64Of(key), base64Of(gzipOf(key)),
		base64Of("client-key-data: " + base64Of(key)),
		strings.ReplaceAll(key, "\n", "\r\n  "), strings.ReplaceAll(key, "\n", `\n`), strings.ReplaceAll(key, "\n", " "),
	} {
		for _, text := range []string{"§\n", pemOf("CERTIFICATE") + "\n§\nnext: 1", `a: "§" b: "§"`} {
			want := strings.ReplaceAll(text, "§", redact.Hidden)
			text = strings.ReplaceAll(text, "§", form)
			wantFile(t, "bundle", text, want)
			if got := redact.CredentialsInText(text, redact.Hide); got != want {
				t.Errorf("got %q, want %q", got, want)
			}
		}
	}
	for _, text := range []string{
		pemOf("PUBLIC KEY"), base64Of(pemOf("CERTIFICATE")), "grep -e '-----BEGIN PRIVATE KEY-----' file",
	} {
		wantFile(t, "public", text, text)
	}
}

func TestPrivateKeyInBase64StaysValid(t *testing.T) {
	const object = `{"binaryData":{"a":%[1]q},"spec":{"bundle":%[1]q}}`
	got := redact.CredentialsInJSON(fmt.Appendf(nil, object, base64Of(pemOf("PRIVATE KEY"))), redact.Hide)
	if want := fmt.Sprintf(object, base64Of(redact.Hidden)); string(got) != want {
		t.Errorf("got %s", got)
	}
}
